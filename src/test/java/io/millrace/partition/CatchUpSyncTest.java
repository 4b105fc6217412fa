package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.record.BatchHeader;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fsyncs of a replica that catches up. */
class CatchUpSyncTest {
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId LEADER = new NodeId(1);
  private static final List<NodeId> BOTH = List.of(SELF, LEADER);
  private static final long FAR = 1_000;
  private static final long HALF_BYTES = DeferredBytes.MAX_BYTES / 2;

  private final ManualTime time = new ManualTime();
  private final DeferredBytes deferred = new DeferredBytes();

  @Test
  void shouldDeferTheTimedSyncForAFewSeconds() {
    // given
    Replica replica = new Replica(Map.of());
    replica.copy(1, FAR);

    // when // then
    time.advanceMs(4_999);
    assertThat(replica.partition.isFlushDue()).isFalse();
    time.advanceMs(1);
    assertThat(replica.partition.isFlushDue()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"flush.ms, 1000", "flush.mode, ack", "flush.messages, 1"})
  void shouldKeepToATopicsOwnSetting(String name, String value) {
    // given
    Replica replica = new Replica(Map.of(name, value));

    // when
    replica.copy(1, FAR);
    time.advanceMs(1_000);

    // then
    assertThat(replica.partition.isFlushDue()).isTrue();
  }

  @Test
  void shouldDeferNothingForAnEligibleReplica() {
    // given
    Replica replica = new Replica(Map.of());
    replica.partition.follow(
        replica.image(1, List.of(LEADER)).withEligibleLeaderReplicas(List.of(SELF)),
        replica.partition.settings());

    // when
    replica.copy(1, FAR);
    time.advanceMs(1_000);

    // then
    assertThat(replica.partition.isFlushDue()).isTrue();
  }

  @Test
  void shouldShareOneLimitAmongReplicasAndFreeItAtASyncOrAClose() {
    // given
    Replica synced = new Replica(Map.of());
    Replica closed = new Replica(Map.of());
    Replica refused = new Replica(Map.of());
    Replica later = new Replica(Map.of());
    synced.copy(HALF_BYTES, FAR);
    closed.copy(HALF_BYTES, FAR);
    refused.copy(1, FAR);

    // when
    synced.sync();
    closed.partition.close();
    later.copy(2 * HALF_BYTES, FAR);
    time.advanceMs(1_000);

    // then
    assertThat(refused.partition.isFlushDue()).isTrue();
    assertThat(later.partition.isFlushDue()).isFalse();
  }

  @Test
  void shouldSyncOnceBeforeItJoins() {
    // given
    Replica replica = new Replica(Map.of());
    replica.copy(1, 2);
    assertThat(replica.waitsForSync()).isFalse();

    // when // then
    replica.copy(1, 2);
    assertThat(replica.waitsForSync()).isTrue();
    replica.sync();
    replica.copy(1, 3);
    assertThat(replica.waitsForSync()).isFalse();
  }

  @Test
  void shouldSyncAgainAfterTheNextAbsence() {
    // given
    Replica replica = new Replica(Map.of());
    replica.copy(1, 1);
    replica.sync();
    replica.follow(1, BOTH);
    replica.follow(1, List.of(LEADER));

    // when
    replica.copy(1, 2);

    // then
    assertThat(replica.waitsForSync()).isTrue();
  }

  @Test
  void shouldSyncBeforeItsFirstFetchFromANewLeader() {
    // given
    Replica replica = new Replica(Map.of());
    replica.copy(1, FAR);

    // when
    replica.follow(2, List.of(LEADER));

    // then
    assertThat(replica.waitsForSync()).isTrue();
  }

  /** A follower that begins out of sync. */
  private final class Replica {
    private final Partition partition;
    private int partitionEpoch;

    Replica(Map<String, String> settings) {
      partition =
          new Partition(
              new PartitionId(new TopicId(1, 2), 0),
              new TopicPartition(new TopicName("flights"), 0),
              new PartitionEnvironment(
                  SELF,
                  time,
                  () -> true,
                  node -> OptionalLong.of(1),
                  10,
                  TransactionVerifier.NOBODY),
              new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
              TopicSettings.of(Map.of("flush.mode", "async")).with(settings));
      follow(1, List.of(LEADER));
    }

    PartitionImage image(int epoch, List<NodeId> inSync) {
      return new PartitionImage(0, Optional.of(LEADER), epoch, ++partitionEpoch, BOTH, inSync);
    }

    void follow(int epoch, List<NodeId> inSync) {
      partition.follow(image(epoch, inSync), partition.settings());
    }

    /** Applies a reply with one record, which counts as so many bytes. */
    void copy(long bytes, long highWatermark) {
      ReplicaFetch fetch = partition.replication().nextFetch();
      ByteBuffer batch = TestBatches.of(1);
      BatchHeader.setBaseOffset(batch, 0, fetch.fetchOffset());
      BatchHeader.setLeaderEpoch(batch, 0, 1);
      partition.replication().deferSync(bytes, deferred);
      partition
          .replication()
          .onReplicaAnswer(
              new ReplicaReply(
                  ErrorCode.NONE,
                  "",
                  fetch.leaderEpoch(),
                  fetch.fetchOffset(),
                  fetch.lastFetchedEpoch(),
                  highWatermark,
                  0,
                  Optional.empty()),
              batch);
      assertThat(partition.log().endOffset()).isEqualTo(fetch.fetchOffset() + 1);
    }

    void sync() {
      partition.onFlushed(SimulatedPartition.run(partition.beginFlush()));
    }

    boolean waitsForSync() {
      return partition.replication().mayConfirmUnsynced() && partition.isFlushDue();
    }
  }
}
