package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.record.Erasure;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The pending erasures of a log, so that opening it need not search all of it for markers. Kept in
 * {@code erasures}: a {@link CheckedFile} with magic {@code MRER}, version 1, whose payload is
 *
 * <pre>
 *  byte  size  field
 *     0     8  searched end: every pending marker below this offset is listed
 *     8     8  offset of the last marker, -1 for none
 *    16   ...  for each pending marker: its offset (8), the erased offset (8), the tag (1),
 *              the size of the key or -1 (4), the key
 * </pre>
 */
public record ErasureCheckpoint(long searchedEnd, long lastMarkerOffset, List<Erasure> pending) {
  public static final String FILE_NAME = "erasures";

  private static final int MAGIC = 0x4d524552;
  private static final int VERSION = 1;
  private static final int MAX_FILE_BYTES = 64 << 20;
  private static final int ENTRY_BYTES = 2 * Long.BYTES + 1 + Integer.BYTES;

  /** The tags by their stored numbers. */
  private static final List<Erasure.Tag> TAGS =
      List.of(Erasure.Tag.ANY, Erasure.Tag.PLAIN, Erasure.Tag.TAGGED);

  /**
   * Reads a log's checkpoint. Blocking.
   *
   * @throws IOException if the file is missing or corrupt
   */
  static ErasureCheckpoint read(Disk disk, Path directory) throws IOException {
    return parse(CheckedFile.read(disk, directory.resolve(FILE_NAME), MAX_FILE_BYTES));
  }

  static ErasureCheckpoint parse(ByteBuffer file) throws IOException {
    ByteBuffer payload = CheckedFile.unframe(MAGIC, VERSION, file);
    try {
      long searchedEnd = payload.getLong();
      long lastMarkerOffset = payload.getLong();
      List<Erasure> pending = new ArrayList<>();
      while (payload.hasRemaining()) {
        pending.add(parseEntry(payload));
      }
      return new ErasureCheckpoint(searchedEnd, lastMarkerOffset, pending);
    } catch (BufferUnderflowException e) {
      throw new IOException("it ends within an entry", e);
    }
  }

  private static Erasure parseEntry(ByteBuffer payload) throws IOException {
    long markerOffset = payload.getLong();
    long erasedOffset = payload.getLong();
    int tag = payload.get();
    int keyBytes = payload.getInt();
    if (tag < 0 || tag >= TAGS.size() || keyBytes < -1 || keyBytes > payload.remaining()) {
      throw new IOException("an entry has tag " + tag + " and a key of " + keyBytes + " bytes");
    }
    byte[] key = new byte[Math.max(0, keyBytes)];
    payload.get(key);
    return new Erasure(
        markerOffset, keyBytes < 0 ? null : ByteBuffer.wrap(key), erasedOffset, TAGS.get(tag));
  }

  /** Makes it durable. Blocking. */
  void write(Disk disk, Path directory) throws IOException {
    int entryBytes = pending.stream().mapToInt(each -> ENTRY_BYTES + each.keyBytes()).sum();
    ByteBuffer payload = ByteBuffer.allocate(2 * Long.BYTES + entryBytes);
    payload.putLong(searchedEnd).putLong(lastMarkerOffset);
    for (Erasure erasure : pending) {
      ByteBuffer key = erasure.key();
      payload.putLong(erasure.markerOffset()).putLong(erasure.erasedOffset());
      payload.put((byte) TAGS.indexOf(erasure.tag())).putInt(key == null ? -1 : key.remaining());
      if (key != null) {
        payload.put(key.duplicate());
      }
    }
    CheckedFile.replace(
        disk, directory.resolve(FILE_NAME), CheckedFile.frame(MAGIC, VERSION, payload.flip()));
    disk.syncDirectory(directory);
  }
}
