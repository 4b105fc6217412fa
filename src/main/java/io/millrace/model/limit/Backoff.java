package io.millrace.model.limit;

/** A delay that doubles with each failure in a row, from the first up to the longest. */
public record Backoff(long firstMs, long longestMs) {
  private static final int MAX_DOUBLINGS = 30;

  /** The delay after this many failures in a row; fewer than one count as one. */
  public long delayMs(int failures) {
    return Math.min(longestMs, firstMs << Math.min(Math.max(failures, 1) - 1, MAX_DOUBLINGS));
  }

  /** The delay that follows this one; 0 is followed by the first. */
  public long nextMs(long previousMs) {
    return Math.min(longestMs, Math.max(firstMs, 2 * previousMs));
  }
}
