package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one partition's batches that are not in flight: one that is being filled, and full
 * ones before it. A batch begins with little memory, which grows with its records. It is ready at
 * {@code batch.size}, and takes further records until it leaves, as far as {@link BatchGrowth}
 * allows.
 *
 * <p>Threading: any thread appends, under a lock held for the copy of one record; the loop takes.
 */
final class PartitionQueue {
  private final String topic;
  private final int partition;
  private final BatchLimits limits;
  private final BufferMemory memory;
  private final EventLoop loop;
  private final RecordSender sender;
  private final @Nullable AdaptiveLinger linger;
  private final BatchGrowth growth;

  // Guarded by this.
  private final ArrayDeque<ProduceBatch> full = new ArrayDeque<>();
  private @Nullable ProduceBatch open;
  private Haste haste = Haste.LINGERS; // Of the open batch.
  private boolean closed;
  private int partitionCount;

  /** The outcome of appending a record. */
  enum Appended {
    YES,
    /** There is no batch with room for it, and none was to be begun. */
    NO_BATCH,
    NO_MEMORY,
    /** The partition count has changed since the partition was chosen. */
    RECOUNTED,
    CLOSED
  }

  /** How soon an open batch leaves, in rising order. */
  enum Haste {
    LINGERS,
    /** It leaves unless its partition is behind. */
    READY,
    /** A thread waits for it. */
    AWAITED
  }

  /** Whether a batch may be begun for a record. */
  enum Begin {
    NO,
    IF_THERE_IS_MEMORY,
    /** Even beyond {@code buffer.memory}: for a record that was accepted before. */
    ALWAYS
  }

  PartitionQueue(
      String topic,
      int partition,
      BatchLimits limits,
      BufferMemory memory,
      EventLoop loop,
      RecordSender sender) {
    this.topic = topic;
    this.partition = partition;
    this.limits = limits;
    this.memory = memory;
    this.loop = loop;
    this.sender = sender;
    this.linger = sender.lingerOf(topic);
    this.growth = new BatchGrowth(limits, loop.nanoTime());
  }

  BatchLimits limits() {
    return limits;
  }

  BatchGrowth growth() {
    return growth;
  }

  String topic() {
    return topic;
  }

  /**
   * Copies a record into a batch.
   *
   * @param placingCount the partition count by which this partition was chosen
   * @param sizeBound upper bound of the record's size in bytes
   * @param mayBegin what happens if no batch has room for it
   */
  Appended append(
      int placingCount,
      ProducerRecord record,
      long sizeBound,
      @Nullable Completable<RecordMetadata> whoWaits,
      Begin mayBegin) {
    long timestampMs =
        record.timestampMs() == ProducerRecord.NOW ? loop.wallClockMs() : record.timestampMs();
    AdaptiveLinger.Begun begun = null;
    boolean filled;
    Appended outcome = Appended.YES;
    synchronized (this) {
      if (closed) {
        return Appended.CLOSED;
      } else if (partitionCount != 0 && placingCount != partitionCount) {
        return Appended.RECOUNTED;
      }
      filled = passOnIfFull(sizeBound);
      ProduceBatch batch = open;
      if (batch != null) {
        outcome = makeRoom(batch, sizeBound, mayBegin);
        if (outcome == Appended.YES) {
          batch.append(record, sizeBound, timestampMs, whoWaits);
        }
      } else if ((batch = begin(sizeBound, mayBegin)) == null) {
        outcome = mayBegin == Begin.NO ? Appended.NO_BATCH : Appended.NO_MEMORY;
      } else {
        appendFirst(batch, record, sizeBound, timestampMs, whoWaits);
        begun = new AdaptiveLinger.Begun(this, batch, filled);
      }
      if (batch != null && outcome == Appended.YES) {
        if (whoWaits instanceof AwaitedSend send && send.onBatched(this, batch)) {
          filled |= raise(Haste.AWAITED);
        }
        filled |= passOnIfFull(1);
      }
    }
    if (linger != null && outcome == Appended.YES) {
      linger.onRecord(begun);
    } else if (begun != null) {
      sender.onBegun(this, begun.batch().createdNanos() + limits.lingerNanos());
    }
    if (filled) {
      sender.onFull(this);
    }
    return outcome;
  }

  /**
   * Closes the open batch if it has no room for so many bytes, or makes it ready if it can grow.
   *
   * @return whether the sender must be told
   */
  private boolean passOnIfFull(long bytes) {
    ProduceBatch batch = open;
    if (batch == null || batch.sizeWithBytes(bytes) <= limits.batchBytes()) {
      return false;
    } else if (batch.uncompressedBytes() + bytes <= growth.limitBytes()) {
      return raise(Haste.READY);
    }
    closeOpen();
    return true;
  }

  /** A record that can go to any partition makes no batch grow while another could be begun. */
  private Appended makeRoom(ProduceBatch batch, long sizeBound, Begin mayBegin) {
    long neededBytes = batch.sizeWithBytes(sizeBound);
    boolean grows = neededBytes > limits.batchBytes();
    if (grows && mayBegin == Begin.NO) {
      return Appended.NO_BATCH;
    } else if (neededBytes > batch.reservedBytes()) {
      long bytes = limits.memoryFor(neededBytes);
      if (!reserve(bytes - batch.reservedBytes(), mayBegin)) {
        return Appended.NO_MEMORY;
      }
      batch.extend(bytes, memory);
    }
    if (grows) {
      batch.onGrown();
    }
    return Appended.YES;
  }

