package io.millrace.log.segment;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all logs of this node for idempotent producers, with one limit. Beyond it the
 * producers that have been inactive longest are removed, in whatever partition they are: this class
 * determines the time limit, and each log removes its own producers.
 *
 * <p>Times are on the monotonic clock and rounded to steps, so that an active producer updates this
 * class once per step, not with every batch.
 *
 * <p>Threading: any thread.
 */
public final class ProducerMemory {
  /**
   * The memory of a producer with its place in a map; {@link #BATCH_BYTES} is that of each
   * remembered batch.
   */
  static final int PRODUCER_BYTES = 152;

  static final int BATCH_BYTES = 48;

  private static final long STEP_NANOS = 10_000_000_000L;
  private static final int SHARE_OF_HEAP = 8;

  private final long maxBytes;
  private final TreeMap<Long, Long> bytesByStep = new TreeMap<>();
  private long bytes;
  private @Nullable ProducerMemory ofTickets;
  private volatile boolean isFull;
  private volatile long firstKeptStep = Long.MIN_VALUE;

  public ProducerMemory(long maxBytes) {
    if (maxBytes < 1) {
      throw new IllegalArgumentException(
          "invalid memory limit for producers: " + maxBytes + " bytes");
    }
    this.maxBytes = maxBytes;
  }

  static ProducerMemory ofHeap() {
    return new ProducerMemory(Math.max(1, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));
  }

  /** The separate memory for {@link TicketProducers}, a quarter as large. */
  synchronized ProducerMemory ofTickets() {
    if (ofTickets == null) {
      ofTickets = new ProducerMemory(Math.max(1, maxBytes / 4));
    }
    return ofTickets;
  }

  static long stepOf(long nanos) {
    return Math.floorDiv(nanos, STEP_NANOS);
  }

  /** Adds bytes, or removes them if negative, for producers that were last active in this step. */
  synchronized void add(long step, long moreBytes) {
    bytesByStep.merge(step, moreBytes, (old, more) -> old + more == 0 ? null : old + more);
    bytes += moreBytes;
    isFull = bytes >= maxBytes;
    if (isFull) {
      forgetOldest();
    }
  }

  /**
   * Raises the time limit until the memory suffices, but keeps the newest step, whose producers
   * each log removes by its own choice.
   */
  private void forgetOldest() {
    long kept = bytes;
    long first = firstKeptStep;
    for (Map.Entry<Long, Long> oldest : bytesByStep.entrySet()) {
      if (kept < maxBytes || oldest.getKey().equals(bytesByStep.lastKey())) {
        break;
      }
      kept -= oldest.getValue();
      first = Math.max(first, oldest.getKey() + 1);
    }
    firstKeptStep = first;
  }

  /** Whether producers must be removed before another one can be added. */
  boolean isFull() {
    return isFull;
  }

  /** Whether producers that were last active in this step must be removed. */
  boolean isForgotten(long step) {
    return step < firstKeptStep;
  }

  /** The number of bytes in use. */
  public synchronized long bytes() {
    return bytes;
  }
}
