package io.millrace.endpoint;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes of a connection that were received and not decoded yet, kept in the buffers in which
 * they arrived, without copying.
 *
 * <p>Threading: its channel's event loop.
 */
public final class ReceivedBytes {
  private static final Logger LOG = LoggerFactory.getLogger(ReceivedBytes.class);

  private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(2);
  private @Nullable SpilledBytes spilled;

  /** Takes ownership of the buffer. */
  public void add(ByteBuf buffer) {
    if (buffer.isReadable()) {
      buffers.add(buffer);
    } else {
      buffer.release();
    }
  }

  public boolean isEmpty() {
    return buffers.isEmpty();
  }

  public long sizeBytes() {
    return buffers.stream().mapToLong(ByteBuf::readableBytes).sum()
        + (spilled == null ? 0 : spilled.sizeBytes());
  }

  /**
   * Moves the bytes to a file in this folder, once no more can arrive. After a failure, release
   * them.
   */
  void spill(Path folder) throws IOException {
    SpilledBytes file = new SpilledBytes(folder);
    spilled = file;
    while (!buffers.isEmpty()) {
      file.write(buffers.element());
      buffers.remove().release();
    }
    refill();
  }

  private void refill() {
    SpilledBytes file = spilled;
    if (file == null || file.sizeBytes() == 0) {
      return;
    }
    try {
      buffers.add(file.read());
    } catch (IOException e) {
      LOG.warn("dropped the requests of a closed connection: bytes={}", file.sizeBytes(), e);
      release();
    }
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

  /** The next buffer, which the caller releases; there must be one. */
  public ByteBuf readBuffer() {
    return readView(buffers.element().readableBytes());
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
      refill();
    }
  }

  public void release() {
    buffers.forEach(ByteBuf::release);
    buffers.clear();
    SpilledBytes file = spilled;
    spilled = null;
    if (file != null) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("cannot close a temporary file of requests", e);
      }
    }
  }
}
