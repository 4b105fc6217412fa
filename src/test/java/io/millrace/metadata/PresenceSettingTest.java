package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The controller's rules for presence topics. */
class PresenceSettingTest {
  @Test
  void shouldRefuseMorePartitionsWithAdviceThatCanBeFollowed() {
    // given
    RulesFixture rules = new RulesFixture(Map.of());
    rules.brokers(new NodeId(1));
    TopicName name = new TopicName("online");
    rules.take(rules.controller.createTopic(name, 1, 1, Map.of("presence.enable", "true"), false));

    // when // then
    assertThat(rules.controller.createPartitions(name, 2).toString())
        .contains("INVALID_PARTITIONS", "create another one")
        .doesNotContain("index off");
  }
}
