package io.millrace.endpoint;

import io.millrace.bus.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory reserved for the one request that is being received on a connection. All of it is
 * reserved as soon as the request's size is known, so that a request that was begun can be
 * completed. A sender that is slow while others wait loses the memory reserved for bytes that it
 * has not sent, and queues for it again when more arrives.
 *
 * <pre>
 *   NONE -- begin --> [WAITING] --> HELD -- end --> NONE
 *                        ^           | releaseRest
 *                        +-- more -- YIELDED
 * </pre>
 *
 * <p>Threading: its connection's event loop.
 */
public final class RequestMemory {
  /** Within this time no sender counts as slow. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A sender is slow if its request would take longer than this in total at its present rate. */
  private static final long SLOW_SECONDS = 10;

  /** A request makes progress with each such part of its size that arrives. */
  private static final int PROGRESS_STEPS = 50;

  private final MemoryBudget budget;
  private final Executor loop;
  private final Consumer<Boolean> whenHeldUp;
  private MemoryBudget.@Nullable Reservation held;
  private MemoryBudget.@Nullable Reservation asked;
  private long sizeBytes;
  private long heldBytes;
  private long waitedNanos;
  private long progressBytes;
  private long stalledNanos;

  /**
   * @param whenHeldUp called with true when there is no memory, and with false when there is again
   */
  public RequestMemory(MemoryBudget budget, Executor loop, Consumer<Boolean> whenHeldUp) {
    this.budget = budget;
    this.loop = loop;
    this.whenHeldUp = whenHeldUp;
  }

  /**
   * Reserves memory for a request of this size. False if there is none yet, and the request must
   * not be read.
   */
  public boolean begin(long requestBytes) {
    sizeBytes = requestBytes;
    progressBytes = 0;
    stalledNanos = 0;
    return ask(requestBytes);
  }

  private boolean ask(long bytes) {
    MemoryBudget.Reservation reservation =
        budget.reserve(bytes, () -> loop.execute(this::onGranted));
    asked = reservation;
    if (!reservation.grantedAtOnce()) {
      whenHeldUp.accept(true);
      return false;
    }
    take(reservation);
    return true;
  }

  private void onGranted() {
    MemoryBudget.Reservation granted = asked;
    if (granted != null) {
      take(granted);
      whenHeldUp.accept(false);
    }
  }

  private void take(MemoryBudget.Reservation granted) {
    asked = null;
    heldBytes = sizeBytes;
    if (held == null) {
      held = granted;
    } else {
      held.add(granted);
    }
  }

  /** Whether the memory for the missing bytes was released, so that it must be reserved again. */
  public boolean isYielded() {
    return sizeBytes > heldBytes && asked == null;
  }

  /**
   * Reserves memory again when more bytes of a request arrive that {@link #isYielded}; returns what
   * {@link #begin} does.
   */
  public boolean askAgain() {
    return ask(sizeBytes - heldBytes);
  }

  /** Whether a reservation is waiting for memory. */
  public boolean isAsking() {
    return asked != null;
  }

  /** Releases the memory reserved for bytes that were not received yet. */
  public void releaseRest(long receivedBytes) {
    MemoryBudget.Reservation mine = held;
    if (mine != null && asked == null && receivedBytes < heldBytes) {
      heldBytes = receivedBytes;
      mine.shrinkTo(receivedBytes);
    }
  }

  /**
   * Ends a request that was received completely.
   *
   * @param bytes of the request; takes ownership
   * @return the same bytes, which give the memory back with their last reference
   */
  public ByteBuf end(ByteBufAllocator allocator, ByteBuf bytes) {
    MemoryBudget.Reservation mine = held;
    if (mine == null) {
      throw new IllegalStateException("a request without memory");
    }
    held = null;
    sizeBytes = 0;
    heldBytes = 0;
    return new ReservedFrame(allocator, bytes, mine);
  }

  /** Restarts the clock for the next request. */
  public void restartClock() {
    waitedNanos = 0;
  }

  /** Releases everything: the request will not be completed. */
  public void close() {
    MemoryBudget.Reservation waiting = asked;
    MemoryBudget.Reservation mine = held;
    asked = null;
    held = null;
    sizeBytes = 0;
    heldBytes = 0;
    if (waiting != null) {
      waiting.release();
    }
    if (mine != null) {
      mine.release();
    }
  }

  /** Adds time in which the peer could have sent more and the request stayed incomplete. */
  void waited(long nanos, long receivedBytes) {
    waitedNanos += nanos;
    if (receivedBytes - progressBytes > sizeBytes / PROGRESS_STEPS) {
      progressBytes = receivedBytes;
      stalledNanos = 0;
    } else {
      stalledNanos += Math.min(nanos, GRACE_NANOS); // A pause of this node is not the sender's.
    }
  }

  /** The time for which the request has made no progress. */
  long stalledNanos() {
    return stalledNanos;
  }

  /** Whether the request has all its memory and makes progress, so that it will end. */
  boolean isArriving() {
    return heldBytes == sizeBytes
        && progressBytes > 0
        && sizeBytes > 0
        && stalledNanos <= GRACE_NANOS;
  }

  /** Whether the request is a large one whose turn has come. */
  boolean hasTurn() {
    return heldBytes == sizeBytes && budget.takesTurns(sizeBytes);
  }

  long waitedNanos() {
    return waitedNanos;
  }

  long heldBytes() {
    return heldBytes;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Whether the sender is so slow that others go first. */
  boolean isSlow(long receivedBytes) {
    return waitedNanos > GRACE_NANOS
        && (double) receivedBytes * TimeUnit.SECONDS.toNanos(SLOW_SECONDS)
            < (double) sizeBytes * waitedNanos;
  }
}
