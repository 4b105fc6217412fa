package io.millrace.log.segment;

import io.millrace.record.BatchHeader;

/**
 * The state of one idempotent producer in a partition: its epoch, its last five batches, the
 * maximum that a producer has in flight (KIP-98), and its open transaction.
 *
 * <p>Threading: the log's owner thread.
 */
final class ProducerEntry {
  static final int BATCHES = 5;

  /** No marker has ended a transaction of this producer. */
  static final int NO_COORDINATOR = -1;

  private static final long NONE = -1;

  /** A batch as it was appended. */
  record Batch(
      int firstSequence, int lastSequence, long baseOffset, long lastOffset, long appendTimeMs) {}

  private final Batch[] batches = new Batch[BATCHES];
  private short epoch;
  private int count;

  /** The sequence from which all up to the last are known to be appended. Snapshots lack it. */
  private int gaplessFromSequence;

  private long seenNanos;
  private long lastTimestampMs = NONE;
  private int coordinatorEpoch = NO_COORDINATOR;
  private long lastMarkerOffset = NONE;
  private long transactionStart = NONE;

  ProducerEntry(short epoch, long seenNanos) {
    this.epoch = epoch;
    this.seenNanos = seenNanos;
  }

  short epoch() {
    return epoch;
  }

  /** The number of remembered batches; {@link #batch} counts them from the oldest. */
  int count() {
    return count;
  }

  Batch batch(int index) {
    return batches[index];
  }

  /** When it last appended, on the monotonic clock. */
  long seenNanos() {
    return seenNanos;
  }

  /** The newest timestamp in its last batch or marker; -1 if unknown, since snapshots lack it. */
  long lastTimestampMs() {
    return lastTimestampMs == NONE && count > 0
        ? batches[count - 1].appendTimeMs()
        : lastTimestampMs;
  }

  void setLastTimestamp(long timestampMs) {
    lastTimestampMs = timestampMs;
  }

  /** The epoch of the coordinator that ended its last transaction, or {@link #NO_COORDINATOR}. */
  int coordinatorEpoch() {
    return coordinatorEpoch;
  }

  /** The offset of the marker that ended its last transaction; -1 for none. */
  long lastMarkerOffset() {
    return lastMarkerOffset;
  }

  boolean isInTransaction() {
    return transactionStart != NONE;
  }

  /** The offset of the open transaction's first record; -1 if none is open. */
  long transactionStart() {
    return transactionStart;
  }

  /** Restores what a snapshot has of its transactions. */
  void restoreTransaction(int lastCoordinatorEpoch, long markerOffset, long startOffset) {
    coordinatorEpoch = lastCoordinatorEpoch;
    lastMarkerOffset = markerOffset;
    transactionStart = startOffset;
  }

  void beginTransaction(long startOffset) {
    transactionStart = startOffset;
  }

  void endTransaction(int byCoordinatorEpoch, long markerOffset) {
    coordinatorEpoch = byCoordinatorEpoch;
    lastMarkerOffset = markerOffset;
    transactionStart = NONE;
  }

  /** Records a batch without a sequence; a new epoch begins its sequence at 0. */
  void appendedUnsequenced(short batchEpoch, long nowNanos) {
    if (batchEpoch != epoch) {
      epoch = batchEpoch;
      count = 0;
    }
    seenNanos = nowNanos;
  }

  void appended(short batchEpoch, Batch batch, long nowNanos) {
    appendedUnsequenced(batchEpoch, nowNanos);
    if (count == 0 || batch.firstSequence() != nextSequence()) {
      gaplessFromSequence = batch.firstSequence();
    }
    if (count == BATCHES) {
      System.arraycopy(batches, 1, batches, 0, BATCHES - 1);
      count--;
    }
    batches[count++] = batch;
  }

  /**
   * Forgets the batches and the marker below an offset, which another producer of this id wrote.
   */
  void forgetBefore(long offset) {
    while (count > 0 && batches[0].baseOffset() < offset) {
      System.arraycopy(batches, 1, batches, 0, --count);
    }
    if (count > 0) {
      gaplessFromSequence = batches[0].firstSequence();
    }
    if (lastMarkerOffset < offset) {
      coordinatorEpoch = NO_COORDINATOR;
      lastMarkerOffset = NONE;
    }
  }

  /** Whether these sequences were all appended, before the oldest batch that is remembered. */
  boolean hasAppendedEarlier(int firstSequence, int lastSequence) {
    return count > 0
        && distance(firstSequence) <= distance(lastSequence)
        && distance(lastSequence) < distance(batches[0].firstSequence())
        && distance(batches[0].firstSequence()) < distance(nextSequence());
  }

  private int distance(int sequence) {
    return (sequence - gaplessFromSequence) & Integer.MAX_VALUE;
  }

  /** The heap memory of the entry, including its place in a map. */
  long memoryBytes() {
    return ProducerMemory.PRODUCER_BYTES + (long) count * ProducerMemory.BATCH_BYTES;
  }

  /** The first sequence number of its next batch. */
  int nextSequence() {
    return count == 0 ? 0 : BatchHeader.sequenceAfter(batches[count - 1].lastSequence(), 1);
  }
}
