package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A scan of the batches in a part of a segment's file, in steps of at most 1 MiB. A batch is
 * accepted only if its base offset follows the previous batch (that of the first one is given), its
 * leader epoch matches the epoch table, and, on request, its CRC is right. So any wrong bit is
 * detected: base offset and epoch are not covered by the CRC.
 *
 * <p>Threading: one thread. Blocking.
 */
final class BatchScanner {
  static final int MAX_STEP_BYTES = 1 << 20;

  private static final int CRC_STEP_BYTES = 256 * 1024;
  private static final int FETCH_STEP_BYTES = 64 * 1024;
  private static final int HEADER_STEP_BYTES = 4 * 1024;

  /** A scan of headers reads through batches up to this size, and jumps over larger ones. */
  private static final int SMALL_BATCH_BYTES = 1024;

  /** The result of {@link #next()}. */
  enum Step {
    BATCH,
    END,
    DAMAGE
  }

  private final DiskFile file;
  private final long end;
  private final boolean checkCrc;
  private final ByteBuffer header = ByteBuffer.allocate(TransactionMarker.MAX_BATCH_BYTES);
  private final ByteBuffer window;
  private final CRC32C crc = new CRC32C();
  private EpochTable epochs = EpochTable.EMPTY;
  private boolean checkEpochs;

  /** The position up to which the caller will probably scan. */
  private long wantedEnd;

  /** The position up to which a read may fill the window with bytes that are not needed yet. */
  private long readAheadEnd;

  private long windowStart;
  private long position;
  private int sizeBytes;
  private long expectedOffset;
  private String damage = "";
  private boolean incomplete;

  private BatchScanner(
      DiskFile file, long from, long end, long expectedOffset, boolean checkCrc, int step) {
    this.file = file;
    this.position = from;
    this.end = end;
    this.wantedEnd = end;
    this.expectedOffset = expectedOffset;
    this.checkCrc = checkCrc;
    this.window =
        ByteBuffer.allocate((int) Math.max(BatchHeader.SIZE_BYTES, Math.min(step, end - from)));
    this.window.limit(0);
  }

  /** Creates a scan that verifies the CRC of every batch. */
  static BatchScanner checking(DiskFile file, long from, long end, long expectedOffset) {
    return new BatchScanner(file, from, end, expectedOffset, true, CRC_STEP_BYTES);
  }

  /** The same for a reader of only about so many bytes, which bound its read-ahead. */
  static BatchScanner checking(
      DiskFile file, long from, long end, long expectedOffset, int wantedBytes) {
    BatchScanner scanner =
        new BatchScanner(file, from, end, expectedOffset, true, FETCH_STEP_BYTES);
    scanner.wantedEnd = Math.min(end, from + wantedBytes);
    return scanner;
  }

  /** Creates a scan that reads headers only; its results are hints until the CRC is verified. */
  static BatchScanner headersOnly(DiskFile file, long from, long end, long expectedOffset) {
    return new BatchScanner(file, from, end, expectedOffset, false, HEADER_STEP_BYTES);
  }

  /** Compares the batches' epochs with this table as well. */
  BatchScanner withEpochs(EpochTable table) {
    epochs = table;
    checkEpochs = true;
    return this;
  }

  /** Moves to the next batch. After END or DAMAGE the position is where the scan stopped. */
  Step next() throws IOException {
    return nextWithin(Long.MAX_VALUE);
  }

  /** The same, but ends before a batch above this size, of which it reads only the header. */
  Step nextWithin(long maxBytes) throws IOException {
    position += sizeBytes;
    sizeBytes = 0;
    if (position >= end) {
      return Step.END;
    }
    if (end - position < BatchHeader.SIZE_BYTES) {
      incomplete = true;
      return damaged("only " + (end - position) + " bytes of a batch header are left");
    }
    fill(position, BatchHeader.SIZE_BYTES);
    header.clear().limit(BatchHeader.SIZE_BYTES);
    header.put(0, window, (int) (position - windowStart), BatchHeader.SIZE_BYTES);
    String wrong = headerError();
    if (!wrong.isEmpty()) {
      return damaged(wrong);
    }
    int size = BatchHeader.sizeBytes(header, 0);
    if (size > maxBytes) {
      return Step.END;
    }
    planReadAhead(size);
    if (checkCrc && !crcMatches(size)) {
      return damaged("CRC-32C mismatch");
    }
    if (checkCrc && BatchHeader.isControl(header, 0) && size <= header.capacity()) {
      fill(position, size);
      header.clear().put(0, window, (int) (position - windowStart), size).limit(size);
    }
    sizeBytes = size;
    expectedOffset = BatchHeader.nextOffset(header, 0);
    return Step.BATCH;
  }

