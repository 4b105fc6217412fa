package io.millrace.endpoint.websocket;

import io.millrace.endpoint.session.Pace;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The window of bytes that a reader by URL may have unread. A WebSocket library answers a ping when
 * it reads it, so a pong confirms everything that was sent before its ping.
 *
 * <p>The window starts at 8 KiB, and doubles with each round trip while pongs are prompt. A late
 * pong cuts it to two seconds of reading. For example, a ping that has waited for 4 s behind 64 KiB
 * leaves a window of 32 KiB.
 *
 * <p>Python's websockets queues 16 messages, and reads no pong until its application has taken most
 * of them. With large messages, its own keepalive would close the connection of a slow application.
 * So a message is a 32nd of the window.
 *
 * <p>A ping carries its own measurements, which the pong echoes (RFC 6455, section 5.5.3):
 *
 * <pre>
 *   bytes sent before it (8 bytes) | unconfirmed bytes of those (8) | ms since the start (8)
 * </pre>
 *
 * <p>Invariant: {@code confirmedBytes <= pingedBytes <= sentBytes}.
 *
 * <p>Threading: its socket's event loop.
 */
final class PongWindow implements Pace {
  /** A client that has answered no ping in this time has no window until it does. */
  static final long FIRST_PONG_MS = 2_000;

  private static final long AHEAD_MS = 2_000;
  private static final long PROMPT_MS = AHEAD_MS / 2;

  /** The window grows to at most the traffic of this time, since a trickle proves no speed. */
  private static final long TRAFFIC_MS = 10_000;

  private static final long MIN_BYTES = 2 << 10;
  private static final long INITIAL_BYTES = 8 << 10;
  private static final long MAX_BYTES = 32 << 20;

  /** The extra room at the end of the log, which spares the readers of a quiet topic any ping. */
  private static final long AT_END_BYTES = 32 << 10;

  private static final int MESSAGES = 32;
  private static final int PAYLOAD_BYTES = 3 * Long.BYTES;

  private final LongSupplier elapsedMs;
  private final Consumer<ByteBuffer> pings;
  private long windowBytes = INITIAL_BYTES;
  private boolean isExempt;
  private long sentBytes;
  private long pingedBytes;
  private long confirmedBytes;
  private long confirmedMs = -1;

  /** The shortest wait for a pong, which is the network's part of every wait. */
  private long roundTripMs = FIRST_PONG_MS;

  /**
   * @param elapsedMs the monotonic time since the socket was opened
   * @param pings sends a ping with this payload
   */
  PongWindow(LongSupplier elapsedMs, Consumer<ByteBuffer> pings) {
    this.elapsedMs = elapsedMs;
    this.pings = pings;
  }

  /** Counts a message, at its size without compression. */
  void onSent(long sizeBytes) {
    sentBytes += isExempt ? 0 : sizeBytes;
    if (sentBytes - pingedBytes >= (windowBytes + AT_END_BYTES) / 2) {
      ping();
    }
  }

  @Override
  public void exempt(Runnable writes) {
    isExempt = true;
    try {
      writes.run();
    } finally {
      isExempt = false;
    }
  }

  /** Asks the client to confirm all that was sent. */
  void ping() {
    pingedBytes = sentBytes;
    pings.accept(
        ByteBuffer.allocate(PAYLOAD_BYTES)
            .putLong(sentBytes)
            .putLong(unconfirmedBytes())
            .putLong(elapsedMs.getAsLong())
            .flip());
  }

  /** Adjusts the window; returns whether the pong has confirmed any bytes. */
  boolean onPong(ByteBuffer payload) {
    if (payload.remaining() != PAYLOAD_BYTES) {
      return false;
    }
    long readBytes = payload.getLong();
    long aheadBytes = payload.getLong();
    long nowMs = elapsedMs.getAsLong();
    long waitMs = nowMs - payload.getLong();
    if (readBytes < confirmedBytes || readBytes > pingedBytes || waitMs < 0) {
      return false;
    }
    long newBytes = readBytes - confirmedBytes;
    roundTripMs = Math.min(roundTripMs, waitMs);
    long queuedMs = waitMs - roundTripMs;
    if (queuedMs > AHEAD_MS) {
      long wantedBytes = aheadBytes * (roundTripMs + AHEAD_MS) / waitMs;
      windowBytes = Math.max(MIN_BYTES, Math.min(windowBytes, wantedBytes));
    } else if (queuedMs < PROMPT_MS
        && newBytes * TRAFFIC_MS >= windowBytes * (nowMs - confirmedMs)) {
      windowBytes = Math.min(MAX_BYTES, windowBytes + Math.min(windowBytes, newBytes));
    }
    confirmedBytes = readBytes;
    confirmedMs = nowMs;
    return newBytes > 0;
  }

  /** If there is no room, it also sends the ping whose pong will make some. */
  @Override
  public boolean hasRoom() {
    if (unconfirmedBytes() < windowBytes || isUnanswered()) {
      return true;
    }
    if (sentBytes - pingedBytes >= windowBytes / 4) {
      ping();
    }
    return false;
  }

  @Override
  public boolean hasRoomAtEnd(long sizeBytes) {
    return unconfirmedBytes() + sizeBytes <= windowBytes + AT_END_BYTES || isUnanswered();
  }

  /** A power of two, so that many readers can share their messages. */
  @Override
  public int messageBytes() {
    return isUnanswered() ? Integer.MAX_VALUE : (int) Long.highestOneBit(windowBytes / MESSAGES);
  }

  private long unconfirmedBytes() {
    return sentBytes - confirmedBytes;
  }

  private boolean isUnanswered() {
    return confirmedMs < 0 && elapsedMs.getAsLong() >= FIRST_PONG_MS;
  }
}
