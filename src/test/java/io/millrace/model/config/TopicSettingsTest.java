package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicSettingsTest {
  /** Kafka 4 has the name still, and refuses it. */
  private static final String GONE = "message.downconversion.enable";

  @Test
  void shouldKnowEveryTopicSettingOfKafka() throws IllegalAccessException {
    // given
    List<String> names = new ArrayList<>();
    for (Field field : TopicConfig.class.getFields()) {
      if (field.getName().endsWith("_CONFIG")) {
        names.add((String) field.get(null));
      }
    }
    names.remove(GONE);

    // then
    assertThat(names).hasSizeGreaterThan(30);
    assertThat(TopicSettings.all()).extracting(Setting::name).containsAll(names);
  }

  @ParameterizedTest
  @CsvSource({
    "max.decompressed.message.bytes, 2147483639, 1000, decompression.max.bytes",
    "leader.replication.throttled.replicas, '', 0:1, replication.throttle.bytes.per.sec"
  })
  void shouldTakeTheDefaultOfWhatItDoesNotDoAndSayWhyNothingElse(
      String name, String defaultText, String other, String reason) {
    // given
    Setting<?> setting =
        TopicSettings.all().stream().filter(s -> s.name().equals(name)).findFirst().orElseThrow();

    // then
    assertThat(setting.normalized(defaultText)).isEqualTo(setting.defaultText());
    assertThatThrownBy(() -> setting.parse(other))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining(name + " is '" + other + "'")
        .hasMessageContaining(reason);
  }

  @Test
  void shouldRollSegmentsByTheSizeForTestsIfThereIsOne() {
    // given
    SettingValues usual = TopicSettings.of(Map.of("segment.bytes", "5000"));

    // then
    assertThat(TopicSettings.segmentBytes(usual)).isEqualTo(5000);
    assertThat(TopicSettings.segmentBytes(usual.with(Map.of("internal.segment.bytes", "9"))))
        .isEqualTo(9);
  }

  @Test
  void shouldNameAsChangesOnlyWhatBecomesDifferent() {
    // given
    SettingValues now = TopicSettings.of(Map.of("retention.ms", "5000", "flush.ms", "7"));

    // when
    Map<String, String> effective =
        now.effective(
            Map.of(
                "retention.ms", "+5000",
                "flush.ms", "",
                "segment.ms", "",
                "unclean.leader.election.enable", "TRUE"));

    // then
    assertThat(effective)
        .isEqualTo(Map.of("flush.ms", "", "unclean.leader.election.enable", "true"));
  }
}
