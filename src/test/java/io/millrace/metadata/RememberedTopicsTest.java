package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.DeletedTopicsListed;
import io.millrace.metadata.MetadataRecord.MetadataVersionRaised;
import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.MetadataRecord.TopicDeleted;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The ids of deleted topics and the replication factors, in the log and in snapshots. */
class RememberedTopicsTest {
  private MetadataState state = MetadataState.empty();

  @Test
  void shouldKeepTheLastDeletedIdsInTheirOrderThroughASnapshot() {
    // given
    apply(new ClusterFounded("cluster", 7));
    IntStream.rangeClosed(1, DeletedTopics.LIMIT).forEach(this::createAndDelete);
    state = ImageApplier.restore(state.index(), state.toRecords());

    // when
    createAndDelete(DeletedTopics.LIMIT + 1);

    // then
    DeletedTopics deleted = state.cluster().deletedTopics();
    assertThat(deleted.contains(id(1))).isFalse();
    assertThat(deleted.contains(id(2))).isTrue();
    assertThat(List.copyOf(deleted.ids()))
        .isEqualTo(
            IntStream.rangeClosed(2, DeletedTopics.LIMIT + 1)
                .mapToObj(RememberedTopicsTest::id)
                .toList());
  }

  @Test
  void shouldWriteNothingIntoSnapshotsThatTheReleaseBeforeCannotRead() {
    // given
    apply(new ClusterFounded("cluster", 6), created(1, 3));

    // when
    createAndDelete(2);

    // then
    assertThat(state.cluster().deletedTopics().contains(id(2))).isTrue();
    assertThat(state.toRecords())
        .doesNotHaveAnyElementsOfTypes(DeletedTopicsListed.class, TopicReplicationChanged.class);
  }

  @Test
  void shouldBeginVersionSevenWithTheSameStateFromALogAndFromASnapshot() {
    // given
    apply(new ClusterFounded("cluster", 6), created(1, 3), shrunk(1, 2));
    createAndDelete(2);
    MetadataState restored = ImageApplier.restore(state.index(), state.toRecords());

    // when
    apply(new MetadataVersionRaised(7));
    List<MetadataRecord> fromLog = state.toRecords();
    state = restored;
    apply(new MetadataVersionRaised(7));

    // then
    assertThat(state.toRecords()).isEqualTo(fromLog);
    assertThat(topic(1).replicationFactor()).isEqualTo(2);
  }

  @Test
  void shouldKeepTheFactorOfATopicThatLostAReplica() {
    // given
    apply(new ClusterFounded("cluster", 7), created(1, 3), shrunk(1, 2));

    // when
    state = ImageApplier.restore(state.index(), state.toRecords());

    // then
    assertThat(topic(1).replicationFactor()).isEqualTo(3);
    assertThat(topic(1).missingReplicas(topic(1).partitions().get(0))).isEqualTo(1);
  }

  private TopicImage topic(int number) {
    return state.cluster().topic(id(number)).orElseThrow();
  }

  private void createAndDelete(int number) {
    apply(created(number, 1), new TopicDeleted(id(number)));
  }

  private void apply(MetadataRecord... records) {
    state =
        ImageApplier.apply(
            state, state.index() + 1, new Proposal(0, state.lastProposal(), List.of(records)));
  }

  private static TopicCreated created(int number, int replicas) {
    return new TopicCreated(
        id(number), new TopicName("t" + number), List.of(partition(0, replicas)), Map.of(), false);
  }

  private static PartitionsChanged shrunk(int number, int replicas) {
    return new PartitionsChanged(id(number), List.of(partition(1, replicas)));
  }

  private static PartitionImage partition(int epoch, int replicas) {
    List<NodeId> nodes = IntStream.rangeClosed(1, replicas).mapToObj(NodeId::new).toList();
    return new PartitionImage(0, Optional.of(nodes.get(0)), epoch, epoch, nodes, nodes);
  }

  private static TopicId id(int number) {
    return new TopicId(1, number);
  }
}
