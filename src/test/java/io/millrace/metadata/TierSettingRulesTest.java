package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.ENABLE;
import static io.millrace.metadata.TierFixture.FLIGHTS;
import static io.millrace.metadata.TierFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TierSettingRulesTest {
  private static final String TIERED = ENABLE + "=true";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "remote.storage.enable=false | remote.log.delete.on.disable=true",
        "remote.storage.enable= | remote.log.copy.disable=true",
        "retention.ms=10 local.retention.ms=11 | local.retention.ms would be 11, expected 0 to 10",
        "local.retention.ms=-1 | local.retention.ms would be -1",
        "retention.bytes=10 local.retention.bytes=11 | local.retention.bytes would be 11",
        "remote.log.copy.disable=true local.retention.bytes=5 | expected -1 (retention.bytes) or -2",
        "cleanup.policy=compact,delete | compaction cannot be turned on or off"
      })
  void shouldRefuseWhatDoesNotFitATieredTopic(String changes, String reason) {
    // given
    TierFixture tiered = new TierFixture("");
    tiered.tier(TIERED);
    TierFixture local = new TierFixture("");
    local.rules.take(local.create(""));

    // when // then
    assertThat(refusal(tiered.alter(changes))).contains(reason);
    assertThat(local.alter(changes)).isNotInstanceOf(Decision.Refused.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "retention.ms=-1 local.retention.ms=-1 local.retention.bytes=5",
        "retention.ms=10 local.retention.ms=10 remote.log.copy.disable=true",
        "cleanup.policy=compact key.index.enable=true",
        "key.index.enable=true local.retention.bytes=5"
      })
  void shouldTakeWhatFits(String settings) {
    assertThat(new TierFixture("").create(TIERED + " " + settings))
        .isInstanceOf(Decision.Propose.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"__consumer_offsets", "__transaction_state", "__share_group_state", "_schemas"})
  void shouldNeverTierAnInternalTopic(String text) {
    // given
    TierFixture fixture = new TierFixture("topic.defaults." + TIERED);
    TopicName name = new TopicName(text);
    fixture.change(new TierChange.SetOwner(1));

    // when
    TopicImage topic =
        fixture.rules.take(fixture.controller.createTopic(name, 1, 1, Map.of(), false));

    // then
    assertThat(refusal(fixture.controller.alterTopic(name, Map.of(ENABLE, "true"))))
        .contains("it is internal");
    TierCommit request = new TierCommit(topic.partitionId(0), 0, TierPointer.request(0));
    assertThat(fixture.rules.take(fixture.controller.commitTier(List.of(request))).get(0).reason())
        .contains("is not tiered");
  }

  @ParameterizedTest
  @CsvSource({"delete, compact", "compact, delete"})
  void shouldLetNoDefaultOfAnotherNodeDecideAboutATopicWithPointers(String policy, String other) {
    // given
    TierFixture fixture =
        new TierFixture("topic.defaults." + TIERED + " topic.defaults.cleanup.policy=" + policy);
    NodeSettings otherNode =
        new NodeSettings(
            BrokerSettings.of(Map.of("topic.defaults.cleanup.policy", other)), fixture::image);

    // when
    fixture.tier("");
    fixture.rules.take(fixture.alter(ENABLE + "= cleanup.policy="));

    // then
    SettingValues there = otherNode.ofTopic(fixture.topic());
    assertThat(there.get(TopicSettings.REMOTE_STORAGE_ENABLE)).isTrue();
    assertThat(TieredTopics.isCompacted(there)).isEqualTo(policy.equals("compact"));
    assertThat(otherNode.levels(fixture.topic(), TopicSettings.CLEANUP_POLICY).get(0).text())
        .isEqualTo(policy);
    assertThat(fixture.image().tiers().pointerCount()).isOne();
  }

  @Test
  void shouldKeepTheInheritedPolicyOfATopicThatBecomesTiered() {
    // given
    TierFixture fixture = new TierFixture("topic.defaults.cleanup.policy=compact");

    // when
    fixture.rules.take(fixture.create(TIERED));

    // then
    assertThat(fixture.topic().settings().given()).containsEntry("cleanup.policy", "compact");
  }

  @Test
  void shouldNameTheSettingThatAClusterLacks() {
    // given
    ClusterImage cluster =
        new TierFixture("")
            .image()
            .withQuorum(new QuorumImage(Optional.empty(), Set.of(new NodeId(1)), Set.of()));
    NodeSettings without = new NodeSettings(BrokerSettings.of(Map.of()), () -> cluster);
    NodeSettings with =
        new NodeSettings(BrokerSettings.of(Map.of("remote.storage.url", "/shared")), () -> cluster);
    MetadataState state = new MetadataState(cluster, 1, 0, 0);
    Map<String, String> enable = Map.of(ENABLE, "true");
    SettingValues none = TopicSettings.of(Map.of());

    // when // then
    assertThat(new TopicSettingRules(with).changes(state, FLIGHTS, none, enable)).isEqualTo(enable);
    assertThatThrownBy(() -> new TopicSettingRules(without).changes(state, FLIGHTS, none, enable))
        .hasMessageContaining("remote.storage.url");
    assertThat(
            new BrokerSettingRules(without)
                .alter(cluster, Optional.empty(), Map.of("topic.defaults." + ENABLE, "true")))
        .asString()
        .contains("remote.storage.url");
  }
}
