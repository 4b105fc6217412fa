package io.millrace.log.history;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchAddress;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The writer of an index file: an immutable B-tree of pairs of a term and a {@link BatchAddress},
 * sorted by both, and then the footer of {@link Coverage}. A page follows its children, so the root
 * is the last. An inner page has the last term of each child, with its page number as the address.
 *
 * <pre>
 *  page:     checksum (4) | level, 0 for a leaf (1) | end of the groups (2) | groups | zeros
 *  group:    bytes shared with the term before (1) | other bytes (1) | size of the addresses (1)
 *            | the other bytes | addresses
 *  address:  the differences of its offset and its position to the address before it in the
 *            group, as unsigned varints
 * </pre>
 *
 * <p>The file is not synced. After a power loss its checksums fail, and it is written again.
 */
final class TreeWriter {
  static final int PAGE_BYTES = 2_048;
  static final int LEVEL_AT = 4;
  static final int END_AT = 5;
  static final int GROUPS_AT = 7;
  static final int GROUP_HEADER_BYTES = 3;

  private static final int MAX_ADDRESS_BYTES = 10;
  private static final int MAX_GROUP_BYTES = 255;

  private final DiskFile file;
  private final Coverage coverage;
  private final ByteBuffer unwritten = ByteBuffer.allocate(32 * PAGE_BYTES);
  private final Level leaves = new Level(0);
  private long writtenBytes;
  private int pages;

  TreeWriter(DiskFile file, Coverage coverage) {
    this.file = file;
    this.coverage = coverage;
  }

  /** Adds a pair that is not below the one before; an equal one is dropped. */
  void add(byte[] terms, int from, int length, long address) throws IOException {
    leaves.add(terms, from, length, address);
  }

  /** Writes the rest of the file; returns its number of pages. */
  int finish(PartitionId id) throws IOException {
    Level level = leaves;
    while (level.parent != null) {
      level = level.endChild();
    }
    level.endPage();
    unwritten.put(coverage.footer(id, pages));
    write();
    return pages;
  }

  private void write() throws IOException {
    int count = unwritten.position();
    file.write(unwritten.flip(), writtenBytes);
    writtenBytes += count;
    unwritten.clear();
  }

  /** The open page of one level of the tree. */
  private final class Level {
    private final int height;
    private final byte[] page = new byte[PAGE_BYTES];
    private final byte[] term = new byte[Terms.MAX_BYTES];
    private @Nullable Level parent;
    private int termLength;
    private int at = GROUPS_AT;
    private int sizeAt;
    private int addressesAt;
    private long lastAddress;

    Level(int height) {
      this.height = height;
    }

    void add(byte[] terms, int from, int length, long address) throws IOException {
      int differing = Arrays.mismatch(term, 0, termLength, terms, from, from + length);
      if (differing < 0 && address == lastAddress) {
        return;
      }
      int shared = differing < 0 ? length : differing;
      if (at + GROUP_HEADER_BYTES + length - shared + MAX_ADDRESS_BYTES > PAGE_BYTES) {
        var _ = endChild();
        beginGroup(terms, from, length, 0);
      } else if (differing >= 0 || at - addressesAt + MAX_ADDRESS_BYTES > MAX_GROUP_BYTES) {
        beginGroup(terms, from, length, shared);
      }
      putVarint(BatchAddress.relativeOffset(address - lastAddress));
      putVarint(BatchAddress.position(address - lastAddress));
      lastAddress = address;
      page[sizeAt] = (byte) (at - addressesAt);
    }

    private void beginGroup(byte[] terms, int from, int length, int shared) {
      page[at++] = (byte) shared;
      page[at++] = (byte) (length - shared);
      sizeAt = at++;
      System.arraycopy(terms, from + shared, page, at, length - shared);
      System.arraycopy(terms, from, term, 0, length);
      at += length - shared;
      addressesAt = at;
      termLength = length;
      lastAddress = 0;
    }

    private void putVarint(long value) {
      long rest = value;
      for (; rest >= 0x80; rest >>>= 7) {
        page[at++] = (byte) (rest | 0x80);
      }
      page[at++] = (byte) rest;
    }

    /** Ends the page, and enters it into the level above, which it returns. */
    Level endChild() throws IOException {
      endPage();
      Level above = parent == null ? new Level(height + 1) : parent;
      parent = above;
      above.add(term, 0, termLength, pages - 1L);
      return above;
    }

    void endPage() throws IOException {
      Arrays.fill(page, at, PAGE_BYTES, (byte) 0);
      ByteBuffer header =
          ByteBuffer.wrap(page).put(LEVEL_AT, (byte) height).putShort(END_AT, (short) at);
      header.putInt(0, coverage.pageChecksum(page, pages++));
      at = GROUPS_AT;
      if (!unwritten.put(page).hasRemaining()) {
        write();
      }
    }
  }
}
