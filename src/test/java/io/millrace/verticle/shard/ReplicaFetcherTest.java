package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.config.KafkaSettings;
import io.millrace.record.BatchHeader;
import io.millrace.verticle.replication.Followers;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fetches of a follower and the replies of its leader. */
class ReplicaFetcherTest {
  private static final long WAIT_MS = 500;

  /** A given number of fetchers, which leaves no room for idle fetches. */
  private static final Map<String, String> NO_IDLE_FETCHES = Map.of("num.replica.fetchers", "4");

  private static final Map<String, String> ONE_FETCH = Map.of("num.replica.fetchers", "1");

  /**
   * A reply holds one batch of 5,000 records or two of 3,000. Batches of 100 also fill what those
   * leave, so their partition is ahead by more.
   */
  @ParameterizedTest
  @CsvSource({"5000, 5000, 290000", "3000, 100, 150000", "100, 5000, 140000"})
  void shouldCatchUpWithAllPartitionsSideBySide(int batchOfFirst, int batchOfSecond, long least) {
    try (ShardPair shards = new ShardPair(2, ONE_FETCH)) {
      // given
      int all = 300_000;
      for (int records = 0; records < all; records += batchOfFirst) {
        shards.produce(0, batchOfFirst);
      }
      for (int records = 0; records < all; records += batchOfSecond) {
        shards.produce(1, batchOfSecond);
      }

      // when
      while (Math.max(shards.followerEndOffset(0), shards.followerEndOffset(1)) < all) {
        shards.deliverNext();
      }

      // then
      assertThat(Math.min(shards.followerEndOffset(0), shards.followerEndOffset(1)))
          .isGreaterThan(least);
    }
  }

  @Test
  void shouldGetALargeBatchThoughAnotherPartitionHasSomethingForEveryFetch() {
    try (ShardPair shards = new ShardPair(2, ONE_FETCH)) {
      // given
      shards.pass(WAIT_MS);
      shards.produce(0, 1);
      shards.produce(1, 10_000);

      // when
      for (int roundTrip = 0; roundTrip < 4; roundTrip++) {
        shards.deliverNext();
        shards.produce(0, 1);
        shards.deliverNext();
      }

      // then
      assertThat(shards.followerEndOffset(1)).isEqualTo(10_000);
    }
  }

  @Test
  void shouldNotAskForLessAfterSlowRoundTrips() {
    try (ShardPair shards = new ShardPair(1, Map.of())) {
      // when
      for (int roundTrip = 0; roundTrip < 5; roundTrip++) {
        shards.produce(0, 5_000);
        shards.deliverNext();
        shards.tick(30);
        shards.deliverNext();
      }

      // then
      assertThat(shards.fetches).allMatch(fetch -> fetch.maxBytes() >= 128 * 1024);
    }
  }

  @Test
  void shouldCatchUpWithOneFetchAtATimeAndThenWaitAtTheLeader() {
    try (ShardPair shards = new ShardPair(6, Map.of(), false)) {
      // given
      for (int batch = 0; batch < 18; batch++) {
        shards.produce(batch % 6, 10_000);
      }
      assertThat(shards.inFlight()).hasSize(1);

      // when
      shards.pass(WAIT_MS);
      for (int partition = 0; partition < 6; partition++) {
        shards.runFollowersTasks();
        shards.pass(WAIT_MS);
      }

      // then
      assertThat(shards.followerEndOffset(5)).isEqualTo(30_000);
      assertThat(shards.inFlight()).containsExactly(List.of(0, 1, 2, 3, 4, 5));
    }
  }

  @Test
  void shouldCatchUpWithOnePartitionAfterTheOther() {
    try (ShardPair shards =
        new ShardPair(3, Map.of("topic.defaults.min.insync.replicas", "1"), false)) {
      // given
      for (int batch = 0; batch < 15; batch++) {
        shards.produce(batch % 3, 10_000);
      }

      // when
      while (IntStream.range(0, 3).allMatch(each -> shards.followerEndOffset(each) < 50_000)) {
        shards.deliverNext();
      }

      // then
      assertThat(IntStream.range(0, 3).mapToLong(shards::followerEndOffset).sum())
          .isEqualTo(50_000);
    }
  }

  @Test
  void shouldSendOnlyTheHeaderOfABatchToCompare() {
    try (ShardPair shards = new ShardPair(1, Map.of())) {
      // given
      shards.loseAll();
      shards.produce(0, 10_000);

      // when
      shards.compareLastBatch(10_000);
      shards.deliverNext();

      // then
      assertThat(shards.replies.get(0).recordBytes()).isEqualTo(BatchHeader.SIZE_BYTES);
    }
  }

  @Test
  void shouldWaitForAllQuietPartitionsInOneFetch() {
    try (ShardPair shards = new ShardPair(6, NO_IDLE_FETCHES)) {
      // given
      assertThat(shards.inFlight()).hasSize(4);

      // when
      shards.pass(WAIT_MS);

      // then
      assertThat(shards.inFlight()).containsExactly(List.of(0, 1, 2, 3, 4, 5));
    }
  }

