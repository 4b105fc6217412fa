package io.millrace.endpoint.kafka;

import io.millrace.testing.FreePorts;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/** Whole brokers in this process that form a cluster: numbers from 1, each in a rack of its own. */
final class KafkaCluster implements AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final List<String> QUICK =
      List.of(
          // Fewer logs to make in each test that comes to groups or transactions.
          "offsets.topic.num.partitions",
          "6",
          "transaction.state.log.num.partitions",
          "6",
          // All nodes stop at the end, so nobody is left to hand over to.
          "controlled.shutdown.enable",
          "false");

  private final Path folder;
  private final List<KafkaBroker> brokers = new ArrayList<>();
  private final Admin admin;

  KafkaCluster(Path folder, int size, String... keyValues) {
    this(folder, size, node -> List.of(keyValues));
  }

  /** A cluster whose settings depend on the node's number. */
  KafkaCluster(Path folder, int size, IntFunction<List<String>> keyValues) {
    this.folder = folder;
    List<Integer> ports = FreePorts.next(5 * size);
    StringBuilder seeds = new StringBuilder();
    for (int i = 0; i < size; i++) {
      seeds.append(i == 0 ? "" : ",").append("127.0.0.1:").append(ports.get(i));
    }
    List<Callable<KafkaBroker>> starts = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      List<String> settings = new ArrayList<>(QUICK);
      settings.addAll(keyValues.apply(i + 1));
      settings.addAll(List.of("node.id", Integer.toString(i + 1), "broker.rack", rack(i + 1)));
      settings.addAll(List.of("cluster.seeds", seeds.toString()));
      settings.addAll(List.of("cluster.port", ports.get(i).toString()));
      settings.addAll(List.of("cluster.bus.port", ports.get(size + i).toString()));
      settings.addAll(List.of("kafka.port", ports.get(2 * size + i).toString()));
      settings.addAll(List.of("http.port", ports.get(3 * size + i).toString()));
      settings.addAll(List.of("tcp.port", ports.get(4 * size + i).toString()));
      Path data = data(i + 1);
      starts.add(() -> new KafkaBroker(data, settings.toArray(new String[0])));
    }
    brokers.addAll(together(starts));
    admin = Admin.create(client());
    until("all brokers are known", () -> nodes().size() == size);
  }

  /** Runs these side by side: no broker is ready before it has heard from the others. */
  private static <T> List<T> together(List<Callable<T>> calls) {
    ExecutorService threads = Executors.newFixedThreadPool(calls.size());
    List<Future<T>> begun = calls.stream().map(threads::submit).toList();
    threads.shutdown();
    until("all brokers are ready", () -> areReady(begun));
    return begun.stream().map(KafkaBroker::await).toList();
  }

  /** Fails if one could not start. */
  private static <T> boolean areReady(List<Future<T>> brokers) throws Exception {
    boolean all = true;
    for (Future<T> broker : brokers) {
      all &= broker.isDone();
      if (broker.isDone()) {
        broker.get();
      }
    }
    return all;
  }

  /** Stops a broker, once the others can go on without it. */
  void stop(int node) {
    until("the metadata log has its voters", () -> brokers.size() < 3 || voters(node) >= 3);
    brokers.get(node - 1).close();
  }

  private int voters(int node) throws IOException {
    URI cluster = URI.create("http://127.0.0.1:" + httpPort(node) + "/v1/cluster");
    try (InputStream answer = cluster.toURL().openStream()) {
      return new JsonObject(Buffer.buffer(answer.readAllBytes())).getJsonArray("voters").size();
    }
  }

  /** Starts a stopped broker again where it was, as often as it takes, like a supervisor. */
  void start(int node) {
    until(
        "node " + node + " is back",
        () -> {
          brokers.get(node - 1).reopen();
          return true;
        });
  }

  /** Stops all brokers, for {@link #reopenWithoutDiscovery()}. */
  void stop() {
    brokers.forEach(KafkaBroker::close);
  }

  /** Starts the stopped brokers again where they were; discovery shows none of them another one. */
  void reopenWithoutDiscovery() {
    List<Callable<KafkaBroker>> starts = new ArrayList<>();
    for (KafkaBroker broker : brokers) {
      starts.add(
          () -> {
            broker.reopen("cluster.seeds", "127.0.0.1:" + broker.setting("cluster.port"));
            return broker;
          });
    }
    together(starts);
  }

  static String rack(int node) {
    return "rack-" + node;
  }

  Path data(int node) {
    return folder.resolve("node-" + node);
  }

  int port(int node) {
    return brokers.get(node - 1).port();
  }

  int httpPort(int node) {
    return brokers.get(node - 1).httpPort();
  }

  int tcpPort(int node) {
    return brokers.get(node - 1).tcpPort();
  }

  Admin admin() {
    return admin;
  }

  /** The least that a client of the cluster needs to know. */
  Properties client() {
    Properties properties = new Properties();
    List<String> addresses = brokers.stream().map(broker -> "127.0.0.1:" + broker.port()).toList();
    properties.put("bootstrap.servers", String.join(",", addresses));
    properties.put("metadata.max.age.ms", "1000");
    properties.put("retry.backoff.ms", "50");
    return properties;
  }

  private List<Node> nodes() {
    return List.copyOf(KafkaBroker.await(admin.describeCluster().nodes()));
  }

  /** The first partition of a topic, once every broker knows it and sees it so. */
  MetadataResponsePartition partition(String topic, Predicate<MetadataResponsePartition> wanted) {
    AtomicReference<MetadataResponsePartition> seen = new AtomicReference<>();
    until(
        "every broker sees " + topic + " as wanted",
        () -> {
          for (KafkaBroker broker : brokers) {
            seen.set(seenBy(broker, topic));
            if (!wanted.test(seen.get())) {
              return false;
            }
          }
          return true;
        });
    return seen.get();
  }

  MetadataResponsePartition partition(String topic) {
    return partition(topic, any -> true);
  }

  private static MetadataResponsePartition seenBy(KafkaBroker broker, String topic)
      throws IOException {
    MetadataRequestData request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.send(ApiMessageType.METADATA, 9, 1, request);
      MetadataResponseData answer =
          (MetadataResponseData) client.receive(ApiMessageType.METADATA, 9, 1);
      return answer.topics().find(topic).partitions().stream()
          .filter(partition -> partition.partitionIndex() == 0)
          .findFirst()
          .orElseThrow();
    }
  }

  /** Something that may throw anything. */
  @FunctionalInterface
  interface Condition {
    boolean holds() throws Exception;
  }

  /** Waits until this holds; what it throws on the way counts as no. */
  static void until(String what, Condition condition) {
    long deadline = System.nanoTime() + DEADLINE_NANOS;
    AssertionError last = new AssertionError("not so in a minute: " + what);
    while (System.nanoTime() - deadline < 0) {
      try {
        if (condition.holds()) {
          return;
        }
      } catch (ExecutionException e) {
        throw new AssertionError(what, e);
      } catch (Exception | AssertionError e) {
        last = new AssertionError("not so in a minute: " + what, e);
      }
      LockSupport.parkNanos(20_000_000);
    }
    throw last;
  }

  @Override
  public void close() {
    admin.close();
    brokers.forEach(KafkaBroker::close);
  }
}
