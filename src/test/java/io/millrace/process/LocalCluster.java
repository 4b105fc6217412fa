package io.millrace.process;

import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Nodes of one cluster, each a process of its own, numbered from 1. */
final class LocalCluster implements AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final Duration ANSWER = Duration.ofSeconds(5);

  private record Ports(int tcp, int http, int kafka, int discovery, int bus) {}

  private final Path folder;
  private final Map<Integer, Ports> ports = new TreeMap<>();
  private final Map<Integer, BrokerProcess> nodes = new TreeMap<>();

  private LocalCluster(Path folder) {
    this.folder = folder;
  }

  /** Starts so many nodes and waits until all are ready, know each other and can lose one. */
  static LocalCluster start(Path folder, int size) throws IOException, InterruptedException {
    LocalCluster cluster = new LocalCluster(folder);
    try {
      for (int node = 1; node <= size; node++) {
        cluster.ports.put(node, freePorts());
      }
      // None is ready before it has heard from the others.
      for (int node = 1; node <= size; node++) {
        cluster.launch(node);
      }
      for (int node = 1; node <= size; node++) {
        cluster.awaitReady(node);
      }
      cluster.await(1, "/v1/cluster", seen -> alive(seen) == size, "all nodes are alive");
      cluster.await(1, "/v1/cluster", seen -> votes(seen, size), "it survives the loss of a node");
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private static long alive(JsonObject cluster) {
    return cluster.getJsonArray("brokers").stream()
        .map(JsonObject.class::cast)
        .filter(broker -> !broker.getBoolean("fenced"))
        .count();
  }

  private static boolean votes(JsonObject cluster, int size) {
    return size < 3 || cluster.getJsonArray("voters").size() >= 3;
  }

  /** Starts a node, and does not wait for it. */
  void launch(int node) throws IOException {
    Ports own = ports.get(node);
    nodes.put(
        node,
        BrokerProcess.launch(
            data(node),
            "node.id=" + node,
            "tcp.port=" + own.tcp(),
            "http.port=" + own.http(),
            "kafka.port=" + own.kafka(),
            "cluster.seeds=" + addresses(Ports::discovery),
            "cluster.port=" + own.discovery(),
            "cluster.bus.port=" + own.bus()));
  }

  void awaitReady(int node) throws InterruptedException {
    nodes.get(node).awaitReady();
  }

  private static Ports freePorts() {
    return new Ports(
        FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next());
  }

  private String addresses(ToIntFunction<Ports> port) {
    return ports.values().stream()
        .map(each -> "127.0.0.1:" + port.applyAsInt(each))
        .collect(Collectors.joining(","));
  }

  String tcpAddresses() {
    return addresses(Ports::tcp);
  }

  String kafkaAddresses() {
    return addresses(Ports::kafka);
  }

  int httpPort(int node) {
    return ports.get(node).http();
  }

  int size() {
    return ports.size();
  }

  Path data(int node) {
    return folder.resolve("node-" + node);
  }

  /** What a node prints. */
  String output(int node) {
    return nodes.get(node).output();
  }

  /** SIGTERM. */
  void stop(int node) throws InterruptedException {
    nodes.get(node).terminate();
  }

  /** SIGKILL. */
  void kill(int node) throws InterruptedException {
    nodes.get(node).kill();
  }

  /** What a node answers over HTTP; empty if it does not. */
  JsonObject get(int node, String path) throws InterruptedException {
    return ask(HttpRequest.newBuilder(uri(node, path)).GET());
  }

  /** What a node answers to this over HTTP; empty if it does not. */
  JsonObject post(int node, String path, JsonObject body) throws InterruptedException {
    return send(node, "POST", path, body);
  }

  JsonObject send(int node, String method, String path, JsonObject body)
      throws InterruptedException {
    return ask(
        HttpRequest.newBuilder(uri(node, path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body.encode())));
  }

  private JsonObject ask(HttpRequest.Builder request) throws InterruptedException {
    try {
      HttpResponse<String> answer = Http.send(request.timeout(ANSWER));
      return answer.statusCode() / 100 == 2 ? new JsonObject(answer.body()) : new JsonObject();
    } catch (IOException e) {
      return new JsonObject(); // It is down, or goes down at this moment.
    }
  }

  private URI uri(int node, String path) {
    return URI.create("http://127.0.0.1:" + httpPort(node) + path);
  }

  /** Waits until what a node answers is as wanted; returns it. */
  JsonObject await(int node, String path, Predicate<JsonObject> wanted, String what)
      throws InterruptedException {
    long deadline = System.nanoTime() + DEADLINE_NANOS;
    while (true) {
      JsonObject answer = get(node, path);
      if (!answer.isEmpty() && wanted.test(answer)) {
        return answer;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "not so in 2 minutes: %s; node %d says %s".formatted(what, node, answer.encode()));
      }
      LockSupport.parkNanos(50_000_000);
    }
  }

  /** Creates a topic at a node. */
  void createTopic(int node, String topic, int partitions) throws InterruptedException {
    JsonObject created =
        post(node, "/v1/topics/" + topic, new JsonObject().put("partitions", partitions));
    if (created.isEmpty()) {
      throw new AssertionError("node " + node + " does not create topic " + topic);
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(BrokerProcess::close);
  }
}
