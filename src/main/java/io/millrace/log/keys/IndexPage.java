package io.millrace.log.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A page of a {@link KeyFile}. A leaf has keys with their {@link KeyVersion}s. An inner page has
 * the last key of each child with its address, which is its position times 65,536 plus its size. A
 * page just above the leaves also has a Bloom filter of all their keys.
 *
 * <pre>
 *  checksum (4) | level, 0 for a leaf (1) | n (2) | n ends of keys (2) | n values (8) | keys | filter
 * </pre>
 *
 * <p>Threading: any thread. Its content is immutable, and a lost update of its uses is harmless.
 */
final class IndexPage {
  static final int ENTRY_BYTES = Short.BYTES + Long.BYTES;

  private static final int LEVEL_AT = 4;
  private static final int SIZE_AT = 5;
  private static final int ENDS_AT = 7;
  private static final int OBJECT_BYTES = 160;
  private static final int MAX_USES = 100;

  // With these, one absent key in 120 passes a filter.
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final int FILTER_PROBES = 7;

  private final byte[] bytes;
  private final ByteBuffer view;
  private final int size;
  private final int keysAt;
  private final int filterAt;
  private final @Nullable IndexPage[] children;
  private int uses;

  private IndexPage(byte[] bytes) {
    this.bytes = bytes;
    this.view = ByteBuffer.wrap(bytes);
    this.size = view.getChar(SIZE_AT);
    this.keysAt = ENDS_AT + size * ENTRY_BYTES;
    this.filterAt = from(size);
    this.children = new IndexPage[level() == 0 ? 0 : size];
  }

  /**
   * @param salt makes the checksum fail for a page of another file or position
   */
  static IndexPage parse(byte[] bytes, int salt) throws IOException {
    if (bytes.length < ENDS_AT || ByteBuffer.wrap(bytes).getInt() != checksum(bytes, salt)) {
      throw new IOException("the checksum of a page is wrong");
    }
    return new IndexPage(bytes);
  }

  /**
   * @param hashes the first {@code hashCount} are the {@link #hash}es for its filter
   */
  static byte[] encode(int level, KeyList entries, long[] hashes, int hashCount, int salt) {
    int filterAt = ENDS_AT + entries.size() * ENTRY_BYTES + entries.keyBytes();
    int filterBytes = (hashCount * FILTER_BITS_PER_KEY + Byte.SIZE - 1) / Byte.SIZE;
    byte[] bytes = new byte[filterAt + filterBytes];
    ByteBuffer page = ByteBuffer.wrap(bytes).position(LEVEL_AT);
    page.put((byte) level).putChar((char) entries.size());
    for (int i = 0; i < entries.size(); i++) {
      page.putChar((char) entries.to(i));
    }
    for (int i = 0; i < entries.size(); i++) {
      page.putLong(entries.value(i));
    }
    page.put(entries.bytes(), 0, entries.keyBytes());
    for (int i = 0; i < hashCount; i++) {
      for (int probe = 0; probe < FILTER_PROBES; probe++) {
        int bit = bitOf(hashes[i], probe, filterBytes);
        bytes[filterAt + (bit >>> 3)] |= (byte) (1 << (bit & 7));
      }
    }
    page.putInt(0, checksum(bytes, salt));
    return bytes;
  }

  private static int checksum(byte[] bytes, int salt) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, LEVEL_AT, bytes.length - LEVEL_AT);
    return (int) crc.getValue() + salt;
  }

  /** The hash of a key for filters: FNV-1a, mixed by the last step of MurmurHash3. */
  static long hash(byte[] key, int from, int to) {
    long hash = 0xcbf29ce484222325L;
    for (int at = from; at < to; at++) {
      hash = (hash ^ (key[at] & 0xff)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }

  private static int bitOf(long hash, int probe, int filterBytes) {
    int mixed = (int) hash + probe * (int) (hash >>> 32);
    return (int) ((Integer.toUnsignedLong(mixed) * filterBytes * Byte.SIZE) >>> 32);
  }

  /** False only if no key below this page has the hash. */
  boolean mayHave(long hash) {
    int filterBytes = bytes.length - filterAt;
    for (int probe = 0; filterBytes > 0 && probe < FILTER_PROBES; probe++) {
      int bit = bitOf(hash, probe, filterBytes);
      if ((bytes[filterAt + (bit >>> 3)] & (1 << (bit & 7))) == 0) {
        return false;
      }
    }
    return true;
  }

  /** The index of the first key that is not below this one; {@link #size} if there is none. */
  int ceiling(byte[] key) {
    int low = 0;
    for (int high = size; low < high; ) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  int compare(int index, byte[] key) {
    return Arrays.compareUnsigned(bytes, from(index), from(index + 1), key, 0, key.length);
  }

  /** The position of a key in {@link #bytes}, which is also the end of the one before. */
  int from(int index) {
    return keysAt + (index == 0 ? 0 : view.getChar(ENDS_AT + (index - 1) * Short.BYTES));
  }

  long value(int index) {
    return view.getLong(ENDS_AT + size * Short.BYTES + index * Long.BYTES);
  }

  byte[] bytes() {
    return bytes;
  }

  int level() {
    return bytes[LEVEL_AT];
  }

  int size() {
    return size;
  }

  /** The children that are in the {@link PageCache}. */
  @Nullable IndexPage[] children() {
    return children;
  }

  long heapBytes() {
    return OBJECT_BYTES + bytes.length + (long) children.length * Integer.BYTES;
  }

  void onUsed() {
    if (uses < MAX_USES) {
      uses++;
    }
  }

  /** The number of uses since the last call. */
  int takeUses() {
    int before = uses;
    uses = 0;
    return before;
  }
}
