package io.millrace.endpoint.session.write;

import io.millrace.model.ErrorCode;
import io.millrace.model.MessageIdProducers;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state that the {@link EndpointProducers} of all event loops share: the limit on the bytes
 * that wait, each topic's turn, and the producer ids that no loop is using. A partition thus has as
 * many ids as loops have written to it at the same moment.
 *
 * <p>Invariant: {@code 0 <= waitingBytes <= limitBytes}, unless one request alone is larger.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeProducers {

  final MessageIdShares messageIds;
  private final long limitBytes;
  private final AtomicLong waitingBytes = new AtomicLong();
  private final Map<TopicId, OfTopic> topics = new ConcurrentHashMap<>();

  /** A producer id without a batch in flight, and the sequence that its partition expects. */
  record IdleId(long producerId, int nextSequence) {}

  /** The ids that one kind of producer may use in a partition. */
  private record Pool(int partition, boolean isForMessageIds) {}

  private static final class OfTopic {
    private final AtomicInteger turn = new AtomicInteger();
    private final Map<Pool, ArrayDeque<IdleId>> idle = new HashMap<>();

    synchronized void push(int partition, IdleId id) {
      Pool pool = new Pool(partition, MessageIdProducers.contains(id.producerId()));
      idle.computeIfAbsent(pool, first -> new ArrayDeque<>(1)).push(id);
    }

    synchronized @Nullable IdleId poll(Pool pool) {
      ArrayDeque<IdleId> ids = idle.get(pool);
      return ids == null ? null : ids.poll();
    }
  }

  public NodeProducers(SettingValues settings) {
    this(settings, MemoryPlan.ofProcess(settings));
  }

  public NodeProducers(SettingValues settings, MemoryPlan plan) {
    this.messageIds = new MessageIdShares(settings.get(ServerSettings.MESSAGE_ID_MAX_PER_SUBJECT));
    this.limitBytes = plan.ceilingBytes(Budget.WRITES);
    plan.register(Budget.WRITES, waitingBytes::get);
  }

  /** See {@link EndpointProducers#reserve}. */
  void reserve(long sizeBytes) {
    if (!tryReserve(sizeBytes)) {
      throw StreamException.ofPublic(
          ErrorCode.THROTTLED,
          waitingBytes.get()
              + " bytes of records wait to be written, the limit is "
              + limitBytes
              + " (stream.batch.buffer.bytes); send the records again later");
    }
  }

  boolean tryReserve(long sizeBytes) {
    long before;
    do {
      before = waitingBytes.get();
      if (!fits(before, sizeBytes)) {
        return false;
      }
    } while (!waitingBytes.compareAndSet(before, before + sizeBytes));
    return true;
  }

  boolean hasRoom(long sizeBytes) {
    return fits(waitingBytes.get(), sizeBytes);
  }

  private boolean fits(long usedBytes, long sizeBytes) {
    return usedBytes == 0 || usedBytes + sizeBytes <= limitBytes;
  }

  /** See {@link EndpointProducers#hasRoomWithoutAcks}. */
  boolean hasRoomWithoutAcks(long sizeBytes) {
    long waiting = waitingBytes.get();
    return waiting == 0 || (waiting < limitBytes / 2 && waiting + sizeBytes <= limitBytes);
  }

  void release(long sizeBytes) {
    waitingBytes.addAndGet(-sizeBytes);
  }

  long waitingBytes() {
    return waitingBytes.get();
  }

  int nextTurn(TopicId topic) {
    return of(topic).turn.incrementAndGet();
  }

  /**
   * Takes the id that was released last, which is then the caller's alone; null if none is idle.
   */
  @Nullable IdleId takeId(PartitionId partition, boolean isForMessageIds) {
    OfTopic topic = topics.get(partition.topicId());
    return topic == null ? null : topic.poll(new Pool(partition.partition(), isForMessageIds));
  }

  void releaseId(PartitionId partition, IdleId id) {
    of(partition.topicId()).push(partition.partition(), id);
  }

  private OfTopic of(TopicId topic) {
    return topics.computeIfAbsent(topic, first -> new OfTopic());
  }

  /** The topics with a turn or idle ids; removing one forgets both. */
  Set<TopicId> topics() {
    return topics.keySet();
  }
}
