package io.millrace.log.history;

import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A position among the groups of a file that {@link TreeWriter} has written. A term can have
 * several groups. It holds one page, and throws an IOException for a corrupt one.
 */
final class TreeCursor {
  private static final int MAX_VARINT_BITS = 35;

  private final DiskFile file;
  private final Coverage coverage;
  private final int pages;
  private final byte[] page = new byte[TreeWriter.PAGE_BYTES];
  private final ByteBuffer buffer = ByteBuffer.wrap(page);
  private final byte[] term = new byte[Terms.MAX_BYTES];
  private int termLength;
  private int number = -1;
  private int at;
  private int groupEnd;
  private int pageEnd;
  private long address;

  /** A cursor before the first group. */
  TreeCursor(DiskFile file, Coverage coverage, int pages) {
    this.file = file;
    this.coverage = coverage;
    this.pages = pages;
  }

  /** Moves to the first group whose term is not below this one; false if there is none. */
  boolean seek(byte[] target) throws IOException {
    read(pages - 1);
    while (groupEnd < pageEnd) {
      readGroup();
      if (!isBelow(target)) {
        if (isLeaf()) {
          return true;
        }
        long child = nextAddress();
        require(child >= 0 && child < number);
        read((int) child);
      }
    }
    return false;
  }

  /** Moves to the next group; false after the last. */
  boolean nextGroup() throws IOException {
    while (groupEnd >= pageEnd || !isLeaf()) {
      if (number == pages - 1) {
        return false;
      }
      read(number + 1);
    }
    readGroup();
    return true;
  }

  boolean hasAddress() {
    return at < groupEnd;
  }

  long nextAddress() throws IOException {
    address += BatchAddress.of(varint(), (int) varint());
    return address;
  }

  boolean isBelow(byte[] bound) {
    return Arrays.compareUnsigned(term, 0, termLength, bound, 0, bound.length) < 0;
  }

  boolean isBelow(TreeCursor other) {
    return Arrays.compareUnsigned(term, 0, termLength, other.term, 0, other.termLength) < 0;
  }

  int pageNumber() {
    return number;
  }

  void copyGroupTo(TreeWriter writer) throws IOException {
    while (hasAddress()) {
      writer.add(term, 0, termLength, nextAddress());
    }
  }

  private boolean isLeaf() {
    return page[TreeWriter.LEVEL_AT] == 0;
  }

  private void read(int wanted) throws IOException {
    number = wanted;
    require(file.read(buffer.clear(), (long) number * page.length) == page.length);
    pageEnd = buffer.getShort(TreeWriter.END_AT);
    require(buffer.getInt(0) == coverage.pageChecksum(page, number) && pageEnd <= page.length);
    groupEnd = TreeWriter.GROUPS_AT;
    termLength = 0;
  }

  private void readGroup() throws IOException {
    int start = groupEnd;
    require(start + TreeWriter.GROUP_HEADER_BYTES <= pageEnd);
    int shared = page[start] & 0xff;
    int own = page[start + 1] & 0xff;
    at = start + TreeWriter.GROUP_HEADER_BYTES + own;
    groupEnd = at + (page[start + 2] & 0xff);
    require(shared <= termLength && shared + own <= term.length && groupEnd <= pageEnd);
    System.arraycopy(page, at - own, term, shared, own);
    termLength = shared + own;
    address = 0;
  }

  private long varint() throws IOException {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      require(at < groupEnd && shift < MAX_VARINT_BITS);
      byte next = page[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("page " + number + " is corrupt");
    }
  }
}
