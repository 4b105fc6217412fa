package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.testing.Released;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;

/** The treatment of each topic setting by mixed clusters, mirrors, brokers and Kafka's tools. */
final class ReleasedTopicSettingsTest {

  private final TopicSettingRules rules =
      new TopicSettingRules(new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty));

  @Test
  void shouldTreatEveryReleasedSettingAsItsReleaseDid() {
    // given
    List<String> ofBrokers = BrokerSettings.all().stream().map(Setting::name).toList();
    List<String> today = new ArrayList<>();

    // when
    for (Setting<?> setting : TopicSettings.all()) {
      today.add(
          "%s inKafka=%s mirrored=%s brokerDefault=%s"
              .formatted(
                  setting,
                  !TopicSettings.isOnlyHere(setting),
                  LinkImage.FOLLOWED_SETTINGS.contains(setting.name()),
                  ofBrokers.contains(TopicDefaults.brokerWide(setting))));
      samples(setting)
          .forEach(
              value ->
                  today.add(
                      "%s=%s since %s".formatted(setting, value, firstVersion(setting, value))));
    }

    // then
    // No node serves below the oldest version, so the earlier ones cannot be told from it.
    assertThat(today)
        .containsAll(
            Released.lines("topic-setting-rules.txt").stream()
                .map(line -> line.replaceFirst(" since \\d+$", " since " + Feature.OLDEST_VERSION))
                .toList());
  }

  @Test
  void shouldRefuseANewSettingWhileAReleasedNodeMayRun() {
    // given
    int releasedVersion =
        (int)
            Released.lines("schemas.txt").stream()
                .filter(line -> line.matches("metadata-schemas/v\\d+ has .*"))
                .count();

    // when
    List<String> accepted =
        TopicSettings.all().stream()
            .filter(
                setting ->
                    samples(setting).anyMatch(value -> isReadable(setting, value, releasedVersion)))
            .map(Setting::name)
            .toList();

    // then
    assertThat(accepted)
        .as("a new setting needs since(...) with an unreleased feature")
        .contains("key.history.enable")
        .isSubsetOf(Released.lines("topic-settings.txt"));
  }

  @Test
  void shouldMarkTheSettingsThatKafkaLacks() throws IllegalAccessException {
    // given
    // Kafka declares these outside its client library.
    List<Object> ofKafka =
        new ArrayList<>(
            List.of(
                "internal.segment.bytes",
                "leader.replication.throttled.replicas",
                "follower.replication.throttled.replicas"));
    for (Field constant : TopicConfig.class.getFields()) {
      ofKafka.add(constant.get(null));
    }

    // then
    assertThat(TopicSettings.all())
        .allSatisfy(
            setting ->
                assertThat(!TopicSettings.isOnlyHere(setting))
                    .as("whether Kafka has %s; see notInKafka()", setting)
                    .isEqualTo(ofKafka.contains(setting.name())));
  }

  private static Stream<String> samples(Setting<?> setting) {
    return Stream.concat(
            Stream.of(setting.defaultText(), "0", "1", "8192"), setting.choices().stream())
        .distinct()
        .filter(value -> !value.isEmpty() && isValid(setting, value));
  }

  private static boolean isValid(Setting<?> setting, String value) {
    try {
      setting.parse(value);
      return true;
    } catch (StreamException outOfRange) {
      return false;
    }
  }

  private int firstVersion(Setting<?> setting, String value) {
    return IntStream.rangeClosed(Feature.OLDEST_VERSION, MetadataState.SUPPORTED_VERSION)
        .filter(version -> isReadable(setting, value, version))
        .findFirst()
        .orElseThrow();
  }

  private boolean isReadable(Setting<?> setting, String value, int version) {
    MetadataState state =
        new MetadataState(ClusterImage.empty().withMetadataVersion(version), 1, 0, 0);
    try {
      rules.changes(
          state,
          new TopicName("flights"),
          TopicSettings.of(Map.of()),
          Map.of(setting.name(), value));
      return true;
    } catch (StreamException refusal) {
      return !refusal.getMessage().contains("upgrade them first");
    }
  }
}
