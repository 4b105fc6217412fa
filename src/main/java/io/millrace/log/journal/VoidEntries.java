package io.millrace.log.journal;

import io.millrace.log.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * The part of a journal's file that may still have entries of earlier generations. They may be the
 * last copies of removed records, so they are erased unless new blocks overwrite them soon.
 *
 * <p>Threading: under the monitor of {@link Generations}; {@link #isDue} from any thread.
 */
final class VoidEntries {
  private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Each step is synced, or the journal's next fsync would wait for all of them. */
  private static final int STEP_BYTES = 256 << 10;

  /** More is not overwritten but cut off, with the next release of its file. */
  private static final int MAX_OVERWRITTEN_BYTES = 16 << 20;

  private volatile int end;
  private int keptBytes = Integer.MAX_VALUE;
  private volatile long dueNanos;

  /** Notes that a generation whose blocks end at this position is void. */
  void add(int position, long nowNanos) {
    keptBytes = isDue(nowNanos) && isLarge() ? position : Integer.MAX_VALUE;
    if (position >= end && position > JournalFormat.PAGE_BYTES) {
      dueNanos = nowNanos + KEEP_NANOS;
      end = position;
    }
  }

  /** The part of the file that its next generation may reuse. */
  int keptBytes() {
    return keptBytes;
  }

  /** Notes that the file has a new generation of this size. */
  void onReused(int sizeBytes) {
    end = Math.min(end, Math.min(sizeBytes, keptBytes));
  }

  /** The end of what earlier generations have written. */
  int end() {
    return end;
  }

  boolean isLarge() {
    return end > MAX_OVERWRITTEN_BYTES;
  }

  boolean isDue(long nowNanos) {
    return end > 0 && nowNanos - dueNanos >= 0;
  }

  void forget() {
    end = 0;
  }

  /**
   * Overwrites them with zeros, from their end back to the blocks that count.
   *
   * @param liveEnd the position of the next block
   */
  void erase(DiskFile file, WalThreads threads, IntSupplier liveEnd) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(STEP_BYTES);
    for (long left = Math.min(end, file.size()); left > liveEnd.getAsInt(); left -= STEP_BYTES) {
      int to = (int) left;
      threads.betweenBlocks(
          () -> {
            int from = Math.max(liveEnd.getAsInt(), to - STEP_BYTES);
            file.write(zeros.clear().limit(Math.max(0, to - from)), from);
            return from;
          });
      file.sync();
    }
  }
}
