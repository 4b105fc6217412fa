package io.millrace.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * The unread bytes of a closed connection, in a temporary file. On Unix the file loses its name as
 * it is opened, so a crash leaves nothing. It is never synced, and mostly stays in the page cache.
 *
 * <p>Threading: its channel's event loop.
 */
final class SpilledBytes implements Closeable {
  private static final int PIECE_BYTES = 16 * 1024;

  private final FileChannel file;
  private long writtenBytes;
  private long readBytes;

  SpilledBytes(Path folder) throws IOException {
    this.file =
        FileChannel.open(
            folder.resolve("requests-" + UUID.randomUUID() + ".tmp"),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  void write(ByteBuf bytes) throws IOException {
    while (bytes.isReadable()) {
      writtenBytes += bytes.readBytes(file, writtenBytes, bytes.readableBytes());
    }
  }

  long sizeBytes() {
    return writtenBytes - readBytes;
  }

  /** The next piece, which the caller releases; there must be one. */
  ByteBuf read() throws IOException {
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, sizeBytes()));
    if (file.read(piece, readBytes) <= 0) {
      throw new EOFException("the file ends at " + readBytes + " of " + writtenBytes + " bytes");
    }
    readBytes += piece.position();
    return Unpooled.wrappedBuffer(piece.flip());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
