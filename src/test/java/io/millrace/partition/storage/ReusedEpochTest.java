package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.WRITTEN_MS;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ReadOutcome;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.FollowerAction;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs.OpenedLog;
import io.millrace.partition.ReplicaRead;
import io.millrace.replication.ReplicaFetch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower that returns with offsets 35 to 39 of an epoch that its leader may have used again.
 */
final class ReusedEpochTest {
  private static final List<NodeId> BOTH = List.of(OTHER, SELF);
  private static final ClusterImage FOLLOWING =
      StorageNode.image(ID, OTHER, EPOCH + 5, BOTH, BOTH, List.of());
  private static final ClusterImage LEADING =
      StorageNode.image(ID, SELF, EPOCH + 4, BOTH, BOTH, List.of());
  private static final ClusterImage MOVED_AWAY =
      StorageNode.image(ID, OTHER, EPOCH + 6, List.of(OTHER), List.of(OTHER), List.of());
  private static final long LATER_MS = WRITTEN_MS + 1;
  private StorageNode own;
  private StorageNode other;
  private Partition follower;
  private Partition leader;

  @BeforeEach
  void write() throws IOException {
    own = StorageNode.withRecords();
    other = StorageNode.withRecords();
    append(own.log(ID), 5, EPOCH + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 9})
  void shouldSetAsideOtherRecordsOfTheSameEpoch(int leadersRecords) throws IOException {
    // given
    append(other.log(ID), leadersRecords, EPOCH + 1, LATER_MS);

    // when
    restart();
    replicate();

    // then
    assertThat(inStray()).containsExactlyInAnyOrderElementsOf(values(35, 40));
    assertThat(bytes(own.log(ID).readForReplica(35, 1)))
        .isEqualTo(bytes(other.log(ID).readForReplica(35, 1)));
    assertThat(leader.highWatermark()).isEqualTo(35 + leadersRecords);
  }

  @Test
  void shouldGoBackThroughSeveralEpochs() throws IOException {
    // given
    append(own.log(ID), 5, EPOCH + 2);
    append(other.log(ID), 5, EPOCH + 1, LATER_MS);
    append(other.log(ID), 5, EPOCH + 2, LATER_MS);

    // when
    restart();
    replicate();

    // then
    assertThat(inStray()).containsExactlyInAnyOrderElementsOf(values(35, 45));
  }

  @Test
  void shouldCountTheSameRecordsOnlyOnceTheyAreCompared() throws IOException {
    // given
    append(other.log(ID), 9, EPOCH + 1);
    restart();

    // when
    exchange(follower.replication().nextFetch(), 0);
    exchange(follower.replication().nextFetch(), 10_000);
    long whileComparing = leader.highWatermark();
    replicate();

    // then
    assertThat(List.of(whileComparing, leader.highWatermark())).containsExactly(0L, 44L);
    assertThat(inStray()).isEmpty();
  }

  @Test
  void shouldFollowALeaderThatKnowsNoComparison() throws IOException {
    // given
    append(other.log(ID), 5, EPOCH + 1);
    restart();

    // when
    exchange(new ReplicaFetch(EPOCH + 5, 40, 40, EPOCH + 1, 0), 10_000);

    // then
    assertThat(follower.replication().nextFetch().highWatermark()).isEqualTo(40);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepAReplicaThatMovesAwayUnlessItWasCompared(boolean isCompared) throws IOException {
    // given
    append(other.log(ID), 5, EPOCH + 1);
    restart();
    if (isCompared) {
      replicate();
    }

    // when
    own.remove(MOVED_AWAY);

    // then
    assertThat(inStray()).hasSize(isCompared ? 0 : 40);
  }

  @Test
  void shouldKeepFormerFilesThatDifferFromACopyWithTheSameEpochs() throws IOException {
    // given
    ClusterImage adding =
        StorageNode.image(ID, OTHER, EPOCH + 5, BOTH, List.of(OTHER), List.of(SELF));
    for (int restart = 0; restart < 3; restart++) {
      own.stop();
      append(own.start(adding), 35, EPOCH);
      append(own.log(ID), 6, EPOCH + 1, LATER_MS);
    }

    // when
    own.logs.endRepair(ID, false, 0).run();

    // then
    assertThat(inStray()).hasSize(40 + 41);
  }

  @ParameterizedTest
  @CsvSource({"0, -1", "35, 3", "36, 4"})
  void shouldReportTheEpochOfItsLastCommittedRecord(long highWatermark, int epoch) {
    // when
    Partition replica = partition(SELF, new OpenedLog(own.log(ID), highWatermark), FOLLOWING);

    // then
    assertThat(replica.replication().position(Optional.empty()).committedEpoch()).isEqualTo(epoch);
  }

  @Test
  void shouldCompareAfterLeadingByAnOutdatedImage() throws IOException {
    // given
    append(other.log(ID), 5, EPOCH + 1, LATER_MS);
    restart(LEADING);

    // when
    follower.follow(FOLLOWING.partition(ID).orElseThrow(), follower.settings());
    replicate();

    // then
    assertThat(inStray()).containsExactlyInAnyOrderElementsOf(values(35, 40));
  }

  @Test
  void shouldKeepNoReplicaThatMovesAwayAfterItWasFollowed() throws IOException {
    // given
    restart(LEADING);
    follower
        .replication()
        .onReplicaFetch(OTHER, 1, 0, new ReplicaFetch(EPOCH + 4, 40, 40, EPOCH + 1, 40), 0);

    // when
    own.remove(MOVED_AWAY);

    // then
    assertThat(inStray()).isEmpty();
  }

  private void restart() throws IOException {
    restart(FOLLOWING);
  }

  private void restart(ClusterImage image) throws IOException {
    own.stop();
    own.start(image);
    follower = partition(SELF, own.lastOpened, image);
    leader = partition(OTHER, other.lastOpened, FOLLOWING);
  }

  private static Partition partition(NodeId node, OpenedLog opened, ClusterImage image) {
    PartitionEnvironment environment = PartitionEnvironment.alone(node, TimeSource.SYSTEM, 10);
    Partition partition =
        new Partition(ID, StorageNode.NAME, environment, opened, TopicSettings.of(Map.of()));
    partition.follow(image.partition(ID).orElseThrow(), partition.settings());
    return partition;
  }

  private void replicate() throws IOException {
    for (int i = 0; i < 8; i++) {
      exchange(follower.replication().nextFetch(), 10_000);
    }
  }

  private void exchange(ReplicaFetch fetch, int maxBytes) throws IOException {
    ReplicaRead read = leader.replication().onReplicaFetch(SELF, 1, 0, fetch, maxBytes);
    FollowerAction next =
        follower.replication().onReplicaAnswer(read.answer(), bytes(read.batches()));
    if (next instanceof FollowerAction.Truncate cut) {
      own.logs
          .truncating(ID, cut.cut(), cut.highWatermark(), follower.progress(), cut.task())
          .run();
      follower.replication().onTruncated();
    }
  }

  private static ByteBuffer bytes(ReadOutcome outcome) throws IOException {
    ReadOutcome read = outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome;
    if (!(read instanceof ReadOutcome.Batches found)) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer bytes = found.slice().readAll();
    found.slice().release();
    return bytes;
  }

  private List<String> inStray() throws IOException {
    return own.valuesBelow(ROOT.resolve("stray"));
  }
}
