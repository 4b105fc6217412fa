package io.millrace.tier;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The delay before the store is asked again: random, and longer after each failure, up to 30 s. */
public final class Backoff {
  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NodeTier node;
  private long limitNanos;
  private long untilNanos;
  private @Nullable IOException failure;

  public Backoff(NodeTier node) {
    this.node = node;
  }

  public void onFailed(IOException cause) {
    limitNanos = failure == null ? FIRST_NANOS : Math.min(MAX_NANOS, 2 * limitNanos);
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
