package io.millrace.diagnosis;

import java.util.Locale;

/**
 * A line of a node's journal of removals. Texts that do not apply are empty.
 *
 * @param firstMs since 1970; before {@code lastMs} if the line stands for repetitions
 * @param partition -1 for none
 * @param endOffset exclusive
 */
public record JournalEntry(
    long firstMs, long lastMs, Event event, int partition, long fromOffset, long endOffset) {
  /** The kinds of lines. Their names are stored. */
  public enum Kind {
    /** A client has asked for something that can remove records. */
    ORDER,
    REMOVED,
    /** Records have left the trash. */
    EVICTED,
    /** Lines are missing. */
    GAP
  }

  /**
   * The part of a line that repetitions share.
   *
   * @param topic empty if it concerns all topics
   * @param reason the label of a removal or eviction, or the words of an order or gap
   * @param fate the label of the place where removed records went
   * @param client who gave an order
   */
  public record Event(
      Kind kind, String topic, String topicId, String reason, String fate, String client) {}

  /** An order without offsets. */
  public static JournalEntry order(long timeMs, String topic, String words, String client) {
    return new JournalEntry(
        timeMs, timeMs, new Event(Kind.ORDER, topic, "", words, "", client), -1, 0, 0);
  }

  public static JournalEntry gap(long timeMs, String words) {
    return new JournalEntry(timeMs, timeMs, new Event(Kind.GAP, "", "", words, "", ""), -1, 0, 0);
  }

  /** A constant as the journal has it, such as {@code disk-full}. */
  public static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether the offsets of both form one range. */
  public boolean adjoins(JournalEntry other) {
    return partition == other.partition
        && fromOffset <= other.endOffset
        && other.fromOffset <= endOffset;
  }

  /** This line, widened by one that {@link #adjoins} it. */
  public JournalEntry merge(JournalEntry other) {
    return new JournalEntry(
        Math.min(firstMs, other.firstMs),
        Math.max(lastMs, other.lastMs),
        event,
        partition,
        Math.min(fromOffset, other.fromOffset),
        Math.max(endOffset, other.endOffset));
  }
}
