package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.log.segment.SegmentFiles;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Power cuts under whole applications: {@link Payments}, {@link Tellers}, {@link EventReaders} and
 * a schema registry. A seed decides what they do before a cut. The properties millrace.power.nodes,
 * cuts and seed make a longer run. In a cluster, an {@link InterruptedCatchUp} follows.
 */
class PowerCutIT {
  private static final String RELEASED_JAR = System.getProperty("millrace.released.jar", "");
  private static final int NODES = Integer.getInteger("millrace.power.nodes", 1);
  private static final int CUTS = Integer.getInteger("millrace.power.cuts", 1);
  private static final long FIRST_SEED = Long.getLong("millrace.power.seed", 1);

  /** The further cuts while none has taken events: the kernel may write its cache at any time. */
  private static final int SPARE_CUTS = 6;

  /** Few partitions of state, for a quick start. Nothing here changes what is synced. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions",
          "1",
          "transaction.state.log.num.partitions",
          "3",
          "share.coordinator.state.topic.num.partitions",
          "1");

  @TempDir private Path folder;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void shouldKeepApplicationsWhole() throws Exception {

    TestNodes plan = new TestNodes(folder, NODES, node -> SETTINGS);
    try (PoweredNodes nodes = new PoweredNodes(plan)) {
      assumeTrue(nodes.format(), "needs root, mkfs.ext4 and loop devices");
      nodes.start();
      try (Tellers tellers = new Tellers(plan)) {
        // given
        EventReaders readers = new EventReaders(plan);
        tellers.start(FIRST_SEED);
        readers.writeAndRead(40);
        Payments payments = new Payments(plan, "payments", JsonObject.of());
        for (int done = 0; done < CUTS + (readers.truncations() == 0 ? SPARE_CUTS : 0); done++) {
          cut(FIRST_SEED + done, nodes, plan, payments, tellers, readers);
        }
        assertThat(readers.truncations()).as("cuts that took events").isPositive();
      }
      if (plan.isCluster()) {
        new InterruptedCatchUp(plan, nodes).run(FIRST_SEED);
      }
    }
  }

  @Test
  void shouldLoseNothingAfterARollingUpgrade() throws Exception {
    assumeTrue(!RELEASED_JAR.isEmpty(), "needs the jar of the last release");
    TestNodes plan = new TestNodes(folder, NODES, node -> SETTINGS);
    try (PoweredNodes nodes = new PoweredNodes(plan)) {
      // given
      assertThat(nodes.format()).isTrue();
      nodes.start(Path.of(RELEASED_JAR));
      Payments payments = Await.until(() -> new Payments(plan, "payments", JsonObject.of()));
      for (int node : plan.ids()) {
        payments.write();
        payments.commit();
        nodes.upgrade(node);
      }
      payments.write();
      payments.commit();
      payments.write();

      // when
      nodes.cutPower(plan.ids());
      nodes.start();

      // then
      payments.check();
    }
  }

  @Test
  void shouldReplayTheWriteAheadLogOfTheLastRelease() throws Exception {
    assumeTrue(!RELEASED_JAR.isEmpty(), "needs the jar of the last release");
    // Each cut needs new nodes, since that release cannot open what this build has upgraded.
    for (int cuts = 1; !replaysLastRelease(folder.resolve("cut-" + cuts)); cuts++) {
      assertThat(cuts).as("cuts that took nothing from the segments").isLessThan(SPARE_CUTS);
    }
  }

  /** Requires that no record is lost; returns whether the cut took any from the segments. */
  private static boolean replaysLastRelease(Path folder) throws Exception {
    TestNodes plan = new TestNodes(Files.createDirectory(folder), NODES, node -> SETTINGS);
    try (PoweredNodes nodes = new PoweredNodes(plan)) {
      // given
      assertThat(nodes.format()).isTrue();
      nodes.start(Path.of(RELEASED_JAR));
      Payments payments =
          Await.until(() -> new Payments(plan, "payments", JsonObject.of("flush.mode", "ack")));
      // It creates the write-ahead log during the first of these. The others outgrow a block.
      for (int writes = 0; writes < 120; writes++) {
        payments.write();
      }

      // when
      nodes.cutPower(plan.ids());
      long leftBytes = segmentBytes(plan.data(1));
      nodes.start();

      // then
      payments.check();
      return segmentBytes(plan.data(1)) > leftBytes;
    }
  }

  private static long segmentBytes(Path data) {
    return IntStream.range(0, Payments.PARTITIONS)
        .mapToLong(each -> SegmentFiles.log(data.resolve("payments-" + each), 0).toFile().length())
        .sum();
  }

  private static void cut(
      long seed,
      PoweredNodes nodes,
      TestNodes plan,
      Payments payments,
      Tellers tellers,
      EventReaders readers)
      throws Exception {
    Http http = plan.http(1);
    Random random = Seeds.random(seed);
    String versions = "/registry/subjects/s" + seed + "/versions";
    JsonObject schema =
        JsonObject.of(
            "schema", JsonObject.of("type", "fixed", "name", "F" + seed, "size", 1).encode());
    readers.writeAndRead(1 + random.nextInt(10));
    tellers.awaitCommits(2 + random.nextInt(20));
    tellers.abandon(seed);
    int schemaId = Await.until(() -> http.post(versions, schema)).getInteger("id");
    payments.write();
    payments.commit();
    payments.write();

    // when
    System.out.printf(
        "power cut: seed=%s nodes=%s transfers=%s earlierTruncations=%s%n",
        seed, NODES, tellers.acknowledged(), readers.truncations());
    nodes.cutPower(plan.ids());
    tellers.kill();
    nodes.start();

    // then
    payments.check();
    tellers.start(seed + 1);
    tellers.awaitCommits(1);
    readers.writeAndRead(11 + random.nextInt(40));
    assertThat(Await.until(() -> http.get(versions + "/1")).getInteger("id")).isEqualTo(schemaId);
  }
}
