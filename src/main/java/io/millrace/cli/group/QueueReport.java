package io.millrace.cli.group;

import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.Table;
import io.millrace.client.GroupDetails;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The figures of queues as text. */
public final class QueueReport {
  private static final String UNKNOWN = "-";
  private static final String HIDDEN =
      "it reads topics that you may not describe, which are left out";

  private QueueReport() {}

  public static List<String> list(List<QueueDescription> queues) {
    Table table = table("QUEUE", "TOPICS", "MEMBERS");
    for (QueueDescription queue : queues) {
      List<String> topics = new ArrayList<>(queue.topics());
      if (queue.hasHiddenTopics()) {
        topics.add("(hidden)");
      }
      row(
          table,
          queue.partitions(),
          queue.hasHiddenTopics(),
          queue.group(),
          topics.isEmpty() ? UNKNOWN : String.join(",", topics),
          queue.memberCount());
    }
    return table.lines();
  }

  public static List<String> describe(QueueDescription queue) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "queue %s: %s, %s"
            .formatted(
                Escapes.show(queue.group()),
                queue.state(),
                queue.memberCount() == 1 ? "1 member" : queue.memberCount() + " members"));
    lines.addAll(settings(queue.settings()));
    lines.add("");
    if (queue.partitions().isEmpty()) {
      lines.add(queue.hasHiddenTopics() ? HIDDEN : "no worker has asked for records yet");
      return lines;
    }
    Table table = table("TOPIC", "PARTITION", "START", "END");
    List<String> notes = new ArrayList<>();
    for (QueuePartition each : queue.partitions()) {
      ShareStatus status = each.status();
      row(
          table,
          List.of(each),
          false,
          each.partition().topic(),
          each.partition().partition(),
          GroupReport.text(status.startOffset()),
          GroupReport.text(status.logEndOffset()));
      (each.isKnown() ? status.obstacles().values() : List.of(each.failure()))
          .forEach(note -> notes.add(each.partition() + ": " + Escapes.show(note)));
    }
    lines.addAll(table.lines());
    lines.addAll(notes);
    if (queue.hasHiddenTopics()) {
      lines.add(HIDDEN);
    }
    return lines;
  }

  static List<String> members(GroupDetails group) {
    Table table = new Table("MEMBER", "CLIENT", "HOST", "PARTITIONS");
    group
        .members()
        .forEach(
            each ->
                table.row(
                    each.memberId(), each.clientId(), each.clientHost(), each.assignment().size()));
    return group.members().isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(""), table.lines().stream()).toList();
  }

  public static List<String> settings(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(each -> "  " + Escapes.show(each.getKey() + "=" + each.getValue()))
        .toList();
  }

  private static Table table(String... first) {
    return new Table(
        Stream.concat(
                Stream.of(first),
                Stream.of("WAITING", "WITHHELD", "LOCKED", "DELAYED", "DEAD", "OLDEST"))
            .toArray(String[]::new));
  }

  /**
   * Records on their way to the dead-letter topic count as dead.
   *
   * @param isPartial whether some topics are left out, so that a zero says nothing
   */
  private static void row(
      Table table, List<QueuePartition> partitions, boolean isPartial, Object... first) {
    boolean isKnown = partitions.stream().allMatch(QueuePartition::isKnown);
    ShareCounts counts = QueueDescription.countsOf(partitions);
    Stream<Object> figures =
        Stream.of(
            counts.waiting(),
            counts.withheld(),
            counts.locked(),
            counts.delayed(),
            counts.deadLetters() == ShareCounts.UNKNOWN
                ? UNKNOWN
                : counts.deadLetters() + counts.moving(),
            counts.waiting() == 0 ? UNKNOWN : age(QueueDescription.behindMsOf(partitions)));
    Stream<Object> shown =
        figures.map(each -> !isKnown || (isPartial && each.equals(0L)) ? UNKNOWN : each);
    table.row(Stream.concat(Stream.of(first), shown).toArray());
  }

  private static String age(long ms) {
    return ms < 0
        ? UNKNOWN
        : Duration.ofSeconds(ms / 1_000).toString().substring(2).toLowerCase(Locale.ROOT);
  }
}
