package io.millrace.endpoint.kafka;

/**
 * The size limit of a TLS connection's fetches, which grows while full responses arrive quickly. At
 * 10 Mbit/s, a response of 50 MiB takes longer than a consumer waits, and would be fetched forever.
 *
 * <p>Threading: its connection's event loop.
 */
public final class TlsFetchLimit {
  private static final long QUICK_NANOS = 1_000_000_000;
  private static final long SLOW_NANOS = 10 * QUICK_NANOS;
  private static final int GROWTH = 4;

  private int limitBytes;
  private long sentBytes;
  private long sentNanos;

  /** The limit of a fetch that arrives now, which shows that the last response has been read. */
  public int next(int minBytes, int maxBytes, long nowNanos) {
    long tookNanos = nowNanos - sentNanos;
    long provenBytes =
        tookNanos < QUICK_NANOS ? Math.max(limitBytes, GROWTH * sentBytes) : limitBytes;
    limitBytes =
        (int) Math.min(maxBytes, Math.max(minBytes, tookNanos > SLOW_NANOS ? 0 : provenBytes));
    return limitBytes;
  }

  public void onResponse(long recordBytes, long nowNanos) {
    sentBytes = recordBytes;
    sentNanos = nowNanos;
  }
}
