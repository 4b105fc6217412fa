package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The producers of one event loop for its clients' plain records: one {@link EndpointProducer} per
 * partition that is being written to. All that outlasts a write is in {@link NodeProducers}.
 *
 * <p>Threading: its loop's event loop.
 */
public final class EndpointProducers {
  final SplitWrites splits;
  private final SessionLoop loop;
  private final Map<PartitionId, EndpointProducer> byPartition = new HashMap<>();
  private final Map<PartitionId, EndpointProducer> ofMessageIds = new HashMap<>();
  private final NodeProducers node;
  private final Set<PlainPart> open = new LinkedHashSet<>();
  private long nextDeadlineNanos;

  public EndpointProducers(SessionLoop loop, NodeProducers node) {
    this.node = node;
    this.loop = loop;
    this.splits = new SplitWrites(loop, this);
  }

  MessageIdShares messageIds() {
    return node.messageIds;
  }

  /** The producer for a part. Those with message ids have their own. */
  EndpointProducer of(TopicImage topic, PlainPart part) {
    boolean hasId = part.messageId() != null;
    return (hasId ? ofMessageIds : byPartition)
        .computeIfAbsent(
            topic.partitionId(part.partition),
            missing -> new EndpointProducer(loop, this, missing, hasId));
  }

  /** Queues the records of a request for one partition. */
  void add(TopicImage topic, PlainPart part, @Nullable MessageId id) {
    part.identify(id);
    if (part.condition() != null) {
      part.partitionCount = TopicSplits.NO_COUNT; // It is checked in the partition that was chosen.
    }
    if (!splits.holds(topic, part)) {
      of(topic, part).add(part);
    }
  }

  /** True if a producer of the topic has records whose placement a split has outdated. */
  boolean hasStale(TopicId topic, IntPredicate isStale) {
    return Stream.concat(byPartition.entrySet().stream(), ofMessageIds.entrySet().stream())
        .anyMatch(
            each -> each.getKey().topicId().equals(topic) && each.getValue().hasStale(isStale));
  }

  /** Whether a partition is so far behind that further records could time out in its queue. */
  boolean hasBacklog(PartitionId partition) {
    EndpointProducer producer = byPartition.get(partition);
    return producer != null && producer.hasBacklog();
  }

  /**
   * The next partition of a topic for records without a key; requests are distributed round robin.
   */
  int nextTurn(TopicId topic, int partitions) {
    return Math.floorMod(node.nextTurn(topic), partitions);
  }

  /**
   * Reserves space for records that will wait to be written.
   *
   * @throws StreamException THROTTLED if too much waits already
   */
  public void reserve(long sizeBytes) {
    node.reserve(sizeBytes);
  }

  /** As {@link #reserve}; false if too much waits already. */
  boolean tryReserve(long sizeBytes) {
    return node.tryReserve(sizeBytes);
  }

  boolean hasRoom(long sizeBytes) {
    return node.hasRoom(sizeBytes);
  }

  /** Whether records without acks may be queued. They leave half of the space to other writers. */
  boolean hasRoomWithoutAcks(long sizeBytes) {
    return node.hasRoomWithoutAcks(sizeBytes);
  }

  public void release(long sizeBytes) {
    node.release(sizeBytes);
  }

  public long waitingBytes() {
    return node.waitingBytes();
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
  public void tick(long nowNanos) {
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
  public void onImage(ClusterImage image) {
    splits.onImage(image);
    node.topics().removeIf(topic -> image.topic(topic).isEmpty());
  }

  /** The number of partitions with a producer. */
  int size() {
    return byPartition.size() + ofMessageIds.size();
  }

  /** The number of topics with a round robin position. */
  int turnsKept() {
    return node.topics().size();
  }

  /** See {@link NodeProducers#takeId}. */
  NodeProducers.@Nullable IdleId takeId(PartitionId partition, boolean isForMessageIds) {
    return node.takeId(partition, isForMessageIds);
  }

  /** Leaves an id to the next producer of this partition, on any loop. */
  void releaseId(PartitionId partition, NodeProducers.IdleId id) {
    if (loop.image().topic(partition.topicId()).isPresent()) {
      node.releaseId(partition, id);
    }
  }

  /** Removes a producer that has nothing to do. */
  void forget(PartitionId partition, EndpointProducer producer) {
    byPartition.remove(partition, producer);
    ofMessageIds.remove(partition, producer);
  }

  /** Answers all waiting requests. */
  public void close() {
    splits.close();
    List.copyOf(byPartition.values()).forEach(EndpointProducer::close);
    byPartition.clear();
    List.copyOf(ofMessageIds.values()).forEach(EndpointProducer::close);
    ofMessageIds.clear();
  }
}
