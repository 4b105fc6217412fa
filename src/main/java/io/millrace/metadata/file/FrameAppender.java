package io.millrace.metadata.file;

import io.millrace.metadata.file.MetadataDirectory.AppendFile;
import io.millrace.metadata.file.MetadataDirectory.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of a {@link FrameFile} that grows. After any IOException but {@link DiskFullException}
 * the state of the file is unknown, and nothing more may be written.
 *
 * <p>Threading: one thread at a time; every method blocks.
 */
public final class FrameAppender implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(FrameAppender.class);

  private final AppendFile file;
  private long sizeBytes;
  private long nextIndex;

  /**
   * Appends to a file that is durable.
   *
   * @param sizeBytes the size of the file
   * @param nextIndex the index of the next item
   */
  public FrameAppender(AppendFile file, long sizeBytes, long nextIndex) {
    this.file = file;
    this.sizeBytes = sizeBytes;
    this.nextIndex = nextIndex;
  }

  /**
   * Appends to a file that a previous process wrote. An unfinished write at its end, which was
   * never acknowledged, is cut off.
   *
   * @param validBytes the size without that write
   */
  public static FrameAppender recover(
      MetadataDirectory directory, String name, long validBytes, boolean isTorn, long nextIndex)
      throws IOException {
    AppendFile file = directory.append(name);
    if (isTorn) {
      LOGGER.warn(
          "truncated an unfinished write at the end of {}: size={} bytes, last entry={}",
          name,
          validBytes,
          nextIndex - 1);
    }
    // Synced even if nothing is cut: the previous process may have written without a sync, and this
    // node will expose those entries.
    file.truncate(validBytes);
    file.sync();
    return new FrameAppender(file, validBytes, nextIndex);
  }

  /**
   * Appends items as one frame and makes them durable.
   *
   * @throws DiskFullException if there is no space; then nothing was appended, and it may be tried
   *     again
   */
  public void append(List<byte[]> items) throws IOException {
    ByteBuffer frame = FrameFile.frame(nextIndex, items);
    int frameBytes = frame.remaining();
    try {
      file.append(frame);
    } catch (DiskFullException e) {
      file.truncate(sizeBytes);
      throw e;
    }
    file.sync();
    sizeBytes += frameBytes;
    nextIndex += items.size();
  }

  /** The index of the next item. */
  public long nextIndex() {
    return nextIndex;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
