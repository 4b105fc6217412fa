package io.millrace.log;

import io.millrace.model.system.ResourceShortage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/**
 * A file of {@link NioDisk}, with positional calls on one channel, so that readers can share it.
 */
final class NioDiskFile implements DiskFile {
  /**
   * The most that one call moves to or from the heap. The JDK copies it through a direct buffer of
   * that size, which it then keeps for the thread.
   */
  private static final int HEAP_STEP_BYTES = 256 << 10;

  private final Path path;
  private final FileChannel channel;

  NioDiskFile(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    int total = 0;
    while (target.hasRemaining()) {
      int count = channel.read(nextStep(target), position + total);
      if (count < 0) {
        break;
      }
      total += count;
      target.position(start + total);
    }
    return total;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    long at = position;
    try {
      while (source.hasRemaining()) {
        int start = source.position();
        int count = channel.write(nextStep(source), at);
        source.position(start + count);
        at += count;
      }
    } catch (IOException e) {
      throw ResourceShortage.isFull(e, path, source.remaining())
          ? new DiskFullException("disk is full: cannot write " + path.getFileName(), e)
          : e;
    }
  }

  private static ByteBuffer nextStep(ByteBuffer buffer) {
    return buffer.isDirect() || buffer.remaining() <= HEAP_STEP_BYTES
        ? buffer
        : buffer.slice(buffer.position(), HEAP_STEP_BYTES);
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void truncate(long sizeBytes) throws IOException {
    channel.truncate(sizeBytes);
  }

  @Override
  public void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    return channel.transferTo(position, count, target);
  }

  @Override
  public FileChannel channel() {
    return channel;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
