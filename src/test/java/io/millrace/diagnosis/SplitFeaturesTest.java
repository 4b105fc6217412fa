package io.millrace.diagnosis;

import static io.millrace.diagnosis.SplitFeaturesTest.Outcome.CANNOT_SEE;
import static io.millrace.diagnosis.SplitFeaturesTest.Outcome.KEEPS;
import static io.millrace.diagnosis.SplitFeaturesTest.Outcome.NEEDS_FORCE;
import static io.millrace.diagnosis.SplitFeaturesTest.Outcome.REFUSES;
import static io.millrace.diagnosis.SplitFeaturesTest.Outcome.WARNS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicId;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The table of what a split does to each feature. A feature either keeps its promise through a
 * split, or the command names it before. {@code TopicSplitIT} tries the rows with real clients.
 */
final class SplitFeaturesTest {
  /** The result of the command, as the manual words it. */
  enum Outcome {
    KEEPS("keeps"),
    WARNS("warns"),
    NEEDS_FORCE("needs `--force`"),
    REFUSES("refuses"),
    CANNOT_SEE("cannot see it");

    private final String words;

    Outcome(String words) {
      this.words = words;
    }
  }

  /**
   * A feature.
   *
   * @param settings its topic settings; one that turns a feature on has that value after "="
   * @param causes the risks and obstacles by which the command knows it
   */
  record Row(String feature, Outcome outcome, List<String> settings, List<Object> causes) {
    Row settings(String... all) {
      return new Row(feature, outcome, List.of(all), causes);
    }

    Row causes(Object... all) {
      return new Row(feature, outcome, settings, List.of(all));
    }
  }

  static final List<Row> ROWS =
      List.of(
          row("Java producers with the default partitioner, including transactions", KEEPS),
          row("writes from JavaScript, HTTP and the command line", KEEPS),
          row("subscriptions, URLs, server-sent events, `consume`", KEEPS),
          row("Java and JavaScript groups", KEEPS),
          row("a key's history and its last records", KEEPS).settings("key.history.enable=true"),
          row("erasure", KEEPS)
              .settings("erasure.enable=true", "erasure.hide.keyless.markers=true"),
          row("queues without key order", KEEPS)
              .settings(
                  "queue.retention.ms=1000",
                  "errors.deadletterqueue.group.enable=true",
                  "output.queue=q"),
          row("tiered storage and backups", KEEPS)
              .settings(
                  "remote.storage.enable=true",
                  "local.retention.ms=1000",
                  "local.retention.bytes=1000",
                  "remote.backup.only=true",
                  "remote.log.copy.disable=true",
                  "remote.log.delete.on.disable=true"),
          row("retention, segments, replication, durability", KEEPS)
              .settings(
                  "retention.ms",
                  "retention.bytes",
                  "automatic.settings",
                  "segment.bytes",
                  "internal.segment.bytes",
                  "segment.ms",
                  "segment.jitter.ms",
                  "index.interval.bytes",
                  "segment.index.bytes",
                  "compression.type",
                  "flush.ms",
                  "flush.messages",
                  "flush.mode",
                  "min.insync.replicas",
                  "unclean.leader.election.enable",
                  "delete.retention.ms",
                  "min.compaction.lag.ms",
                  "max.compaction.lag.ms",
                  "min.cleanable.dirty.ratio",
                  "deletion.protection"),
          row("checks of records and their schemas", KEEPS)
              .settings(
                  "max.message.bytes",
                  "message.timestamp.type",
                  "message.timestamp.before.max.ms",
                  "message.timestamp.after.max.ms",
                  "validate.records",
                  "ticket.subject.header",
                  "confluent.key.schema.validation",
                  "confluent.key.subject.name.strategy",
                  "confluent.value.schema.validation",
                  "confluent.value.subject.name.strategy"),
          row("records that name their partition", WARNS).causes(SplitRisk.NAMED_PARTITIONS),
          row("forwarders that keep `partition`", WARNS).causes(SplitRisk.FORWARDER),
          row("`ifEndOffset` with a partition", WARNS).causes(SplitRisk.NAMED_END_OFFSET),
          row("message ids with the automatic window", NEEDS_FORCE)
              .settings("message.id.window.automatic=true")
              .causes(SplitRisk.MESSAGE_IDS),
          row("`ifEndOffset` without a partition", NEEDS_FORCE).causes(SplitRisk.END_OFFSET),
          row("readers of chosen partitions", NEEDS_FORCE).causes(SplitRisk.CHOSEN_PARTITIONS),
          row("Java producers with a custom partitioner or `acks=0`", NEEDS_FORCE)
              .causes(SplitRisk.OWN_PARTITIONS),
          row("Java and JavaScript producers before 0.9.0", NEEDS_FORCE)
              .causes(SplitRisk.EARLIER_JAVASCRIPT),
          row("Kafka producers", NEEDS_FORCE).causes(SplitRisk.KAFKA_PRODUCER),
          row("Kafka consumer groups", NEEDS_FORCE)
              .causes(SplitRisk.KAFKA_GROUP, SplitRisk.KAFKA_GROUP_WITH_IDLE_MEMBER),
          row("Kafka Streams", NEEDS_FORCE).causes(SplitRisk.KAFKA_STREAMS),
          row("compaction", REFUSES)
              .settings("cleanup.policy=compact")
              .causes(SplitObstacle.COMPACTION),
          row("a key index: lookups, tables, `ifKeyOffset`", REFUSES)
              .settings("key.index.enable=true", "output.enable=true")
              .causes(SplitObstacle.KEY_INDEX),
          row("presence", REFUSES).settings("presence.enable=true").causes(SplitObstacle.PRESENCE),
          row("message ids with a window that you have set", REFUSES)
              .settings("message.id.window.ms=1000")
              .causes(SplitObstacle.MESSAGE_IDS),
          row("queues with key order", REFUSES),
          row("mirrors", REFUSES).causes(SplitObstacle.MIRROR),
          row("internal topics and the schema registry's", REFUSES)
              .settings("schema.registry=true")
              .causes(SplitObstacle.STATE),
          row("state for each partition, joins by partition", CANNOT_SEE),
          row("Kafka consumers without a group", CANNOT_SEE),
          row("Java and JavaScript consumers before 0.9.0", CANNOT_SEE));

