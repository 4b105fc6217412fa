package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.log.NioDisk;
import io.millrace.log.inspect.VerifyResult;
import io.millrace.log.segment.LogSurvey;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes on thin volumes, of which one at a time runs out of blocks and is repaired. */
@LongRun
class RepairedDiskIT {
  @TempDir private Path folder;
  private TestNodes plan;
  private PoweredNodes nodes;
  private Payments payments;

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs"})
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void shouldLoseNothingAfterARepair(String fileSystem) throws Exception {
    assumeTrue(Boolean.getBoolean("millrace.thin.volumes"), "needs root and loop devices");
    plan = new TestNodes(folder, 3, node -> Map.of("offsets.topic.num.partitions", "1"));
    try (PoweredNodes thin = new PoweredNodes(plan)) {
      // given
      nodes = thin;
      nodes.formatThin(fileSystem);
      nodes.start();
      payments = Await.until(() -> new Payments(plan, "payments", JsonObject.of()));
      plan.http(1).post("/v1/topics/scans", JsonObject.of("partitions", 1, "replicationFactor", 3));

      // when
      failWhileSyncingASegment(2);
      failBehindTheWriteAheadLog(3);
      failWhileSyncingMetadata(2);

      // then
      payments.check();
    }
  }

  private void failWhileSyncingASegment(int node) throws Exception {
    JsonArray large = JsonArray.of(JsonObject.of("value", "x".repeat(200_000)));
    plan.http(1).post("/v1/topics/scans/records", large);
    assertThat(nodes.writeBack(node)).isTrue();
    try (Closeable _ = nodes.exhaustPool(node)) {
      Await.until(
          "an fsync fails",
          () -> {
            plan.http(1).send("POST", "/v1/topics/scans/records", large);
            return nodes.process(node).output().contains("fsync of");
          });
    }
    nodes.process(node).terminate();
    restartAndVerify(node);
  }

  private void failBehindTheWriteAheadLog(int node) throws Exception {
    write(5);
    assertThat(nodes.writeBack(node)).isTrue();
    JsonArray newBlocks = new JsonArray();
    for (int partition = 0; partition < Payments.PARTITIONS; partition++) {
      newBlocks.add(JsonObject.of("partition", partition, "value", "x".repeat(20_000)));
    }
    Await.until(() -> plan.http(1).post("/v1/topics/payments/records", newBlocks));
    write(2);
    try (Closeable _ = nodes.exhaustPool(node)) {
      assertThat(nodes.writeBack(node)).as("the write-back succeeds").isFalse();
    }
    nodes.kill(List.of(node));
    restartAndVerify(node);
  }

  private void failWhileSyncingMetadata(int node) throws Exception {
    assertThat(nodes.writeBack(node)).isTrue();
    try (Closeable _ = nodes.exhaustPool(node)) {
      JsonObject many = JsonObject.of("partitions", 200, "replicationFactor", 1);
      // The metadata log fails only when it grows into a block that the pool has to provide.
      AtomicInteger topics = new AtomicInteger();
      Await.until(
          "the node ends",
          () -> {
            plan.http(1).send("POST", "/v1/topics/clicks-" + topics.incrementAndGet(), many);
            return !nodes.process(node).isAlive();
          });
      assertThat(nodes.process(node).awaitExit()).isNotZero();
    }
    restartAndVerify(node);
  }

  /** It reads the node's own files, since a restart would copy what they lack from the others. */
  private void restartAndVerify(int node) throws Exception {
    restart(node);
    write(20);
    assertThat(nodes.process(node).terminate()).isZero();
    nodes.remount(node);
    assertThat(VerifyResult.of(new NioDisk(), plan.data(node)).damage()).isEmpty();
    for (int partition = 0; partition < Payments.PARTITIONS; partition++) {
      Path log = plan.data(node).resolve("payments-" + partition);
      assertThat(LogSurvey.of(new NioDisk(), log).endOffset())
          .isGreaterThanOrEqualTo(payments.rounds());
    }
    restart(node);
  }

  private void restart(int node) throws Exception {
    nodes.launch(node);
    nodes.process(node).awaitReady();
    Await.until(
        () -> {
          JsonObject cluster = plan.http(node).get("/v1/cluster");
          int lacking =
              cluster.getInteger("underReplicatedPartitionCount")
                  + cluster.getInteger("offlinePartitionCount");
          Await.require(lacking == 0, lacking + " partitions lack replicas");
          return cluster;
        });
  }

  private void write(int rounds) {
    for (int round = 0; round < rounds; round++) {
      payments.write();
    }
  }
}
