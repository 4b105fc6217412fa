package io.millrace.damage;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** The settings and clients of the sweep's nodes. */
final class Nodes {
  static final int CLUSTER_SIZE = 4;
  static final int VOTERS = 3;

  /** Small segments and snapshots, and quick background work. */
  private static final Map<String, String> SETTINGS =
      SettingPairs.of(
          "controlled.shutdown.enable",
          "false",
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
          "log.write.journal.bytes",
          "32768",
          "problem.delay.ms",
          "0",
          "request.timeout.ms",
          "1000",
          "group.coordinator.find.timeout.ms",
          "200",
          "shutdown.timeout.ms",
          "1000");

  private Nodes() {}

  static TestNodes of(Path folder, int size) throws IOException {
    Map<String, String> settings =
        SettingPairs.over(SETTINGS, "default.replication.factor", Integer.toString(size));
    if (size > 1) {
      settings.put("cluster.host", "localhost");
    }
    Path password = Files.createDirectories(folder).resolve("admin.password");
    settings.put("security.admin.password.file", Files.writeString(password, "secret").toString());
    settings.put("security.admin.password.apply", "changed");
    return new TestNodes(folder, size, node -> settings);
  }

  /** The HTTP listener of a node, which must answer soon. */
  static Http http(TestNodes nodes, int node) {
    return nodes.http(node).within(Duration.ofSeconds(15));
  }

  static String kafka(TestNodes nodes, int node) {
    return "localhost:" + nodes.port(node, Listener.KAFKA);
  }

  /** Kafka's client, which gives a call up soon. */
  static Admin admin(TestNodes nodes, int node) {
    return Admin.create(
        Map.of(
            "bootstrap.servers", kafka(nodes, node),
            "default.api.timeout.ms", 3_000,
            "request.timeout.ms", 3_000));
  }
}
