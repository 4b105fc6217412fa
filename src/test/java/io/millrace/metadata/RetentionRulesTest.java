package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RetentionRulesTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final long MINUTE_MS = 60_000;

  private final RulesFixture rules = new RulesFixture();

  private void heartbeat(NodeId node, long clockMs, Map<String, String> settings) {
    HeartbeatRequest request =
        new HeartbeatRequest(
            node,
            rules.broker(node).incarnation(),
            true,
            false,
            Map.of(),
            1,
            false,
            clockMs,
            RetentionSettings.of(settings),
            0,
            0);
    rules.decide(brokers -> brokers.propose(brokers.declarations(request, NOW_MS)));
  }

  private ClusterRetention retention() {
    return new ClusterRetention(rules.state().cluster());
  }

  /** The settings of a topic on node 1, which has no settings of its own. */
  private SettingValues effective(Map<String, String> topicSettings) {
    NodeSettings node =
        new NodeSettings(BrokerSettings.of(Map.of()), () -> rules.state().cluster());
    return retention()
        .imposedOn(ONE)
        .orElse(TopicSettings.of(topicSettings))
        .orElse(node.topicDefaults());
  }

  @Test
  void shouldKeepWhatAnyRegisteredNodeKeeps() {
    // given
    rules.brokers(ONE, TWO, THREE);

    // when
    heartbeat(ONE, NOW_MS, Map.of());
    heartbeat(
        TWO,
        NOW_MS,
        Map.of("topic.defaults.retention.ms", "-1", "topic.defaults.retention.bytes", "5"));
    heartbeat(
        THREE,
        NOW_MS,
        Map.of(
            "topic.defaults.cleanup.policy",
            "compact",
            "topic.defaults.delete.retention.ms",
            "999999999"));
    rules.fence(TWO);

    // then
    SettingValues defaults = effective(Map.of());
    assertThat(defaults.get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
    assertThat(defaults.get(TopicSettings.RETENTION_BYTES)).isEqualTo(-1);
    assertThat(defaults.get(TopicSettings.CLEANUP_POLICY)).isEmpty();
    assertThat(defaults.get(TopicSettings.DELETE_RETENTION_MS)).isEqualTo(999_999_999);
    assertThat(effective(Map.of("retention.ms", "5")).get(TopicSettings.RETENTION_MS)).isEqualTo(5);
    assertThat(rules.state().toRecords())
        .filteredOn(MetadataRecord.RetentionDeclared.class::isInstance)
        .hasSize(3);
  }

  @Test
  void shouldDeleteNothingByTimeWhileTheClockIsAhead() {
    // given
    rules.brokers(ONE, TWO);
    heartbeat(TWO, NOW_MS, Map.of());
    List<Long> retentionMs = new ArrayList<>();

    // when
    for (long minutesAhead : List.of(60L, 61L, 58L, 0L)) {
      heartbeat(ONE, NOW_MS + minutesAhead * MINUTE_MS, Map.of());
      retentionMs.add(effective(Map.of("retention.ms", "5")).get(TopicSettings.RETENTION_MS));
    }

    // then
    assertThat(retentionMs).containsExactly(5L, -1L, -1L, 5L);
  }

  @Test
  void shouldDeleteNothingByTimeBeforeTheClockWasChecked() {
    // when
    rules.register(ONE, "disk1", false);

    // then
    assertThat(effective(Map.of()).get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
    assertThat(effective(Map.of()).get(TopicSettings.MIN_COMPACTION_LAG_MS))
        .isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void shouldFindThatTheControllersOwnClockIsAhead() {
    // given
    rules.brokers(ONE, TWO, THREE);

    // when
    heartbeat(TWO, NOW_MS - 90 * MINUTE_MS, Map.of());
    heartbeat(THREE, NOW_MS - 90 * MINUTE_MS, Map.of());
    heartbeat(ONE, NOW_MS, Map.of());

    // then
    assertThat(retention().clocksAhead()).containsExactly(ONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDoubtTheClockOfAStartingControllerUntilAnotherNodeConfirmsIt(boolean isOtherDrained) {
    // given
    rules.brokers(ONE, TWO);
    rules.decide(brokers -> brokers.drain(TWO, isOtherDrained));
    rules.fence(ONE);

    // when
    heartbeat(ONE, NOW_MS, Map.of());
    rules.unfence(ONE);
    heartbeat(ONE, NOW_MS, Map.of());
    List<NodeId> alone = retention().clocksAhead();
    heartbeat(TWO, NOW_MS, Map.of());
    heartbeat(ONE, NOW_MS, Map.of());

    // then
    assertThat(alone).containsExactly(ONE);
    assertThat(retention().clocksAhead()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, -1, 1000, -1",
    "retention.bytes, 5000, 1000, 5000",
    "cleanup.policy, compact, delete, none",
    "delete.retention.ms, 5000, 1000, 5000"
  })
  void shouldHoldAShorterDefaultOfAllNodesUntilItIsConfirmed(
      String setting, String earlier, String later, String meanwhile) {
    // given
    String name = "topic.defaults." + setting;
    NodeSettings node =
        new NodeSettings(BrokerSettings.of(Map.of(name, later)), () -> rules.state().cluster());
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    List.of(ONE, TWO).forEach(each -> heartbeat(each, NOW_MS, Map.of(name, earlier)));

    // when
    List.of(ONE, TWO, ONE).forEach(each -> heartbeat(each, NOW_MS, Map.of(name, later)));

    // then
    assertThat(node.topicDefaults().given()).containsEntry(setting, meanwhile);
    assertThat(
            rules.take(
                rules.controller.alterBrokerSettings(Optional.empty(), Map.of(name, ""), false)))
        .isEqualTo(1);
    heartbeat(ONE, NOW_MS, Map.of(name, later));
    assertThat(node.topicDefaults().given()).containsEntry(setting, later);
  }

  @Test
  void shouldNeedNoConfirmationIfNoTopicFollowsTheDefault() {
    // given
    rules.brokers(ONE);
    heartbeat(ONE, NOW_MS, Map.of());

    // when
    heartbeat(ONE, NOW_MS, Map.of("topic.defaults.retention.ms", "5"));

    // then
    assertThat(retention().declared().values())
        .singleElement()
        .satisfies(node -> assertThat(node.unconfirmed()).isEmpty());
  }

  @Test
  void shouldStoreTheRetentionOfAnEarlierTableUnlessAnotherNodeGivesADefault() {
    // given: the record of an earlier release's controller
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    TopicId id = rules.partitionId().topicId();
    rules.decide(
        brokers ->
            brokers.propose(
                List.of(
                    new MetadataRecord.TopicSettingsChanged(
                        id, Map.of("key.index.enable", "true")))));
    List<Boolean> stored = new ArrayList<>();

    // when
    for (Map<String, String> ofOther :
        List.of(Map.of("topic.defaults.retention.ms", "5"), Map.<String, String>of())) {
      heartbeat(TWO, NOW_MS, ofOther);
      // Each round does one kind of task.
      IntStream.range(0, 3).forEach(round -> rules.maintain());
      stored.add(
          rules
              .state()
              .cluster()
              .topic(id)
              .orElseThrow()
              .settings()
              .isGiven(TopicSettings.RETENTION_MS));
    }

    // then
    assertThat(stored).containsExactly(false, true);
  }

  @Test
  void shouldWriteOnlyWhatHasChanged() {
    // given
    rules.brokers(ONE);
    heartbeat(ONE, NOW_MS, Map.of("topic.defaults.retention.ms", "5"));
    long proposals = rules.state().lastProposal();

    // when
    heartbeat(ONE, NOW_MS + 1, Map.of("topic.defaults.retention.ms", "5"));

    // then
    assertThat(rules.state().lastProposal()).isEqualTo(proposals);
  }
}
