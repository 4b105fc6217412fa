package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A reader of a segment's batches by their {@link BatchAddress}, which verifies them as {@link
 * BatchScanner} does. A mismatch is not reported as damage, because the address may be wrong.
 *
 * <p>Threading: the pool thread that has opened it; blocking.
 */
public final class SegmentBatches implements Closeable {
  /** A little more than the default of max.message.bytes. */
  private static final int WINDOW_BYTES = 1_040 << 10;

  /** A read of this size costs no more than that of a header, and has all of a small batch. */
  private static final int MIN_READ_BYTES = 512;

  private static final int MAX_GUESSED_BYTES = 32 << 10;

  /** Most records are only passed over, so they are not copied to the heap. */
  private static final ThreadLocal<ByteBuffer> WINDOWS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(WINDOW_BYTES));

  private final SegmentView view;
  private final DiskFile file;
  private ByteBuffer window = WINDOWS.get().limit(0);
  private int windowStart;
  private int position;
  private int readAheadBytes = MIN_READ_BYTES;

  /** Batches tend to be equally large, so one read usually gets the next with its header. */
  private int expectedBytes;

  SegmentBatches(SegmentView view) throws IOException {
    this.view = view;
    this.file = view.log().acquire();
  }

  /** The address of the batch with an offset of this segment. */
  public long find(long offset) throws IOException {
    BatchFinder.Found found = BatchFinder.find(view, file, offset);
    BatchPosition batch = found.place().orElseThrow(() -> new IOException(found.damage()));
    return BatchAddress.of(batch.offset() - view.baseOffset(), batch.position());
  }

  /** Sets the size of the following reads from the file; 0 for about one batch. */
  public void readAhead(int bytes) {
    readAheadBytes = Math.max(MIN_READ_BYTES, Math.min(bytes, WINDOW_BYTES));
  }

  /** Reads the header of a batch, which is only a hint until {@link #load} has returned. */
  public void moveTo(long address) throws IOException {
    position = BatchAddress.position(address);
    long baseOffset = view.baseOffset() + BatchAddress.relativeOffset(address);
    fill(BatchHeader.SIZE_BYTES);
    if (BatchHeader.magic(window, at()) != BatchHeader.MAGIC
        || BatchHeader.baseOffset(window, at()) != baseOffset
        || BatchHeader.leaderEpoch(window, at()) != view.epochs().at(baseOffset)
        || nextOffset() <= baseOffset
        || sizeBytes() < BatchHeader.SIZE_BYTES) {
      throw mismatch("no batch with offset " + baseOffset);
    }
  }

  /** Reads the whole batch, and verifies its CRC. */
  public void load() throws IOException {
    fill(sizeBytes());
    if (!BatchHeader.crcMatches(window, at())) {
      throw mismatch("a CRC-32C mismatch");
    }
    expectedBytes = Math.min(sizeBytes() + MIN_READ_BYTES, MAX_GUESSED_BYTES);
  }

  private void fill(int count) throws IOException {
    if (position < 0 || count > view.sizeBytes() - position) {
      throw mismatch("fewer than " + count + " bytes");
    } else if (position >= windowStart && at() + count <= window.limit()) {
      return;
    } else if (count > window.capacity()) {
      // A corrupt length must not become the size of an allocation.
      long baseOffset = BatchHeader.baseOffset(window, at());
      if (BatchScanner.checking(file, position, (long) position + count, baseOffset).next()
          != BatchScanner.Step.BATCH) {
        throw mismatch("a corrupt batch");
      }
      window = ByteBuffer.allocate(count);
    }
    windowStart = position;
    int wanted = Math.max(count, Math.max(readAheadBytes, expectedBytes));
    window.clear().limit(Math.min(wanted, view.sizeBytes() - position));
    int read = file.read(window, position);
    window.flip();
    if (read < count) {
      throw mismatch("only " + read + " bytes");
    }
  }

  private IOException mismatch(String found) {
    return new IOException(view.log().path() + " has " + found + " at position " + position);
  }

  /** The buffer with the batch, which begins at {@link #at}; valid until the next read. */
  public ByteBuffer buffer() {
    return window;
  }

  public int at() {
    return position - windowStart;
  }

  public int sizeBytes() {
    return BatchHeader.sizeBytes(window, at());
  }

  public long nextOffset() {
    return BatchHeader.nextOffset(window, at());
  }

  public long nextAddress() {
    return BatchAddress.of(nextOffset() - view.baseOffset(), position + sizeBytes());
  }

  /** Whether the batch belongs to a transaction that was aborted when the snapshot was taken. */
  public boolean isAborted() throws IOException {
    return BatchHeader.isTransactional(window, at())
        && new AbortedBatchFilter(
                view.aborted().in(BatchHeader.baseOffset(window, at()), nextOffset()))
            .isAborted(BatchHeader.producerId(window, at()), nextOffset(), true, false);
  }

  @Override
  public void close() {
    view.log().release();
  }
}
