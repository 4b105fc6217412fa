package io.millrace.damage;

import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;

/** A single node or a cluster in this process, at ports that stay. Nodes have numbers from 1. */
final class Nodes {
  static final int CLUSTER_SIZE = 4;
  static final int VOTERS = 3;

  /** Small segments and snapshots, and quick background work. */
  private static final Map<String, String> SETTINGS =
      SettingPairs.of(
          "tcp.port",
          "-1",
          "event.loops",
          "1",
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "transaction.max.timeout.ms",
          "86400000",
          "offsets.topic.segment.bytes",
          "1024",
          "transaction.state.log.segment.bytes",
          "1024",
          "topic.defaults.segment.bytes",
          "1024",
          "topic.defaults.index.interval.bytes",
          "200",
          "topic.defaults.flush.ms",
          "50",
          "metadata.snapshot.records",
          "10",
          "metadata.raft.snapshot.entries",
          "20",
          "log.checkpoint.interval.ms",
          "100",
          "log.cleaner.backoff.ms",
          "100",
          "log.cleaner.dedupe.buffer.size",
          "65536",
          "auto.create.topics.enable",
          "false",
          "auto.leader.rebalance.enable",
          "false",
          "cluster.balance.enable",
          "false",
          "log.trash.min.free.percent",
          "0",
          "log.reserve.bytes",
          "4096",
          "problem.delay.ms",
          "0",
          "request.timeout.ms",
          "1000",
          "group.coordinator.find.timeout.ms",
          "200",
          "shutdown.timeout.ms",
          "1000");

  private enum Port {
    HTTP,
    KAFKA,
    DISCOVERY,
    BUS
  }

  private record Start(Thread thread, CompletableFuture<Server> server) {}

  private final Path folder;
  private final int size;
  private final List<Integer> ports;
  private final Map<Integer, Start> starts = new HashMap<>();

  Nodes(Path folder, int size) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.size = size;
    this.ports = FreePorts.next(size * Port.values().length);
  }

  boolean isCluster() {
    return size > 1;
  }

  List<Integer> ids() {
    return IntStream.rangeClosed(1, size).boxed().toList();
  }

  Path data(int node) {
    return folder.resolve("node-" + node);
  }

  Http http(int node) {
    return Http.at(port(node, Port.HTTP)).within(Duration.ofSeconds(15));
  }

  String kafka(int node) {
    return "localhost:" + port(node, Port.KAFKA);
  }

  /** Kafka's client, which gives a call up soon. */
  Admin admin(int node) {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            kafka(node),
            "default.api.timeout.ms",
            3_000,
            "request.timeout.ms",
            3_000));
  }

  private int port(int node, Port port) {
    return ports.get((node - 1) * Port.values().length + port.ordinal());
  }

  /** Discovery closes its port a moment after a stop has returned. */
  private void awaitDiscoveryPort(int node) {
    Await.until(
        () -> {
          new ServerSocket(port(node, Port.DISCOVERY), 1, InetAddress.getLoopbackAddress()).close();
          return node;
        });
  }

  /** Begins a start. The node hands over its leaderships at its stop only if it is told to. */
  void begin(int node, boolean handsOver) {
    awaitDiscoveryPort(node);
    Map<String, String> settings = settings(node);
    settings.put("controlled.shutdown.enable", Boolean.toString(handsOver));
    CompletableFuture<Server> server = new CompletableFuture<>();
    Runnable open =
        () -> {
          try {
            server.complete(Server.open(BrokerSettings.of(settings)));
          } catch (RuntimeException | Error e) {
            server.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(open, "start-" + data(node));
    starts.put(node, new Start(thread, server));
    thread.start();
  }

  private Map<String, String> settings(int node) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("data.dir", data(node).toString());
    settings.put("default.replication.factor", Integer.toString(size));
    settings.put("http.port", Integer.toString(port(node, Port.HTTP)));
    settings.put("kafka.port", Integer.toString(port(node, Port.KAFKA)));
    if (isCluster()) {
      settings.put("node.id", Integer.toString(node));
      settings.put("cluster.host", "localhost");
      settings.put("cluster.port", Integer.toString(port(node, Port.DISCOVERY)));
      settings.put("cluster.bus.port", Integer.toString(port(node, Port.BUS)));
      settings.put(
          "cluster.seeds",
          IntStream.rangeClosed(1, VOTERS)
              .mapToObj(seed -> "localhost:" + port(seed, Port.DISCOVERY))
              .collect(Collectors.joining(",")));
    }
    return settings;
  }

  /** Waits at most so long for the node to be ready or to refuse; returns whether it did either. */
  boolean settles(int node, Duration limit) throws InterruptedException {
    try {
      starts.get(node).server().get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException refused) {
      return true;
    } catch (TimeoutException waiting) {
      return false;
    }
  }

  /** Waits for the end of a start; returns the message with which the node refused, if it did. */
  Optional<String> refusal(int node) throws InterruptedException {
    if (!settles(node, Await.LIMIT)) {
      throw new AssertionError("node " + node + " neither starts nor refuses");
    }
    return starts
        .get(node)
        .server()
        .handle((server, failure) -> Optional.ofNullable(failure).map(Throwable::getMessage))
        .join();
  }

  void awaitReady(int node) throws InterruptedException {
    Optional<String> refusal = refusal(node);
    if (refusal.isPresent()) {
      throw new AssertionError("node " + node + " refuses to start: " + refusal.get());
    }
  }

  /** Stops these nodes side by side, or ends their starts. */
  void stop(List<Integer> nodes) {
    List<CompletableFuture<Void>> stops =
        nodes.stream()
            .filter(starts::containsKey)
            .map(starts::remove)
            .map(start -> CompletableFuture.runAsync(() -> stop(start), Nodes::onOwnThread))
            .toList();
    stops.forEach(CompletableFuture::join);
  }

  private static void onOwnThread(Runnable task) {
    new Thread(task, "stop").start();
  }

  private static void stop(Start start) {
    start.thread().interrupt();
    start
        .server()
        .handle((server, refusal) -> Optional.ofNullable(server))
        .join()
        .ifPresent(Server::close);
  }
}