  @Test
  void shouldKeepQuietPartitionsOutOfTheFetchesOfBusyOnes() {
    try (ShardPair shards = new ShardPair(6, NO_IDLE_FETCHES)) {
      // given
      shards.pass(WAIT_MS);

      // when
      for (long ms = 0; ms < 3 * WAIT_MS; ms += ShardPair.TICK_MS) {
        for (int partition = 1; partition <= 3; partition++) {
          shards.produce(partition, 1);
          shards.deliverAll();
        }
        shards.pass(ShardPair.TICK_MS);
      }

      // then
      assertThat(shards.inFlight()).contains(List.of(0, 4, 5)).hasSizeLessThan(4);
      assertThat(shards.followerEndOffset(3)).isEqualTo(3 * WAIT_MS / ShardPair.TICK_MS);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "1, 10000, 2", "10000, 1, 2"})
  void shouldJoinFetchesThatReturnTogetherUnlessOneIsFilled(int first, int second, int fetches) {
    try (ShardPair shards = new ShardPair(2, Map.of())) {
      // given
      shards.deliverAll();
      assertThat(shards.inFlight()).hasSize(2);
      shards.produce(0, first);
      shards.produce(1, second);

      // when
      shards.deliverTogether(2);

      // then
      assertThat(shards.inFlight()).hasSize(fetches);
      assertThat(shards.inFlight().stream().flatMap(List::stream)).containsExactly(0, 1);
    }
  }

  @Test
  void shouldTakeAPartitionBackAmongTheQuietOnes() {
    try (ShardPair shards = new ShardPair(3, NO_IDLE_FETCHES)) {
      // given
      shards.pass(WAIT_MS);
      shards.produce(1, 1);
      shards.deliverAll();
      assertThat(shards.inFlight()).containsExactlyInAnyOrder(List.of(1), List.of(0, 2));

      // when
      shards.pass(3 * WAIT_MS);

      // then
      assertThat(shards.inFlight()).containsExactly(List.of(0, 1, 2));
    }
  }

  @Test
  void shouldNotWaitLongForAQuietFetchWhoseReplyIsLost() {
    try (ShardPair shards = new ShardPair(2, NO_IDLE_FETCHES)) {
      // given
      shards.deliverAll();
      for (long ms = 0; ms < WAIT_MS; ms += ShardPair.TICK_MS) {
        shards.tick();
      }
      shards.deliverNext();
      shards.loseAll();
      shards.produce(0, 1);
      shards.produce(1, 1);

      // when
      shards.pass(Followers.GATHER_NANOS / 1_000_000);

      // then
      assertThat(shards.followerEndOffset(0) + shards.followerEndOffset(1)).isEqualTo(1);
    }
  }

  @Test
  void shouldNeedOneRoundTripForEachBatch() {
    try (ShardPair shards = new ShardPair(1, Map.of())) {
      // given
      shards.deliverAll();

      // when
      for (int batch = 0; batch < 10; batch++) {
        shards.produce(0, 1);
        shards.deliverAll();
      }

      // then
      assertThat(shards.replies).hasSize(10);
      assertThat(lastAsked(shards).fetchOffset()).isEqualTo(10);
      assertThat(lastAsked(shards).highWatermark()).isEqualTo(9);
    }
  }

  @Test
  void shouldTellTheLastHighWatermarkAtTheNextTick() {
    try (ShardPair shards = new ShardPair(1, Map.of())) {
      // given
      shards.produce(0, 3);
      shards.deliverAll();

      // when
      shards.pass(ShardPair.TICK_MS);

      // then
      assertThat(lastAsked(shards).highWatermark()).isEqualTo(3);
    }
  }

  @Test
  void shouldSendNoReplyWithoutRecordsWhileTheyKeepComing() {
    try (ShardPair shards = new ShardPair(1, Map.of())) {
      // when
      for (int i = 0; i < 5; i++) {
        shards.produce(0, 1);
        shards.deliverAll();
        shards.tick(5);
        shards.deliverAll();
      }

      // then
      assertThat(shards.replies).hasSize(5);
    }
  }

  @Test
  void shouldTellTheHighWatermarkAtOnceIfConsumersReadFromFollowers() {
    Map<String, String> settings =
        Map.of("replica.selector.class", KafkaSettings.RACK_AWARE_SELECTOR);
    try (ShardPair shards = new ShardPair(1, settings)) {
      // when
      shards.produce(0, 3);
      shards.deliverAll();

      // then
      assertThat(lastAsked(shards).highWatermark()).isEqualTo(3);
    }
  }

  private static ReplicaFetchRequest.Entry lastAsked(ShardPair shards) {
    return shards.fetches.get(shards.fetches.size() - 1).entries().get(0);
  }
}
