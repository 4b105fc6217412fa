package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.RetentionProblems;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.StoredSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerSettingRulesTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final TopicName TOPIC = new TopicName("topic");
  private static final Optional<NodeId> CLUSTER = Optional.empty();
  private static final String MIN_IN_SYNC = "topic.defaults.min.insync.replicas";
  private static final String RETENTION = "topic.defaults.retention.ms";

  private RulesFixture rules;

  @BeforeEach
  void start() {
    start(Map.of());
  }

  private void start(Map<String, String> settings) {
    rules = new RulesFixture(settings);
    rules.brokers(ONE, TWO, THREE);
  }

  private int set(Optional<NodeId> node, String name, String value) {
    return rules.take(rules.controller.alterBrokerSettings(node, Map.of(name, value), false));
  }

  private Decision.Refused<?> refusal(Optional<NodeId> node, Map<String, String> changes) {
    return (Decision.Refused<?>) rules.controller.alterBrokerSettings(node, changes, false);
  }

  private StoredSettings stored() {
    return rules.state().cluster().storedSettings();
  }

  private NodeSettings on(NodeId node, Map<String, String> start) {
    return NodeSettings.of(BrokerSettings.of(start), () -> node, () -> rules.state().cluster());
  }

  @Test
  void shouldLetANodesValueWinOverTheClustersAndThatOverTheFile() {
    // given
    NodeSettings one = on(ONE, Map.of("max.connections", "10"));
    NodeSettings two = on(TWO, Map.of("max.connections", "10"));

    // when
    set(CLUSTER, "max.connections", "20");
    set(Optional.of(TWO), "max.connections", " 030");

    // then
    assertThat(one.get(ListenerSettings.MAX_CONNECTIONS)).isEqualTo(20);
    assertThat(two.levels(ListenerSettings.MAX_CONNECTIONS))
        .containsExactly(
            new SettingLevel(SettingSource.NODE, "30"),
            new SettingLevel(SettingSource.CLUSTER, "20"),
            new SettingLevel(SettingSource.START, "10"),
            new SettingLevel(SettingSource.DEFAULT, "20000"));
    assertThat(set(CLUSTER, "max.connections", "20")).isZero();
    assertThat(set(CLUSTER, "max.connections", "")).isOne();
    assertThat(one.get(ListenerSettings.MAX_CONNECTIONS)).isEqualTo(10);
  }

  @Test
  void shouldLetALockedOutOperatorIgnoreLimitsButNoTopicDefaults() {
    // given
    set(CLUSTER, "max.connections", "1");
    set(CLUSTER, "log.retention.ms", "-1");

    // when
    NodeSettings node = on(ONE, Map.of("stored.settings.ignore", "true"));

    // then
    assertThat(node.get(ListenerSettings.MAX_CONNECTIONS)).isEqualTo(20_000);
    assertThat(node.topicDefaults().get(TopicSettings.RETENTION_MS)).isEqualTo(-1);
  }

  @Test
  void shouldLetTheClustersRetentionWinOverTheLongestOfTheNodes() {
    // given
    set(CLUSTER, RETENTION, "1000");

    // when
    ClusterImage image =
        rules
            .state()
            .cluster()
            .withRetention(ONE, new NodeRetention(Map.of(RETENTION, "5000"), false))
            .withRetention(TWO, new NodeRetention(Map.of(RETENTION, "-1"), false));

    // then
    NodeSettings node = on(ONE, Map.of(RETENTION, "5000")).at(image);
    assertThat(node.topicDefaults().get(TopicSettings.RETENTION_MS)).isEqualTo(1000);
    assertThat(new RetentionProblems().problems(image)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -1 | http.port                        | 1         | http.port needs a restart
          -1 | http.port                        | ''        | http.port needs a restart
          -1 | retention.ms                     | 1         | did you mean topic.defaults.retention.ms
          -1 | log.retention.hours              | 1         | give log.retention.ms, in milliseconds
          -1 | topic.defaults.retention.ms      | soon      | expected long
           1 | log.retention.ms                 | 1         | must be the same on all nodes
           9 | max.connections                  | 1         | there is no broker 9
          -1 | num.partitions                   | 10001     | at most 10000 (max.partitions.per.topic)
          -1 | default.replication.factor       | 4         | at most 3 (the number of brokers
           1 | max.connections.per.ip.overrides | 10.0.0.1  | expected address:number
           1 | max.connections.per.ip.overrides | ','       | lists nothing
          -1 | logger.root                      | loud      | expected one of trace
          -1 | logger.a b                       | info      | unknown setting
          """)
  void shouldRefuseAllChangesIfOneIsWrong(int node, String name, String value, String reason) {
    // when
    Decision.Refused<?> refused =
        refusal(
            Optional.of(node).filter(id -> id >= 0).map(NodeId::new),
            Map.of(name, value, "max.connections.per.ip", "7"));

    // then
    assertThat(refused.toString()).contains(reason);
    assertThat(rules.controller.pendingProposals()).isZero();
  }

  @Test
  void shouldAcceptALargeDefaultMessageSize() {
    // when
    int changed =
        rules.take(
            rules.controller.alterBrokerSettings(
                CLUSTER, Map.of("message.max.bytes", "104857600"), true));

    // then
    assertThat(changed).isOne();
  }

  @Test
  void shouldChangeNothingWhenItOnlyValidates() {
    // when
    int changed =
        rules.take(rules.controller.alterBrokerSettings(CLUSTER, Map.of(RETENTION, "1"), true));

    // then
    assertThat(changed).isOne();
    assertThat(stored().ofCluster()).isEmpty();
  }

  @Test
  void shouldLimitWhatIsStored() {
    // given
    Map<String, String> levels = new HashMap<>();
    IntStream.rangeClosed(0, 100).forEach(i -> levels.put("logger.l" + i, "debug"));
    String overrides = "max.connections.per.ip.overrides";

    // when, then
    assertThat(refusal(CLUSTER, levels).toString()).contains("more than 100 loggers");
    assertThat(refusal(CLUSTER, Map.of(overrides, "a:1,".repeat(2_501))).toString())
        .contains("at most 10000");
    start(Map.of("state.memory.bytes", "5000"));
    assertThat(refusal(CLUSTER, Map.of(overrides, "a:1,".repeat(2_000))).toString())
        .contains("state.memory.bytes");
  }

  @Test
  void shouldKeepValuesInASnapshotAndInARecoveryButNotThoseOfAForgottenNode() {
    // given
    set(CLUSTER, RETENTION, "1000");
    set(Optional.of(TWO), "logger.root", "DEBUG");
    set(Optional.of(THREE), "max.connections", "5");
    rules.fence(THREE);

    // when
    rules.decide(brokers -> brokers.forget(THREE));

    // then
    MetadataState restored = ImageApplier.restore(rules.state().index(), rules.state().toRecords());
    MetadataState recovered = SurvivorState.of(restored, ONE, Set.of(), "other");
    StoredSettings kept = recovered.cluster().storedSettings();
    assertThat(kept.ofCluster()).isEqualTo(Map.of(RETENTION, "1000"));
    assertThat(kept.ofNodes()).isEqualTo(Map.of(TWO, Map.of("logger.root", "debug")));
  }

  @Test
  void shouldIgnoreWhatOnlyALaterReleaseCanChange() {
    // given
    ClusterImage image = rules.state().cluster();

    // when
    StoredSettings later = stored().with(CLUSTER, Map.of("new.limit", "1", "http.port", "1"));

    // then
    assertThat(on(ONE, Map.of()).at(image.withStoredSettings(later)).ofBroker().given()).isEmpty();
  }

  /** Leaves ONE alone in sync; TWO left last. */
  private void shrink() {
    rules.topic(List.of(ONE, TWO, THREE));
    rules.fence(THREE);
    rules.fence(TWO);
  }

  @Test
  void shouldJudgeEligibleReplicasByTheClustersDefault() {
    // given
    set(CLUSTER, MIN_IN_SYNC, "3");

    // when
    shrink();

    // then
    assertThat(rules.partition().eligibleLeaderReplicas()).containsExactly(TWO, THREE);
  }

  @Test
  void shouldClearEligibleReplicasWithALowerDefault() {
    // given
    shrink();
    assertThat(rules.partition().eligibleLeaderReplicas()).containsExactly(TWO);

    // when
    set(CLUSTER, MIN_IN_SYNC, "1");

    // then
    assertThat(rules.partition().eligibleLeaderReplicas()).isEmpty();
  }

  @Test
  void shouldKeepEligibleReplicasWithAHigherDefault() {
    // given
    shrink();

    // when
    set(CLUSTER, MIN_IN_SYNC, "3");

    // then
    assertThat(rules.partition().eligibleLeaderReplicas()).containsExactly(TWO);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotTrustAReplicaThatLeftWhileLeadersCommittedAlone(boolean forTopic) {
    // given
    start(Map.of(MIN_IN_SYNC, "1"));
    shrink();

    // when
    if (forTopic) {
      rules.take(rules.controller.alterTopic(TOPIC, Map.of("min.insync.replicas", "2")));
    } else {
      set(CLUSTER, MIN_IN_SYNC, "2");
    }

    // then
    assertThat(rules.partition().eligibleLeaderReplicas()).isEmpty();
  }
}
