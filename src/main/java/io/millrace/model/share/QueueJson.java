package io.millrace.model.share;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of queues, for HTTP and for commands. 64-bit numbers are strings, and a figure that is
 * not known is null.
 */
public final class QueueJson {
  private static final List<String> TOTALS = List.copyOf(totals(List.of()).keySet());

  private QueueJson() {}

  public static Map<String, @Nullable Object> of(QueueDescription queue) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("name", queue.group());
    json.put("state", queue.state());
    json.put("memberCount", queue.memberCount());
    json.put("settings", queue.settings());
    json.putAll(figures(queue.partitions()));
    if (queue.hasHiddenTopics()) {
      markIncomplete(json);
    }
    return json;
  }

  /** Marks totals that leave out some topics. They are lower bounds, so a zero says nothing. */
  public static void markIncomplete(Map<String, @Nullable Object> json) {
    TOTALS.forEach(name -> json.replace(name, "0", null));
    json.put("incomplete", true);
  }

  /** The totals, and the figures of each partition. */
  public static Map<String, @Nullable Object> figures(List<QueuePartition> partitions) {
    Map<String, @Nullable Object> json = totals(partitions);
    json.put("partitions", partitions.stream().map(QueueJson::partition).toList());
    return json;
  }

  private static Map<String, @Nullable Object> totals(List<QueuePartition> partitions) {
    boolean isKnown = partitions.stream().allMatch(QueuePartition::isKnown);
    ShareCounts counts = QueueDescription.countsOf(partitions);
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("lag", number(isKnown ? counts.lag() : -1));
    counts.unfinished().forEach((state, count) -> json.put(state, number(isKnown ? count : -1)));
    json.put("dead", number(isKnown ? counts.dead() : -1));
    json.put("deadLetters", number(isKnown ? counts.deadLetters() : -1));
    json.put("goneDeadLetters", number(isKnown ? counts.goneDeadLetters() : -1));
    json.put("behindMs", number(isKnown ? QueueDescription.behindMsOf(partitions) : -1));
    return json;
  }

  private static Map<String, @Nullable Object> partition(QueuePartition partition) {
    ShareStatus status = partition.status();
    Map<String, @Nullable Object> json = place(partition);
    json.put("position", number(status.startOffset()));
    json.put("endOffset", number(status.logEndOffset()));
    json.putAll(totals(List.of(partition)));
    json.put("nextDueMs", number(status.nextDueMs()));
    json.put("obstacles", status.obstacles().values().stream().sorted().toList());
    return json;
  }

  private static Map<String, @Nullable Object> place(QueuePartition partition) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("topic", partition.partition().topic().value());
    json.put("partition", partition.partition().partition());
    if (!partition.isKnown()) {
      json.put("error", partition.failure());
    }
    return json;
  }

  /** The listed records, and the partitions that did not answer. */
  public static Map<String, @Nullable Object> peeked(List<QueuePartition> partitions) {
    List<Object> records = new ArrayList<>();
    for (QueuePartition partition : partitions) {
      for (Run run : partition.status().runs()) {
        LongStream.rangeClosed(run.firstOffset(), run.lastOffset())
            .forEach(offset -> records.add(peeked(partition, run, offset)));
      }
    }
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("records", records);
    json.put(
        "failed",
        partitions.stream().filter(each -> !each.isKnown()).map(QueueJson::place).toList());
    return json;
  }

  public static Map<String, @Nullable Object> peeked(
      QueuePartition partition, Run run, long offset) {
    Map<String, @Nullable Object> json = place(partition);
    json.put("offset", number(offset));
    json.put("state", word(run.state()));
    json.put("deliveryCount", run.deliveryCount());
    json.put("dueMs", number(run.state().isTimed() ? run.dueMs() : -1));
    String reason = partition.status().reasonOf(offset);
    if (!reason.isEmpty()) {
      json.put("reason", reason);
    }
    return json;
  }

  /** The name of a state for users. */
  public static String word(RecordState state) {
    return switch (state) {
      case AVAILABLE, UNREAD -> "waiting";
      case GIVEN -> "locked";
      case DELAYED, MOVING, SCHEDULED, WITHHELD, DEAD, SETTLED, REQUEUED ->
          state.name().toLowerCase(Locale.ROOT);
    };
  }

  /** The result of a purge. */
  public static Map<String, @Nullable Object> purged(List<QueuePartition> partitions) {
    return changed("purged", partitions);
  }

  /** The result of a redelivery. */
  public static Map<String, @Nullable Object> redelivered(List<QueuePartition> partitions) {
    return changed("redelivered", partitions);
  }

  private static Map<String, @Nullable Object> changed(
      String name, List<QueuePartition> partitions) {
    List<Object> results = new ArrayList<>();
    for (QueuePartition partition : partitions) {
      Map<String, @Nullable Object> result = place(partition);
      result.put(name, number(partition.isKnown() ? partition.status().purged() : -1));
      String gone = partition.status().obstacles().get(ShareObstacle.GONE_DEAD_LETTERS);
      if (gone != null) {
        result.put("note", gone);
      }
      results.add(result);
    }
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put(name, number(partitions.stream().mapToLong(each -> each.status().purged()).sum()));
    json.put("partitions", results);
    return json;
  }

  private static @Nullable String number(long value) {
    return value < 0 ? null : Long.toString(value);
  }
}
