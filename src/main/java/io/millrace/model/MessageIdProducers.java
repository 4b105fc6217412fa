package io.millrace.model;

/**
 * The producer ids of the batches that endpoints build from writes with message ids. They have a
 * range of their own, which no client may use on a topic with a window. A new leader therefore
 * tells by a batch's header whether its records have stamps that it can trust.
 *
 * <pre>
 *   4 bits   0110
 *  60 bits   the lowest bits of an id from the controller
 * </pre>
 */
public final class MessageIdProducers {
  private static final long RANGE = 0b0110;
  private static final int SERIAL_BITS = 60;

  private MessageIdProducers() {}

  public static long of(long allocatedId) {
    return (RANGE << SERIAL_BITS) | (allocatedId % (1L << SERIAL_BITS));
  }

  public static boolean contains(long producerId) {
    return producerId >>> SERIAL_BITS == RANGE;
  }
}
