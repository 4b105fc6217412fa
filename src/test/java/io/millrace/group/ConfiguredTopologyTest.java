package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicName;
import io.millrace.model.group.StreamsStatus;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import io.millrace.model.group.StreamsTopology.Subtopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConfiguredTopologyTest {
  private final Coordination cluster = new Coordination(Map.of());
  private final List<Subtopology> subtopologies = new ArrayList<>();

  private static List<TopicName> names(String... names) {
    return Stream.of(names).map(TopicName::new).toList();
  }

  private static InternalTopic topic(String name, int partitions) {
    return new InternalTopic(new TopicName(name), partitions, -1, Map.of());
  }

  private void add(
      List<TopicName> sources,
      List<TopicName> sinks,
      List<InternalTopic> repartitioned,
      List<InternalTopic> changelogs,
      List<TopicName> copartitioned) {
    subtopologies.add(
        new Subtopology(
            Integer.toString(subtopologies.size()),
            sources,
            sinks,
            repartitioned,
            changelogs,
            copartitioned.isEmpty() ? Set.of() : Set.of(Set.copyOf(copartitioned))));
  }

  private ConfiguredTopology configured() {
    return new ConfiguredTopology(new StreamsTopology(0, subtopologies), cluster.image());
  }

  private Map<String, Integer> missing() {
    return configured().missing().stream()
        .collect(Collectors.toMap(each -> each.name().value(), InternalTopic::partitions));
  }

  private StreamsStatus.Kind problem() {
    return configured().problem().orElseThrow().kind();
  }

  @Test
  void shouldDerivePartitionsAlongRepartitionTopics() {
    // given: b -> r1 -> r2 -> state, and a source topic that is a changelog itself
    cluster.createTopic("a", 2);
    cluster.createTopic("b", 6);
    add(List.of(), names("r2"), List.of(topic("r1", 0)), List.of(), List.of());
    add(List.of(), List.of(), List.of(topic("r2", 0)), List.of(topic("state", 0)), List.of());
    add(names("a", "b"), names("r1"), List.of(), List.of(topic("a", 0)), List.of());

    // when
    Map<String, Integer> missing = missing();
    missing.forEach(cluster::createTopic);

    // then
    assertThat(missing).isEqualTo(Map.of("r1", 6, "r2", 6, "state", 6));
    assertThat(configured().problem()).isEmpty();
    assertThat(configured().tasks()).hasSize(18);
    assertThat(configured().statefulTasks()).hasSize(12);
  }

  @Test
  void shouldGiveCopartitionedTopicsTheSamePartitions() {
    // given: what is read with a table has its partitions, whatever the source has
    cluster.createTopic("source", 8);
    cluster.createTopic("table", 3);
    add(names("source"), names("r"), List.of(), List.of(), List.of());
    add(names("table"), List.of(), List.of(topic("r", 0)), List.of(), names("r", "table"));

    // then
    assertThat(missing()).isEqualTo(Map.of("r", 3));
  }

  @Test
  void shouldSayWhatIsWrongWithTheTopics() {
    // given
    add(names("a", "b"), List.of(), List.of(), List.of(topic("state", 0)), names("a", "b"));

    // then
    assertThat(problem()).isEqualTo(StreamsStatus.Kind.MISSING_SOURCE_TOPICS);
    cluster.createTopic("a", 2);
    cluster.createTopic("b", 3);
    assertThat(problem()).isEqualTo(StreamsStatus.Kind.INCORRECTLY_PARTITIONED_TOPICS);
    cluster.addPartitions("a", 3);
    assertThat(problem()).isEqualTo(StreamsStatus.Kind.MISSING_INTERNAL_TOPICS);
    cluster.createTopic("state", 1);
    assertThat(problem()).isEqualTo(StreamsStatus.Kind.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(configured().missing()).isEmpty();
  }

  @Test
  void shouldNotDerivePartitionsInACircle() {
    // given
    add(List.of(), names("r1"), List.of(topic("r2", 0)), List.of(), List.of());
    add(List.of(), names("r2"), List.of(topic("r1", 0)), List.of(), List.of());

    // then
    assertThat(problem()).isEqualTo(StreamsStatus.Kind.INCORRECTLY_PARTITIONED_TOPICS);
  }

  @Test
  void shouldDerivePartitionsInTheCircleOfAForeignKeyJoin() {
    // given
    cluster.createTopic("orders", 2);
    cluster.createTopic("customers", 3);
    add(
        names("orders"),
        names("subscriptions"),
        List.of(topic("responses", 0)),
        List.of(topic("left", 0)),
        names("orders", "responses"));
    add(
        names("customers"),
        names("responses"),
        List.of(topic("subscriptions", 0)),
        List.of(topic("right", 0)),
        names("customers", "subscriptions"));

    // then
    assertThat(missing())
        .isEqualTo(Map.of("subscriptions", 3, "responses", 2, "left", 2, "right", 3));
  }

  @Test
  void shouldDerivePartitionsInACircleBehindARepartitionTopic() {
    // given: a foreign-key join of an aggregate, whose result is grouped again
    cluster.createTopic("clicks", 4);
    cluster.createTopic("pages", 3);
    add(names("clicks"), names("grouped"), List.of(), List.of(), List.of());
    add(
        List.of(),
        names("subscriptions", "joined"),
        List.of(topic("grouped", 0), topic("responses", 0)),
        List.of(),
        names("grouped", "responses"));
    add(
        names("pages"),
        names("responses"),
        List.of(topic("subscriptions", 0)),
        List.of(),
        names("pages", "subscriptions"));
    add(List.of(), List.of(), List.of(topic("joined", 0)), List.of(), List.of());

    // then
    assertThat(missing())
        .isEqualTo(Map.of("grouped", 4, "responses", 4, "subscriptions", 3, "joined", 4));
  }

  @Test
  void shouldDerivePartitionsOfASubtopologyThatReadsWhatItWrites() {
    // given
    cluster.createTopic("a", 2);
    add(names("a"), names("r"), List.of(topic("r", 0)), List.of(topic("state", 0)), List.of());

    // then
    assertThat(missing()).isEqualTo(Map.of("r", 2, "state", 2));
  }

  /** Applications have topics with these numbers already. */
  @Test
  void shouldWaitForAllInputsWhereThereIsNoCircle() {
    // given
    cluster.createTopic("a", 2);
    cluster.createTopic("b", 6);
    add(names("a"), names("r2"), List.of(topic("r1", 0)), List.of(), List.of());
    add(names("b"), names("r1"), List.of(), List.of(), List.of());
    add(List.of(), List.of(), List.of(topic("r2", 0)), List.of(), List.of());

    // then
    assertThat(missing()).isEqualTo(Map.of("r1", 6, "r2", 6));
  }
}
