package io.millrace.endpoint.kafka;

import io.millrace.model.TopicId;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The partition count of each topic when a connection last fetched from it. A classic group learns
 * of new partitions only from metadata, which its members refresh every few minutes, or when a
 * leader has moved. So the first fetch after a split is answered as if one had.
 *
 * <p>Kafka's Java consumer discards a response that arrives during a rebalance, and a split starts
 * one. So a fetch a second later gets the same answer.
 *
 * <p>Threading: the connection's event loop.
 */
public final class SplitNotices {
  /** The limit at which all are forgotten, and with them the deleted ones. */
  private static final int MAX_TOPICS = 10_000;

  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Map<TopicId, Integer> counts = new HashMap<>(0);

  /** The times of the notices that are still to be repeated. */
  private final Map<TopicId, Long> firstNoticeNanos = new HashMap<>(0);

  /** Notes a fetch; true if it has to tell of a split. */
  boolean isDue(TopicImage topic, long nowNanos) {
    int count = topic.partitions().size();
    Integer before = counts.put(topic.id(), count);
    if (counts.size() > MAX_TOPICS) {
      counts.clear();
      firstNoticeNanos.clear();
    }
    if (before != null && before != count && topic.splits().isStale(before)) {
      firstNoticeNanos.put(topic.id(), nowNanos);
      return true;
    }
    Long firstNanos = firstNoticeNanos.get(topic.id());
    boolean repeats = firstNanos != null && nowNanos - firstNanos >= REPEAT_NANOS;
    if (repeats) {
      firstNoticeNanos.remove(topic.id());
    }
    return repeats;
  }

  /** Whether a later fetch of the topic has to tell of its split again. */
  boolean awaitsRepetition(TopicImage topic) {
    return firstNoticeNanos.containsKey(topic.id());
  }
}
