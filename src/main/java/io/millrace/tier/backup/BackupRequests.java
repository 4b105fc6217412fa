package io.millrace.tier.backup;

import io.millrace.model.TimeSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The backups that operators wait for. A request is served by a catalog that was begun after it and
 * has no late partition. A forgotten request begins again when it is repeated, which is always
 * safe.
 *
 * <p>Threading: thread-safe.
 */
public final class BackupRequests {
  private static final int MAX_REQUESTS = 100;

  /** A request that is not repeated for this long hurries no further round. */
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final TimeSource time;
  private final Map<String, Long> firstRounds = new LinkedHashMap<>();
  private CompletableFuture<Long> pause = new CompletableFuture<>();
  private long round;
  private long completeRound;
  private long completeMs;
  private long wantedRound;
  private long askedNanos;
  private boolean isUrgent;
  private volatile String waitsFor = "the object store";

  BackupRequests(TimeSource time) {
    this.time = time;
  }

  /** Makes or repeats a request, and returns the time of its backup once that is written. */
  public synchronized OptionalLong request(String id) {
    long first = firstRounds.computeIfAbsent(id, unknown -> round + 1);
    if (firstRounds.size() > MAX_REQUESTS) {
      firstRounds.remove(firstRounds.keySet().iterator().next());
    }
    if (completeRound >= first) {
      return OptionalLong.of(completeMs);
    }
    wantedRound = Math.max(wantedRound, first);
    askedNanos = time.monotonicNanos();
    isUrgent = true;
    pause.complete(0L);
    return OptionalLong.empty();
  }

  /** Lets the next request end this pause between two rounds. */
  public synchronized CompletableFuture<Long> interrupting(CompletableFuture<Long> timer) {
    pause = timer;
    return timer;
  }

  /** The step of the present round, in words that follow "waiting for". */
  public String waitsFor() {
    return waitsFor;
  }

  void onWaiting(String words) {
    waitsFor = words;
  }

  /** Begins a round, and returns whether it is urgent from its start. */
  synchronized boolean onRound() {
    round++;
    isUrgent = wantedRound > completeRound && time.monotonicNanos() - askedNanos < ABANDONED_NANOS;
    return isUrgent;
  }

  synchronized boolean isUrgent() {
    return isUrgent;
  }

  synchronized void onComplete(long timeMs) {
    completeMs = timeMs;
    completeRound = round;
  }
}
