package io.millrace.endpoint.kafka;

import io.millrace.endpoint.Listener;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/** Whole brokers in this process that form a cluster: numbers from 1, each in a rack of its own. */
final class KafkaCluster implements AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** All nodes stop at the end, so nobody is left to hand over to. */
  private static final Map<String, String> QUICK = Map.of("controlled.shutdown.enable", "false");

  private final TestNodes nodes;

  /** Kafka's first listener of each node, which {@code listeners} may have moved. */
  private final List<Integer> ports;

  private final Admin admin;

  KafkaCluster(Path folder, int size, String... keyValues) {
    this(folder, size, node -> List.of(keyValues));
  }

  /** A cluster whose settings depend on the node's number. */
  KafkaCluster(Path folder, int size, IntFunction<List<String>> keyValues) {
    nodes =
        new TestNodes(
            folder,
            size,
            node ->
                SettingPairs.over(
                    SettingPairs.over(QUICK, "broker.rack", rack(node)),
                    keyValues.apply(node).toArray(String[]::new)));
    nodes.start(nodes.ids());
    ports = nodes.ids().stream().map(node -> nodes.server(node).port(Listener.KAFKA)).toList();
    admin = Admin.create(client());
    for (int port : ports) {
      until(
          "every broker knows all others",
          () -> metadata(port, List.of()).brokers().size() == size);
    }
  }

  /** Stops a broker, once the others can go on without it. */
  void stop(int node) {
    until(
        "the metadata log has its voters",
        () -> ports.size() < 3 || nodes.http(node).tree("/v1/cluster").get("voters").size() >= 3);
    nodes.stop(List.of(node));
  }

  /** Starts a stopped broker again where it was, as often as it takes, like a supervisor. */
  void start(int node) {
    until(
        "node " + node + " is back",
        () -> {
          nodes.start(List.of(node));
          return true;
        });
  }

  /** Stops all brokers, for {@link #reopenWithoutDiscovery()}. */
  void stop() {
    nodes.stop(nodes.ids());
  }

  /** Starts the stopped brokers again where they were; discovery shows none of them another one. */
  void reopenWithoutDiscovery() {
    nodes.ids().forEach(node -> nodes.begin(node, "cluster.seeds", nodes.seed(node)));
    nodes.ids().forEach(nodes::awaitReady);
  }

  static String rack(int node) {
    return "rack-" + node;
  }

  Path data(int node) {
    return nodes.data(node);
  }

  int port(int node) {
    return ports.get(node - 1);
  }

  int httpPort(int node) {
    return nodes.port(node, Listener.HTTP);
  }

  int tcpPort(int node) {
    return nodes.port(node, Listener.TCP);
  }

  Admin admin() {
    return admin;
  }

  /** The least that a client of the cluster needs to know. */
  Properties client() {
    Properties properties = new Properties();
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    properties.put("bootstrap.servers", String.join(",", addresses));
    properties.put("metadata.max.age.ms", "1000");
    properties.put("retry.backoff.ms", "50");
    return properties;
  }

  /** Creates a topic of one partition, and waits until it has moved to these nodes. */
  void createOn(String topic, Integer... replicas) {
    KafkaBroker.await(
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas))))).all());
    partition(
        topic,
        now ->
            now.replicaNodes().equals(List.of(replicas))
                && now.isrNodes().size() == replicas.length);
  }

  /** The first partition of a topic, once every broker knows it and sees it so. */
  MetadataResponsePartition partition(String topic, Predicate<MetadataResponsePartition> wanted) {
    AtomicReference<MetadataResponsePartition> seen = new AtomicReference<>();
    until(
        "every broker sees " + topic + " as wanted",
        () -> {
          for (int port : ports) {
            seen.set(seenBy(port, topic));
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

  private static MetadataResponsePartition seenBy(int port, String topic) throws IOException {
    return metadata(port, List.of(new MetadataRequestTopic().setName(topic)))
        .topics()
        .find(topic)
        .partitions()
        .stream()
        .filter(partition -> partition.partitionIndex() == 0)
        .findFirst()
        .orElseThrow();
  }

  private static MetadataResponseData metadata(int port, List<MetadataRequestTopic> topics)
      throws IOException {
    MetadataRequestData request =
        new MetadataRequestData().setAllowAutoTopicCreation(false).setTopics(topics);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", port)) {
      client.send(ApiMessageType.METADATA, 9, 1, request);
      return (MetadataResponseData) client.receive(ApiMessageType.METADATA, 9, 1);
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
    nodes.close();
  }
}
