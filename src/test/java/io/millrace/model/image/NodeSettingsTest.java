package io.millrace.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeSettingsTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final String RETENTION = "topic.defaults.retention.ms";

  private ClusterImage image = ClusterImage.empty();
  private final NodeSettings settings =
      new NodeSettings(
          BrokerSettings.of(Map.of(RETENTION, "5000", "group.consumer.session.timeout.ms", "9000")),
          () -> image);

  private static TopicImage topic(Map<String, String> own) {
    return new TopicImage(
        new TopicId(1, 2), new TopicName("t"), List.of(), TopicSettings.of(own), false);
  }

  private void declare(String retentionMs) {
    BrokerImage broker =
        new BrokerImage(
            OTHER,
            "d",
            1,
            false,
            false,
            Optional.empty(),
            List.of(new BrokerEndpoint(BrokerListener.KAFKA, "h", 1)),
            7,
            ProcessIncarnation.UNKNOWN);
    image =
        image
            .withBroker(broker)
            .withRetention(OTHER, new NodeRetention(Map.of(RETENTION, retentionMs), false));
  }

  @Test
  void shouldListTheValueOfEachSourceWithTheOneInForceFirst() {
    // given
    TopicImage topic = topic(Map.of("retention.ms", "1000"));

    // when
    declare("8000");

    // then
    assertThat(settings.levels(topic, TopicSettings.RETENTION_MS))
        .containsExactly(
            new SettingLevel(SettingSource.TOPIC, "1000"),
            new SettingLevel(SettingSource.OTHER_NODE, "8000"),
            new SettingLevel(SettingSource.START, "5000"),
            new SettingLevel(SettingSource.DEFAULT, "604800000"));
    assertThat(settings.ofTopic(topic).get(TopicSettings.RETENTION_MS)).isEqualTo(1000);
    assertThat(settings.ofTopic(topic(Map.of())).get(TopicSettings.RETENTION_MS)).isEqualTo(8000);
  }

  @Test
  void shouldNotLimitTheTimestampsOfCoordinatorsByTheDefaultOfTopics() {
    // given
    Setting<Long> limit = TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS;
    TopicImage offsets =
        new TopicImage(
            new TopicId(1, 3),
            InternalTopics.OFFSETS,
            List.of(),
            TopicSettings.of(Map.of()),
            false);

    // when
    image =
        image.withStoredSettings(
            image
                .storedSettings()
                .with(Optional.empty(), Map.of(TopicDefaults.brokerWide(limit), "0")));

    // then
    assertThat(settings.ofTopic(topic(Map.of())).get(limit)).isZero();
    assertThat(settings.ofTopic(offsets).get(limit)).isEqualTo(Long.MAX_VALUE);
    assertThat(settings.ofTopic(offsets).get(TopicSettings.RETENTION_MS)).isEqualTo(5000);
  }

  @Test
  void shouldTakeTheBrokersValueWhereAGroupSetsNone() {
    // given
    GroupImage group =
        new GroupImage(
            "g", OwnGroupSettings.none().with(Map.of("consumer.heartbeat.interval.ms", "700")));

    // when
    SettingValues values = settings.ofGroup(group);

    // then
    assertThat(values.get(OwnGroupSettings.CONSUMER_HEARTBEAT_INTERVAL_MS)).isEqualTo(700);
    assertThat(values.get(OwnGroupSettings.CONSUMER_SESSION_TIMEOUT_MS)).isEqualTo(9000);
  }

  @Test
  void shouldBuildNothingForAnImageThatChangesNoValue() {
    // given
    SettingValues before = settings.ofBroker();

    // when
    declare("4000");

    // then
    assertThat(settings.ofBroker()).isSameAs(before);
  }
}