  private @Nullable ProduceBatch begin(long sizeBound, Begin mayBegin) {
    long neededBytes = sizeBound + ProduceBatch.OVERHEAD_BYTES;
    long bytes = neededBytes > limits.batchBytes() ? neededBytes : limits.memoryFor(neededBytes);
    if (mayBegin == Begin.NO || !reserve(bytes, mayBegin)) {
      return null;
    }
    byte[] array = memory.takeArray((int) bytes);
    return new ProduceBatch(
        topic, partition, partitionCount, limits.compression(), array, bytes, loop.nanoTime());
  }

  private boolean reserve(long bytes, Begin mayBegin) {
    if (mayBegin == Begin.ALWAYS) {
      memory.reserveAnyway(bytes);
      return true;
    }
    return memory.tryReserve(bytes);
  }

  private void appendFirst(
      ProduceBatch batch,
      ProducerRecord record,
      long sizeBound,
      long timestampMs,
      @Nullable Completable<RecordMetadata> whoWaits) {
    try {
      batch.append(record, sizeBound, timestampMs, whoWaits);
      open = batch;
      haste = Haste.LINGERS;
    } catch (RuntimeException e) {
      memory.giveArray(batch.memory());
      memory.release(batch.reservedBytes());
      throw e;
    }
  }

  /** Ends the lingering of a batch. It still takes records until it can be sent. */
  void hurry(ProduceBatch batch, Haste to) {
    synchronized (this) {
      if (batch != open || !raise(to)) {
        return;
      }
    }
    sender.onFull(this);
  }

  private boolean raise(Haste to) {
    boolean rises = to.compareTo(haste) > 0;
    haste = rises ? to : haste;
    return rises;
  }

  /**
   * Whether the producer chooses how long a batch lingers, since {@code linger.ms} is not given.
   */
  boolean isAdaptive() {
    return linger != null;
  }

  /** Whether the next batch leaves without lingering, once those before it are acknowledged. */
  boolean sendsWhenIdle() {
    return linger != null && !linger.isStreaming();
  }

  private void closeOpen() {
    if (open != null) {
      full.add(open);
      open = null;
    }
  }

  /**
   * The next batch to send: a full one, or else the open one.
   *
   * @param least the haste that the open one needs
   */
  synchronized @Nullable ProduceBatch take(long nowNanos, Haste least) {
    ProduceBatch batch = full.poll();
    if (batch == null && open != null) {
      if (isDue(open, nowNanos)) {
        raise(Haste.READY);
      }
      if (haste.compareTo(least) >= 0) {
        batch = open;
        open = null;
      }
    }
    return batch;
  }

  private boolean isDue(ProduceBatch batch, long nowNanos) {
    return nowNanos - (batch.createdNanos() + limits.lingerNanos()) >= 0;
  }

  /** Puts batches that lost their place in the order back before all others, oldest first. */
  synchronized void putBack(List<ProduceBatch> batches) {
    for (int i = batches.size() - 1; i >= 0; i--) {
      full.addFirst(batches.get(i));
    }
  }

  int partition() {
    return partition;
  }

  /** Takes only records that were placed by this count from now on, in batches that name it. */
  synchronized void recount(int count) {
    if (count != partitionCount) {
      closeOpen();
      partitionCount = count;
    }
  }

  /** The next batch; it stays. */
  synchronized @Nullable ProduceBatch peek() {
    return full.isEmpty() ? open : full.peek();
  }

  /** Takes out the first batches, as far as they were placed by less than this count. */
  synchronized List<ProduceBatch> takePlacedBelow(int count) {
    List<ProduceBatch> taken = new ArrayList<>();
    while (!full.isEmpty() && full.peek().partitionCount() < count) {
      taken.add(full.poll());
    }
    return taken;
  }

  /** Takes out the batches that were begun before. */
  synchronized List<ProduceBatch> takeBegunBefore(long nanos) {
    List<ProduceBatch> taken = new ArrayList<>();
    while (!full.isEmpty() && full.peek().createdNanos() - nanos < 0) {
      taken.add(full.poll());
    }
    if (full.isEmpty() && open != null && open.createdNanos() - nanos < 0) {
      taken.add(open);
      open = null;
    }
    return taken;
  }

  /** All batches, oldest first; they stay. */
  synchronized List<ProduceBatch> batches() {
    List<ProduceBatch> all = new ArrayList<>(full);
    if (open != null) {
      all.add(open);
    }
    return all;
  }

  /** Refuses records from now on. */
  synchronized void close() {
    closed = true;
  }

  /** Refuses a record that no batch of this producer could hold. */
  static void requireFits(long sizeBound, BatchLimits limits, long totalMemoryBytes) {
    if (sizeBound > limits.maxRequestBytes()) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "a record takes up to "
              + sizeBound
              + " bytes, more than max.request.size, which is "
              + limits.maxRequestBytes());
    }
    if (sizeBound + ProduceBatch.OVERHEAD_BYTES > totalMemoryBytes) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "a record takes up to "
              + sizeBound
              + " bytes, more than buffer.memory has, which is "
              + totalMemoryBytes);
    }
  }
}
