package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Topics and the other metadata that clients grow, within {@code state.memory.bytes}. */
class MetadataBudgetTest {
  private static final TopicName FIRST = new TopicName("first");
  private static final TopicName SECOND = new TopicName("second");

  private RulesFixture rules;

  private Controller start(long limitBytes) {
    rules = new RulesFixture(Map.of("state.memory.bytes", Long.toString(limitBytes)));
    rules.brokers(new NodeId(1));
    return rules.controller;
  }

  private static void assertRefused(Decision<?> decision) {
    assertThat(decision.toString()).contains("POLICY_VIOLATION", "state.memory.bytes");
  }

  @Test
  void shouldRefuseTopicsAndPartitionsUntilOthersAreDeleted() {
    // given
    Controller controller = start(2_000_000);
    rules.take(controller.createTopic(FIRST, 100, 1, Map.of(), false));

    // when // then
    assertRefused(controller.createTopic(SECOND, 100, 1, Map.of(), true));
    assertRefused(controller.createPartitions(FIRST, 200));
    rules.take(controller.createTopic(InternalTopics.OFFSETS, 100, 1, Map.of(), false));
    rules.take(controller.alterTopic(FIRST, Map.of("retention.ms", "1")));
    rules.take(controller.deleteTopic(FIRST));
    rules.take(controller.createTopic(SECOND, 1, 1, Map.of(), false));
  }

  @Test
  void shouldCountTheSettingsOfGroups() {
    // given
    Controller controller = start(100_000);
    Map<String, String> own = Map.of("consumer.session.timeout.ms", "50000");
    rules.take(controller.alterGroup("a".repeat(60_000), own));

    // when // then
    assertRefused(controller.alterGroup("b".repeat(60_000), own));
    rules.take(
        controller.alterGroup("a".repeat(60_000), Map.of("consumer.session.timeout.ms", "")));
    rules.take(controller.alterGroup("b".repeat(60_000), own));
  }

  @Test
  void shouldHaveRoomForFiveThousandTopicsWithTheShippedHeap() {
    // given
    int scale = 100;
    Controller controller = start(120_000_000 / scale);

    // when // then
    for (int i = 0; i < 5_000 / scale; i++) {
      rules.take(controller.createTopic(new TopicName("benchmark-" + i), 1, 1, Map.of(), false));
    }
  }
}
