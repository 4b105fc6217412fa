package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flush mode for each combination of the three settings, wherever each is given. */
class FlushModesTest {
  private static final List<String> NAMES = List.of("flush.mode", "flush.ms", "flush.messages");

  @ParameterizedTest
  @CsvSource({
    // flush.ms, flush.messages, the mode without flush.mode, the mode with flush.mode=async
    "'', '', ack, async",
    "0, '', ack, async",
    "999, '', ack, async",
    "1000, '', async, async",
    "'', 1, ack, ack",
    "0, 1, ack, ack",
    "999, 1, ack, ack",
    "1000, 1, ack, ack",
    "'', 2, async, async",
    "0, 2, async, async",
    "999, 2, async, async",
    "1000, 2, async, async"
  })
  void shouldDeriveTheMode(String ms, String messages, String byDefault, String withAsync) {
    boolean syncsEach = messages.equals("1");
    for (int atNode = 0; atNode < 1 << NAMES.size(); atNode++) {
      // when
      Placed unset = place(atNode, "", ms, messages);
      Placed ack = place(atNode, "ack", ms, messages);
      Placed async = place(atNode, "async", ms, messages);

      // then
      unset.require(byDefault, syncsEach);
      ack.require("ack", true);
      async.require(withAsync, syncsEach);
      assertThat(unset.shown()).as("%s", unset).isEqualTo(byDefault);
      assertThat(ack.shown()).as("%s", ack).isEqualTo("ack");
      assertThat(async.shown()).as("%s", async).isEqualTo("async");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "log.flush.interval.ms, 999, ack, false",
    "log.flush.interval.ms, 1000, async, false",
    "log.flush.interval.messages, 1, ack, true",
    "log.flush.interval.messages, 2, async, false"
  })
  void shouldFollowKafkasNames(String name, String value, String mode, boolean isAckGiven) {
    // when
    Placed placed = new Placed(Map.of(KafkaNames.here(name), value), Map.of());

    // then
    placed.require(mode, isAckGiven);
    assertThat(placed.shown()).isEqualTo(mode);
    assertThat(placed.node().levelsOfTopicDefault(TopicSettings.FLUSH_MODE).get(0).text())
        .isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource({
    "flush.mode, async, ack, ack, true",
    "flush.mode, ack, async, async, false",
    "flush.ms, 1000, 999, ack, false",
    "flush.ms, 999, 1000, async, false",
    "flush.messages, 2, 1, ack, true",
    "flush.messages, 1, 2, async, false"
  })
  void shouldPreferTheTopicsValue(
      String name, String ofNode, String ofTopic, String mode, boolean isAckGiven) {
    // when
    Placed placed = new Placed(Map.of("topic.defaults." + name, ofNode), Map.of(name, ofTopic));

    // then
    placed.require(mode, isAckGiven);
    assertThat(placed.shown()).isEqualTo(mode);
  }

  /** Gives each value that is not empty to the node if its bit is set, otherwise to the topic. */
  private static Placed place(int atNode, String... values) {
    Map<String, String> ofNode = new HashMap<>();
    Map<String, String> ofTopic = new HashMap<>();
    for (int i = 0; i < values.length; i++) {
      if (values[i].isEmpty()) {
        continue;
      }
      if ((atNode & (1 << i)) != 0) {
        ofNode.put("topic.defaults." + NAMES.get(i), values[i]);
      } else {
        ofTopic.put(NAMES.get(i), values[i]);
      }
    }
    return new Placed(ofNode, ofTopic);
  }

  private record Placed(Map<String, String> ofNode, Map<String, String> ofTopic) {
    NodeSettings node() {
      return new NodeSettings(BrokerSettings.of(ofNode), ClusterImage::empty);
    }

    TopicImage topic() {
      return new TopicImage(
          new TopicId(1, 2), new TopicName("t"), List.of(), TopicSettings.of(ofTopic), false);
    }

    String shown() {
      return node().levels(topic(), TopicSettings.FLUSH_MODE).get(0).text();
    }

    void require(String mode, boolean isAckGiven) {
      SettingValues inForce = node().ofTopic(topic());
      assertThat(FlushModes.flushesBeforeAck(inForce)).as("%s", this).isEqualTo(mode.equals("ack"));
      assertThat(FlushModes.isAckGiven(inForce)).as("%s", this).isEqualTo(isAckGiven);
    }
  }
}
