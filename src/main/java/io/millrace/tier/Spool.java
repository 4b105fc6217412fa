package io.millrace.tier;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Bytes on their way to the store, which may be too many for the heap. A few stay in memory, so
 * that small backups need no space on disk. More go to a file that vanishes when it is closed or
 * the process ends.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class Spool extends OutputStream implements ObjectStore.Content {
  static final int MAX_MEMORY_BYTES = 4 << 20;

  /** The JDK keeps a direct buffer as large as a thread's largest read or write. */
  private static final int CHUNK_BYTES = 64 << 10;

  private final Path directory;
  private byte[] memory = new byte[0];
  private @Nullable FileChannel file;
  private long sizeBytes;

  public Spool(Path directory) {
    this.directory = directory;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    long end = sizeBytes + length;
    if (end <= MAX_MEMORY_BYTES) {
      if (end > memory.length) {
        memory = Arrays.copyOf(memory, (int) Math.min(MAX_MEMORY_BYTES, 2 * end));
      }
      System.arraycopy(bytes, offset, memory, (int) sizeBytes, length);
    } else {
      try {
        append(file(), bytes, offset, length);
      } catch (IOException e) {
        throw new IOException(
            "cannot write a temporary file in %s: %s".formatted(directory, e.getMessage()), e);
      }
    }
    sizeBytes = end;
  }

  private FileChannel file() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              Files.createTempFile(directory, "upload-", ".tmp"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      append(file, memory, 0, (int) sizeBytes);
      memory = new byte[0];
    }
    return file;
  }

  private static void append(FileChannel file, byte[] bytes, int offset, int length)
      throws IOException {
    for (int done = 0; done < length; ) {
      done +=
          file.write(ByteBuffer.wrap(bytes, offset + done, Math.min(CHUNK_BYTES, length - done)));
    }
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public InputStream open() {
    FileChannel written = file;
    if (written == null) {
      return new ByteArrayInputStream(memory, 0, (int) sizeBytes);
    }
    return new BulkInput() {
      private long position;

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count =
            written.read(ByteBuffer.wrap(target, offset, Math.min(CHUNK_BYTES, length)), position);
        position += Math.max(0, count);
        return count;
      }
    };
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
