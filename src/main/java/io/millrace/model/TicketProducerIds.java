package io.millrace.model;

/**
 * The producer ids of placeRecords, as for pages with tickets. They have a range of their own, so
 * that every replica can tell them from those of services, and they grow with time.
 *
 * <pre>
 *   3 bits   010
 *  41 bits   milliseconds since 2020
 *  20 bits   the lowest bits of an id from the controller
 * </pre>
 */
public final class TicketProducerIds {
  private static final long RANGE = 0b010;
  private static final int TIME_BITS = 41;
  private static final int SERIAL_BITS = 20;
  private static final long EPOCH_MS = 1_577_836_800_000L;

  private TicketProducerIds() {}

  public static long of(long nowMs, long allocatedId) {
    long time = Math.max(0, nowMs - EPOCH_MS) % (1L << TIME_BITS);
    return (((RANGE << TIME_BITS) | time) << SERIAL_BITS) | (allocatedId % (1L << SERIAL_BITS));
  }

  public static boolean contains(long producerId) {
    return producerId >>> (TIME_BITS + SERIAL_BITS) == RANGE;
  }
}
