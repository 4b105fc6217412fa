package io.millrace.endpoint;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/**
 * The bytes of a connection that were received and not decoded yet, kept in the buffers in which
 * they arrived, without copying.
 *
 * <p>Threading: its channel's event loop.
 */
final class ReceivedBytes {
  private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(2);

  /** Takes ownership of the buffer. */
  void add(ByteBuf buffer) {
    if (buffer.isReadable()) {
      buffers.add(buffer);
    } else {
      buffer.release();
    }
  }

  boolean isEmpty() {
    return buffers.isEmpty();
  }

  long sizeBytes() {
    return buffers.stream().mapToLong(ByteBuf::readableBytes).sum();
  }

  /** The next byte, 0 to 255; there must be one. */
  int readByte() {
    int next = buffers.element().readUnsignedByte();
    dropWhatIsRead();
    return next;
  }

  /** Whether the next bytes are in one buffer, so that they need not be copied. */
  boolean hasInOne(int sizeBytes) {
    return !buffers.isEmpty() && buffers.element().readableBytes() >= sizeBytes;
  }

  /** A view of the next bytes; only if {@link #hasInOne} is true for them. */
  ByteBuf readView(int sizeBytes) {
    ByteBuf view = buffers.element().readRetainedSlice(sizeBytes);
    dropWhatIsRead();
    return view;
  }

  /** Moves as many bytes as there are and as fit. */
  void moveTo(ByteBuf target) {
    while (target.isWritable() && !buffers.isEmpty()) {
      ByteBuf from = buffers.element();
      target.writeBytes(from, Math.min(from.readableBytes(), target.writableBytes()));
      dropWhatIsRead();
    }
  }

  private void dropWhatIsRead() {
    if (!buffers.element().isReadable()) {
      buffers.remove().release();
    }
  }

  void release() {
    buffers.forEach(ByteBuf::release);
    buffers.clear();
  }
}
