package io.millrace.log.inspect;

import io.millrace.log.DiskFile;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the intact batches of one {@code .log} file, which goes on behind damage. It holds
 * one batch and one window, and allocates a batch only after its CRC has confirmed its length.
 *
 * <p>Behind damage it first tries where the damaged batch claims to end, then every byte. A value
 * may contain a batch of its own, so one that is found by this search counts only if the file's end
 * or a header with the next offset follows it.
 */
final class SegmentSalvage {
  private static final int PAGE_BYTES = 4096;
  private static final int WINDOW_BYTES = 64 * PAGE_BYTES;

  /** The first byte of a batch that its CRC covers. */
  private static final int CRC_FROM = 21;

  private final DiskFile file;
  private final long sizeBytes;
  private final long offsetLimit;
  private final BitSet badPages;
  private final boolean findsBadPages;
  private final ByteBuffer window;
  private final ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
  private long windowStart;
  private long position;
  private long expectedOffset;
  private String damage = "";

  /**
   * @param offsetLimit the base offset of the next segment, if there is one
   * @param badPages the pages of the file that the disk cannot read, which count as zeros
   * @param findsBadPages whether a failed read adds to them; otherwise it is thrown
   */
  SegmentSalvage(
      DiskFile file,
      long sizeBytes,
      long baseOffset,
      long offsetLimit,
      BitSet badPages,
      boolean findsBadPages) {
    this.file = file;
    this.sizeBytes = sizeBytes;
    this.expectedOffset = baseOffset;
    this.offsetLimit = offsetLimit;
    this.badPages = badPages;
    this.findsBadPages = findsBadPages;
    this.window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, sizeBytes)).limit(0);
  }

  /** The next intact batch; null at the end of the file. */
  @Nullable ByteBuffer next() throws IOException {
    damage = "";
    if (position == sizeBytes) {
      return null;
    }
    String wrong = check();
    if (!wrong.isEmpty()) {
      damage = "position " + position + ": " + wrong;
      position = search();
      if (position == sizeBytes) {
        return null;
      }
    }
    ByteBuffer batch = ByteBuffer.allocate(sizeAt(position));
    copy(position, batch);
    position += batch.capacity();
    expectedOffset = BatchHeader.nextOffset(batch, 0);
    return batch;
  }

  /** The first damage that the last {@link #next()} passed over; empty for none. */
  String damage() {
    return damage;
  }

  private String check() throws IOException {
    int size = sizeAt(position);
    if (size == 0) {
      return "no whole batch begins here";
    }
    long base = BatchHeader.baseOffset(header, 0);
    if (base != expectedOffset) {
      return "the base offset is " + base + ", expected " + expectedOffset;
    }
    return crcMatches(position, size) ? "" : "the CRC-32C does not match the bytes";
  }

  private long search() throws IOException {
    long claimedEnd = position + sizeAt(position);
    if (claimedEnd > position && isLaterBatch(claimedEnd, false)) {
      return claimedEnd;
    }
    for (long at = position; at <= sizeBytes - BatchHeader.SIZE_BYTES; at++) {
      if (isLaterBatch(at, true)) {
        return at;
      }
    }
    return sizeBytes;
  }

  private boolean isLaterBatch(long at, boolean needsSuccessor) throws IOException {
    int size = sizeAt(at);
    long base = BatchHeader.baseOffset(header, 0);
    long next = BatchHeader.nextOffset(header, 0);
    return size > 0
        && base >= expectedOffset
        && next <= offsetLimit
        && (isFollowedBy(at + size, next) || (!needsSuccessor && isJustBehindDamage(base)))
        && crcMatches(at, size);
  }

  /** The base offset is outside the CRC, so something else has to confirm it. */
  private boolean isJustBehindDamage(long base) throws IOException {
    copy(position, header);
    return base == expectedOffset + BatchHeader.lastOffsetDelta(header, 0) + 1;
  }

  private boolean isFollowedBy(long end, long nextOffset) throws IOException {
    if (sizeBytes - end < Long.BYTES) {
      return end == sizeBytes;
    }
    // Past the window, which a search would otherwise fill twice for each candidate.
    ByteBuffer base = ByteBuffer.allocate(Long.BYTES);
    read(base, end);
    return base.getLong(0) == nextOffset;
  }

  /** Reads the header at this position; returns its batch's size, or 0 if it can be none. */
  private int sizeAt(long at) throws IOException {
    if (sizeBytes - at < BatchHeader.SIZE_BYTES) {
      return 0;
    }
    copy(at, header);
    int size = BatchHeader.sizeBytes(header, 0);
    boolean isPlausible =
        BatchHeader.magic(header, 0) == BatchHeader.MAGIC
            && size >= BatchHeader.SIZE_BYTES
            && size <= sizeBytes - at
            && BatchHeader.nextOffset(header, 0) > BatchHeader.baseOffset(header, 0);
    return isPlausible ? size : 0;
  }

  private boolean crcMatches(long at, int size) throws IOException {
    copy(at, header);
    CRC32C crc = new CRC32C();
    long from = at + CRC_FROM;
    while (from < at + size) {
      ByteBuffer part = view(from, at + size - from);
      from += part.remaining();
      crc.update(part);
    }
    return (int) crc.getValue() == BatchHeader.crc(header, 0);
  }

  private void copy(long from, ByteBuffer target) throws IOException {
    target.clear();
    while (target.hasRemaining()) {
      target.put(view(from + target.position(), target.remaining()));
    }
    target.flip();
  }

  /** At least one byte from this position on, and at most so many. */
  private ByteBuffer view(long from, long maxBytes) throws IOException {
    if (from < windowStart || from >= windowStart + window.limit()) {
      windowStart = from;
      read(window.clear().limit((int) Math.min(window.capacity(), sizeBytes - from)), from);
    }
    int at = (int) (from - windowStart);
    return window.slice(at, (int) Math.min(maxBytes, window.limit() - at));
  }

  /** Fills the target page by page, so that one bad sector costs no more than its page. */
  private void read(ByteBuffer target, long from) throws IOException {
    int done = 0;
    while (done < target.limit()) {
      long at = from + done;
      int count = (int) Math.min(target.limit() - done, PAGE_BYTES - at % PAGE_BYTES);
      if (!readPage(target.slice(done, count), at)) {
        target.put(done, new byte[count]);
      }
      done += count;
    }
  }

  private boolean readPage(ByteBuffer target, long at) throws IOException {
    int page = (int) (at / PAGE_BYTES);
    if (badPages.get(page)) {
      return false;
    }
    try {
      file.read(target, at);
    } catch (IOException e) {
      if (!findsBadPages) {
        throw e;
      }
      badPages.set(page);
      return false;
    }
    if (target.hasRemaining()) {
      throw new IOException(LogSalvage.CHANGED);
    }
    return true;
  }
}
