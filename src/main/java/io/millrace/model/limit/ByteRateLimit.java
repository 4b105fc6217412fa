package io.millrace.model.limit;

/**
 * A rate limit in bytes per second, which accumulates at most one second's worth. A single take may
 * overdraw it; later ones wait until the debt is paid.
 *
 * <p>Threading: thread-safe.
 */
public final class ByteRateLimit {
  private static final double NANOS_PER_SECOND = 1e9;

  private double bytesPerSecond;
  private double left;
  private long filledNanos;

  public ByteRateLimit(long bytesPerSecond, long nowNanos) {
    this.bytesPerSecond = (double) Math.max(1, bytesPerSecond);
    this.left = this.bytesPerSecond;
    this.filledNanos = nowNanos;
  }

  /** Changes the rate; a debt is paid at the new one. */
  public synchronized void setRate(long newBytesPerSecond, long nowNanos) {
    fill(nowNanos);
    bytesPerSecond = (double) Math.max(1, newBytesPerSecond);
  }

  public synchronized boolean hasSome(long nowNanos) {
    fill(nowNanos);
    return left > 0;
  }

  /** The time from the last call until the debt is paid; at least 1. */
  public synchronized long nanosUntilSome() {
    return (long) Math.max(1, Math.ceil(-left / bytesPerSecond * NANOS_PER_SECOND));
  }

  private void fill(long nowNanos) {
    // Another thread may have been here with a later time.
    long passedNanos = Math.max(0, nowNanos - filledNanos);
    left = Math.min(bytesPerSecond, left + passedNanos / NANOS_PER_SECOND * bytesPerSecond);
    filledNanos += passedNanos;
  }

  public synchronized void take(long bytes) {
    left -= bytes;
  }
}
