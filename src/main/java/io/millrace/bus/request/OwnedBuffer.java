package io.millrace.bus.request;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A pooled buffer that is passed from the loop that received it to the shard that reads it. It has
 * one owner at any time: the sender while it is QUEUED, then either the shard, which TAKES it
 * before it reads the first byte, or the sender, which CANCELS it when its deadline passes or its
 * connection closes. Whichever wins the single atomic transition releases the buffer; the other
 * must not touch the bytes again. Without this, the memory of a timed-out request, recycled for
 * another client, could be written to a log.
 *
 * <p>Threading: {@link #take} and {@link #cancel} may race on different threads.
 */
public final class OwnedBuffer {
  private enum State {
    QUEUED,
    TAKEN,
    CANCELLED
  }

  private final ByteBuf buffer;
  private final ByteBuffer bytes;
  private volatile long expansionBytes;
  private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

  /** Takes ownership of one reference to the buffer. */
  public OwnedBuffer(ByteBuf buffer) {
    this(buffer, buffer.nioBuffer());
  }

  /** Takes ownership of one reference to a buffer, which keeps these bytes valid. */
  public OwnedBuffer(ByteBuf buffer, ByteBuffer bytes) {
    this.buffer = buffer;
    this.bytes = bytes;
  }

  /**
   * The bytes beyond its size that count for its sender's quota, once a local shard has replied.
   */
  public long expansionBytes() {
    return expansionBytes;
  }

  public void setExpansionBytes(long bytes) {
    expansionBytes = bytes;
  }

  /** Another reference to the same bytes; only for a sender that has not passed this one on. */
  public OwnedBuffer duplicate() {
    return new OwnedBuffer(buffer.retain(), bytes);
  }

  public int sizeBytes() {
    return bytes.remaining();
  }

  /**
   * Called by the shard: true if it now owns the bytes, and must {@link #release()} them after
   * reading; false if the sender has cancelled the buffer.
   */
  public boolean take() {
    return state.compareAndSet(State.QUEUED, State.TAKEN);
  }

  /**
   * The readable bytes, writable in place; only between a successful {@link #take()} and {@link
   * #release()}.
   */
  public ByteBuffer bytes() {
    if (state.get() != State.TAKEN) {
      throw new IllegalStateException(
          "only a taken buffer can be read, this one is " + state.get());
    }
    return bytes.slice();
  }

  /** Releases the memory after a successful {@link #take()}; called once. */
  public void release() {
    if (state.get() != State.TAKEN) {
      throw new IllegalStateException(
          "only a taken buffer can be released, this one is " + state.get());
    }
    buffer.release();
  }

  /** Whether the sender cancelled the buffer before a shard took it. */
  public boolean isCancelled() {
    return state.get() == State.CANCELLED;
  }

  /** Called by the sender: releases the memory if no shard has taken it; returns whether it did. */
  public boolean cancel() {
    boolean won = state.compareAndSet(State.QUEUED, State.CANCELLED);
    if (won) {
      buffer.release();
    }
    return won;
  }
}
