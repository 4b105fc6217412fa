package io.millrace.partition;

import static io.millrace.partition.TieredReplicas.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Removal.Cut;
import io.millrace.tier.LaterRounds;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup of a topic that keeps its whole log on the nodes, and is not compacted. */
class TieredWholeLogTest {
  private final TieredReplicas world = new TieredReplicas("key.index.enable", "true");

  @Test
  void shouldKeepAllRecordsOnOldAndNewReplicasDespiteLocalRetention() {
    // given
    world.write(60, "a");
    world.upload();

    // when
    world.elect(0, 1);
    world.node(2).wipe();
    world.upload();

    // then
    assertThat(world.pointer.endOffset()).isEqualTo(60);
    assertThat(world.replicas)
        .allSatisfy(each -> assertThat(each.log.startOffset()).isZero())
        .allSatisfy(each -> assertThat(each.values(false)).isEqualTo(values("a", 0, 60)));
  }

  @Test
  void shouldRestoreAllRecordsTwiceWithoutTheProducersOfTheOldTopic() {
    // given
    world.write(30, "a");
    world.writeInTransaction(7, 0, "aborted");
    world.end(7, false);
    world.upload();

    // when
    world.restore();
    world.upload();
    world.write(1, "a");
    world.upload();
    world.restore();
    world.upload();

    // then
    for (TieredReplica each : world.replicas) {
      assertThat(each.log.startOffset()).isZero();
      assertThat(each.values(false)).hasSize(31).startsWith("a0").endsWith("a29", "a32");
      assertThat(each.log.describe().producers()).isEmpty();
    }
  }

  @Test
  void shouldNotUploadTheLogAgainAfterAWeek() {
    // given
    world.write(5, "a");
    world.upload();
    long round = world.pointer.round();

    // when
    world.time.advanceMs(TimeUnit.DAYS.toMillis(8));
    world.upload();

    // then
    assertThat(world.pointer.round()).isEqualTo(round);
  }

  @Test
  void shouldNotRestoreWhatRetentionHasDeleted() {
    // given
    world.write(60, "a");
    world.upload();
    world.set("retention.bytes", "1500");
    world.upload();
    long start = world.leader().log.startOffset();

    // when
    world.set("retention.bytes", "-1");
    world.restore();
    world.upload();

    // then
    assertThat(start).isPositive();
    assertThat(world.leader().values(false)).isEqualTo(values("a", start, 60));
  }

  @ParameterizedTest
  @ValueSource(strings = {"election", "restart", "other leader"})
  void shouldContinueAnInterruptedRestoreWithoutSettingRecordsAside(String interruption) {
    // given
    for (int epoch = 0; epoch < 3; epoch++) {
      world.elect(0, 1, 2);
      world.write(10, "a");
      world.upload();
    }
    world.restore();
    world.tick();
    while (world.node(0).log.endOffset() == 0) {
      world.tasks.remove().run();
    }
    world.setStoreDown(true);
    world.runTasks();
    assertThat(world.node(0).log.endOffset()).isBetween(1L, 20L);

    // when
    switch (interruption) {
      case "election" -> world.elect(0, 1, 2);
      case "restart" -> world.node(0).restart();
      default -> world.elect(1, 0, 2);
    }
    world.setStoreDown(false);
    world.upload();

    // then
    for (TieredReplica each : world.replicas) {
      assertThat(each.values(false)).isEqualTo(values("a", 0, 30));
      assertThat(each.cuts).isEmpty();
    }
  }

  @Test
  void shouldSetALogWithProducersAsideAfterARecovery() throws IOException {
    // given
    world.writeInTransaction(7, 0, "a");
    world.pass(TieredReplicas.TICK_MS);
    world.node(2).isCutOff = true;
    world.elect(0, 1);
    world.end(7, true);
    world.write(1, "a");
    world.upload();

    // when
    world.pointer = LaterRounds.asRestored(world.store, world.pointer);
    world.node(2).isCutOff = false;
    world.elect(2);
    world.upload();

    // then
    assertThat(world.node(2).cuts).containsExactly(Cut.UNCLEAN);
    assertThat(world.node(2).values(true)).containsExactly("a0", "a2");
  }
}
