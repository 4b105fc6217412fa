package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.AppendOrigin;
import io.millrace.model.Removal.Cut;
import io.millrace.tier.InMemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup of a compacted topic, and the logs that are made from it. */
class TieredCompactionTest {
  private final TieredReplicas world =
      new TieredReplicas(
          "cleanup.policy",
          "compact",
          "min.cleanable.dirty.ratio",
          "0",
          "delete.retention.ms",
          "0");

  private void write(String... records) {
    for (String record : records) {
      world.append(TestBatches.keyed(record), AppendOrigin.CLIENT);
    }
  }

  /** Writes one key so often that segments are closed. */
  private void overwrite(int times) {
    IntStream.range(0, times).forEach(i -> write("hot=" + i));
  }

  @Test
  void shouldCompactOnlyWhatIsUploadedAndKeepTheLogWhole() {
    // given
    world.setStoreDown(true);
    write("a=old", "a=new");
    overwrite(50);

    // when
    world.upload();

    // then
    assertThat(world.leader().values(false)).hasSize(52);
    world.setStoreDown(false);
    world.upload();
    world.upload();
    assertThat(world.leader().values(false)).startsWith("new").hasSizeLessThan(20);
    assertThat(world.leader().log.startOffset()).isZero();
    assertThat(world.pointer.sizeBytes()).isLessThanOrEqualTo(2 * world.leader().log.sizeBytes());
  }

  @Test
  void shouldRestoreNeitherDeletedKeysNorAbortedOrUnfinishedTransactions() {
    // given
    write("gone=deleted", "a=kept");
    world.upload();
    write("gone");
    overwrite(30);
    world.append(
        TestBatches.keyed(TestBatches.from(7, 0, 0).transactional(), "b=aborted"),
        AppendOrigin.VERIFIED_CLIENT);
    world.append(
        TestBatches.keyed(TestBatches.from(8, 0, 0).transactional(), "c=committed"),
        AppendOrigin.VERIFIED_CLIENT);
    world.upload();
    world.ownsStore = false;
    world.end(7, false);
    world.end(8, true);
    world.upload();
    assertThat(world.pointer.endOffset()).isEqualTo(35);

    // when
    world.restore();
    world.ownsStore = true;
    world.upload();
    world.upload();

    // then
    for (TieredReplica each : world.replicas) {
      assertThat(each.records(true)).containsEntry(1L, "kept").containsEntry(34L, "committed");
      assertThat(each.values(false)).doesNotContain("deleted", "aborted");
      assertThat(each.log.describe().producers()).isEmpty();
    }
  }

  @Test
  void shouldRestoreALogThatStartsWithinABatch() {
    // given
    world.set("cleanup.policy", "compact,delete");
    write("a=0", "b=1");
    world.append(TestBatches.keyed("c=2", "d=3"), AppendOrigin.CLIENT);
    world.upload();
    world.deleteBefore(3);
    world.upload();

    // when
    world.restore();
    world.upload();
    world.elect(0); // The others lack what lies below its start, and leave the in-sync replicas.
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(List.of("3")));
  }

  @Test
  void shouldReplaceTheObjectsIfCompactionHasPassedThem() {
    // given
    IntStream.range(0, 100).forEach(i -> write(i + "=kept"));
    write("gone=deleted");
    world.upload();
    world.set("remote.log.copy.disable", "true");
    write("gone");
    overwrite(30);
    world.upload();
    assertThat(world.leader().values(false)).doesNotContain("deleted", "");

    // when
    world.set("remote.log.copy.disable", "false");
    world.upload();
    world.set("min.compaction.lag.ms", "" + Long.MAX_VALUE / 2);
    world.restore();
    world.upload();

    // then
    assertThat(world.leader().values(false)).contains("kept").doesNotContain("deleted");
  }

  @Test
  void shouldReplaceTheObjectsAfterAWeekWithCompactionPaused() {
    // given
    write("a=1");
    world.upload();
    long round = world.pointer.round();
    List<Long> limits = new ArrayList<>();
    world.store.before(
        request -> {
          if (request.kind() == InMemoryStore.Kind.PUT) {
            limits.add(world.leader().partition.tier().compactionLimit());
          }
        });

    // when
    world.time.advanceMs(TimeUnit.DAYS.toMillis(8));
    world.upload();

    // then
    assertThat(world.pointer.round()).isEqualTo(round + 1);
    assertThat(limits).containsOnly(0L);
    assertThat(world.leader().partition.tier().compactionLimit()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldDownloadWhatAnUncleanLeaderLacks(boolean hasDiverged) {
    // given
    write("a=1");
    world.upload();
    world.node(0).isCutOff = true;
    if (hasDiverged) {
      write("x=diverged", "y=diverged", "z=diverged");
    }
    world.elect(1, 2);
    write("b=2");
    world.upload();

    // when
    world.node(0).isCutOff = false;
    world.elect(0);
    world.upload();
    write("c=3");
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.values(false).equals(List.of("1", "2", "3")));
    assertThat(world.node(0).cuts).containsExactly(Cut.UNCLEAN);
  }
}
