package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.ReplicaFetchProgress;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardReply.RecordsDeleted;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The long fetches of idle partitions, with the default settings unless a test sets one. */
class IdleFetchTest {
  private static final long WAIT_MS = 500;
  private static final long IDLE_MS = 7_500;
  private static final long LAG_MS = 30_000;

  @Test
  void shouldFetchOnlyThePartitionOfARecordAgain() {
    try (ShardPair shards = idle(50, Map.of())) {
      // given
      int before = shards.fetches.size();

      // when
      shards.produce(7, 1);
      shards.pass(4 * WAIT_MS);

      // then
      assertThat(shards.followerEndOffset(7)).isEqualTo(1);
      assertThat(shards.fetches.subList(before, shards.fetches.size()))
          .flatMap(ReplicaFetchRequest::entries)
          .isNotEmpty()
          .allMatch(entry -> entry.partition().partition() == 7);
    }
  }

  @Test
  void shouldListIdlePartitionsFourTimesInTheLagTimeAndKeepThemInSync() {
    try (ShardPair shards = idle(50, Map.of())) {
      // given
      int before = shards.fetches.size();

      // when
      shards.pass(2 * LAG_MS);

      // then
      assertThat(shards.fetches).hasSize(before + 8);
      assertThat(shards.proposals).isEmpty();
    }
  }

  @Test
  void shouldAcknowledgeAtOnceThoughAllOtherFetchesWait() {
    try (ShardPair shards = idle(20, Map.of())) {
      for (int partition = 0; partition < 20; partition++) {
        // when
        shards.produce(partition, 1);
        shards.deliverAll();

        // then
        assertThat(last(shards).entries())
            .singleElement()
            .returns(partition, entry -> entry.partition().partition())
            .returns(1L, ReplicaFetchRequest.Entry::fetchOffset);
      }
    }
  }

  @Test
  void shouldEndAFetchWhosePartsHaveFilledIt() {
    try (ShardPair shards = idle(20, Map.of())) {
      // given
      ReplicaFetchRequest fetch = last(shards);

      // when
      IntStream.range(0, 20).forEach(partition -> shards.produce(partition, 3_000));
      shards.deliverAll();

      // then
      assertThat(
              shards.replies.stream()
                  .filter(part -> part.correlationId() == fetch.correlationId())
                  .mapToLong(ReplicaFetchReply::recordBytes)
                  .sum())
          .isBetween((long) fetch.maxBytes(), 2L * fetch.maxBytes());
      assertThat(IntStream.range(0, 20).mapToLong(shards::followerEndOffset)).containsOnly(3_000L);
    }
  }

  @Test
  void shouldDropADeadFollowerByTheTimeOfItsLastFetch() {
    try (ShardPair shards = idle(1, Map.of())) {
      // when
      for (long ms = 0; ms < LAG_MS + WAIT_MS; ms += ShardPair.TICK_MS) {
        shards.tick();
        shards.loseAll();
      }

      // then
      assertThat(shards.proposals).isNotEmpty();
    }
  }

  @Test
  void shouldTellOfADeletionAtTheNextTick() {
    try (ShardPair shards = idleAfterRecords()) {
      // when
      shards.deleteRecords(0, 7, WAIT_MS);
      shards.pass(ShardPair.TICK_MS);
      shards.runFollowersTasks();
      shards.pass(4 * ShardPair.TICK_MS);

      // then
      assertThat(shards.followerStartOffset(0)).isEqualTo(7);
      assertThat(shards.deleted).containsExactly(new RecordsDeleted(0, ErrorCode.NONE, "", 7));
    }
  }

  @Test
  void shouldNotAnswerAnAbandonedFetchOnceTheNextHasArrived() {
    try (ShardPair shards = idle(1, Map.of())) {
      // given
      long abandoned = last(shards).correlationId();
      shards.timeOutFetches();
      shards.pass(2 * WAIT_MS);
      assertThat(last(shards).correlationId()).isGreaterThan(abandoned);

      // when
      shards.produce(0, 1);

      // then
      assertThat(shards.messagesOnTheirWay()).isEqualTo(1);
    }
  }

  @Test
  void shouldFetchAgainAtTheNextHeartbeatAfterLeavingTheInSyncReplicas() {
    try (ShardPair shards = idle(1, Map.of())) {
      // when
      shards.tellFollowerItIsOut();
      shards.pass(WAIT_MS);

      // then
      assertThat(last(shards).isIdle()).isFalse();
    }
  }

  @Test
  void shouldWaitNoLongerThanAWaitTimeThatIsSet() {
    try (ShardPair shards = idle(3, Map.of("replica.fetch.wait.max.ms", "500"))) {
      // given
      int before = shards.fetches.size();

      // when
      shards.pass(10 * WAIT_MS);

      // then
      assertThat(shards.fetches).hasSize(before + 10);
    }
  }

  @Test
  void shouldKeepToANumberOfFetchesThatIsSet() {
    try (ShardPair shards = ShardPair.withIdleFetches(9, 1, Map.of("num.replica.fetchers", "2"))) {
      // given
      shards.pass(IDLE_MS);

      for (int partition = 0; partition < 9; partition++) {
        // when
        shards.produce(partition, 1);
        shards.deliverAll();

        // then
        assertThat(shards.inFlight()).hasSizeLessThanOrEqualTo(2);
      }
    }
  }

  @Test
  void shouldIgnoreAPartForAnEarlierProcess() {
    // given
    ReplicaFetchProgress progress =
        new ReplicaFetchProgress(
            new ReplicaFetchRequest(1, Addresses.loop(1), new NodeId(1), 8, 1, 1, 0, 1, List.of()));

    // when // then
    assertThat(progress.isFor(new ReplicaFetchReply(1, 0, List.of(), 1, 3, 7))).isFalse();
    assertThat(progress.isFor(new ReplicaFetchReply(1, 0, List.of(), 1, 3, 8))).isTrue();
  }

  private static ShardPair idle(int partitions, Map<String, String> settings) {
    return awaitIdle(ShardPair.withIdleFetches(partitions, 1, settings));
  }

  private static ShardPair idleAfterRecords() {
    ShardPair shards = ShardPair.withIdleFetches(1, 1, Map.of());
    shards.produce(0, 10);
    return awaitIdle(shards);
  }

  /** Returns when one idle fetch of all partitions has just begun. */
  private static ShardPair awaitIdle(ShardPair shards) {
    shards.pass(IDLE_MS);
    int before = shards.fetches.size();
    for (long ms = 0; ms < IDLE_MS && shards.fetches.size() == before; ms += ShardPair.TICK_MS) {
      shards.pass(ShardPair.TICK_MS);
    }
    assertThat(shards.inFlight()).hasSize(1);
    assertThat(last(shards).isIdle()).isTrue();
    return shards;
  }

  private static ReplicaFetchRequest last(ShardPair shards) {
    return shards.fetches.get(shards.fetches.size() - 1);
  }
}
