package io.millrace.aging;

import io.millrace.endpoint.TestTls;
import io.millrace.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A node that {@code scripts/millrace} runs, with one log for all its starts. */
final class Node implements AutoCloseable {
  /** The single node from which the link copies. The cluster's nodes are 1 to 3. */
  static final int SOURCE = 4;

  enum Port {
    TCP,
    HTTP,
    KAFKA,
    CLUSTER,
    BUS
  }

  private static final int BASE_PORT = Integer.getInteger("millrace.aging.port", 19_000);

  private static final String SETTINGS =
      """
      security.mode=enforce
      tcp.tls.enable=true
      http.tls.enable=true
      kafka.tls.enable=true
      kafka.host=127.0.0.1
      auto.create.topics.enable=false
      offsets.topic.num.partitions=3
      transaction.state.log.num.partitions=3
      share.coordinator.state.topic.num.partitions=3
      group.initial.rebalance.delay.ms=0
      group.share.auto.offset.reset=earliest
      group.share.record.lock.duration.ms=10000
      log.cleaner.dedupe.buffer.size=1048576
      connections.max.reauth.ms=60000
      audit.enable=true
      audit.file.bytes=16384
      audit.files.max=3
      metadata.raft.snapshot.entries=50
      topic.defaults.segment.ms=30000
      topic.defaults.retention.ms=180000
      topic.defaults.delete.retention.ms=120000
      log.retention.check.interval.ms=10000
      log.trash.ms=60000
      log.journal.bytes=65536
      producer.id.expiration.ms=120000
      transactional.id.expiration.ms=120000
      transaction.remove.expired.transaction.cleanup.interval.ms=10000
      offsets.retention.minutes=2
      offsets.retention.check.interval.ms=10000
      remote.upload.interval.ms=15000
      remote.backup.retention.ms=60000
      remote.cache.bytes=1048576
      """;

  private final Path run;
  private final int id;
  private volatile Process process;

  Node(Path run, int id) {
    this.run = run;
    this.id = id;
  }

  static String addresses(Port port, List<Integer> ids) {
    return ids.stream().map(id -> "127.0.0.1:" + port(id, port)).collect(Collectors.joining(","));
  }

  private static int port(int id, Port port) {
    return BASE_PORT + 10 * id + port.ordinal();
  }

  /** Starts the node, and does not wait for it. */
  void launch() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("scripts/millrace", "serve", "--data", data().toString()));
    settings().forEach(setting -> command.addAll(List.of("--set", setting)));
    ProcessBuilder builder = Programs.logged(log(), command);
    // By default, three of four full collections leave dead objects, which count as live ones.
    String options = "-XX:MarkSweepAlwaysCompactCount=1 -Duser.timezone=UTC";
    builder.environment().merge("MILLRACE_JAVA_OPTS", options, (given, own) -> given + " " + own);
    process = builder.start();
  }

  private List<String> settings() {
    List<String> settings = new ArrayList<>(SETTINGS.lines().toList());
    Collections.addAll(
        settings,
        "node.id=" + id,
        "event.loops=" + (id == SOURCE ? 1 : 4),
        "tcp.port=" + port(id, Port.TCP),
        "http.port=" + port(id, Port.HTTP),
        "kafka.port=" + port(id, Port.KAFKA),
        "tls.certificate.file=" + TestTls.pem("server", "cert"),
        "tls.key.file=" + TestTls.pem("server", "key"));
    if (id != SOURCE) {
      Collections.addAll(
          settings,
          "cluster.seeds=" + addresses(Port.CLUSTER, Cluster.NODES),
          "cluster.port=" + port(id, Port.CLUSTER),
          "cluster.bus.port=" + port(id, Port.BUS),
          "cluster.tls.certificate=" + TestTls.pem("cluster-node-" + id, "cert"),
          "cluster.tls.key=" + TestTls.pem("cluster-node-" + id, "key"),
          "cluster.tls.ca=" + TestTls.pem("cluster-ca", "cert"),
          "remote.storage.url=" + run.resolve("store"),
          "link.config.dir=" + run);
    }
    return settings;
  }

  Path data() {
    return run.resolve("node-" + id);
  }

  Path log() {
    return run.resolve("node-" + id + ".log");
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Sends SIGTERM, and tells whether the node has ended well within a minute. */
  boolean stop() throws InterruptedException {
    process.destroy();
    return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
  }

  void loseDisk() throws IOException {
    try (Stream<Path> files = Files.walk(data())) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Has the heap collected, writes the histogram of its classes, and returns its live bytes. */
  long liveHeapBytes(Path histogram) throws IOException, InterruptedException {
    String text =
        Programs.output(
                Duration.ofMinutes(1),
                Programs.ofJdk("jcmd"),
                Long.toString(process.pid()),
                "GC.class_histogram")
            .strip();
    Files.writeString(histogram, text + "\n");
    return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
  }

  /** SIGKILL. */
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
