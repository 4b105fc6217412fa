package io.millrace.process;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Nodes of one cluster, each a process of its own, numbered from 1. */
final class LocalCluster implements AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.MINUTES.toNanos(2);
  private static final Duration ANSWER = Duration.ofSeconds(5);

  private final TestNodes layout;
  private final Map<Integer, BrokerProcess> nodes = new TreeMap<>();

  private LocalCluster(Path folder, int size, Map<String, String> settings) {
    layout = new TestNodes(folder, size, node -> settings);
  }

  /** Starts so many nodes and waits until all are ready, know each other and can lose one. */
  static LocalCluster start(Path folder, int size) throws IOException, InterruptedException {
    return start(folder, size, Map.of());
  }

  /** The same with further settings for all nodes. */
  static LocalCluster start(Path folder, int size, Map<String, String> settings)
      throws IOException, InterruptedException {
    LocalCluster cluster = new LocalCluster(folder, size, settings);
    try {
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
    String[] settings =
        layout.settings(node).entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .toArray(String[]::new);
    nodes.put(node, BrokerProcess.launch(data(node), settings));
  }

  void awaitReady(int node) throws InterruptedException {
    nodes.get(node).awaitReady();
  }

  String tcpAddresses() {
    return layout.addresses(Listener.TCP);
  }

  String kafkaAddresses() {
    return layout.addresses(Listener.KAFKA);
  }

  int httpPort(int node) {
    return layout.port(node, Listener.HTTP);
  }

  int size() {
    return layout.ids().size();
  }

  Path data(int node) {
    return layout.data(node);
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
    return ask(layout.http(node).request(path));
  }

  /** What a node answers to this over HTTP; empty if it does not. */
  JsonObject post(int node, String path, JsonObject body) throws InterruptedException {
    return send(node, "POST", path, body);
  }

  JsonObject send(int node, String method, String path, JsonObject body)
      throws InterruptedException {
    return ask(layout.http(node).request(method, path, body));
  }

  private JsonObject ask(HttpRequest.Builder request) {
    try {
      HttpResponse<String> answer = Http.send(request.timeout(ANSWER));
      return answer.statusCode() / 100 == 2 ? new JsonObject(answer.body()) : new JsonObject();
    } catch (IOException e) {
      return new JsonObject(); // It is down, or goes down at this moment.
    }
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
  void createTopic(int node, String topic, int partitions) {
    try {
      layout.http(node).post("/v1/topics/" + topic, JsonObject.of("partitions", partitions));
    } catch (IOException e) {
      throw new AssertionError("node " + node + " does not create topic " + topic, e);
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(BrokerProcess::close);
  }
}
