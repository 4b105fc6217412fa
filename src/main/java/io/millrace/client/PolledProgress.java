package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The progress of a {@link BlockingConsumer}'s application: when it polls again, all records of the
 * polls before count as processed.
 *
 * <p>Threading: any.
 */
final class PolledProgress implements FinishedOffsets {
  private final Map<TopicPartition, Long> processed = new ConcurrentHashMap<>();
  private volatile boolean polling;
  private volatile boolean polled = true;

  /** Sets the positions at which new partitions begin. */
  void begin(Map<TopicPartition, Long> positions) {
    processed.putAll(positions);
  }

  /** A copy that later polls do not move. */
  PolledProgress snapshot() {
    PolledProgress copy = new PolledProgress();
    copy.begin(processed);
    return copy;
  }

  void clear() {
    processed.clear();
  }

  /** Notes that everything before these positions is processed. */
  void reached(Map<TopicPartition, Long> positions) {
    processed.putAll(positions);
    polled = true;
  }

  /** Notes that a partition is processed at least up to this offset. */
  void confirm(TopicPartition partition, long endOffsetExclusive) {
    processed.computeIfPresent(partition, (same, known) -> Math.max(known, endOffsetExclusive));
  }

  /** The first unprocessed offset of each partition that has one before these positions. */
  Map<TopicPartition, Long> before(Map<TopicPartition, Long> positions) {
    Map<TopicPartition, Long> behind = new HashMap<>(processed);
    behind
        .entrySet()
        .removeIf(each -> each.getValue() >= positions.getOrDefault(each.getKey(), 0L));
    return behind;
  }

  /**
   * A poll begins: everything before these positions is processed.
   *
   * @param moved the partitions whose positions may have changed since the last poll began
   */
  void onPoll(Map<TopicPartition, Long> positions, List<TopicPartition> moved) {
    polling = true;
    for (TopicPartition partition : moved) {
      Long position = positions.get(partition);
      if (position != null) {
        processed.put(partition, position);
      }
    }
    polled = true;
  }

  void onPolled() {
    polling = false;
    polled = true;
  }

  @Override
  public CommittedOffset finishedOffset(
      TopicPartition partition, ConsumerPositions.Place delivered) {
    long reached = processed.getOrDefault(partition, -1L);
    return delivered.upTo(reached >= delivered.recordsEnd() ? Long.MAX_VALUE : reached);
  }

  /** Whether the application has polled since the last call. */
  boolean isAlive() {
    boolean alive = polling || polled;
    polled = false;
    return alive;
  }
}
