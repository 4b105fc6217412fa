package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.Feature;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicSettingRulesTest {
  private static final MetadataState STATE =
      new MetadataState(ClusterImage.empty().withMetadataVersion(Feature.OLDEST_VERSION), 1, 0, 0);
  private static final TopicName FLIGHTS = new TopicName("flights");
  private static final SettingValues NOTHING_SET = TopicSettings.of(Map.of());

  private final TopicSettingRules rules =
      new TopicSettingRules(
          new NodeSettings(
              BrokerSettings.of(Map.of("socket.request.max.bytes", "2000000")),
              ClusterImage::empty));

  @ParameterizedTest
  @CsvSource({
    "file.delete.delay.ms, 1000",
    "preallocate, true",
    "compression.gzip.level, 9",
    "compression.lz4.level, 1",
    "compression.zstd.level, 19",
    "remote.storage.enable, true",
    "local.retention.ms, 1000",
    "remote.log.copy.disable, true"
  })
  void shouldKeepAndRemoveAHintOrATierSetting(String name, String value) {
    // given
    Map<String, String> changes = Map.of(name, value);

    // then
    assertThat(rules.changes(STATE, FLIGHTS, NOTHING_SET, changes)).isEqualTo(changes);
    SettingValues stored =
        NOTHING_SET.with(changes).with(Map.of("remote.log.delete.on.disable", "true"));
    assertThat(rules.changes(STATE, FLIGHTS, stored, Map.of(name, ""))).containsEntry(name, "");
  }

  @Test
  void shouldRefuseAMinimumCompactionLagAboveTheMaximumUnlessItIsStored() {
    // given
    String min = "min.compaction.lag.ms";
    String max = "max.compaction.lag.ms";
    SettingValues stored = TopicSettings.of(Map.of(min, "9", max, "5"));

    // when // then
    assertThatThrownBy(() -> rules.changes(STATE, FLIGHTS, NOTHING_SET, stored.given()))
        .hasMessageStartingWith(min + " would be 9, expected at most 5 (" + max + ")");
    assertThatThrownBy(() -> rules.changes(STATE, FLIGHTS, stored, Map.of(max, "8")))
        .hasMessageContaining("expected at most 8");
    for (Map<String, String> change :
        List.of(Map.of(max, "9"), Map.of(min, ""), Map.of("retention.ms", "1"))) {
      assertThat(rules.changes(STATE, FLIGHTS, stored, change)).isEqualTo(change);
    }
  }

  @Test
  void shouldWriteValuesAsEarlierReleasesReadThem() {
    // when
    Map<String, String> changes =
        rules.changes(
            STATE,
            FLIGHTS,
            NOTHING_SET,
            Map.of(
                "unclean.leader.election.enable", "FALSE",
                "cleanup.policy", "compact, delete",
                "segment.jitter.ms", ""));

    // then
    assertThat(changes)
        .isEqualTo(
            Map.of("unclean.leader.election.enable", "false", "cleanup.policy", "compact,delete"));
  }

  @Test
  void shouldRefuseLargerMessagesThanRequestsThatAreRead() {
    // given
    SettingValues large = TopicSettings.of(Map.of("max.message.bytes", "3000000"));

    // then
    assertThat(rules.changes(STATE, FLIGHTS, NOTHING_SET, Map.of("max.message.bytes", "2000000")))
        .isNotEmpty();
    assertThatThrownBy(
            () ->
                rules.changes(STATE, FLIGHTS, NOTHING_SET, Map.of("max.message.bytes", "2000001")))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("max.message.bytes is 2000001, expected at most 2000000")
        .hasMessageContaining("socket.request.max.bytes");
    assertThat(
            rules.changes(
                STATE, InternalTopics.OFFSETS, NOTHING_SET, Map.of("max.message.bytes", "2000001")))
        .as("to which only servers write, without requests")
        .isNotEmpty();
    assertThat(rules.changes(STATE, FLIGHTS, large, Map.of("retention.ms", "5")))
        .as("what was set before does not stand in the way")
        .isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "__consumer_offsets,  cleanup.policy,    delete",
    "__consumer_offsets,  cleanup.policy,    ''",
    "__transaction_state, cleanup.policy,    'compact,delete'",
    "__transaction_state, max.message.bytes, 100",
    "_schemas,            cleanup.policy,    delete"
  })
  void shouldRefuseSettingsThatEndangerTheServersState(String topic, String name, String value) {
    // given
    SettingValues now =
        TopicSettings.of(Map.of("cleanup.policy", "compact", "schema.registry", "true"));
    Map<String, String> changes = Map.of(name, value, "schema.registry", "");

    // then
    assertThatThrownBy(() -> rules.changes(STATE, new TopicName(topic), now, changes))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining(name)
        .hasMessageContaining(topic);
    assertThat(rules.changes(STATE, FLIGHTS, now, changes)).isEqualTo(changes);
  }

  @Test
  void shouldCompactATopicThatBeginsToHoldTheServersState() {
    // given
    Map<String, String> adopt = Map.of("schema.registry", "true");

    // then
    assertThat(rules.changes(STATE, InternalTopics.SCHEMAS, NOTHING_SET, adopt))
        .isEqualTo(Map.of("schema.registry", "true", "cleanup.policy", "compact"));
    assertThat(rules.changes(STATE, InternalTopics.OFFSETS, NOTHING_SET, Map.of()))
        .isEqualTo(Map.of("cleanup.policy", "compact"));
    assertThat(rules.changes(STATE, InternalTopics.SCHEMAS, NOTHING_SET, Map.of()))
        .as("the topic of another registry")
        .isEmpty();
  }
}
