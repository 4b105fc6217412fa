package io.millrace.model.share;

import io.millrace.model.ChangePreview.Seen;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A queue with its figures.
 *
 * @param state that of its group; {@link #NOT_STARTED} if there are only its settings
 * @param memberCount without workers over HTTP, which are no members
 * @param settings its own; none for a client that may not describe them
 * @param partitions by topic and number, of the topics that the client may describe
 * @param hasHiddenTopics whether it also reads others, so that its totals are lower bounds; false
 *     from a broker of 0.11.0
 */
public record QueueDescription(
    String group,
    String state,
    int memberCount,
    Map<String, String> settings,
    List<QueuePartition> partitions,
    boolean hasHiddenTopics) {
  public static final String NOT_STARTED = "NotStarted";

  /** A queue without hidden topics. */
  public QueueDescription(
      String group,
      String state,
      int memberCount,
      Map<String, String> settings,
      List<QueuePartition> partitions) {
    this(group, state, memberCount, settings, partitions, false);
  }

  /**
   * Whether the totals are known: a partition that does not answer may hold any number of records.
   */
  public boolean isKnown() {
    return partitions.stream().allMatch(QueuePartition::isKnown);
  }

  public ShareCounts counts() {
    return countsOf(partitions);
  }

  public long behindMs() {
    return behindMsOf(partitions);
  }

  public List<String> topics() {
    return partitions.stream().map(each -> each.partition().topic().value()).distinct().toList();
  }

  public static ShareCounts countsOf(List<QueuePartition> partitions) {
    return partitions.stream()
        .map(each -> each.status().counts())
        .reduce(ShareCounts.NONE, ShareCounts::plus);
  }

  /**
   * The largest age that was found; {@link QueuePartition#UNKNOWN} if records wait and none was.
   */
  public static long behindMsOf(List<QueuePartition> partitions) {
    return partitions.stream()
        .filter(each -> each.status().counts().waiting() > 0)
        .mapToLong(QueuePartition::behindMs)
        .max()
        .orElse(0);
  }

  /** The sentence about the records that a reset drops or repeats; empty if it does neither. */
  public static String ofReset(List<Seen> partitions) {
    long dropped = partitions.stream().mapToLong(each -> each.counts().unfinished()).sum();
    long repeated = partitions.stream().mapToLong(each -> each.counts().finished()).sum();
    String about = partitions.stream().allMatch(each -> each.counts().isExact()) ? "" : "up to ";
    List<String> parts = new ArrayList<>();
    if (dropped > 0) {
      parts.add(dropping(about, dropped));
    }
    if (repeated > 0) {
      parts.add(
          "%s%s finished %s again"
              .formatted(about, repeated, repeated == 1 ? "job runs" : "jobs run"));
    }
    return String.join("; ", parts);
  }

  /** The sentence about a reset that drops so many unfinished records; empty for none. */
  public static String dropping(long records) {
    String about = records >= ShareInspection.MAX_RECORDS ? "at least " : "";
    return records == 0 ? "" : dropping(about, records);
  }

  private static String dropping(String about, long records) {
    return "the reset drops %s%s unfinished %s, which the queue will never deliver"
        .formatted(about, records, records == 1 ? "record" : "records");
  }
}
