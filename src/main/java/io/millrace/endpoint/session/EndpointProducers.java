package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The producers of one event loop for its clients' plain records: one {@link EndpointProducer} per
 * partition, with a common limit on the bytes that wait.
 *
 * <p>Invariant: {@code 0 <= waitingBytes <= stream.batch.buffer.bytes}, unless one request alone is
 * larger.
 *
 * <p>Threading: its loop's event loop.
 */
public final class EndpointProducers {
  private final SessionLoop loop;
  private final Map<PartitionId, EndpointProducer> byPartition = new HashMap<>();
  private final Map<TopicId, Integer> turns = new HashMap<>();
  private final Set<PlainPart> open = new LinkedHashSet<>();
  private long nextDeadlineNanos;
  private long waitingBytes;

  EndpointProducers(SessionLoop loop) {
    this.loop = loop;
  }

  EndpointProducer of(PartitionId partition) {
    return byPartition.computeIfAbsent(
        partition, missing -> new EndpointProducer(loop, this, missing));
  }

  /**
   * The next partition of a topic for records without a key; requests are distributed round robin.
   */
  int nextTurn(TopicId topic, int partitions) {
    int turn = turns.merge(topic, 1, Integer::sum);
    return Math.floorMod(turn, partitions);
  }

  /**
   * Reserves space for records that will wait to be written.
   *
   * @throws StreamException THROTTLED if too much waits already
   */
  public void reserve(long sizeBytes) {
    int limit = loop.limits().batchBufferBytes();
    if (waitingBytes > 0 && waitingBytes + sizeBytes > limit) {
      throw new StreamException(
          ErrorCode.THROTTLED,
          waitingBytes
              + " bytes of records wait to be written, the limit is "
              + limit
              + " (stream.batch.buffer.bytes); send the records again later");
    }
    waitingBytes += sizeBytes;
  }

  public void giveBack(long sizeBytes) {
    waitingBytes -= sizeBytes;
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Called when records were added that must be answered before their deadline. */
  void opened(PlainPart part) {
    if (open.isEmpty() || part.deadlineNanos - nextDeadlineNanos < 0) {
      nextDeadlineNanos = part.deadlineNanos;
    }
    open.add(part);
  }

  void settled(PlainPart part) {
    open.remove(part);
  }

  /** The number of requests without a result, counted once per partition. */
  int openParts() {
    return open.size();
  }

  /**
   * Fails requests whose deadline has passed. They are all checked only when the earliest deadline
   * has passed.
   */
  void tick(long nowNanos) {
    if (open.isEmpty() || nextDeadlineNanos - nowNanos > 0) {
      return;
    }
    List<PlainPart> late = new ArrayList<>();
    long leastLeftNanos = Long.MAX_VALUE;
    for (PlainPart part : open) {
      long leftNanos = part.deadlineNanos - nowNanos;
      if (leftNanos <= 0) {
        late.add(part);
      } else {
        leastLeftNanos = Math.min(leastLeftNanos, leftNanos);
      }
    }
    // Before they fail: a client that is told of the failure may send more.
    nextDeadlineNanos = nowNanos + leastLeftNanos;
    late.forEach(PlainPart::expire);
  }

  /** Removes the state of deleted topics. */
  void onImage(ClusterImage image) {
    turns.keySet().removeIf(topic -> image.topic(topic).isEmpty());
    byPartition
        .entrySet()
        .removeIf(
            entry -> entry.getValue().isIdle() && image.topic(entry.getKey().topicId()).isEmpty());
  }

  /** The number of partitions with a producer. */
  int size() {
    return byPartition.size();
  }

  /** The number of topics with a round robin position. */
  int turnsKept() {
    return turns.size();
  }

  /** Removes a producer that has nothing to do and no sequence to keep. */
  void forget(PartitionId partition) {
    byPartition.remove(partition);
  }

  /** Answers all waiting requests. */
  void close() {
    List.copyOf(byPartition.values()).forEach(EndpointProducer::close);
    byPartition.clear();
  }
}
