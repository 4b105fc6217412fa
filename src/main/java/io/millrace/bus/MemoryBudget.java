package io.millrace.bus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A limit on the memory of all requests that the node receives or processes ({@code
 * request.memory.bytes}). A listener reserves a request's size as soon as it knows the length,
 * before the bytes arrive. If there is no room, it pauses its socket until the reservation is
 * granted, in order of arrival. It releases the reservation together with the request's memory.
 *
 * <p>Small requests, up to a thousandth of the limit, do not wait in that queue: there is an extra
 * eighth of the limit for them alone. So the server still answers new clients while large requests
 * fill the memory.
 *
 * <p>Large requests, above 8 MiB, first wait for their turn in a queue of their own. Together they
 * leave 8 MiB of the limit free, so the others never wait for a large one to arrive.
 *
 * <p>Receive buffers count too, from a read until their last byte is released. They cannot wait, so
 * they shrink as the memory fills ({@link #maxBufferBytes}).
 *
 * <p>Invariant: without the extra memory for small requests, {@code reservedBytes <= limitBytes},
 * unless a single request is larger.
 *
 * <p>Threading: any thread. {@code whenGranted} is called on the thread that released memory, or on
 * the one that reserves, outside of any lock, possibly before {@link #reserve} returns.
 */
public final class MemoryBudget {
  private static final int SMALL_PART = 1024;
  private static final int EXTRA_PART = 8;
  private static final long LARGE_BYTES = 8 << 20;

  /** So many receive buffers fit into the room that is left for them. */
  private static final int BUFFER_PART = 64;

  /**
   * A request that waits for records is usually smaller, and then does not pause its connection.
   */
  private static final long MIN_IN_FLIGHT_BYTES = 16 << 10;

  private final long limitBytes;
  private final AtomicLong smallRequestBytes = new AtomicLong();
  private final AtomicLong reservedBytes = new AtomicLong();
  private final AtomicLong bufferBytes = new AtomicLong();
  private final ArrayDeque<Reservation> waiting = new ArrayDeque<>();
  // These two change under the lock of the queue above.
  private final ArrayDeque<Reservation> awaitingTurn = new ArrayDeque<>();
  private final AtomicLong largeBytes = new AtomicLong();
  // Volatile so that the fast path sees waiting reservations without the lock.
  private volatile int waitingCount;
  private volatile long grants;

  public MemoryBudget(long limitBytes) {
    if (limitBytes <= 0) {
      throw new IllegalArgumentException("limitBytes is " + limitBytes + ", expected above 0");
    }
    this.limitBytes = limitBytes;
  }

  /**
   * Reserves memory. If it is not {@link Reservation#grantedAtOnce()}, then {@code whenGranted} is
   * called once there is room, unless the reservation is released before.
   */
  public Reservation reserve(long sizeBytes, Runnable whenGranted) {
    if (sizeBytes < 0) {
      throw new IllegalArgumentException("sizeBytes is " + sizeBytes + ", expected 0 or more");
    }
    if (takesTurns(sizeBytes)) {
      return reserveLarge(sizeBytes, whenGranted);
    }
    if (waitingCount == 0 && tryTake(sizeBytes)) {
      return new Reservation(sizeBytes, 0, whenGranted, State.GRANTED);
    }
    if (sizeBytes <= limitBytes / SMALL_PART && tryReserveSmall(sizeBytes)) {
      return new Reservation(0, sizeBytes, whenGranted, State.GRANTED);
    }
    Reservation reservation = new Reservation(sizeBytes, 0, whenGranted, State.WAITING);
    synchronized (waiting) {
      waiting.add(reservation);
      waitingCount = waiting.size();
    }
    // Memory may have been released after the check above, when nothing was waiting yet.
    grantWaiting();
    return reservation;
  }

  private Reservation reserveLarge(long sizeBytes, Runnable whenGranted) {
    Reservation reservation = new Reservation(sizeBytes, 0, whenGranted, State.WAITING);
    synchronized (waiting) {
      awaitingTurn.add(reservation);
    }
    grantWaiting();
    return reservation;
  }

  /** Whether a request is large, and still leaves room for the others. */
  public boolean takesTurns(long sizeBytes) {
    return sizeBytes > LARGE_BYTES && sizeBytes <= largeLimitBytes();
  }

  /** The part of the limit that large requests may use together. */
  public long largeLimitBytes() {
    return Math.max(0, limitBytes - LARGE_BYTES);
  }

  /** Whether a large request waits for other large ones. */
  public boolean isTurnAwaited() {
    synchronized (waiting) {
      return !awaitingTurn.isEmpty();
    }
  }

  /** Bytes granted and not released yet. */
  public long reservedBytes() {
    return reservedBytes.get() + smallRequestBytes.get();
  }

  /** The reserved bytes, and those of receive buffers. */
  public long usedBytes() {
    return reservedBytes() + bufferBytes.get();
  }

  /** Counts a receive buffer until {@link #releaseBuffer}. */
  public void addBuffer(int sizeBytes) {
    bufferBytes.addAndGet(sizeBytes);
  }

  public void releaseBuffer(int sizeBytes) {
    bufferBytes.addAndGet(-sizeBytes);
    if (waitingCount > 0) {
      grantWaiting();
    }
  }

  /** The largest receive buffer that there is room for; 0 once half of the memory is used. */
  public long maxBufferBytes() {
    return Long.highestOneBit(Math.max(0, limitBytes / 2 - usedBytes()) / BUFFER_PART);
  }

  /**
   * The bytes of requests in flight from which a connection is not read: as many as are free. Busy
   * connections thus get equal shares, and their producers fill their batches meanwhile.
   */
  public long maxInFlightBytes() {
    return Math.max(MIN_IN_FLIGHT_BYTES, limitBytes - usedBytes());
  }

  public long limitBytes() {
    return limitBytes;
  }

  /** The number of waiting reservations, without those that await their turn. */
  public int waiting() {
    return waitingCount;
  }

  /** The number of waiting reservations granted so far. */
  public long grants() {
    return grants;
  }

  private boolean tryReserveSmall(long sizeBytes) {
    if (smallRequestBytes.addAndGet(sizeBytes) <= limitBytes / EXTRA_PART) {
      return true;
    }
    smallRequestBytes.addAndGet(-sizeBytes);
    return false;
  }

  private boolean tryTake(long sizeBytes) {
    while (true) {
      long reserved = reservedBytes.get();
      if (reserved > 0
          && reserved + sizeBytes + bufferBytesBeside(reserved, sizeBytes) > limitBytes) {
        return false;
      }
      if (reservedBytes.compareAndSet(reserved, reserved + sizeBytes)) {
        return true;
      }
    }
  }

  /**
   * The buffers that a request has to wait for. Many are released only once their requests are
   * granted, so they never take the room that large requests leave, nor more than half. A request
   * that needs much of the memory waits for none, since its own buffer could be the one too many.
   */
  private long bufferBytesBeside(long reserved, long sizeBytes) {
    return reserved > largeBytes.get() && sizeBytes <= limitBytes / BUFFER_PART
        ? Math.min(bufferBytes.get(), limitBytes / 2)
        : 0;
  }

  private void releaseBytes(long sizeBytes) {
    reservedBytes.addAndGet(-sizeBytes);
    if (waitingCount > 0) {
      grantWaiting();
    }
  }

  private void grantWaiting() {
    List<Reservation> granted = new ArrayList<>();
    synchronized (waiting) {
      while (!awaitingTurn.isEmpty()
          && largeBytes.get() + awaitingTurn.peek().sizeBytes <= largeLimitBytes()) {
        Reservation next = awaitingTurn.remove();
        next.turnBytes = next.sizeBytes;
        largeBytes.addAndGet(next.sizeBytes);
        waiting.add(next);
        waitingCount = waiting.size(); // Before tryTake, so that no release goes unnoticed.
      }
      while (!waiting.isEmpty() && tryTake(waiting.peek().sizeBytes)) {
        Reservation next = waiting.remove();
        next.state.set(State.GRANTED);
        granted.add(next);
      }
      waitingCount = waiting.size();
      grants += granted.size();
    }
    granted.forEach(reservation -> reservation.whenGranted.run());
  }

  private enum State {
    WAITING,
    GRANTED,
    RELEASED
  }

  /** The reservation of one request. */
  public final class Reservation {
    // These two change only on the owner's thread.
    private long sizeBytes;
    private long extraBytes;
    // Its part of largeBytes, which changes under the same lock.
    private volatile long turnBytes;
    private final Runnable whenGranted;
    private final boolean grantedAtOnce;
    private final AtomicReference<State> state;

    private Reservation(long sizeBytes, long extraBytes, Runnable whenGranted, State state) {
      this.sizeBytes = sizeBytes;
      this.extraBytes = extraBytes;
      this.whenGranted = whenGranted;
      this.grantedAtOnce = state == State.GRANTED;
      this.state = new AtomicReference<>(state);
    }

    /** Whether the memory was granted immediately, so that {@code whenGranted} is not called. */
    public boolean grantedAtOnce() {
      return grantedAtOnce;
    }

    /**
     * Releases the part of a granted reservation above this size.
     *
     * @param neededBytes at most the reserved size
     */
    public void shrinkTo(long neededBytes) {
      long unneeded = Math.min(sizeBytes, sizeBytes + extraBytes - neededBytes);
      sizeBytes -= unneeded;
      releaseBytes(unneeded);
      shrinkTurnTo(sizeBytes);
    }

    /** Adds the memory of another granted reservation, which is released by this. */
    public void add(Reservation other) {
      if (!other.state.compareAndSet(State.GRANTED, State.RELEASED)) {
        throw new IllegalStateException(
            "the other reservation was not granted, or is already released");
      }
      sizeBytes += other.sizeBytes;
      extraBytes += other.extraBytes;
      other.shrinkTurnTo(0);
    }

    /** Releases the memory, or stops waiting for it; a second call does nothing. */
    public void release() {
      if (!state.compareAndSet(State.GRANTED, State.RELEASED)) {
        stopWaiting();
      } else {
        if (extraBytes > 0) {
          smallRequestBytes.addAndGet(-extraBytes);
        }
        if (sizeBytes > 0) {
          releaseBytes(sizeBytes);
        }
      }
      shrinkTurnTo(0);
    }

    private void shrinkTurnTo(long keptBytes) {
      if (turnBytes > keptBytes) {
        synchronized (waiting) {
          largeBytes.addAndGet(keptBytes - turnBytes);
          turnBytes = keptBytes;
        }
        grantWaiting();
      }
    }

    private void stopWaiting() {
      synchronized (waiting) {
        if (state.compareAndSet(State.WAITING, State.RELEASED)) {
          waiting.remove(this);
          awaitingTurn.remove(this);
          waitingCount = waiting.size();
        } else if (!state.compareAndSet(State.GRANTED, State.RELEASED)) {
          return;
        } else {
          // Granted between the two checks: return its memory.
          reservedBytes.addAndGet(-sizeBytes);
        }
      }
      // The next waiting reservation may fit now.
      grantWaiting();
    }
  }
}
