package io.millrace.tier;

import io.millrace.model.limit.Backoff;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The delay before the store is asked again: random, and longer after each failure, up to 30 s. */
public final class StoreRetries {
  private static final Backoff BACKOFF = new Backoff(200, 30_000);

  private final NodeTier node;
  private long limitMs;
  private long untilNanos;
  private @Nullable IOException failure;

  public StoreRetries(NodeTier node) {
    this.node = node;
  }

  public void onFailed(IOException cause) {
    limitMs = BACKOFF.nextMs(failure == null ? 0 : limitMs);
    long limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMs);
    long extraNanos = Math.floorMod(node.random().getAsLong(), limitNanos / 2);
    untilNanos = node.time().monotonicNanos() + limitNanos / 2 + extraNanos;
    failure = cause;
  }

  public void onSucceeded() {
    failure = null;
  }

  /** The last failure, unless a success has followed. */
  public @Nullable IOException failure() {
    return failure;
  }

  /** The message of that failure; empty if there is none. */
  public String problem() {
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  /** Whether that failure is of a damaged or missing object, which no retry mends. */
  public boolean isLasting() {
    return failure != null && DamagedObjectException.isLasting(failure);
  }

  public boolean isOver() {
    return failure == null || node.time().monotonicNanos() - untilNanos >= 0;
  }
}
