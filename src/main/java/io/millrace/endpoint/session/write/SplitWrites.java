package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The plain writes of one loop that wait after a split. A record for a child could overtake an
 * earlier one of its key, which the parent is about to refuse. So a topic's writes wait here until
 * all that were placed by the old count are stored or refused. They then continue in the order of
 * their arrival.
 *
 * <p>Threading: its loop's event loop.
 */
final class SplitWrites {
  private static final int CHECK_MS = 5;

  private final SessionLoop loop;
  private final EndpointProducers producers;
  private final Map<TopicId, Held> held = new HashMap<>();

  /** The partition count of each split topic when its writes last continued. */
  private final Map<TopicId, Integer> settledCounts = new HashMap<>();

  private long nextNumber;

  private static final class Held {
    private final List<PlainPart> parts = new ArrayList<>();

    /**
     * The highest count that a leader has refused. This node's image may not have its split yet.
     */
    private int refusedCount;
  }

  SplitWrites(SessionLoop loop, EndpointProducers producers) {
    this.loop = loop;
    this.producers = producers;
  }

  /** Numbers a new part; true if this class passes it on. */
  boolean holds(TopicImage topic, PlainPart part) {
    part.number = nextNumber++;
    boolean isSettled =
        topic.splits().isEmpty()
            || settledCounts.getOrDefault(topic.id(), 0) == topic.partitions().size();
    if (isSettled && !held.containsKey(topic.id())) {
      return false;
    }
    producers.opened(part);
    onRefused(topic.id(), TopicSplits.NO_COUNT, List.of(part));
    return true;
  }

  /** Takes the parts of a refused batch, with those that were queued behind it. */
  void onRefused(TopicId topic, int partitionCount, List<PlainPart> parts) {
    boolean isFirst = !held.containsKey(topic);
    Held waiting = held.computeIfAbsent(topic, first -> new Held());
    waiting.parts.addAll(parts);
    waiting.refusedCount = Math.max(waiting.refusedCount, partitionCount);
    if (isFirst) {
      release(topic, waiting);
    }
  }

  /** The present image of a topic whose write was allowed. */
  TopicImage latest(TopicImage topic) {
    return loop.image().topic(topic.id()).orElse(topic);
  }

  private void release(TopicId id, Held waiting) {
    TopicImage topic = loop.image().topic(id).orElse(null);
    waiting.parts.removeIf(part -> !part.hasNext());
    if (topic == null || waiting.parts.isEmpty()) {
      held.remove(id);
      fail(waiting, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return;
    }
    int count = topic.partitions().size();
    if (count <= waiting.refusedCount || producers.hasStale(id, topic.splits()::isStale)) {
      loop.after(CHECK_MS, () -> release(id, waiting));
      return;
    }
    held.remove(id);
    settledCounts.put(id, count);
    waiting.parts.sort(Comparator.comparingLong(part -> part.number));
    for (PlainPart part : waiting.parts) {
      producers.settled(part);
      List<PlainPart> pieces =
          topic.splits().isStale(part.partitionCount)
              ? part.divide(count, producers::settled)
              : List.of(part);
      pieces.forEach(piece -> producers.of(topic, piece).add(piece));
    }
  }

  private static void fail(Held waiting, ErrorCode error) {
    List.copyOf(waiting.parts).forEach(part -> part.failed(error, error.sentence()));
  }

  void onImage(ClusterImage image) {
    settledCounts.keySet().removeIf(topic -> image.topic(topic).isEmpty());
  }

  void close() {
    List.copyOf(held.values()).forEach(waiting -> fail(waiting, ErrorCode.SHUTTING_DOWN));
  }
}
