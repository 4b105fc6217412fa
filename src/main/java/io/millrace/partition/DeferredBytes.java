package io.millrace.partition;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The node's count of bytes that were copied in a catch-up, and whose timed fsync is deferred. Its
 * limit keeps them from piling up in front of the fsyncs that writes wait for.
 *
 * <p>Threading: thread-safe.
 */
public final class DeferredBytes {
  static final long MAX_BYTES = 64 << 20;

  private final AtomicLong count = new AtomicLong();

  boolean tryAdd(long bytes) {
    return count.getAndUpdate(now -> now + bytes <= MAX_BYTES ? now + bytes : now) + bytes
        <= MAX_BYTES;
  }

  void release(long bytes) {
    count.addAndGet(-bytes);
  }
}
