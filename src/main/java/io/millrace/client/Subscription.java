package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A subscription: the topics that a consumer reads, and where it begins.
 *
 * @param topics names; empty if there is a pattern
 * @param pattern a regular expression (RE2/J's subset) for whole names; topics that match later are
 *     added
 * @param partitions only these partitions of the one topic; empty for all
 * @param start where to begin; null for what {@code auto.offset.reset} says
 * @param skipsWhenSlow whether a consumer that falls behind skips to the newest records; it is told
 *     of what it skips as a {@link ConsumerGap}
 * @param where the condition that records must meet; null for all records
 * @param select paths, separated by commas, to which values are reduced; null for whole values
 */
public record Subscription(
    List<String> topics,
    @Nullable String pattern,
    List<Integer> partitions,
    @Nullable StartPosition start,
    boolean skipsWhenSlow,
    @Nullable String where,
    @Nullable String select) {
  public Subscription {
    topics = List.copyOf(topics);
    partitions = List.copyOf(partitions);
    topics.forEach(TopicName::new);
    if (topics.isEmpty() == (pattern == null)) {
      throw invalid("a subscription has either topics or a pattern");
    }
    if (!partitions.isEmpty() && topics.size() != 1) {
      throw invalid("partitions can be chosen of one topic only");
    }
  }

  /** A subscription to all records, with their whole values. */
  public Subscription(
      List<String> topics,
      @Nullable String pattern,
      List<Integer> partitions,
      @Nullable StartPosition start,
      boolean skipsWhenSlow) {
    this(topics, pattern, partitions, start, skipsWhenSlow, null, null);
  }

  public static Subscription topics(String... topics) {
    return topics(Arrays.asList(topics));
  }

  public static Subscription topics(Collection<String> topics) {
    return new Subscription(List.copyOf(topics), null, List.of(), null, false);
  }

  public static Subscription pattern(String pattern) {
    return new Subscription(List.of(), pattern, List.of(), null, false);
  }

  /** Some partitions of one topic. */
  public static Subscription partitions(String topic, Integer... partitions) {
    return new Subscription(List.of(topic), null, Arrays.asList(partitions), null, false);
  }

  public Subscription from(StartPosition position) {
    return new Subscription(topics, pattern, partitions, position, skipsWhenSlow, where, select);
  }

  /**
   * Lets a consumer that falls behind skip to the newest records. A table skips only outdated
   * records: it gets the latest one of each changed key, and no gap.
   */
  public Subscription skippingWhenSlow() {
    return new Subscription(topics, pattern, partitions, start, true, where, select);
  }

  /**
   * Only the records that meet a condition, such as {@code key = 'ATL' AND value.delay > 15}. A
   * group commits the others as processed, so all its members need the same condition.
   */
  public Subscription where(@Nullable String condition) {
    return new Subscription(topics, pattern, partitions, start, skipsWhenSlow, condition, select);
  }

  /** Each value as a JSON object with only these paths, such as {@code delay,gate.name}. */
  public Subscription select(@Nullable String paths) {
    return new Subscription(topics, pattern, partitions, start, skipsWhenSlow, where, paths);
  }

  boolean isTable() {
    return start instanceof StartPosition.Table;
  }

  /** Whether it needs a broker with the feature {@code filters}. */
  boolean isFiltered() {
    return where != null || select != null || isTable();
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_REQUEST, message);
  }
}
