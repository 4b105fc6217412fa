package io.millrace.pauses;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.QueueWorker;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The Java clients of {@code scripts/faults.sh --pauses}. The arguments are the addresses and the
 * transport. Commands and output are those of {@code clients.mjs}. It also compiles against the
 * last release.
 */
public final class PauseClients {
  private static final List<String> KEYS = List.of(System.getenv("KEYS").split(" "));
  private static final int SEND_MS = 250;
  private static final int NEWCOMER_MS = 1_000;

  private final Vertx vertx = Vertx.vertx();
  private final AtomicInteger numbers = new AtomicInteger();
  private final Map<String, String> settings;

  private PauseClients(String addresses, String via) {
    settings = Map.of("bootstrap.servers", addresses, "via", via);
  }

  public static void main(String[] arguments) throws IOException {
    new PauseClients(arguments[0], arguments[1]).obey();
    System.exit(0);
  }

  private void obey() throws IOException {
    Map<String, Team> teams = new HashMap<>();
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "open" -> teams.put(words[1], new Team(words[1]));
        case "close" -> teams.remove(words[1]).close();
        case "newcomers" -> vertx.setPeriodic(NEWCOMER_MS, timer -> startNewcomers());
        default -> throw new IllegalArgumentException("no such command: " + line);
      }
    }
  }

  /** One write for each line, since another process appends to the same file. */
  private static void note(String event, String client, Object details) {
    System.out.print(
        System.currentTimeMillis() + " " + event + " Java/" + client + " " + details + "\n");
  }

  private static Handler<Throwable> errorsOf(String client) {
    return error -> note("error", client, error);
  }

  private Future<?> send(Producer producer, String client, String topic, String key) {
    String id = "j" + numbers.incrementAndGet();
    note("call", client, id + " " + topic + " " + key);
    return producer
        .send(ProducerRecord.ofText(topic, key, id))
        .onComplete(stored -> note("done", client, id), errorsOf(client));
  }

  private void startNewcomers() {
    int number = numbers.incrementAndGet();
    String key = KEYS.get((int) (System.currentTimeMillis() / NEWCOMER_MS % KEYS.size()));
    Producer producer = Producer.create(vertx, settings);
    send(producer, "new-producer/" + number, "gates", key).onComplete(sent -> producer.close());

    String client = "new-subscription/" + number;
    note("call", client, "j" + number);
    Promise<ConsumerRecord> first = Promise.promise();
    Consumer consumer = Consumer.create(vertx, settings);
    consumer.exceptionHandler(first::tryFail).handler(first::tryComplete);
    consumer
        .subscribe(Subscription.topics("gates").from(StartPosition.last(1)))
        .onFailure(first::tryFail);
    first
        .future()
        .onComplete(record -> note("done", client, "j" + number), errorsOf(client))
        .onComplete(done -> consumer.close());
  }

  /** Clients of every kind, each with its own connection. */
  private final class Team {
    private final MillraceClient clients = MillraceClient.create(vertx, settings);
    private final List<Future<Void>> firstRecords = new ArrayList<>();
    private final long timer;

    Team(String name) {
      Producer producer = clients.producer();
      AtomicInteger ticks = new AtomicInteger();
      timer =
          vertx.setPeriodic(
              SEND_MS,
              id -> {
                KEYS.forEach(key -> send(producer, "producer/" + name, "gates", key));
                if (ticks.incrementAndGet() % 2 == 1) {
                  send(producer, "producer/" + name, "jobs", KEYS.get(ticks.get() % KEYS.size()));
                }
              });
      Subscription all = Subscription.topics("gates").from(StartPosition.latest());
      read("subscription/" + name, all, clients.consumer());
      read("table/" + name, all.from(StartPosition.table()), clients.consumer());
      for (String key : KEYS) {
        read("keyed/" + name + "/" + key, all.where("key = '" + key + "'"), clients.consumer());
      }
      Map<String, String> group = Map.of("group.id", "java-group-" + name);
      read("group/" + name, all, clients.consumer(group), clients.consumer(group));
      Map<String, String> queue =
          Map.of("group.id", "java-queue-" + name, "max.locked.records", "32");
      work("queue/" + name, clients.queueWorker(queue), clients.queueWorker(queue));
      Future.all(firstRecords).onSuccess(done -> note("ready", name, ""));
    }

    private Handler<ConsumerRecord> recordsOf(String client) {
      Promise<Void> first = Promise.promise();
      firstRecords.add(first.future());
      return record -> {
        note("got", client, record.valueText() + " " + record.partition());
        first.tryComplete();
      };
    }

    private void read(String client, Subscription subscription, Consumer... consumers) {
      Handler<ConsumerRecord> handler = recordsOf(client);
      for (Consumer consumer : consumers) {
        consumer
            .exceptionHandler(errorsOf(client))
            .gapHandler(gap -> note("gap", client, gap))
            .handler(handler)
            .subscribe(subscription)
            .onFailure(errorsOf(client));
      }
    }

    private void work(String client, QueueWorker... workers) {
      Handler<ConsumerRecord> handler = recordsOf(client);
      for (QueueWorker worker : workers) {
        worker
            .exceptionHandler(errorsOf(client))
            .process(
                List.of("jobs"),
                job -> {
                  handler.handle(job.record());
                  return Future.succeededFuture();
                })
            .onFailure(errorsOf(client));
      }
    }

    void close() {
      vertx.cancelTimer(timer);
      // A tick that has begun still needs its producer.
      vertx.setTimer(SEND_MS, id -> clients.close().onFailure(errorsOf("close")));
    }
  }
}
