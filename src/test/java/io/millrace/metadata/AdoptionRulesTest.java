package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.FLIGHTS;
import static io.millrace.metadata.TierFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.control.ControllerCommand.AdoptTopic;
import io.millrace.model.control.ControllerCommand.AdoptedLog;
import io.millrace.model.image.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdoptionRulesTest {
  private static final NodeId TWO = new NodeId(2);

  private final TierFixture fixture = new TierFixture("");

  private Decision<Integer> adopt(long id) {
    return fixture.controller.adoptTopic(
        new AdoptTopic(
            new TopicId(7, id), FLIGHTS, 2, 3, Map.of(), List.of(new AdoptedLog(1, TWO, 70))));
  }

  @Test
  void shouldCreateTheTopicOnceWithTheNodeOfALogAsItsOnlyReplica() {
    // given
    fixture.rules.brokers(TWO);

    // when
    fixture.rules.take(adopt(1));

    // then
    assertThat(fixture.topic().id()).isEqualTo(new TopicId(7, 1));
    assertThat(fixture.topic().partitions().get(0).replicas()).hasSize(2);
    assertThat(fixture.topic().partitions().get(1))
        .isEqualTo(new PartitionImage(1, Optional.of(TWO), 70, 0, List.of(TWO), List.of(TWO)));
    assertThat(fixture.rules.take(adopt(1))).isZero();
    assertThat(refusal(adopt(2))).contains("already exists");
  }

  @Test
  void shouldReviveNoIdAndGiveNoLogToANodeThatIsDown() {
    // given
    fixture.rules.brokers(TWO);
    fixture.rules.take(adopt(1));

    // when
    fixture.rules.take(fixture.controller.deleteTopic(FLIGHTS));
    fixture.rules.fence(TWO);

    // then
    assertThat(refusal(adopt(1))).contains("was deleted");
    assertThat(refusal(adopt(2))).contains("node 2", "is down");
  }

  @Test
  void shouldBeginAboveTheEpochsOfADeletedTopic() {
    // given
    fixture.rules.brokers(TWO);
    fixture.rules.take(adopt(1));
    fixture.rules.take(fixture.controller.deleteTopic(FLIGHTS));

    // when
    fixture.rules.take(adopt(2));

    // then
    assertThat(fixture.topic().partitions())
        .extracting(PartitionImage::leaderEpoch)
        .containsExactly(71, 71);
    MetadataState snapshot = ImageApplier.restore(1, fixture.rules.state().toRecords());
    assertThat(snapshot.cluster().deletedTopics().nextLeaderEpoch()).isEqualTo(71);
  }
}
