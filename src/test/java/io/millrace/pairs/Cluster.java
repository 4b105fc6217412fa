package io.millrace.pairs;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
          Map.entry("presence.grace.ms", "0"),
          Map.entry("metrics.group.interval.ms", "1000"),
          // Only a case moves leaders, also on a busy machine.
          Map.entry("broker.session.timeout.ms", "60000"),
          Map.entry("auto.leader.rebalance.enable", "false"),
          Map.entry("cluster.balance.enable", "false"),
          Map.entry("controlled.shutdown.enable", "false"));

  private final Path folder;
  private final TestNodes nodes;
  private final String password;
  private final String ticket;
  private final Admin kafka;
  private final Vertx vertx = Vertx.vertx();
  private List<String> scraped = List.of();
  private long scrapedNanos = System.nanoTime();

  Cluster(Path folder) {
    this.folder = folder;
    this.nodes =
        TestNodes.start(
            folder,
            SIZE,
            SettingPairs.over(
                SETTINGS,
                "remote.storage.url",
                folder.resolve("remote").toString(),
                "link.config.dir",
                folder.toString()));
    this.password = adminPassword();
    Http first = new Login("admin", password, "", nodes.server(1)).http();
    String rights = "{\"topics\":[\"*\"],\"operations\":[\"all\"],\"seconds\":3600}";
    this.ticket = Await.until(() -> first.post("/v1/tickets", rights).getString("ticket"));
    nodes.ids().forEach(node -> Await.until(() -> admin(node).http().get("/v1/cluster")));
    this.kafka = Admin.create(admin(1).kafka());
    Await.until(
        () -> {
          Await.require(kafka.describeCluster().nodes().get().size() == SIZE, "nodes are missing");
          return nodes;
        });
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
    return nodes.data(node);
  }

  /** A folder for the files of commands and links. */
  Path folder() {
    return folder;
  }

  Login admin(int node) {
    return new Login("admin", password, ticket, nodes.server(node));
  }

  /** A user that {@link #newUser} has made. */
  Login user(String name, int node) {
    return new Login(name, name + "-secret", "", nodes.server(node));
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
    nodes.close();
  }
}
