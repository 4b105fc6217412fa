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
import io.millrace.testing.LogLines;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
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
            "node 2 is down");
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
        .containsExactly("node 2 is back", "node 2 is down", "node 2 is ready");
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

  @Test
  void shouldLogAFailoverOfManyPartitionsInFewLines() {
    try (LogLines lines = new LogLines(StateChangeLog.class)) {
      // given
      log.onImage(withInSync(1, TWO, ONE));

      // when
      log.onImage(withInSync(2, ONE).withBroker(TestImage.broker(TWO, 1, true)));
      log.onImage(withInSync(3, ONE, TWO));
      log.onImage(withInSync(4, ONE));

      // then
      assertThat(lines.all())
          .map(line -> line.replaceFirst(" count=500 partitions=t-0,.*,t-19,[.]{3}$", " ..."))
          .containsExactly(
              "node is fenced: nodeId=2",
              "leader changed, as the former one is fenced: from=2 to=1 ...",
              "replica left the in-sync replicas, as it is fenced: nodeId=2 inSync=1 ...",
              "node is unfenced: nodeId=2",
              "replica joined the in-sync replicas: nodeId=2 inSync=2 ...",
              "replica left the in-sync replicas, as it lags or cannot use its log: nodeId=2 inSync=1 ...");
    }
  }

  @Test
  void shouldLogSettingsAndDeletions() {
    try (LogLines lines = new LogLines(StateChangeLog.class)) {
      // given
      TopicId id = new TopicId(1, 1);
      ClusterImage last = withInSync(3, ONE).withoutTopic(id);
      image(1, false, Map.of());

      // when
      image(2, false, Map.of("retention.ms", "7"));
      log.onImage(
          last.withStoredSettings(
              last.storedSettings().with(Optional.empty(), Map.of("later", "a\nb"))));

      // then
      assertThat(lines.all())
          .containsExactly(
              "setting changed: topic=t name=retention.ms from=default to=7",
              "setting changed: scope=cluster name=later from=default to=a?b",
              "topic is deleted: topic=t topicId=" + id + " partitions=1");
    }
  }

  /** An image with 500 partitions, led by the first of these nodes. */
  private static ClusterImage withInSync(int version, NodeId... inSync) {
    List<PartitionImage> partitions =
        IntStream.range(0, 500)
            .mapToObj(
                i ->
                    new PartitionImage(
                        i,
                        Optional.of(inSync[0]),
                        version,
                        version,
                        List.of(TWO, ONE),
                        List.of(inSync)))
            .toList();
    return TestImage.of(
        version,
        "c",
        List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, false)),
        List.of(
            new TopicImage(
                new TopicId(1, 1),
                new TopicName("t"),
                partitions,
                TopicSettings.of(Map.of()),
                false)));
  }
}
