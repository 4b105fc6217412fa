package io.millrace.endpoint.kafka;

/**
 * The unanswered batches of a connection, and the pause that its producer is asked for.
 *
 * <p>Kafka's Java producer takes 16 KiB for each batch, so its default buffer holds 2,048. When
 * small batches for many partitions have filled it, each new batch leaves with a single record, and
 * keeps the buffer full. During a pause the sent batches return, and the open ones fill. The broker
 * does not enforce it, so a client that ignores it loses nothing.
 *
 * <p>Threading: the connection's event loop.
 */
public final class ProducerBacklog {
  /** A quarter of that buffer, which the connections to several brokers share. */
  private static final int MAX_BATCHES = 512;

  private static final int PAUSE_MS = 50;

  private int batches;

  /** Counts the batches of a request, and returns the throttle time of its response. */
  public int onReceived(int count) {
    int pauseMs = batches < MAX_BATCHES ? 0 : PAUSE_MS;
    batches += count;
    return pauseMs;
  }

  public void onAnswered(int count) {
    batches -= count;
  }
}
