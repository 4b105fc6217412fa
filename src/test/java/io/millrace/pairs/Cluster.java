package io.millrace.pairs;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/** Three nodes in this process, at which clients log in. A resource is open until its first ACL. */
final class Cluster implements AutoCloseable {
  static final int SIZE = 3;

  private static final long SCRAPE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("security.mode", "enforce"),
          Map.entry("allow.everyone.if.no.acl.found", "true"),
          Map.entry("links.max", "100"),
          Map.entry("event.loops", "4"),
          Map.entry("shutdown.timeout.ms", "1000"),
          Map.entry("offsets.topic.num.partitions", "3"),
          Map.entry("share.coordinator.state.topic.num.partitions", "3"),
          Map.entry("transaction.state.log.num.partitions", "3"),
          // Background work and reports come at once.
          Map.entry("log.checkpoint.interval.ms", "200"),
          Map.entry("log.retention.check.interval.ms", "200"),
          Map.entry("queue.auto.retention.ms", "0"),
          Map.entry("remote.upload.interval.ms", "500"),
          Map.entry("log.cleaner.backoff.ms", "200"),
          Map.entry("log.cleaner.dedupe.buffer.size", "65536"),
          Map.entry("group.initial.rebalance.delay.ms", "0"),
          Map.entry("problem.delay.ms", "0"),
          Map.entry("metrics.group.interval.ms", "1000"),
          // Only a case moves leaders, also on a busy machine.
          Map.entry("broker.session.timeout.ms", "60000"),
          Map.entry("auto.leader.rebalance.enable", "false"),
          Map.entry("cluster.balance.enable", "false"),
          Map.entry("controlled.shutdown.enable", "false"));

  private final Path folder;
  private final List<Server> nodes;
  private final String password;
  private final String ticket;
  private final Admin kafka;
  private final Vertx vertx = Vertx.vertx();
  private List<String> scraped = List.of();
  private long scrapedNanos = System.nanoTime();

  Cluster(Path folder) {
    this.folder = folder;
    List<Integer> ports = FreePorts.next(2 * SIZE);
    // Side by side: no node is ready before it has heard from the others.
    this.nodes = onEach(node -> Server.open(BrokerSettings.of(settings(node, ports))));
    this.password = adminPassword();
    Http first = new Login("admin", password, "", nodes.get(0)).http();
    String rights = "{\"topics\":[\"*\"],\"operations\":[\"all\"],\"seconds\":3600}";
    this.ticket = Await.until(() -> first.post("/v1/tickets", rights).getString("ticket"));
    onEach(node -> Await.until(() -> admin(node).http().get("/v1/cluster")));
    this.kafka = Admin.create(admin(1).kafka());
    Await.until(
        () -> {
          Await.require(kafka.describeCluster().nodes().get().size() == SIZE, "nodes are missing");
          return nodes;
        });
  }

  private static <T> List<T> onEach(Function<Integer, T> step) {
    return sideBySide(SIZE, step);
  }

  /** Runs a step for each number from 1 to the count, each on a thread of its own. */
  static <T> List<T> sideBySide(int count, Function<Integer, T> step) {
    List<CompletableFuture<T>> begun =
        IntStream.rangeClosed(1, count)
            .mapToObj(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> step.apply(node), task -> new Thread(task, "node-" + node).start()))
            .toList();
    return begun.stream().map(CompletableFuture::join).toList();
  }

  private Map<String, String> settings(int node, List<Integer> ports) {
    Map<String, String> settings = SettingPairs.ofBroker(data(node));
    settings.putAll(SETTINGS);
    settings.put("remote.storage.url", folder.resolve("remote").toString());
    settings.put("link.config.dir", folder.toString());
    for (Listener listener : List.of(Listener.TCP, Listener.HTTP, Listener.KAFKA)) {
      settings.put(listener.port().name(), Integer.toString(FreePorts.next()));
    }
    settings.put("node.id", Integer.toString(node));
    settings.put("cluster.port", ports.get(node - 1).toString());
    settings.put("cluster.bus.port", ports.get(SIZE + node - 1).toString());
    settings.put(
        "cluster.seeds",
        ports.stream()
            .limit(SIZE)
            .map(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(",")));
    return settings;
  }

  /** The node that was first has made the administrator. */
  private String adminPassword() {
    Path file =
        IntStream.rangeClosed(1, SIZE)
            .mapToObj(node -> data(node).resolve("admin.properties"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    try {
      return Files.readString(file).replaceFirst("(?s).*password=\"(\\w+)\".*", "$1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path data(int node) {
    return folder.resolve("node-" + node);
  }

  /** A folder for the files of commands and links. */
  Path folder() {
    return folder;
  }

  Login admin(int node) {
    return new Login("admin", password, ticket, nodes.get(node - 1));
  }

  /** A user that {@link #newUser} has made. */
  Login user(String name, int node) {
    return new Login(name, name + "-secret", "", nodes.get(node - 1));
  }

  Login newUser(String name, int node) throws Exception {
    Login user = user(name, node);
    String secret = user.password();
    ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    kafka
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, info, secret)))
        .all()
        .get();
    return user;
  }

  /** The series about groups that all nodes export; cases that ask meanwhile share a scrape. */
  List<String> groupMetrics() throws IOException {
    long askedNanos = System.nanoTime();
    synchronized (this) {
      if (askedNanos - scrapedNanos > SCRAPE_INTERVAL_NANOS) {
        List<String> series = new ArrayList<>();
        for (int node = 1; node <= SIZE; node++) {
          String text = admin(node).http().text("GET", "/metrics");
          text.lines().filter(line -> line.startsWith("millrace_group_")).forEach(series::add);
        }
        scraped = series;
        scrapedNanos = System.nanoTime();
      }
      return scraped;
    }
  }

  /** Kafka's client, as the administrator. */
  Admin kafka() {
    return kafka;
  }

  /** The event loops of Millrace's clients. */
  Vertx vertx() {
    return vertx;
  }

  @Override
  public void close() {
    kafka.close(Duration.ZERO);
    vertx.close().await();
    onEach(
        node -> {
          nodes.get(node - 1).close();
          return node;
        });
  }
}
