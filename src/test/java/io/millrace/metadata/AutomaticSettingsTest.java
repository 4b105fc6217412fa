package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.NodeSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The marks that the controller keeps on a topic's settings. */
class AutomaticSettingsTest {
  private static final Map<String, String> TABLE = Map.of("key.index.enable", "true");

  private int version = 16;
  private SettingValues settings = TopicSettings.of(Map.of());

  /** Returns the marked names afterwards. */
  private List<String> alter(Map<String, String> requested) {
    MetadataState state = new RulesFixture(Map.of(), version).state();
    TopicSettingRules rules =
        new TopicSettingRules(new NodeSettings(BrokerSettings.of(Map.of()), state::cluster));
    settings = settings.with(rules.changes(state, new TopicName("t"), settings, requested));
    return settings.get(TopicSettings.AUTOMATIC);
  }

  @Test
  void shouldMarkAValueUntilSomebodySetsIt() {
    assertThat(alter(TABLE)).containsExactly("retention.ms");
    assertThat(alter(AutomaticIdWindow.REQUEST))
        .containsExactly("message.id.window.ms", "retention.ms");
    assertThat(alter(Map.of("retention.ms", "-1"))).containsExactly("message.id.window.ms");
    assertThat(alter(Map.of("message.id.window.ms", "5m"))).isEmpty();
    assertThat(alter(AutomaticIdWindow.REQUEST)).isEmpty();
    assertThat(alter(Map.of("retention.ms", ""))).containsExactly("retention.ms");
  }

  @Test
  void shouldNotMarkAUsersValueForANodeWithAStaleView() {
    // given
    alter(TABLE);
    alter(Map.of("retention.ms", "-1"));

    // when, then
    assertThat(
            alter(
                Map.of(
                    "queue.retention.ms", "5",
                    "automatic.settings", "queue.retention.ms,retention.ms")))
        .containsExactly("queue.retention.ms");
  }

  @Test
  void shouldMarkOnlyTheWaitForQueuesAtTheUpgrade() {
    // given
    RulesFixture rules = new RulesFixture(Map.of(), 15);
    NodeId node = new NodeId(1);
    rules.brokers(node);
    rules.topic(List.of(node));
    TopicId id = rules.partitionId().topicId();
    Map<String, String> stored = Map.of("queue.retention.ms", "3888000000", "retention.ms", "-1");
    rules.decide(
        brokers -> brokers.propose(List.of(new MetadataRecord.TopicSettingsChanged(id, stored))));

    // when
    rules.maintain();

    // then
    assertThat(rules.state().cluster().topic(id).orElseThrow().settings().given())
        .containsEntry("automatic.settings", "queue.retention.ms");
  }

  @Test
  void shouldStoreNoMarkWhileAnEarlierReleaseRuns() {
    // given
    version = 15;

    // when
    alter(TABLE);
    alter(AutomaticIdWindow.REQUEST);

    // then
    assertThat(settings.given())
        .containsKey("retention.ms")
        .doesNotContainKey("automatic.settings");
    assertThat(AutomaticIdWindow.isIn(settings)).isTrue();
  }
}