  /** Expects more batches of this size, as many as the caller wants, and then a header. */
  private void planReadAhead(int size) {
    if (checkCrc) {
      // A caller that has passed its estimate may go much further.
      long batches = Math.max(1, ((position > wantedEnd ? end : wantedEnd) - position) / size);
      readAheadEnd = position + batches * size + BatchHeader.SIZE_BYTES;
    } else {
      readAheadEnd = size <= SMALL_BATCH_BYTES ? end : 0;
    }
  }

  private String headerError() {
    int size = BatchHeader.sizeBytes(header, 0);
    long base = BatchHeader.baseOffset(header, 0);
    if (BatchHeader.magic(header, 0) != BatchHeader.MAGIC) {
      return "magic " + BatchHeader.magic(header, 0) + ", expected " + BatchHeader.MAGIC;
    }
    if (size < BatchHeader.SIZE_BYTES || size > end - position) {
      incomplete = size > end - position;
      return "size " + size + ", expected 61 to " + (end - position);
    }
    if (base != expectedOffset) {
      return "base offset " + base + ", expected " + expectedOffset;
    }
    if (BatchHeader.lastOffsetDelta(header, 0) < 0) {
      return "invalid last offset delta " + BatchHeader.lastOffsetDelta(header, 0);
    }
    int epoch = BatchHeader.leaderEpoch(header, 0);
    if (checkEpochs && epoch != epochs.at(base)) {
      return epochs.mismatch(epoch, base);
    }
    return "";
  }

  private Step damaged(String what) {
    damage = "batch at position " + position + ", offset " + expectedOffset + ": " + what;
    return Step.DAMAGE;
  }

  private boolean crcMatches(int size) throws IOException {
    crc.reset();
    long at = position + BatchHeader.LENGTH_PREFIX_BYTES + 9; // The attributes: byte 21.
    long batchEnd = position + size;
    while (at < batchEnd) {
      fill(at, 1);
      int from = (int) (at - windowStart);
      int count = (int) Math.min(window.limit() - from, batchEnd - at);
      crc.update(window.array(), window.arrayOffset() + from, count);
      at += count;
    }
    return (int) crc.getValue() == BatchHeader.crc(header, 0);
  }

  /** Fills the window with {@code count} bytes from {@code from} on. */
  private void fill(long from, int count) throws IOException {
    if (from >= windowStart && from + count <= windowStart + window.limit()) {
      return;
    }
    long until = Math.min(end, Math.max(from + count, readAheadEnd));
    window.clear().limit((int) Math.min(window.capacity(), until - from));
    int read = file.read(window, from);
    window.flip();
    windowStart = from;
    if (read < count) {
      throw new IOException("the file ends at " + (from + read) + ", expected " + end + " bytes");
    }
  }

  /**
   * The header of the batch that {@link #next()} found, at position 0; in a scan that verifies CRCs
   * the whole batch, if it is a transaction's marker.
   */
  ByteBuffer header() {
    return header;
  }

  /** The position of that batch, or where the scan stopped. */
  long position() {
    return position;
  }

  int sizeBytes() {
    return sizeBytes;
  }

  /** The position of the next batch. */
  long endPosition() {
    return position + sizeBytes;
  }

  /** The offset that the next batch must have. */
  long expectedOffset() {
    return expectedOffset;
  }

  /** Whether, after DAMAGE, the file ends within the batch, as after an interrupted write. */
  boolean isIncomplete() {
    return incomplete;
  }

  /** The description of the damage, after DAMAGE. */
  String damage() {
    return damage;
  }
}
