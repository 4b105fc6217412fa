package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.ReplicaFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records that a leader commits if flush.mode is ack only by default. */
class DefaultDurabilityTest {
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId FOLLOWER = new NodeId(1);
  private static final int EPOCH = 1;
  private static final long BROKER_EPOCH = 3;
  private static final int END = 5;

  private final List<BatchResult> answers = new ArrayList<>();

  @Test
  void shouldCommitOnTheEndOffsetOfAFollowerThatIsNotPinned() {
    // given
    Partition leader = leaderWithOneWrite(Map.of());
    sync(leader);
    requireWaiting(leader);

    // when
    receive(leader, fetchAtEnd(0));

    // then
    requireCommitted(leader);
  }

  @Test
  void shouldCommitOnTheSyncedOffsetOfAPinnedFollower() {
    // given
    Partition leader = leaderWithOneWrite(Map.of());
    sync(leader);

    // when // then
    receive(leader, fetchAtEnd(0).asDurableOnly());
    requireWaiting(leader);
    receive(leader, fetchAtEnd(END).asDurableOnly());
    requireCommitted(leader);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCommitOnlyAfterItsOwnFsync(boolean isPinned) {
    // given
    Partition leader = leaderWithOneWrite(Map.of());

    // when // then
    receive(leader, isPinned ? fetchAtEnd(END).asDurableOnly() : fetchAtEnd(END));
    requireWaiting(leader);
    sync(leader);
    requireCommitted(leader);
  }

  @Test
  void shouldWaitForTheFsyncOfEveryFollowerIfAckIsGiven() {
    // given
    Partition leader = leaderWithOneWrite(Map.of("flush.mode", "ack"));
    sync(leader);

    // when // then
    receive(leader, fetchAtEnd(0));
    requireWaiting(leader);
    receive(leader, fetchAtEnd(END));
    requireCommitted(leader);
  }

  private Partition leaderWithOneWrite(Map<String, String> given) {
    SettingValues settings = TopicSettings.of(given);
    Partition leader =
        new Partition(
            new PartitionId(new TopicId(1, 2), 0),
            TopicPartition.of("flights", 0),
            new PartitionEnvironment(
                SELF,
                new ManualTime(),
                () -> true,
                node -> OptionalLong.of(BROKER_EPOCH),
                10,
                TransactionVerifier.NOBODY),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            settings);
    List<NodeId> both = List.of(SELF, FOLLOWER);
    leader.follow(new PartitionImage(0, Optional.of(SELF), EPOCH, 1, both, both), settings);
    leader.append(
        TestBatches.of(END), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    return leader;
  }

  private static ReplicaFetch fetchAtEnd(long durableOffset) {
    return new ReplicaFetch(EPOCH, END, durableOffset, EPOCH, 0);
  }

  private static void receive(Partition leader, ReplicaFetch fetch) {
    ReplicaRead read =
        leader.replication().onReplicaFetch(FOLLOWER, BROKER_EPOCH, 0, fetch, 10_000);
    assertThat(read.answer().error()).isEqualTo(ErrorCode.NONE);
  }

  private static void sync(Partition leader) {
    leader.onFlushed(SimulatedPartition.run(leader.beginFlush()));
  }

  private void requireWaiting(Partition leader) {
    assertThat(leader.highWatermark()).isZero();
    assertThat(answers).isEmpty();
  }

  private void requireCommitted(Partition leader) {
    assertThat(leader.highWatermark()).isEqualTo(END);
    assertThat(answers).extracting(BatchResult::error).containsExactly(ErrorCode.NONE);
  }
}
