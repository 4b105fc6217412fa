package io.millrace.endpoint.session;

import io.vertx.core.Future;
import java.util.function.IntConsumer;

/**
 * The backpressure on one connection: reading stops while too many of its requests are in flight,
 * or while the client leaves too many answers unread, so that what waits for a client stays
 * bounded; and while the client has to pause.
 *
 * <p>Threading: its session's.
 */
final class Backpressure {
  private final int maxRequests;
  private final long maxBytes;
  private final SessionTransport transport;
  private final IntConsumer onTooManyInFlight;
  private int requests;
  private long requestBytes;
  private boolean tooManyInFlight;
  private boolean unread;
  private boolean heldUp;
  private boolean paused;
  private int holds;
  private boolean reading = true;

  /**
   * @param onTooManyInFlight called with the number of requests in flight, before reading stops
   *     because of it
   */
  Backpressure(SessionLimits limits, SessionTransport transport, IntConsumer onTooManyInFlight) {
    this.maxRequests = limits.maxInFlightRequests();
    this.maxBytes = limits.maxInFlightBytes();
    this.transport = transport;
    this.onTooManyInFlight = onTooManyInFlight;
  }

  /**
   * @param isSilent whether the client expects no reply. It may have closed its socket, and any
   *     message would then make its system discard what is unsent.
   */
  void began(int sizeBytes, boolean isSilent) {
    requests++;
    requestBytes += sizeBytes;
    if (!tooManyInFlight && (isLimitReached() || isMemoryShort())) {
      tooManyInFlight = true;
      // Without memory nearly every request pauses its connection, and the client can do nothing.
      if (!isSilent && isLimitReached()) {
        onTooManyInFlight.accept(requests);
      }
      update();
    }
  }

  private boolean isLimitReached() {
    return requests >= maxRequests || requestBytes >= maxBytes;
  }

  private boolean isMemoryShort() {
    return requestBytes >= transport.maxInFlightBytes();
  }

  /** Removes a request; true if reading resumes because of that. */
  boolean ended(int sizeBytes) {
    if (requests == 0 || requestBytes < sizeBytes) {
      throw new IllegalStateException(
          "a request of " + sizeBytes + " bytes ended, " + requests + " are in flight");
    }
    requests--;
    requestBytes -= sizeBytes;
    return recheck();
  }

  /** Compares the requests in flight with the node's memory again; true if reading resumes. */
  boolean recheck() {
    tooManyInFlight = isLimitReached() || isMemoryShort();
    return update();
  }

  int requests() {
    return requests;
  }

  /** Called after an answer was passed to the transport. */
  void onWritten() {
    if (!unread && transport.isOverfull()) {
      unread = true;
      update();
    }
  }

  /** Called when the client has read; true if reading resumes because of that. */
  boolean onWritable() {
    unread = false;
    return update();
  }

  /** Sets whether the server has stopped reading the socket for want of memory. */
  void setHeldUp(boolean heldUp) {
    this.heldUp = heldUp;
  }

  /** Sets whether the client has to pause because of a quota. */
  void setPaused(boolean paused) {
    this.paused = paused;
    var _ = update();
  }

  /** Stops reading until the future completes. */
  void holdUntil(Future<?> done) {
    holds++;
    update();
    done.onComplete(
        result -> {
          holds--;
          update();
        });
  }

  /** Starts or stops reading as the limits demand; true if reading resumes. */
  private boolean update() {
    boolean wanted = !tooManyInFlight && !unread && !paused && holds == 0;
    boolean resumes = wanted && !reading;
    if (wanted != reading) {
      reading = wanted;
      transport.setReading(wanted);
    }
    return resumes;
  }

  /**
   * Whether the server has stopped reading for a reason of its own, so that silence says nothing
   * about the client.
   */
  boolean isServerBusy() {
    return tooManyInFlight || heldUp || paused || holds > 0;
  }

  /** Whether reading has stopped until the client reads its answers. */
  boolean isUnread() {
    return unread;
  }
}
