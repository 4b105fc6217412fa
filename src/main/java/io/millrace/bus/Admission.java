package io.millrace.bus;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit on the requests in flight to one shard, which the event bus itself does not have. A
 * sender acquires capacity before it sends a request, and returns it when the reply has arrived.
 *
 * <p>Invariants, apart from {@link #tryTakeBeyondLimits}: {@code 0 <= messages <= maxMessages};
 * {@code 0 <= bytes}; {@code bytes <= maxBytes} unless one request alone is larger.
 *
 * <p>Threading: any thread; shared by all loops that send to the shard.
 */
public final class Admission {
  /** One for each connection; it bounds what closed connections can leave behind. */
  private static final int MAX_EXCESS_MESSAGES = 100_000;

  private final int maxMessages;
  private final long maxBytes;
  private final AtomicInteger messages = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  public Admission(int maxMessages, long maxBytes) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  /**
   * Acquires capacity for a request of this size, if there is enough; the caller then calls {@link
   * #release} exactly once.
   */
  public boolean tryTake(long sizeBytes) {
    if (messages.incrementAndGet() > maxMessages) {
      messages.decrementAndGet();
      return false;
    }
    long before = bytes.getAndAdd(sizeBytes);
    // A request larger than the limit may pass when it is alone.
    if (before > 0 && before + sizeBytes > maxBytes) {
      bytes.addAndGet(-sizeBytes);
      messages.decrementAndGet();
      return false;
    }
    return true;
  }

  /**
   * As {@link #tryTake}, for a request that its sender would not repeat. It may exceed the limits,
   * so the sender must wait for its reply while the shard {@link #isCrowded}.
   */
  public boolean tryTakeBeyondLimits(long sizeBytes) {
    if (messages.incrementAndGet() - MAX_EXCESS_MESSAGES > maxMessages) {
      messages.decrementAndGet();
      return false;
    }
    bytes.addAndGet(sizeBytes);
    return true;
  }

  /** Whether half of a limit is in use. The rest is for senders with one request in flight. */
  public boolean isCrowded() {
    return messages.get() > maxMessages / 2 || bytes.get() > maxBytes / 2;
  }

  public void release(long sizeBytes) {
    if (messages.decrementAndGet() < 0 || bytes.addAndGet(-sizeBytes) < 0) {
      throw new IllegalStateException(
          "more capacity was returned to a shard's admission than was acquired");
    }
  }

  /** Requests in flight now. */
  public int messages() {
    return messages.get();
  }

  /** Bytes in flight now. */
  public long bytes() {
    return bytes.get();
  }
}
