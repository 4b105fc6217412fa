package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.StoredSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EventLogTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);

  private final EventLog log = new EventLog(TimeSource.SYSTEM);

  private void image(long version, boolean isTwoAway, Map<String, String> settings) {
    NodeId leader = isTwoAway ? ONE : TWO;
    List<PartitionImage> partitions =
        List.of(new PartitionImage(0, Optional.of(leader), 1, 1, List.of(ONE, TWO), List.of(ONE)));
    log.onImage(
        TestImage.of(
            version,
            "c",
            List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, isTwoAway)),
            List.of(
                new TopicImage(
                    new TopicId(1, 1),
                    new TopicName("t"),
                    partitions,
                    TopicSettings.of(settings),
                    false))));
  }

  @Test
  void shouldSayWhatHasChangedBetweenImages() {
    // when
    image(1, false, Map.of());
    image(2, true, Map.of("retention.ms", "60000"));

    // then
    assertThat(log.newest(10))
        .extracting(ClusterEvent::text)
        .containsExactly(
            "node 1 leads partition 0 of t",
            "t has retention.ms=60000, before: its default",
            "node 2 is away");
  }

  @Test
  void shouldSayThatANodeIsBackOnlyIfItWasThereBefore() {
    // when
    for (int version = 1; version <= 4; version++) {
      image(version, version % 2 == 1, Map.of());
    }

    // then
    assertThat(log.newest(10))
        .filteredOn(event -> event.what().equals("node"))
        .extracting(ClusterEvent::text)
        .containsExactly("node 2 is back", "node 2 is away", "node 2 is ready");
  }

  @Test
  void shouldNameBrokerSettingsThatChange() {
    // given
    ClusterImage before = TestImage.of(1, "c", List.of(TestImage.broker(ONE, 1, false)), List.of());
    StoredSettings set =
        before.storedSettings().with(Optional.of(ONE), Map.of("max.connections", "9"));

    // when
    List.of(before, before.withStoredSettings(set).withVersion(2), before.withVersion(3))
        .forEach(log::onImage);

    // then
    assertThat(log.newest(10))
        .extracting(ClusterEvent::text)
        .containsExactly(
            "max.connections was unset for node 1", "max.connections was set for node 1");
  }

  @Test
  void shouldKeepTheLastThousand() {
    // when
    for (int i = 0; i < 1_200; i++) {
      log.onRebalance("g", i, "member m" + i + " joined");
    }

    // then
    assertThat(log.newest(2_000)).hasSize(1_000);
    assertThat(log.newest(1).get(0).text()).isEqualTo("g: member m1199 joined");
  }
}
