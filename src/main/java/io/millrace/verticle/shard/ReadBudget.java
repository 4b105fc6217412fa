package io.millrace.verticle.shard;

import io.millrace.bus.request.ShardRequest.Turn;
import io.millrace.log.ColdRead;
import java.util.function.BooleanSupplier;

/**
 * The bytes that one {@link ReadPass} may still read. Whole batches never fill a limit exactly, so
 * the budget closes once it has kept a batch out. Otherwise each remaining partition would be read
 * only to find that its batch does not fit either.
 *
 * <p>Threading: the shard's thread.
 */
final class ReadBudget {
  /** The number of disk reads of one request that run at once. */
  static final int MAX_CONCURRENT_READS = 4;

  private final int maxBytes;
  private final Turn turn;
  private final long lastOffset;
  private final BooleanSupplier isLate;
  private long takenBytes;
  private int largestBytes;
  private long reservedBytes;
  private int runningReads;
  private boolean isClosed;

  /**
   * @param lastOffset the last one that the reader wants
   * @param isLate whether the disk has taken so long that the records so far should be sent
   */
  ReadBudget(int maxBytes, Turn turn, long lastOffset, BooleanSupplier isLate) {
    this.maxBytes = Math.max(1, maxBytes);
    this.turn = turn;
    this.lastOffset = lastOffset;
    this.isLate = isLate;
  }

  int maxBytes() {
    return maxBytes;
  }

  long takenBytes() {
    return takenBytes;
  }

  int leftBytes() {
    return isClosed ? 0 : (int) Math.max(0, maxBytes - takenBytes - reservedBytes);
  }

  /** The size of the largest batch that would be taken. */
  private int roomBytes() {
    return takenBytes == 0 && turn != Turn.LATER
        ? Integer.MAX_VALUE
        : (int) Math.max(0, maxBytes - takenBytes - reservedBytes);
  }

  boolean mayReadDisk() {
    return turn != Turn.UNDECIDED;
  }

  boolean hasRunningReads() {
    return runningReads > 0;
  }

  /**
   * Whether a read of this size may start now. The first runs alone, since it shows whether batches
   * exceed the limits of their partitions.
   */
  boolean mayStart(int wantedBytes) {
    return runningReads == 0
        || (takenBytes > 0
            && runningReads < MAX_CONCURRENT_READS
            && expectedBytes(wantedBytes) <= leftBytes());
  }

  private int expectedBytes(int wantedBytes) {
    return Math.max(wantedBytes, largestBytes);
  }

  /** The read without the batches that would not be taken. */
  ColdRead bound(ColdRead read) {
    return read.within(roomBytes(), lastOffset);
  }

  /** Reserves room for a disk read; returns the bytes to {@link #release} at its end. */
  int reserve(int wantedBytes) {
    int bytes = expectedBytes(wantedBytes);
    reservedBytes += bytes;
    runningReads++;
    return bytes;
  }

  void release(int bytes) {
    reservedBytes -= bytes;
    runningReads--;
    isClosed |= takenBytes > 0 && isLate.getAsBoolean();
  }

  /** Counts records of this size if they fit, and closes the budget otherwise. */
  boolean tryTake(int sizeBytes) {
    if (sizeBytes > roomBytes()) {
      isClosed = true;
      return false;
    }
    takenBytes += sizeBytes;
    largestBytes = Math.max(largestBytes, sizeBytes);
    return true;
  }

  /** Whether an empty result may be due to this budget. */
  boolean limitsFirstBatch() {
    return roomBytes() < Integer.MAX_VALUE;
  }

  void close() {
    isClosed = true;
  }
}
