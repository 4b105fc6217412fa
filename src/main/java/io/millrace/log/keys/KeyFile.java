package io.millrace.log.keys;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file with the latest version of each key in a part of a log. It is a B-tree of
 * {@link IndexPage}s, each behind its children, and this footer:
 *
 * <pre>
 *  byte  size  field
 *     0     4  magic MRKI
 *     4     4  version, 1
 *     8    20  topic id and partition
 *    28    60  the components of {@link KeyCoverage}, in their order
 *    88     8  number of keys that have a value
 *    96     8  address of the root
 *   104     4  CRC-32C of the bytes before it
 * </pre>
 *
 * <p>Threading: any thread.
 */
final class KeyFile {
  private static final int FOOTER_BYTES = 108;
  private static final int MAGIC = 0x4d524b49;
  private static final int VERSION = 1;
  private static final int COVERAGE_AT = 28;
  private static final int SIZE_BITS = 16;

  private final Path path;
  private final KeyCoverage coverage;
  private final long keysWithValue;
  private final long rootAddress;
  private final @Nullable IndexPage[] root = new IndexPage[1];
  private volatile boolean isDropped;

  /** The source of pages that are not cached. */
  interface Pages<E extends Exception> {
    /** The page that belongs into this slot; null if it is not to be read. */
    @Nullable IndexPage load(@Nullable IndexPage[] slots, int slot, long address) throws E;
  }

  KeyFile(Path path, KeyCoverage coverage, long keysWithValue, long rootAddress) {
    this.path = path;
    this.coverage = coverage;
    this.keysWithValue = keysWithValue;
    this.rootAddress = rootAddress;
  }

  /**
   * Reads the footer of a file; blocks.
   *
   * @throws IOException also if it is corrupt, or of another version, partition, name or size
   */
  static KeyFile read(Disk disk, Path path, PartitionId id) throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES);
      file.read(footer, Math.max(0, file.size() - FOOTER_BYTES));
      ByteBuffer in = footer.clear().duplicate().position(COVERAGE_AT);
      KeyFile found = new KeyFile(path, KeyCoverage.readFrom(in), in.getLong(), in.getLong());
      if (!found.footer(id).equals(footer)
          || found.sizeBytes() != file.size()
          || !path.endsWith(found.coverage.fileName())) {
        throw new IOException("its footer is wrong");
      }
      return found;
    }
  }

  ByteBuffer footer(PartitionId id) {
    ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES).putInt(MAGIC).putInt(VERSION);
    footer.putLong(id.topicId().mostSignificantBits()).putLong(id.topicId().leastSignificantBits());
    coverage.writeTo(footer.putInt(id.partition()));
    footer.putLong(keysWithValue).putLong(rootAddress);
    CRC32C crc = new CRC32C();
    crc.update(footer.array(), 0, footer.position());
    return footer.putInt((int) crc.getValue()).flip();
  }

  /**
   * The {@link KeyVersion} of a key in this file.
   *
   * @param hash its {@link IndexPage#hash}
   */
  <E extends Exception> long find(byte[] key, long hash, Pages<E> pages) throws E {
    @Nullable IndexPage[] slots = root;
    int slot = 0;
    for (long address = rootAddress; ; ) {
      IndexPage cached = slots[slot];
      IndexPage page = cached == null ? pages.load(slots, slot, address) : cached;
      if (page == null) {
        return KeyVersion.UNKNOWN;
      }
      page.onUsed();
      slot = page.mayHave(hash) ? page.ceiling(key) : page.size();
      if (slot == page.size()) {
        return KeyVersion.NONE;
      } else if (page.level() == 0) {
        return page.compare(slot, key) == 0 ? page.value(slot) : KeyVersion.NONE;
      }
      slots = page.children();
      address = page.value(slot);
    }
  }

  static long address(long position, int sizeBytes) {
    return position << SIZE_BITS | sizeBytes;
  }

  static long positionOf(long address) {
    return address >>> SIZE_BITS;
  }

  static int sizeOf(long address) {
    return (int) address & ((1 << SIZE_BITS) - 1);
  }

  Path path() {
    return path;
  }

  KeyCoverage coverage() {
    return coverage;
  }

  long keysWithValue() {
    return keysWithValue;
  }

  long rootAddress() {
    return rootAddress;
  }

  long sizeBytes() {
    return positionOf(rootAddress) + sizeOf(rootAddress) + FOOTER_BYTES;
  }

  /** Whether its index has stopped using it, so that it may be deleted. */
  boolean isDropped() {
    return isDropped;
  }

  void drop() {
    isDropped = true;
  }
}
