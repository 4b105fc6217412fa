package io.millrace.aging;

import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The three nodes that grow old, and the source of their link. */
final class Cluster implements AutoCloseable {
  /** The node that runs throughout. Node 1 founds the cluster, so a controller is disturbed too. */
  static final int OLDEST = 3;

  static final List<Integer> NODES = List.of(OLDEST, 1, 2);
  static final int PARTITIONS = 3;

  /** Longer than a node's session. */
  private static final Duration ABSENCE = Duration.ofSeconds(8);

  enum Disturbance {
    STOP,
    KILL,
    REPLACE
  }

  private final Path run;
  private final List<Node> nodes;
  private Login admin;
  private Login sourceAdmin;

  Cluster(Path run) {
    this.run = run;
    this.nodes = IntStream.rangeClosed(1, Node.SOURCE).mapToObj(id -> new Node(run, id)).toList();
  }

  void start() throws IOException {
    Files.createDirectory(run.resolve("store"));
    for (Node node : nodes) {
      node.launch();
    }
    admin = Await.until(() -> firstUser(NODES));
    sourceAdmin = Await.until(() -> firstUser(List.of(Node.SOURCE)));
    Await.until(() -> sourceAdmin.get("/health/ready"));
    Await.until(this::requireWhole);
  }

  private Login firstUser(List<Integer> ids) throws IOException {
    for (int id : ids) {
      if (!node(id).isAlive()) {
        throw new AssertionError("a node has ended; see " + node(id).log());
      }
      Path file = node(id).data().resolve("admin.properties");
      Matcher password =
          Pattern.compile("password=\"(\\w+)\"")
              .matcher(Files.exists(file) ? Files.readString(file) : "");
      if (password.find()) {
        return new Login("admin", password.group(1), ids);
      }
    }
    throw new IOException("none of the nodes " + ids + " has written admin.properties");
  }

  private JsonObject requireWhole() throws IOException, InterruptedException {
    for (int id : NODES) {
      admin.at(id).get("/health/caught-up");
    }
    JsonObject seen = new JsonObject(admin.get("/v1/cluster"));
    Await.require(
        seen.getJsonArray("voters").size() == NODES.size()
            && seen.getInteger("offlinePartitionCount") == 0
            && seen.getInteger("underReplicatedPartitionCount") == 0,
        "the cluster is not whole: " + seen);
    // A replaced node is listed as a voter before it has taken over its predecessor's vote.
    JsonObject spare = new JsonObject(admin.get("/v1/cluster/brokers/" + OLDEST + "/can-stop"));
    Await.require(spare.getBoolean("canStop"), "the cluster cannot lose a node: " + spare);
    return seen;
  }

  /** Takes a node away, starts it again, and waits until the cluster is whole. */
  void disturb(Disturbance how, int id) throws IOException, InterruptedException {
    Node node = node(id);
    if (!node.isAlive()) {
      Journal.findings(run).add("node " + id, "has ended by itself");
    } else if (how == Disturbance.STOP && !node.stop()) {
      Journal.findings(run).add("node " + id, "has not stopped cleanly");
    }
    node.close();
    if (how == Disturbance.REPLACE) {
      node.loseDisk();
    }
    Pace.waitUntil(Instant.now().plus(ABSENCE));
    node.launch();
    Await.until(this::requireWhole);
  }

  static void createTopic(Login at, String topic, String... settings)
      throws IOException, InterruptedException {
    at.send(
        "POST",
        "/v1/topics/" + topic,
        JsonObject.of("partitions", PARTITIONS, "settings", SettingPairs.of(settings)));
  }

  /** Creates a topic at the source, and waits for its mirror. */
  void createMirror(String topic) throws IOException, InterruptedException {
    createTopic(sourceAdmin, topic);
    Files.write(
        run.resolve("source.properties"),
        sourceAdmin.kafka().entrySet().stream().map(Object::toString).toList());
    JsonObject settings =
        JsonObject.of("bootstrap.servers", Node.addresses(Node.Port.KAFKA, sourceAdmin.nodes()))
            .put("client.config", "source.properties")
            .put("topics", topic);
    admin.send("PUT", "/v1/links/source", JsonObject.of("settings", settings));
    Await.until(() -> admin.get("/v1/topics/" + topic));
  }

  Node node(int id) {
    return nodes.get(id - 1);
  }

  Login admin() {
    return admin;
  }

  Login sourceAdmin() {
    return sourceAdmin;
  }

  @Override
  public void close() {
    nodes.forEach(Node::close);
  }
}
