package io.millrace.metadata;

import static io.millrace.model.InternalTopics.SHARE_STATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topic with the state of queues, whose name releases before queues let a user take. */
class ShareStateTopicTest {
  private static RulesFixture withServersTopic() {
    RulesFixture cluster = new RulesFixture(Map.of());
    cluster.brokers(new NodeId(1));
    cluster.take(cluster.controller.createTopic(SHARE_STATE, 1, 1, Map.of(), false));
    return cluster;
  }

  private static RulesFixture withUsersTopic(Map<String, String> settings) {
    RulesFixture cluster = new RulesFixture(Map.of());
    cluster.brokers(new NodeId(1));
    cluster.topic(SHARE_STATE, List.of(new NodeId(1)), settings);
    return cluster;
  }

  @Test
  void shouldLeaveAUsersTopicToItsUser() {
    // given
    RulesFixture cluster = withUsersTopic(Map.of());

    // when
    TopicImage altered =
        cluster.take(cluster.controller.alterTopic(SHARE_STATE, Map.of("retention.ms", "5")));

    // then
    assertThat(altered.settings().given())
        .as("compaction would lose records")
        .containsOnlyKeys("retention.ms");
    assertThat(cluster.take(cluster.controller.createPartitions(SHARE_STATE, 2)).partitions())
        .hasSize(2);
    cluster.take(cluster.controller.deleteTopic(SHARE_STATE));
    assertThat(cluster.state().cluster().topic(SHARE_STATE)).isEmpty();
  }

  @Test
  void shouldRefuseQueuesWhileAUsersTopicHasTheName() {
    // when
    RulesFixture cluster = withUsersTopic(Map.of("cleanup.policy", "compact"));

    // then
    assertThat(cluster.state().cluster().queuesRefusal().orElseThrow())
        .hasMessageContaining("a user has created")
        .hasMessageContaining(SHARE_STATE.value());
  }

  @Test
  void shouldTakeANewTopicForTheServers() {
    // when
    RulesFixture cluster = withServersTopic();

    // then
    assertThat(cluster.state().cluster().queuesRefusal()).isEmpty();
    assertThat(cluster.refusal(brokers -> cluster.controller.deleteTopic(SHARE_STATE)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  @ParameterizedTest
  @CsvSource({
    "cleanup.policy, delete",
    "cleanup.policy, ''",
    "message.timestamp.after.max.ms, 5",
    "message.timestamp.after.max.ms, ''"
  })
  void shouldKeepTheSettingsThatTellTheServersTopic(String name, String value) {
    // given
    RulesFixture cluster = withServersTopic();

    // when
    ErrorCode refusal =
        cluster.refusal(brokers -> cluster.controller.alterTopic(SHARE_STATE, Map.of(name, value)));

    // then
    assertThat(refusal).isEqualTo(ErrorCode.INVALID_CONFIG);
  }
}
