package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.partition.TestBatches;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HandoversTest {
  private static final NodeId FOLLOWER = new NodeId(1);
  private static final long TIMEOUT_MS = 30_000;

  private ShardPair pair = new ShardPair(1, Map.of());

  @AfterEach
  void close() {
    pair.close();
  }

  private void write() {
    pair.produce(0, TestBatches.of(1), TIMEOUT_MS);
  }

  /** Has the leader hold writes while the follower lacks one record. */
  private void holdWithOneRecordLeft() {
    pair.pass(200);
    write();
    pair.askForHandover(1, 2);
    pair.deliverAll();
    write();
    pair.tick();
    pair.appended.clear();
  }

  @Test
  void shouldAskForTheSuccessorOnlyOnceItHasEveryRecord() {
    // given
    holdWithOneRecordLeft();
    write();
    assertThat(pair.proposals).isEmpty();

    // when
    pair.pass(100);

    // then
    assertThat(pair.followerEndOffset(0)).isEqualTo(2);
    assertThat(pair.proposals.getFirst().inSync()).containsOnlyKeys(FOLLOWER);
    assertThat(pair.proposals.getFirst().lacking()).isEmpty();
    assertThat(pair.appended).isEmpty();
  }

  @Test
  void shouldRefuseHeldWritesOnlyOnceTheEndpointsKnowTheSuccessor() {
    // given
    holdWithOneRecordLeft();
    write();
    pair.pass(100);
    pair.completeHandover(1, 3);
    pair.tick();
    assertThat(pair.appended).isEmpty();

    // when
    pair.drain.onPublished(3);
    pair.tick();

    // then
    assertThat(pair.appended)
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void shouldRepeatItsRequestAndHoldUntilALaterPartitionEpoch() {
    // given
    holdWithOneRecordLeft();
    write();
    write();
    pair.pass(2_000);
    assertThat(pair.appended).isEmpty();
    assertThat(pair.proposals).hasSizeGreaterThan(2).containsOnly(pair.proposals.getFirst());

    // when
    pair.cancelHandover(1, 3);
    pair.pass(250);

    // then
    assertThat(pair.appended).extracting(BatchResult::baseOffset).containsExactly(2L, 3L);
  }

  @Test
  void shouldDelayNoWriteByASecondForASuccessorThatNeverCatchesUp() {
    // given
    holdWithOneRecordLeft();
    write();
    pair.loseAll();
    pair.loseReplies(any -> true);

    // when
    pair.pass(900);

    // then
    assertThat(pair.appended).extracting(BatchResult::error).containsExactly(ErrorCode.NONE);
    for (int written = 2; written < 20; written++) {
      pair.pass(1_000);
      write();
      assertThat(pair.appended).hasSize(written);
    }
    assertThat(pair.proposals).isEmpty();
  }

  @Test
  void shouldHandOverAfterAllOnceASlowSuccessorHasCaughtUp() {
    // given
    holdWithOneRecordLeft();
    pair.tick(900);

    // when
    pair.pass(5_500);

    // then
    assertThat(pair.proposals).isNotEmpty();
  }

  @Test
  void shouldHoldOnlySomePartitionsAtATime() {
    // given
    pair.close();
    pair = new ShardPair(Handovers.MAX_HOLDING + 5, Map.of("log.shards", "1"));

    // when
    pair.askForHandover(Handovers.MAX_HOLDING + 5, 2);
    pair.pass(100);

    // then
    assertThat(Set.copyOf(pair.proposals)).hasSize(Handovers.MAX_HOLDING);
  }

  @Test
  void shouldHandOverUnaskedWhenTheNodeStops() {
    // given
    pair.drain.leave();
    pair.pass(100);
    assertThat(pair.proposals.getFirst().inSync()).containsOnlyKeys(FOLLOWER);
    assertThat(pair.drain.handedOverShards()).isZero();

    // when
    pair.completeHandover(1, 2);
    pair.drain.onPublished(2);
    pair.tick();

    // then
    assertThat(pair.drain.handedOverShards()).isOne();
  }
}
