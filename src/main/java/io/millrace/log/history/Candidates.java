package io.millrace.log.history;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchAddress;
import io.millrace.model.keys.KeyRanges;
import java.io.IOException;
import java.util.Arrays;

/**
 * The batches of one segment that a read has to look at in a range of offsets. If there are too
 * many, the range shrinks at its far end.
 */
final class Candidates {
  private static final int MAX_BATCHES = 2_048;

  /** So many pages of one range are read before its length is looked up. */
  private static final int FEW_PAGES = 4;

  private static final int MAX_PAGES = 256;

  private final long segmentOffset;
  private final boolean isBackward;
  private final int maxBatchOffsets;
  private long fromOffset;
  private long endOffset;
  private long[] addresses = new long[64];
  private int size;
  private int pages;

  /** The last batch that begins before the range, and may reach into it; -1 for none. */
  private long straddling = -1;

  Candidates(
      long segmentOffset,
      long fromOffset,
      long endOffset,
      boolean isBackward,
      int maxBatchOffsets) {
    this.segmentOffset = segmentOffset;
    this.fromOffset = fromOffset;
    this.endOffset = endOffset;
    this.isBackward = isBackward;
    this.maxBatchOffsets = maxBatchOffsets;
  }

  /** Adds the batches that a file lists for some keys; false if scanning them is cheaper. */
  boolean lookUp(Disk disk, IndexPart part, KeyRanges keys) throws IOException {
    try (DiskFile file = disk.open(part.path(), false)) {
      TreeCursor cursor = part.cursor(file);
      boolean isSparse =
          !part.coverage().has(Terms.UNLISTED)
              || addAll(file, part, cursor, new byte[] {Terms.UNLISTED}, false);
      if (isSparse && keys.withEncoded() && part.coverage().has(Terms.ENCODED)) {
        isSparse = addAll(file, part, cursor, new byte[] {Terms.ENCODED}, false);
      }
      for (KeyRanges.Range range : keys.ranges()) {
        isSparse =
            isSparse
                && addAll(file, part, cursor, Terms.of(range.bytes().array()), range.isPrefix());
      }
      return isSparse;
    }
  }

  private boolean addAll(
      DiskFile file, IndexPart part, TreeCursor cursor, byte[] term, boolean isPrefix)
      throws IOException {
    byte[] bound = Terms.above(term, isPrefix);
    boolean hasGroup = cursor.seek(term);
    int measureAt = cursor.pageNumber() + FEW_PAGES;
    for (; hasGroup && cursor.isBelow(bound); hasGroup = cursor.nextGroup()) {
      if (cursor.pageNumber() >= measureAt) {
        measureAt = Integer.MAX_VALUE;
        TreeCursor end = part.cursor(file);
        pages += (end.seek(bound) ? end.pageNumber() : part.pages()) - cursor.pageNumber();
        if (pages > Math.min(MAX_PAGES, part.pages() / 4)) {
          return false;
        }
      }
      while (cursor.hasAddress()) {
        add(cursor.nextAddress());
      }
    }
    return true;
  }

  void add(long address) {
    if (size == 2 * MAX_BATCHES) {
      trim();
    }
    long offset = baseOffset(address);
    if (offset >= fromOffset && offset < endOffset) {
      append(address);
    } else if (offset < fromOffset && offset + maxBatchOffsets > fromOffset) {
      straddling = Math.max(straddling, address);
    }
  }

  private void append(long address) {
    addresses = size < addresses.length ? addresses : Arrays.copyOf(addresses, 2 * size);
    addresses[size++] = address;
  }

  /** Sorts the batches, and keeps each of the nearest once. */
  private void trim() {
    Arrays.sort(addresses, 0, size);
    int distinct = 0;
    for (int i = 0; i < size; i++) {
      if (i == 0 || addresses[i] != addresses[distinct - 1]) {
        addresses[distinct++] = addresses[i];
      }
    }
    size = Math.min(distinct, MAX_BATCHES);
    if (distinct > size && isBackward) {
      System.arraycopy(addresses, distinct - size, addresses, 0, size);
      fromOffset = baseOffset(addresses[0]);
    } else if (distinct > size) {
      endOffset = baseOffset(addresses[size]);
    }
  }

  /** Ends the collection; returns the addresses in the direction of the read. */
  long[] finish() {
    if (straddling >= 0) {
      append(straddling);
    }
    trim();
    long[] ordered = new long[size];
    Arrays.setAll(ordered, i -> addresses[isBackward ? size - 1 - i : i]);
    return ordered;
  }

  long fromOffset() {
    return fromOffset;
  }

  long endOffset() {
    return endOffset;
  }

  long baseOffset(long address) {
    return segmentOffset + BatchAddress.relativeOffset(address);
  }

  /** The offset up to which a read can skip without looking at this batch. */
  long nearEdge(long address) {
    return baseOffset(address) + (isBackward ? maxBatchOffsets : 0);
  }
}
