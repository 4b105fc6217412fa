package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShardReply.RecordsDeleted;
import io.millrace.model.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Deletions of records in a partition with a follower. */
class PendingDeletionsTest {
  private static final long TIMEOUT_MS = 12 * ShardPair.TICK_MS;

  private final ShardPair shards = new ShardPair(1, Map.of());

  @BeforeEach
  void replicate() {
    shards.produce(0, 10);
    shards.pass(TIMEOUT_MS);
  }

  @AfterEach
  void stop() {
    shards.close();
  }

  @Test
  void shouldAnswerOnceTheFollowerHasTheNewStartThoughItsFetchWaits() {
    // when
    shards.deleteRecords(0, 7, TIMEOUT_MS);
    shards.tick();
    shards.tick();

    // then
    assertThat(shards.deleted).as("while the reply is on its way").isEmpty();
    shards.deliverAll();
    shards.tick();
    assertThat(shards.followerStartOffset(0)).isEqualTo(7);
    assertThat(shards.deleted).as("while the start is not on its disk").isEmpty();
    shards.runFollowersTasks();
    shards.pass(TIMEOUT_MS);
    assertThat(shards.deleted).containsExactly(new RecordsDeleted(0, ErrorCode.NONE, "", 7));
  }

  @Test
  void shouldNotTakeTheFetchAfterALostReplyForAConfirmation() {
    // given
    shards.deleteRecords(0, 7, 60_000);
    shards.tick();
    shards.loseAll();

    // when
    shards.timeOutFetches();
    shards.tick(2_000);
    shards.deliverNext();
    shards.tick();

    // then
    assertThat(shards.followerStartOffset(0)).isZero();
    assertThat(shards.deleted).isEmpty();
  }

  @Test
  void shouldTimeOutIfAnInSyncFollowerDoesNotFetch() {
    // when
    shards.deleteRecords(0, 7, TIMEOUT_MS);
    for (long ms = 0; ms < TIMEOUT_MS; ms += ShardPair.TICK_MS) {
      shards.tick();
    }

    // then
    assertThat(shards.deleted)
        .map(RecordsDeleted::error)
        .containsExactly(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void shouldLetNoFollowerJoinThatHasNotHeardOfADeletion() {
    try (ShardPair joining = withCaughtUpFollower()) {
      // when
      joining.deleteRecords(0, 7, TIMEOUT_MS);
      for (int ticks = 0; ticks < 200 && joining.proposals.isEmpty(); ticks++) {
        joining.deliverAll();
        joining.runFollowersTasks();
        joining.tick();
      }

      // then
      assertThat(joining.proposals).isNotEmpty();
      assertThat(joining.followerStartOffset(0)).isEqualTo(7);
    }
  }

  @Test
  void shouldWaitForAFollowerThatIsProposed() {
    try (ShardPair joining = withCaughtUpFollower()) {
      // given
      joining.pass(2_000);
      assertThat(joining.proposals).isNotEmpty();

      // when
      joining.deleteRecords(0, 7, TIMEOUT_MS);

      // then
      assertThat(joining.deleted).isEmpty();
      joining.pass(ShardPair.TICK_MS);
      joining.runFollowersTasks();
      joining.pass(TIMEOUT_MS);
      assertThat(joining.deleted).containsExactly(new RecordsDeleted(0, ErrorCode.NONE, "", 7));
    }
  }

  @Test
  void shouldTimeOutIfAnEligibleFollowerDoesNotFetch() {
    // given
    shards.makeFollowerEligible();

    // when
    shards.deleteRecords(0, 7, TIMEOUT_MS);
    for (long ms = 0; ms < TIMEOUT_MS; ms += ShardPair.TICK_MS) {
      shards.tick();
    }

    // then
    assertThat(shards.deleted)
        .map(RecordsDeleted::error)
        .containsExactly(ErrorCode.REQUEST_TIMED_OUT);
  }

  private static ShardPair withCaughtUpFollower() {
    ShardPair pair = new ShardPair(1, Map.of("topic.defaults.min.insync.replicas", "1"), false);
    pair.produce(0, 10);
    pair.deliverAll();
    pair.runFollowersTasks();
    pair.deliverAll();
    assertThat(pair.followerEndOffset(0)).isEqualTo(10);
    assertThat(pair.proposals).isEmpty();
    return pair;
  }
}
