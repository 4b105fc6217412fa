package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingDescriptionsTest {
  @ParameterizedTest
  @CsvSource({"100, ack", "5000, async"})
  void shouldShowTheFlushModeThatTheNodesIntervalSelects(String flushMs, String mode) {
    // given
    SettingValues broker = BrokerSettings.of(Map.of("topic.defaults.flush.ms", flushMs));
    NodeSettings node = new NodeSettings(broker, ClusterImage::empty);
    TopicImage topic =
        new TopicImage(
            new TopicId(1, 2), new TopicName("t"), List.of(), TopicSettings.of(Map.of()), false);
    Setting<?> ofBroker =
        broker.settings().stream()
            .filter(setting -> setting.name().equals("topic.defaults.flush.mode"))
            .findAny()
            .orElseThrow();

    // when
    String shown =
        new SettingDescriptions(node).of(topic).getJsonObject("flush.mode").getString("value");

    // then
    assertThat(shown).isEqualTo(mode);
    assertThat(node.levels(ofBroker).get(0).text()).isEqualTo(mode);
  }
}
