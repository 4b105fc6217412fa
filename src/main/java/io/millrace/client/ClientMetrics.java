package io.millrace.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The live figures of one client. Counts begin at 0 and only grow; those that do not apply to a
 * kind of client stay 0.
 *
 * <p>Threading: safe from any thread; no method blocks.
 */
public final class ClientMetrics {
  /** The value of {@link #lag} while it is not known. */
  public static final long UNKNOWN = -1;

  final AtomicLong sent = new AtomicLong();
  final AtomicLong handled = new AtomicLong();
  final AtomicLong errors = new AtomicLong();
  final AtomicLong retries = new AtomicLong();
  final AtomicLong skipped = new AtomicLong();
  volatile boolean isConnected;
  volatile long lag = UNKNOWN;

  ClientMetrics() {}

  /** True while the client has a connection that a broker has accepted. */
  public boolean isConnected() {
    return isConnected;
  }

  /** The number of records that were written, also in transactions and conditional writes. */
  public long recordsSent() {
    return sent.get();
  }

  /** The number of records for which a handler has returned, or that a poll has returned. */
  public long recordsHandled() {
    return handled.get();
  }

  /**
   * The number of records whose send has failed, of failed handler calls, and of subscription
   * errors.
   */
  public long errors() {
    return errors.get();
  }

  /**
   * The number of batches and transactions that were sent again, and of repeated handler calls and
   * jobs.
   */
  public long retries() {
    return retries.get();
  }

  /**
   * The number of offsets in the gaps that a consumer has met, and of records that it was told to
   * skip.
   */
  public long recordsSkipped() {
    return skipped.get();
  }

  /**
   * The consumer lag: the offsets from what is handled to the ends of this consumer's partitions.
   * It is measured every two seconds.
   *
   * @return {@link #UNKNOWN} without a connection, while a partition has no leader, and for
   *     producers and the workers of queues
   */
  public long lag() {
    return isConnected ? lag : UNKNOWN;
  }
}