  private static Row row(String feature, Outcome outcome) {
    return new Row(feature, outcome, List.of(), List.of());
  }

  /** False for Kafka's settings that are only accepted. */
  private static boolean hasEffect(Setting<?> setting) {
    return !TopicSettings.isHint(setting) && !TopicSettings.isFixed(setting);
  }

  @Test
  void shouldHaveARowForEachTopicSetting() {
    // when
    Stream<String> named =
        ROWS.stream().flatMap(row -> row.settings().stream()).map(each -> each.split("=", 2)[0]);

    // then
    assertThat(named)
        .as("give a new setting a row: a split keeps its promise, or the command names it")
        .containsExactlyInAnyOrderElementsOf(
            TopicSettings.all().stream()
                .filter(SplitFeaturesTest::hasEffect)
                .map(Setting::name)
                .toList());
  }

  @Test
  void shouldHaveARowForEachThingThatTheCommandNames() {
    // when // then
    assertThat(ROWS.stream().flatMap(row -> row.causes().stream()))
        .containsExactlyInAnyOrderElementsOf(
            Stream.<Object>concat(Stream.of(SplitRisk.values()), Stream.of(SplitObstacle.values()))
                .toList());
  }

  @ParameterizedTest
  @FieldSource("ROWS")
  void shouldDoWhatTheRowSays(Row row) {
    for (Object cause : row.causes()) {
      Outcome outcome =
          cause instanceof SplitRisk risk ? (risk.needsForce() ? NEEDS_FORCE : WARNS) : REFUSES;
      assertThat(outcome).isEqualTo(row.outcome());
    }
    for (String setting : row.settings()) {
      // given
      String[] parts = setting.split("=", 2);
      TopicImage topic =
          TestImage.topic(
              new TopicId(1, 2),
              row.causes().contains(SplitObstacle.STATE)
                  ? InternalTopics.SCHEMAS.value()
                  : "orders",
              1,
              parts.length == 1 ? Map.of() : Map.of(parts[0], parts[1]));

      // when // then
      assertThat(SplitObstacle.of(topic, topic.settings()).stream().map(Object.class::cast))
          .as(setting)
          .containsExactlyElementsOf(
              row.causes().stream().filter(SplitObstacle.class::isInstance).toList());
    }
  }

  @Test
  void shouldAgreeWithTheManual() throws IOException {
    // when
    Stream<String> table =
        Files.readAllLines(Path.of("docs/operate/splitting-topics.md")).stream()
            .dropWhile(line -> !line.startsWith("| feature | the split |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .map(line -> line.substring(2, line.lastIndexOf(" | ")));

    // then
    assertThat(table)
        .containsExactlyElementsOf(
            ROWS.stream().map(row -> row.feature() + " | " + row.outcome().words).toList());
  }
}
