package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.partition.TestBatches;
import io.millrace.testing.Seeds;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/**
 * A follower of a leader with two shards, under sparse writes, lost parts and a stuck shard. It
 * must recover within the time that a lost ordinary fetch takes, which is well below an idle
 * fetch's.
 */
class IdleFetchSimulationTest {
  private static final int PARTITIONS = 24;
  private static final int ROUNDS = 12;

  /** The wait time, the timeout and the longest backoff. */
  private static final long RECOVERY_MS = 500 + 2_000 + 1_000;

  @Test
  void shouldCopyEveryRecordInTimeDespiteLostPartsAndAStuckShard() {
    int lostParts = 0;
    for (long seed = 0; seed < Seeds.count(10); seed++) {
      // given
      try (ShardPair shards = ShardPair.withIdleFetches(PARTITIONS, 2, Map.of())) {
        Course course = new Course(seed, shards);

        // when // then
        course.run();
        lostParts += course.lostParts;
      }
    }
    assertThat(lostParts).as("lost parts with records").isGreaterThan(10);
  }

  private static final class Course {
    private final long seed;
    private final ShardPair shards;
    private final Random random;
    private final long[] written = new long[PARTITIONS];
    private int lostParts;

    Course(long seed, ShardPair shards) {
      this.seed = seed;
      this.shards = shards;
      this.random = Seeds.random(seed);
    }

    void run() {
      for (int round = 0; round < ROUNDS; round++) {
        shards.pass(2_000 + random.nextInt(4_000));
        switch (random.nextInt(3)) {
          case 0 -> writeWithoutFaults();
          case 1 -> loseParts();
          default -> stopAShard();
        }
      }
      assertThat(shards.proposals).as("seed %s: QuietFollowerStaysInSync", seed).isEmpty();
    }

    private void writeWithoutFaults() {
      for (int i = 0; i < 10; i++) {
        write(any -> true);
        shards.pass(ShardPair.TICK_MS);
        requireCopied("NoDelayWithoutFaults", any -> true);
        shards.pass(random.nextInt(300));
      }
    }

    private void loseParts() {
      shards.loseReplies(part -> random.nextBoolean() && count(part));
      for (int i = random.nextInt(4); i >= 0; i--) {
        write(any -> true);
        shards.pass(1 + random.nextInt(400));
      }
      shards.loseReplies(part -> false);
      shards.pass(RECOVERY_MS);
      requireCopied("LostPartIsNoticed", any -> true);
    }

    private boolean count(ReplicaFetchReply lost) {
      lostParts += lost.isOfIdleFetch() && lost.recordBytes() > 0 ? 1 : 0;
      return true;
    }

    private void stopAShard() {
      int stuck = random.nextInt(2);
      IntPredicate isHealthy = partition -> shards.shardOf(partition) != stuck;
      int before = shards.fetches.size();
      shards.setStuckShard(stuck);
      write(any -> true);
      write(isHealthy);
      shards.pass(RECOVERY_MS);
      requireCopied("StuckShardHoldsUpNoOther", isHealthy);
      assertThat(
              shards.fetches.subList(before, shards.fetches.size()).stream()
                  .flatMap(fetch -> fetch.entries().stream())
                  .map(entry -> entry.partition().partition()))
          .as("seed %s: StuckShardIsNoticed", seed)
          .anyMatch(partition -> !isHealthy.test(partition));
      shards.setStuckShard(-1);
      shards.pass(RECOVERY_MS);
      requireCopied("StuckShardRecovers", any -> true);
    }

    private void write(IntPredicate allowed) {
      int partition = random.ints(0, PARTITIONS).filter(allowed).findFirst().orElseThrow();
      shards.produce(partition, TestBatches.of(1), 2 * RECOVERY_MS);
      written[partition]++;
    }

    private void requireCopied(String invariant, IntPredicate which) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        if (which.test(partition)) {
          assertThat(shards.followerEndOffset(partition))
              .as("seed %s: %s, partition %s", seed, invariant, partition)
              .isEqualTo(written[partition]);
        }
      }
    }
  }
}
