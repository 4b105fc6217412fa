package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The format of all small files of a partition and of the journal, with a header and a checksum,
 * big-endian:
 *
 * <pre>
 *  byte  size  field
 *     0     4  magic, four letters for the kind of file
 *     4     2  format version
 *     6     2  zero
 *     8     4  n, bytes of the payload
 *    12     n  payload
 *  12+n     4  CRC-32C of all bytes before
 * </pre>
 *
 * <p>A file is replaced as a whole: written beside the old one, synced, renamed over it.
 */
public final class CheckedFile {
  static final String TEMPORARY_SUFFIX = ".tmp";

  private static final int HEADER_BYTES = 12;
  private static final int CRC_BYTES = 4;
  private static final int VERSION_AT = 4;

  private CheckedFile() {}

  /** Encodes a file with the payload's remaining bytes. */
  public static ByteBuffer frame(int magic, int version, ByteBuffer payload) {
    int size = payload.remaining();
    ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + size + CRC_BYTES);
    file.putInt(magic).putShort((short) version).putShort((short) 0).putInt(size);
    file.put(payload.duplicate());
    file.putInt(crc(file, HEADER_BYTES + size));
    return file.flip();
  }

  /** The format version that a file claims to have, 0 if it has no header. */
  static int versionOf(ByteBuffer file) {
    return file.remaining() < HEADER_BYTES ? 0 : file.getShort(VERSION_AT);
  }

  /**
   * Decodes the payload of a file.
   *
   * @throws IOException with the actual and expected values, if the file is damaged or of another
   *     kind or version
   */
  public static ByteBuffer unframe(int magic, int version, ByteBuffer file) throws IOException {
    int size = file.remaining();
    if (size < HEADER_BYTES + CRC_BYTES || file.getInt(0) != magic) {
      throw new IOException("its " + size + " bytes do not begin with the expected header");
    }
    if (versionOf(file) != version) {
      throw new IOException(
          "its format version is " + versionOf(file) + ", this server supports version " + version);
    }
    int payload = file.getInt(8);
    if (payload != size - HEADER_BYTES - CRC_BYTES) {
      throw new IOException(
          "its header says " + payload + " bytes of payload in a file of " + size);
    }
    if (file.getInt(HEADER_BYTES + payload) != crc(file, HEADER_BYTES + payload)) {
      throw new IOException("CRC-32C mismatch");
    }
    return file.slice(HEADER_BYTES, payload);
  }

  private static int crc(ByteBuffer file, int length) {
    CRC32C crc = new CRC32C();
    crc.update(file.slice(0, length));
    return (int) crc.getValue();
  }

  /** Replaces the file; the new name is durable once the directory is synced. Blocking. */
  static void replace(Disk disk, Path path, ByteBuffer frame) throws IOException {
    Path beside = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
    try (DiskFile file = disk.open(beside, true)) {
      file.truncate(0);
      file.write(frame.duplicate(), 0);
      file.sync();
    }
    disk.rename(beside, path);
  }

  /** All bytes of a file of at most {@code maxBytes}. Blocking. */
  static ByteBuffer read(Disk disk, Path path, int maxBytes) throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      long size = file.size();
      if (size > maxBytes) {
        throw new IOException(
            path.getFileName() + " has " + size + " bytes, expected at most " + maxBytes);
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) size);
      file.read(bytes, 0);
      return bytes.flip();
    }
  }
}
