package io.millrace.endpoint.session;

import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * The node's limit on the heap for decoding or writing large JSON messages, which takes several
 * times their size. An event loop that finds no room waits for the others. Those only compute
 * meanwhile, so it waits no longer than a single loop would have worked on the same messages.
 *
 * <p>Threading: thread-safe.
 */
public final class DecodeMemory {
  /** The unit of the limit; smaller messages are part of what any loop costs. */
  private static final int UNIT_BYTES = 256 << 10;

  /** Two copies of the text, the values, and the objects of the records. */
  private static final int EXPANSION = 5;

  private final int maxUnits;
  private final Semaphore units;

  /** A limit of an eighth of this heap; a message that needs more is decoded alone. */
  public DecodeMemory(long heapBytes) {
    this.maxUnits = (int) Math.max(1, Math.min(Integer.MAX_VALUE, heapBytes / 8 / UNIT_BYTES));
    this.units = new Semaphore(maxUnits, true);
  }

  /**
   * Decodes a message of this size once there is room.
   *
   * @param decoder must neither block nor call this method
   */
  public <T> T decode(int sizeBytes, Supplier<T> decoder) {
    if (sizeBytes < UNIT_BYTES) {
      return decoder.get();
    }
    int needed = Math.min(maxUnits, sizeBytes / (UNIT_BYTES / EXPANSION));
    units.acquireUninterruptibly(needed);
    try {
      return decoder.get();
    } finally {
      units.release(needed);
    }
  }
}
