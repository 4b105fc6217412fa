package io.millrace.access.login;

import io.millrace.model.limit.Backoff;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The delays of answers to failed log-ins, by client address: 100 ms after the first failure,
 * doubled after each further one up to 5 s, until there was none for a minute. Successful log-ins
 * are not delayed and change nothing, so a client with a wrong password does not harm others behind
 * the same address.
 *
 * <p>Threading: thread-safe.
 */
public final class FailureDelays {
  private static final Backoff BACKOFF = new Backoff(100, 5_000);
  private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_ADDRESSES = 10_000;

  private final Map<String, Failure> lastByAddress =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failure> eldest) {
          return size() > MAX_ADDRESSES;
        }
      };

  /** Counts a failure; returns how long its answer must wait, in milliseconds. */
  public synchronized long onFailure(String address, long nowNanos) {
    Failure last = lastByAddress.get(address);
    long delayMs =
        last == null || nowNanos - last.atNanos > FORGOTTEN_NANOS
            ? BACKOFF.firstMs()
            : BACKOFF.nextMs(last.delayMs);
    lastByAddress.put(address, new Failure(delayMs, nowNanos));
    return delayMs;
  }

  private record Failure(long delayMs, long atNanos) {}
}
