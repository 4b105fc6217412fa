package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.Feature;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the cases of {@link FeaturePairsIT} leave out no pair, and its rows no feature. */
class RowsTest {
  /** The parts of the product that no row or way exercises, by the reason. */
  private static final Map<String, List<Object>> WITHOUT_ROW =
      Map.of(
          "it changes the files, and not what is read",
          List.of(
              TopicSettings.SEGMENT_BYTES,
              TopicSettings.INTERNAL_SEGMENT_BYTES,
              TopicSettings.SEGMENT_MS,
              TopicSettings.SEGMENT_JITTER_MS,
              TopicSettings.INDEX_INTERVAL_BYTES,
              TopicSettings.SEGMENT_INDEX_BYTES),
          "it only changes when a row's feature acts",
          List.of(
              TopicSettings.RETENTION_BYTES,
              TopicSettings.QUEUE_RETENTION_MS,
              TopicSettings.LOCAL_RETENTION_MS,
              TopicSettings.REMOTE_LOG_COPY_DISABLE,
              TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE,
              TopicSettings.MIN_COMPACTION_LAG_MS,
              TopicSettings.MAX_COMPACTION_LAG_MS,
              TopicSettings.KEY_SUBJECT_NAME_STRATEGY,
              TopicSettings.VALUE_SUBJECT_NAME_STRATEGY,
              TopicSettings.MESSAGE_ID_WINDOW_AUTOMATIC,
              TopicSettings.AUTOMATIC,
              Feature.AUTOMATIC_SETTINGS,
              TopicSettings.ERASURE_HIDE_KEYLESS_MARKERS),
          "it acts only when a node fails, which the simulations test",
          List.of(
              TopicSettings.FLUSH_MS,
              TopicSettings.FLUSH_MESSAGES,
              TopicSettings.FLUSH_MODE,
              TopicSettings.UNCLEAN_LEADER_ELECTION_ENABLE),
          "it only moves leaders and replicas, which the simulations test",
          List.of(Feature.HANDOVER, Feature.TRAFFIC_BALANCING),
          "it only adds a header before a batch is built",
          List.of(TopicSettings.TICKET_SUBJECT_HEADER),
          "such a topic refuses every way of writing; the stories of outputs test it",
          List.of(TopicSettings.OUTPUT_ENABLE, TopicSettings.OUTPUT_QUEUE, Feature.OUTPUTS),
          "it only finds keys, which then get the markers of the row for erasure",
          List.of(Feature.PREFIX_ERASURE),
          "it only refuses or undoes an operator's orders",
          List.of(TopicSettings.DELETION_PROTECTION, Feature.NOTED_TAKES),
          "it replaces the timestamps by which the cases steer retention",
          List.of(TopicSettings.MESSAGE_TIMESTAMP_TYPE),
          "it has no effect on the records of users' topics",
          List.of(
              TopicSettings.SCHEMA_REGISTRY, Listener.SCHEMA_REGISTRY, Feature.DEAD_LETTER_COUNTS));

  @Test
  void shouldHaveARowOrAReasonForEachSettingFeatureAndListener() {
    // given
    List<Object> product = new ArrayList<>(List.of(Listener.values()));
    Stream.of(Feature.values())
        .filter(each -> !each.isIn(Feature.OLDEST_VERSION))
        .forEach(product::add);
    TopicSettings.all().stream()
        .filter(setting -> !TopicSettings.isHint(setting) && !TopicSettings.isFixed(setting))
        .forEach(product::add);

    // when
    Set<Object> exercised = new HashSet<>();
    Stream.of(Row.values()).forEach(row -> exercised.addAll(row.covered()));
    Stream.of(Way.values()).forEach(way -> exercised.add(way.listener()));
    List<Object> excused = WITHOUT_ROW.values().stream().flatMap(List::stream).toList();

    // then
    assertThat(product.stream().filter(each -> !exercised.contains(each)).map(RowsTest::name))
        .as("each needs a constant in Row or Way, or a reason in WITHOUT_ROW")
        .containsExactlyInAnyOrderElementsOf(excused.stream().map(RowsTest::name).toList());
  }

  private static String name(Object part) {
    return part instanceof Setting<?> setting
        ? setting.name()
        : part.getClass().getSimpleName() + "." + part;
  }

  @Test
  void shouldCoverEveryPairWithEachSeed() {
    // given
    List<Map<String, Predicate<Case>>> factors = new ArrayList<>();
    factors.add(choices("writer", Way.writers(), (drawn, way) -> drawn.writer() == way));
    factors.add(choices("reader", List.of(Way.values()), (drawn, way) -> drawn.reader() == way));
    for (Row row : Row.values()) {
      factors.add(
          choices(
              row.name(), List.of(true, false), (drawn, on) -> drawn.rows().contains(row) == on));
    }

    for (long seed = 1; seed <= 5; seed++) {
      // when
      List<Case> cases = Case.covering(seed);

      // then
      assertThat(cases.get(0).rows()).containsExactly(Row.values());
      for (int i = 0; i < factors.size(); i++) {
        for (Map<String, Predicate<Case>> earlier : factors.subList(0, i)) {
          assertCovered(cases, earlier, factors.get(i));
        }
      }
    }
  }

  private static <T> Map<String, Predicate<Case>> choices(
      String factor, List<T> values, BiPredicate<Case, T> has) {
    Map<String, Predicate<Case>> choices = new HashMap<>();
    values.forEach(value -> choices.put(factor + " " + value, drawn -> has.test(drawn, value)));
    return choices;
  }

  private static void assertCovered(
      List<Case> cases, Map<String, Predicate<Case>> some, Map<String, Predicate<Case>> others) {
    some.forEach(
        (name, one) ->
            others.forEach(
                (otherName, other) ->
                    assertThat(cases).as("%s with %s", name, otherName).anyMatch(one.and(other))));
  }
}
