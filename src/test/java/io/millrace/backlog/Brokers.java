package io.millrace.backlog;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The running brokers of one system, as clients see them. Clients have their default settings,
 * unless a case names others.
 */
final class Brokers {
  final String bootstrap;
  final Admin admin;
  final QuietClient quietClient;

  /** The settings of a client that uses TLS. */
  final Map<String, Object> tls;

  private final int nodes;
  private final Map<String, List<TopicPartition>> topics = new HashMap<>();
  private final Map<TopicPartition, Long> newestTimestampsMs = new HashMap<>();
  private List<ProcessHandle> processes = List.of();

  /** Waits until all nodes of the bootstrap list have joined. */
  Brokers(String bootstrap, String tlsBootstrap, String certificate) throws Exception {
    this.bootstrap = bootstrap;
    this.nodes = bootstrap.split(",", -1).length;
    this.tls =
        Map.of(
            "bootstrap.servers",
            tlsBootstrap,
            "security.protocol",
            "SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            certificate);
    this.admin =
        Admin.create(
            settings(
                bootstrap, Map.of("reconnect.backoff.max.ms", 100, "retry.backoff.max.ms", 100)));
    retry("all nodes", () -> admin.describeCluster().nodes().get().size() == nodes);
    create(
        new NewTopic(
            QuietClient.TOPIC, Map.of(0, IntStream.rangeClosed(1, nodes).boxed().toList())),
        1);
    this.quietClient = new QuietClient(bootstrap);
  }

  static Map<String, Object> settings(String bootstrap, Map<String, Object> more) {
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", false));
    settings.putAll(more);
    return settings;
  }

  void setProcesses(List<String> pids) {
    processes =
        pids.stream().map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow()).toList();
  }

  Meter meter() throws IOException {
    return new Meter(processes);
  }

  /** Creates a topic with a replica on each node, and waits until it is served and in sync. */
  void create(String topic, int partitions, Map<String, String> settings) throws Exception {
    create(new NewTopic(topic, partitions, (short) nodes).configs(settings), partitions);
  }

  private void create(NewTopic topic, int partitions) throws Exception {
    admin.createTopics(List.of(topic)).all().get();
    topics.put(
        topic.name(),
        IntStream.range(0, partitions)
            .mapToObj(number -> new TopicPartition(topic.name(), number))
            .toList());
    awaitServed();
    retry("in-sync replicas", () -> isInSync(topic.name()));
  }

  void delete(String topic) throws Exception {
    admin.deleteTopics(List.of(topic)).all().get();
    topics.remove(topic);
  }

  List<TopicPartition> partitions(String topic) {
    return topics.get(topic);
  }

  /** Waits until every partition of every topic answers. */
  void awaitServed() throws Exception {
    Map<TopicPartition, OffsetSpec> ends =
        topics.values().stream()
            .flatMap(List::stream)
            .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
    retry("all partitions", () -> admin.listOffsets(ends).all().get().size() == ends.size());
  }

  boolean isInSync(String topic) throws Exception {
    TopicDescription description =
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    return description.partitions().stream().allMatch(partition -> partition.isr().size() == nodes);
  }

  /** Waits until a node has left the in-sync replicas of all partitions, and others serve them. */
  void awaitAbsence(int node) throws Exception {
    retry(
        "the absence of node " + node,
        () ->
            admin.describeTopics(topics.keySet()).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.isr().stream())
                .noneMatch(replica -> replica.id() == node));
    awaitServed();
  }

  /** Looks up a topic's newest timestamps, before its files leave the page cache. */
  void noteNewestTimestamps(String topic) throws Exception {
    Map<TopicPartition, OffsetSpec> newest =
        partitions(topic).stream()
            .collect(
                Collectors.toMap(partition -> partition, partition -> OffsetSpec.maxTimestamp()));
    admin
        .listOffsets(newest)
        .all()
        .get()
        .forEach((partition, found) -> newestTimestampsMs.put(partition, found.timestamp()));
  }

  Map<TopicPartition, Long> newestTimestampsMs() {
    return newestTimestampsMs;
  }

  private static void retry(String what, Callable<Boolean> condition) throws Exception {
    Stopwatch.await(
        what,
        50,
        () -> {
          try {
            return condition.call();
          } catch (ExecutionException e) {
            if (e.getCause() instanceof RetriableException) {
              return false;
            }
            throw e;
          }
        });
  }

  void close() {
    quietClient.close();
    admin.close();
  }
}
