package split;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProcessOptions;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Java writers and readers of 80-split.sh: {@code FOLDER ADDRESSES LAG_MS [KAFKA_ADDRESS]}. With the last, it runs Kafka's clients too,
 * and omits the readers that lag or start later. It must compile with the last release.
 */
public final class JavaClients {
  static final String TOPIC = "orders";
  private static final String INPUTS = "inputs";

  /** A reader that lags must not prefetch, or the broker would see it as caught up. */
  private static final Map<String, String> LAGGING = Map.of("fetch.max.records", "50");

  private final Folder folder;
  private final MillraceClient millrace;
  private final long lagMs;
  private final List<Future<?>> subscriptions = new ArrayList<>();

  private JavaClients(Folder folder, String addresses, long lagMs) {
    this.folder = folder;
    this.millrace = MillraceClient.create(folder.vertx(), Map.of("bootstrap.servers", addresses));
    this.lagMs = lagMs;
  }

  public static void main(String[] arguments) {
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> Folder.fail(cause));
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)).exceptionHandler(Folder::fail);
    Folder folder = new Folder(Path.of(arguments[0]), vertx);
    vertx.runOnContext(
        started -> {
          JavaClients clients = new JavaClients(folder, arguments[1], Long.parseLong(arguments[2]));
          clients.write();
          clients.follow("java", false);
          clients.join("java-group", 4, false);
          if (arguments.length > 3) {
            clients.subscriptions.add(new KafkaClients(folder, arguments[3]).start());
          } else {
            clients.follow("java-lagging", true);
            clients.join("java-group-lagging", 2, true);
            clients.readAfterwards();
          }
          Future.all(clients.subscriptions).onSuccess(all -> folder.note("java.ready")).onFailure(Folder::fail);
        });
  }

  private void write() {
    // Its timestamps run backward, so that they do not give history the order.
    long startMs = System.currentTimeMillis();
    Producer plain = millrace.producer(Map.of("client.id", "java", "metadata.max.age.ms", "1000"));
    new Writer(folder, "java").stream(entry -> plain.send(recordOf(TOPIC, entry).withTimestampMs(2 * startMs - entry.sentMs())));

    Producer atomic = millrace.producer(Map.of("client.id", "transactions"));
    new Writer(folder, "transactions")
        .inTurns(4, entries -> atomic.sendTransaction(Transaction.of(entries.stream().map(each -> recordOf(TOPIC, each)).toList())));

    Producer inputs = millrace.producer();
    new Writer(folder, "transform").stream(entry -> inputs.send(recordOf(INPUTS, entry)));
    Consumer copier = millrace.consumer(Map.of("group.id", "transform"));
    copier
        .transform(input -> Future.succeededFuture(List.of(ProducerRecord.ofText(TOPIC, input.keyText(), input.valueText()))))
        .onFailure(Folder::fail);
    subscriptions.add(copier.subscribe(Subscription.topics(INPUTS).from(StartPosition.earliest())));
  }

  private static ProducerRecord recordOf(String topic, Writer.Entry entry) {
    return ProducerRecord.ofText(topic, entry.key(), entry.value());
  }

  private void follow(String name, boolean lags) {
    subscriptions.add(reader(name, lags).subscribe(Subscription.topics(TOPIC)));
  }

  private Consumer reader(String name, boolean lags) {
    Consumer consumer = consumer(name, lags ? LAGGING : Map.of());
    return consumer.handler(
        record -> {
          if (lags) {
            consumer.pause();
            aged(record).onSuccess(due -> note(name, 0, record)).onSuccess(due -> consumer.resume());
          } else {
            note(name, 0, record);
          }
        });
  }

  /** The group starts at the latest offset, so it would skip the first records of a partition that it took for an old one. */
  private void join(String name, int members, boolean lags) {
    Map<String, String> settings = new HashMap<>(lags ? LAGGING : Map.of());
    settings.put("group.id", name);
    for (int i = 0; i < members; i++) {
      int member = i;
      Consumer consumer = consumer(name, settings);
      consumer
          .process(
              new ProcessOptions().concurrency(4),
              record -> (lags ? aged(record) : Future.<Void>succeededFuture()).onSuccess(due -> note(name, member, record)))
          .onFailure(Folder::fail);
      subscriptions.add(consumer.subscribe(Subscription.topics(TOPIC)));
    }
  }

  /** One reader takes a token before the first split, and resumes after the last. Another then starts from the beginning. */
  private void readAfterwards() {
    Consumer first = reader("java-resumed", false);
    subscriptions.add(first.subscribe(Subscription.topics(TOPIC)));
    Consumer second = reader("java-resumed", false);
    Consumer late = reader("java-afterwards", false);
    folder
        .await("take-tokens")
        .compose(given -> first.pause().resumeToken())
        .compose(token -> first.close().onSuccess(closed -> folder.note("java.token", token)).map(token))
        .compose(token -> folder.await("afterwards").map(token))
        .compose(token -> second.subscribe(Subscription.topics(TOPIC).from(StartPosition.resume(token))))
        .compose(resumed -> late.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest())))
        .onFailure(Folder::fail);
  }

  private Consumer consumer(String name, Map<String, String> settings) {
    folder.note(name + ".reader");
    return millrace
        .consumer(settings)
        .gapHandler(gap -> Folder.fail(new IllegalStateException(name + " has a gap: " + gap)))
        .exceptionHandler(cause -> System.err.println(name + ": " + cause));
  }

  /** Completes when a record is as old as the lag, or the writers have stopped. */
  private Future<Void> aged(ConsumerRecord record) {
    long leftMs = Long.parseLong(record.valueText().split(" ")[1]) + lagMs - System.currentTimeMillis();
    return leftMs <= 0 || folder.has("stop")
        ? Future.succeededFuture()
        : folder.vertx().timer(Math.min(leftMs, 500)).compose(due -> aged(record));
  }

  private void note(String name, int member, ConsumerRecord record) {
    folder.noteRead(name, member, record.partition(), record.offset(), record.keyText(), record.valueText());
  }
}
