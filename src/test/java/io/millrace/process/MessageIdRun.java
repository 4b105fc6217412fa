package io.millrace.process;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SentMessage;
import io.millrace.model.StreamException;
import io.millrace.testing.Http;
import io.millrace.testing.LossyProxy;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Four instances write 10,000 messages with ids to three nodes, through proxies that drop a tenth
 * of the replies. Three use HTTP, and one the Java client. A message that fails is retried by any
 * of them. Meanwhile a leader is killed, and then each node is restarted. Each message must be
 * stored once, at the offset that its sender was told.
 */
public final class MessageIdRun {
  private static final int MESSAGES = 10_000;
  private static final int PARTITIONS = 3;
  private static final int THREADS_OF_INSTANCE = 3;
  private static final long PAUSE_NANOS = 8_000_000;
  private static final int LAST_MESSAGES = 500;
  private static final String TOPIC = "/v1/topics/payments";

  private final LocalCluster cluster;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<LossyProxy> proxies = new ArrayList<>();
  private final BlockingDeque<Integer> unsent = new LinkedBlockingDeque<>();
  private final Map<String, String> told = new ConcurrentHashMap<>();
  private final AtomicInteger duplicates = new AtomicInteger();

  /** One attempt, which returns the partition and offset. */
  private interface Instance {
    String send(String value) throws IOException, InterruptedException;
  }

  private MessageIdRun(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /** The argument is an empty folder. The exit code is 1 unless each message is stored once. */
  public static void main(String[] arguments) {
    boolean isRight = false;
    try (LocalCluster cluster = LocalCluster.start(Path.of(arguments[0]), 3)) {
      MessageIdRun run = new MessageIdRun(cluster);
      run.write();
      isRight = run.judge();
    } catch (Exception | AssertionError e) {
      e.printStackTrace(System.out);
    }
    System.exit(isRight ? 0 : 1);
  }

  private void write() throws Exception {
    JsonObject window = JsonObject.of("message.id.window.ms", "5m");
    cluster.post(1, TOPIC, JsonObject.of("partitions", PARTITIONS, "settings", window));
    awaitInSync(1);
    List<Instance> instances = new ArrayList<>();
    List<String> tcp = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      Http http = Http.at(proxy(cluster.httpPort(node))).within(Duration.ofSeconds(20));
      instances.add(value -> post(http, value));
      String address = cluster.tcpAddresses().split(",", -1)[node - 1];
      tcp.add(proxy(Integer.parseInt(address.substring(address.indexOf(':') + 1))));
    }
    var producer = BlockingProducer.open(Map.of("bootstrap.servers", String.join(",", tcp)));
    instances.add(value -> sendOnce(producer, value));
    List<Future<?>> senders = new ArrayList<>();
    for (int thread = 0; thread < THREADS_OF_INSTANCE; thread++) {
      instances.forEach(instance -> senders.add(threads.submit(() -> serve(instance))));
    }
    Future<?> feeding = threads.submit(() -> feed(0, MESSAGES - LAST_MESSAGES));
    disturb();
    feeding.get();
    feed(MESSAGES - LAST_MESSAGES, MESSAGES);
    for (Future<?> sender : senders) {
      sender.get(2, TimeUnit.MINUTES);
    }
  }

  private String proxy(int port) throws IOException {
    proxies.add(new LossyProxy(port, () -> ThreadLocalRandom.current().nextInt(10) == 0));
    return proxies.get(proxies.size() - 1).address();
  }

  private void feed(int from, int to) {
    for (int number = from; number < to; number++) {
      unsent.add(number);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private Void serve(Instance instance) throws InterruptedException {
    while (told.size() < MESSAGES) {
      Integer number = unsent.poll(100, TimeUnit.MILLISECONDS);
      try {
        if (number != null) {
          told.put("payment-" + number, instance.send("payment-" + number));
        }
      } catch (IOException | StreamException e) {
        unsent.addFirst(number);
        LockSupport.parkNanos(5 * PAUSE_NANOS);
      }
    }
    return null;
  }

  private String post(Http http, String value) throws IOException {
    HttpResponse<String> reply =
        Http.send(
            http.request("POST", TOPIC + "/records", JsonObject.of("value", value))
                .header("Idempotency-Key", value));
    if (reply.statusCode() == 429 || reply.statusCode() > 500) {
      throw new IOException(reply.body());
    } else if (reply.statusCode() != 200) {
      throw new AssertionError(reply.body());
    }
    JsonObject written = new JsonObject(reply.body());
    duplicates.addAndGet(written.getBoolean("duplicate") ? 1 : 0);
    JsonObject range = Http.objects(written, "results").get(0);
    return range.getInteger("partition") + "@" + Http.number(range, "baseOffset");
  }

  private String sendOnce(BlockingProducer producer, String value) throws InterruptedException {
    SentMessage sent =
        producer.sendOnce(value, List.of(ProducerRecord.ofText("payments", null, value)));
    duplicates.addAndGet(sent.isDuplicate() ? 1 : 0);
    return sent.records().get(0).partition() + "@" + sent.records().get(0).offset();
  }

  private void disturb() throws Exception {
    JsonObject topic = cluster.await(1, TOPIC, any -> told.size() > 500, "writing has begun");
    int leader = Http.objects(topic, "partitions").get(0).getInteger("leader");
    System.out.printf("killing node %d, a leader, at %d messages%n", leader, told.size());
    cluster.kill(leader);
    restart(leader);
    for (int node = 1; node <= 3; node++) {
      System.out.printf("restarting node %d at %d messages%n", node, told.size());
      cluster.stop(node);
      restart(node);
    }
  }

  private void restart(int node) throws Exception {
    cluster.launch(node);
    cluster.awaitReady(node);
    awaitInSync(node);
  }

  private void awaitInSync(int node) throws InterruptedException {
    cluster.await(
        node,
        TOPIC,
        topic ->
            Http.objects(topic, "partitions").stream()
                .allMatch(each -> each.getJsonArray("inSyncReplicas").size() == 3),
        "all replicas are in sync");
  }

  private boolean judge() throws IOException {
    Map<String, String> stored = new HashMap<>();
    int records = 0;
    for (int partition : IntStream.range(0, PARTITIONS).toArray()) {
      long offset = 0;
      for (boolean hasMore = true; hasMore; ) {
        String path = TOPIC + "/records?max=1000&partition=" + partition + "&offset=" + offset;
        JsonObject page = Http.at(cluster.httpPort(1)).get(path);
        for (JsonObject record : Http.objects(page, "records")) {
          stored.put(record.getString("value"), partition + "@" + Http.number(record, "offset"));
          records++;
        }
        offset = Http.number(page, "nextOffset");
        hasMore = offset < Http.number(page, "endOffset");
      }
    }
    boolean isAsTold = stored.equals(told);
    System.out.printf(
        "%d records of %d messages, %s; %d replies were dropped, and %d reported a duplicate%n",
        records,
        stored.size(),
        isAsTold ? "each where its sender was told" : "NOT where their senders were told",
        proxies.stream().mapToInt(LossyProxy::dropped).sum(),
        duplicates.get());
    return isAsTold && records == MESSAGES && duplicates.get() > 0;
  }
}
