package io.millrace.endpoint;

import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A write queue for connections with TLS, which encrypts memory and not files. Records wait in it
 * as slices of the log and are read into memory piece by piece, as the socket takes them; whatever
 * is written after them waits as well.
 *
 * <p>Threading: its channel's event loop.
 */
final class TlsWriteQueue {
  private static final int PART_BYTES = 128 * 1024;

  /** The records of one turn on the loop. The client decrypts them while the next are encrypted. */
  private static final int TURN_BYTES = 2 * PART_BYTES;

  private final ChannelHandlerContext channel;
  private final OutboundLimit outbound;
  private final Consumer<Object> write;
  private final Consumer<IOException> onUnreadable;
  private final ArrayDeque<Object> waiting = new ArrayDeque<>();
  private boolean draining;
  private boolean awaitsTurn;
  private int turnBytes;

  /** A slice with the position of the next byte to send. */
  private static final class Rest {
    private final RecordSlice slice;
    private int position;
    private int sizeBytes;

    Rest(RecordSlice slice, int position, int sizeBytes) {
      this.slice = slice;
      this.position = position;
      this.sizeBytes = sizeBytes;
    }
  }

  /**
   * @param write hands a buffer, or whatever else was added, to the channel
   * @param onUnreadable called when records cannot be read, so that the message cannot be completed
   */
  TlsWriteQueue(
      ChannelHandlerContext channel,
      OutboundLimit outbound,
      Consumer<Object> write,
      Consumer<IOException> onUnreadable) {
    this.channel = channel;
    this.outbound = outbound;
    this.write = write;
    this.onUnreadable = onUnreadable;
    channel.channel().closeFuture().addListener(closed -> release());
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Takes over one reference of the slice. */
  void add(RecordSlice slice, int position, int sizeBytes) {
    waiting.add(new Rest(slice, position, sizeBytes));
    drain();
  }

  /** Adds something that is to be written after all that is queued. */
  void add(Object message) {
    waiting.add(message);
    drain();
  }

  private void drain() {
    if (draining || awaitsTurn) {
      return;
    }
    draining = true;
    try {
      while (!waiting.isEmpty() && turnBytes < TURN_BYTES && outbound.isWritable()) {
        writeNext();
      }
    } catch (IOException e) {
      onUnreadable.accept(e);
      return;
    } finally {
      draining = false;
    }
    if (!waiting.isEmpty() && turnBytes >= TURN_BYTES) {
      awaitsTurn = true;
      // Unlike a plain task, a scheduled one lets the loop serve its other sockets first.
      var _ = channel.executor().schedule(this::nextTurn, 0, TimeUnit.NANOSECONDS);
    } else if (!waiting.isEmpty()) {
      outbound.whenWritable(this::drain);
    }
  }

  /** Called when all that was written has been encrypted. */
  void onFlushed() {
    turnBytes = 0;
  }

  private void nextTurn() {
    awaitsTurn = false;
    turnBytes = 0;
    drain();
    if (waiting.isEmpty() && channel.channel().isActive()) {
      // Everything that waits to write listens for this event only.
      channel.pipeline().fireChannelWritabilityChanged();
    }
  }

  private void writeNext() throws IOException {
    if (waiting.element() instanceof Rest rest) {
      ByteBuf part = read(rest);
      if (rest.sizeBytes == 0) {
        waiting.remove();
        rest.slice.release();
      }
      write.accept(part);
    } else {
      write.accept(waiting.remove());
    }
  }

  private ByteBuf read(Rest rest) throws IOException {
    int sizeBytes = Math.min(PART_BYTES, rest.sizeBytes);
    ByteBuf part = channel.alloc().directBuffer(sizeBytes);
    try {
      rest.slice.readFully(part.nioBuffer(0, sizeBytes), rest.position);
    } catch (IOException | RuntimeException e) {
      part.release();
      throw e;
    }
    rest.position += sizeBytes;
    turnBytes += sizeBytes;
    rest.sizeBytes -= sizeBytes;
    return part.writerIndex(sizeBytes);
  }

  private void release() {
    @Nullable Object next = waiting.poll();
    while (next != null) {
      if (next instanceof Rest rest) {
        rest.slice.release();
      } else {
        ReferenceCountUtil.release(next);
      }
      next = waiting.poll();
    }
  }
}
