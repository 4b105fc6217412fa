package io.millrace.endpoint.kafka;

import io.millrace.model.TopicId;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.Map;

/**
 * The partition count of each topic when a connection last fetched from it. A classic group learns
 * of new partitions only from metadata, which its members refresh every few minutes, or when a
 * leader has moved. So the first fetch after a split is answered as if one had.
 *
 * <p>Threading: the connection's event loop.
 */
public final class SplitNotices {
  /** The limit at which all are forgotten, and with them the deleted ones. */
  private static final int MAX_TOPICS = 10_000;

  private final Map<TopicId, Integer> counts = new HashMap<>(0);

  /** Notes a fetch; true if the topic was split since the one before. */
  boolean isDue(TopicImage topic) {
    int count = topic.partitions().size();
    Integer before = counts.put(topic.id(), count);
    if (counts.size() > MAX_TOPICS) {
      counts.clear();
    }
    return before != null && before != count && topic.splits().isStale(before);
  }
}
