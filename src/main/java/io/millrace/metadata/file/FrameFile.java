package io.millrace.metadata.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A file format of checksummed frames, for files that only grow.
 *
 * <pre>
 *   file   := header frame*
 *   header := magic int32 | format int16 = 1 | 0 int16 | firstIndex int64 | crc32c int32 of these 16
 *   frame  := length int32 of the body | crc32c int32 of the body | body
 *   body   := firstIndex int64 | count int32 | count items
 * </pre>
 *
 * A frame is written and fsynced as a whole, and the next one begins only when it is durable. So
 * invalid bytes are a torn write only at the very end of the last file; if anything follows them,
 * acknowledged data is damaged.
 *
 * @param <T> the items, numbered from the file's first index on
 */
public final class FrameFile<T> {
  public static final int HEADER_BYTES = 20;
  public static final int MAX_BODY_BYTES = 64 * 1024 * 1024;
  private static final short FORMAT = 1;
  private static final int FRAME_HEADER_BYTES = 8;
  private static final int LEAST_BODY_BYTES = 12;

  /** Reads one item and advances the buffer past it. */
  @FunctionalInterface
  public interface ItemReader<T> {
    /**
     * @throws IOException if these bytes are not an item that this release can read
     */
    T read(ByteBuffer body) throws IOException;
  }

  /**
   * The content of a file.
   *
   * @param items in order of their indexes, from {@code firstIndex}
   * @param validBytes the size up to the last whole frame
   * @param isTorn whether an unfinished frame follows
   */
  public record Content<T>(long firstIndex, List<T> items, long validBytes, boolean isTorn) {
    /** The index of the next item. */
    public long nextIndex() {
      return firstIndex + items.size();
    }
  }

  private final int magic;
  private final String kind;
  private final ItemReader<T> reader;

  /**
   * Creates the format of one kind of files.
   *
   * @param magic the first four bytes of the file
   * @param kind the name for messages, such as "a metadata log"
   */
  public FrameFile(int magic, String kind, ItemReader<T> reader) {
    this.magic = magic;
    this.kind = kind;
    this.reader = reader;
  }

  /** The header of a new file. */
  public byte[] header(long firstIndex) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putInt(magic).putShort(FORMAT).putShort((short) 0).putLong(firstIndex);
    return header.putInt(crc(header, 0, header.position())).array();
  }

  /** One frame with these encoded items. */
  public static ByteBuffer frame(long firstIndex, List<byte[]> items) {
    int bodyBytes = LEAST_BODY_BYTES;
    for (byte[] item : items) {
      bodyBytes = Math.addExact(bodyBytes, item.length);
    }
    ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + bodyBytes);
    frame.putInt(bodyBytes).putInt(0).putLong(firstIndex).putInt(items.size());
    items.forEach(frame::put);
    frame.putInt(Integer.BYTES, crc(frame, FRAME_HEADER_BYTES, bodyBytes));
    return frame.flip();
  }

  /**
   * Reads a file.
   *
   * @param isLast whether this is the last file of the log, whose end may be a torn write
   * @throws DamagedLogException if data that was once durable is missing or damaged
   */
  public Content<T> read(String name, byte[] bytes, boolean isLast) throws DamagedLogException {
    ByteBuffer file = ByteBuffer.wrap(bytes);
    long firstIndex = readHeader(name, file);
    List<T> items = new ArrayList<>();
    while (file.hasRemaining()) {
      int position = file.position();
      long index = firstIndex + items.size();
      if (!isFrame(file, position, index)) {
        if (!isLast || hasDataAfter(file, position, index)) {
          throw damaged(name, position, bytes.length, index);
        }
        return new Content<>(firstIndex, items, position, true);
      }
      readFrame(name, file, items);
    }
    return new Content<>(firstIndex, items, bytes.length, false);
  }

  /**
   * Reads a file up to the first frame that is not whole, whatever follows.
   *
   * @throws DamagedLogException if its header is damaged, or an item cannot be read
   */
  public Content<T> readIntact(String name, byte[] bytes) throws DamagedLogException {
    return read(name, Arrays.copyOf(bytes, intactBytes(bytes)), true);
  }

  /** The size of a file up to the first frame that is not whole. */
  public static int intactBytes(byte[] bytes) {
    ByteBuffer file = ByteBuffer.wrap(bytes);
    int position = Math.min(HEADER_BYTES, bytes.length);
    while (isPlausible(file, position) && isIntact(file, position)) {
      position += FRAME_HEADER_BYTES + file.getInt(position);
    }
    return position;
  }

  private static DamagedLogException damaged(String name, int position, int size, long index) {
    return new DamagedLogException(
        "%s is corrupt at byte %s of %s (entry %s), and valid entries follow"
            .formatted(name, position, size, index));
  }

  private long readHeader(String name, ByteBuffer file) throws DamagedLogException {
    if (file.remaining() < HEADER_BYTES
        || file.getInt(0) != magic
        || file.getInt(HEADER_BYTES - Integer.BYTES)
            != crc(file, 0, HEADER_BYTES - Integer.BYTES)) {
      throw new DamagedLogException(name + " is not " + kind);
    }
    if (file.getShort(4) != FORMAT) {
      throw new DamagedLogException(
          "%s has format %s, this release reads %s; run the release that wrote it"
              .formatted(name, file.getShort(4), FORMAT));
    }
    long firstIndex = file.getLong(8);
    file.position(HEADER_BYTES);
    return firstIndex;
  }

  private static boolean isFrame(ByteBuffer file, int position, long expectedIndex) {
    return isPlausible(file, position)
        && file.getLong(position + FRAME_HEADER_BYTES) == expectedIndex
        && isIntact(file, position);
  }

  private static boolean isPlausible(ByteBuffer file, int position) {
    if (file.limit() - position < FRAME_HEADER_BYTES + LEAST_BODY_BYTES) {
      return false;
    }
    int length = file.getInt(position);
    return length >= LEAST_BODY_BYTES
        && length <= file.limit() - position - FRAME_HEADER_BYTES
        && file.getInt(position + FRAME_HEADER_BYTES + Long.BYTES) > 0;
  }

  private static boolean isIntact(ByteBuffer file, int position) {
    int length = file.getInt(position);
    return file.getInt(position + Integer.BYTES)
        == crc(file, position + FRAME_HEADER_BYTES, length);
  }

  /** Whether anything was written after the broken frame at this position. */
  private static boolean hasDataAfter(ByteBuffer file, int position, long brokenIndex) {
    if (isPlausible(file, position)
        && position + FRAME_HEADER_BYTES + file.getInt(position) < file.limit()) {
      return true;
    }
    for (int next = position + 1; next < file.limit(); next++) {
      if (isPlausible(file, next)
          && file.getLong(next + FRAME_HEADER_BYTES) > brokenIndex
          && isIntact(file, next)) {
        return true;
      }
    }
    return false;
  }

  private void readFrame(String name, ByteBuffer file, List<T> items) throws DamagedLogException {
    int length = file.getInt();
    file.position(file.position() + Integer.BYTES);
    ByteBuffer body = file.slice(file.position(), length);
    file.position(file.position() + length);
    body.position(Long.BYTES);
    try {
      for (int count = body.getInt(); count > 0; count--) {
        items.add(reader.read(body));
      }
    } catch (IOException e) {
      throw new DamagedLogException(name + ": " + e.getMessage(), e);
    }
    if (body.hasRemaining()) {
      throw new DamagedLogException(
          name + " has a frame with unexpected bytes after its last entry");
    }
  }

  static int crc(ByteBuffer bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(offset, length));
    return (int) crc.getValue();
  }
}
