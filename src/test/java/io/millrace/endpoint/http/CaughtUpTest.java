package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.NodeState;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CaughtUpTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final List<NodeId> BOTH = List.of(SELF, OTHER);
  private static final List<NodeId> NONE = List.of();

  private static boolean isInSync(
      Optional<NodeId> leader, List<NodeId> replicas, List<NodeId> inSync, List<NodeId> adding) {
    PartitionImage partition =
        new PartitionImage(0, leader, 1, 1, replicas, inSync, adding, NONE, NONE, false, NONE);
    TopicImage topic =
        new TopicImage(
            new TopicId(7, 1),
            new TopicName("t"),
            List.of(partition),
            TopicSettings.of(Map.of()),
            false);
    return ReplicationSummary.isInSync(TestImage.of(1, "c", List.of(), List.of(topic)), SELF);
  }

  @Test
  void shouldWaitOnlyForItsSettledReplicasThatHaveALeader() {
    // when // then
    assertThat(isInSync(Optional.of(OTHER), BOTH, List.of(OTHER), NONE)).as("behind").isFalse();
    assertThat(isInSync(Optional.of(OTHER), BOTH, BOTH, NONE)).as("in sync").isTrue();
    assertThat(isInSync(Optional.empty(), BOTH, List.of(OTHER), NONE)).as("no leader").isTrue();
    assertThat(isInSync(Optional.of(OTHER), BOTH, List.of(OTHER), List.of(SELF)))
        .as("being added")
        .isTrue();
    assertThat(isInSync(Optional.of(OTHER), List.of(OTHER), List.of(OTHER), NONE))
        .as("no replica")
        .isTrue();
  }

  @Test
  void shouldStayCaughtUpUntilTheNodeStops() {
    // given
    NodeState state = new NodeState();

    // when // then
    assertThat(state.hasCaughtUp(() -> true)).as("starting").isFalse();
    state.toReady();
    assertThat(state.hasCaughtUp(() -> false)).isFalse();
    assertThat(state.hasCaughtUp(() -> true)).isTrue();
    assertThat(state.hasCaughtUp(() -> false)).as("behind again").isTrue();
    state.toStopping();
    assertThat(state.hasCaughtUp(() -> true)).isFalse();
  }
}
