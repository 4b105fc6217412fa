package io.millrace.log.segment;

import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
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

  private final LongSupplier limitBytes;
  private final TreeMap<Long, Long> bytesByStep = new TreeMap<>();
  private volatile long bytes;

  /** The use when it was last within the limit. A limit that falls below it removes no producer. */
  private long admittedBytes;

  private @Nullable ProducerMemory ofTickets;
  private volatile boolean isFull;
  private volatile long firstKeptStep = Long.MIN_VALUE;

  public ProducerMemory(long maxBytes) {
    this(() -> maxBytes);
    if (maxBytes < 1) {
      throw new IllegalArgumentException(
          "invalid memory limit for producers: " + maxBytes + " bytes");
    }
  }

  private ProducerMemory(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  static ProducerMemory of(MemoryPlan plan) {
    ProducerMemory memory = new ProducerMemory(() -> plan.limitBytes(Budget.PRODUCERS));
    ProducerMemory ofTickets = memory.ofTickets();
    plan.register(Budget.PRODUCERS, () -> memory.bytes + ofTickets.bytes);
    return memory;
  }

  /** The separate memory for {@link TicketProducers}, a quarter as large. */
  synchronized ProducerMemory ofTickets() {
    if (ofTickets == null) {
      ofTickets = new ProducerMemory(() -> Math.max(1, limitBytes.getAsLong() / 4));
    }
    return ofTickets;
  }

  static long stepOf(long nanos) {
    return Math.floorDiv(nanos, STEP_NANOS);
  }

  /** Adds bytes, or removes them if negative, for producers that were last active in this step. */
  synchronized void add(long step, long moreBytes) {
    bytesByStep.merge(step, moreBytes, (old, more) -> old + more == 0 ? null : old + more);
    long usedBytes = bytes + moreBytes;
    bytes = usedBytes;
    long maxBytes = limitBytes.getAsLong();
    admittedBytes = usedBytes < maxBytes ? usedBytes : admittedBytes;
    maxBytes = Math.max(maxBytes, admittedBytes + 1);
    isFull = usedBytes >= maxBytes;
    if (isFull) {
      forgetOldest(maxBytes);
    }
  }

  /**
   * Raises the time limit until the memory suffices, but keeps the newest step, whose producers
   * each log removes by its own choice.
   */
  private void forgetOldest(long maxBytes) {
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
  public long bytes() {
    return bytes;
  }
}
