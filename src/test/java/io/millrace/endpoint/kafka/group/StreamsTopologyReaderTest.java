package io.millrace.endpoint.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.junit.jupiter.api.Test;

class StreamsTopologyReaderTest {
  private static Subtopology between(String repartitioned, int partitions, String sink) {
    return new Subtopology()
        .setSubtopologyId(repartitioned)
        .setRepartitionSourceTopics(
            List.of(new TopicInfo().setName(repartitioned).setPartitions(partitions)))
        .setRepartitionSinkTopics(List.of(sink));
  }

  private static int read(Subtopology... subtopologies) {
    return StreamsTopologyReader.read(new Topology().setSubtopologies(List.of(subtopologies)))
        .subtopologies()
        .size();
  }

  @Test
  void shouldTakeACircleWithAKnownNumberOfPartitions() {
    assertThat(read(between("a", 0, "b"), between("b", 0, "a").setSourceTopics(List.of("in"))))
        .isEqualTo(2);
    assertThat(read(between("a", 0, "b"), between("b", 3, "a"))).isEqualTo(2);
  }

  @Test
  void shouldRefuseACircleWithoutOne() {
    assertThatThrownBy(() -> read(between("a", 0, "b"), between("b", 0, "a")))
        .isInstanceOf(StreamsInvalidTopologyException.class)
        .hasMessageContaining("repartition topic a");
  }

  @Test
  void shouldRefuseARepartitionTopicThatNothingWrites() {
    assertThatThrownBy(() -> read(between("a", 0, "b").setSourceTopics(List.of("in"))))
        .isInstanceOf(StreamsInvalidTopologyException.class)
        .hasMessageContaining("repartition topic a");
  }

  @Test
  void shouldRefuseAChangelogWithANumberOfPartitions() {
    // given
    Subtopology stateful =
        new Subtopology()
            .setSourceTopics(List.of("in"))
            .setStateChangelogTopics(List.of(new TopicInfo().setName("state").setPartitions(3)));

    // when // then
    assertThatThrownBy(() -> read(stateful))
        .isInstanceOf(StreamsInvalidTopologyException.class)
        .hasMessageContaining("Changelog topic state");
  }
}
