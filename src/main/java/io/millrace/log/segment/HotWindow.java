package io.millrace.log.segment;

import io.millrace.model.TimeSource;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The positions of batches that this process appended near the end of the log, so that a reader at
 * the end needs no index and no scan. The newest batches are all remembered, of older ones about
 * one in {@value #SPARSE_BYTES} bytes. {@link HotMemory} decides what is hot, over all logs of the
 * node. Data also cools within a minute: the page cache may have dropped it by then, and what comes
 * from the disk must be checked.
 *
 * <p>Positions are counted in the bytes of the whole log, over all its segments ({@link
 * Segment#windowBase}). Invariant: offsets, positions and clocks strictly increase.
 *
 * <p>Threading: the log's owner thread.
 */
final class HotWindow {
  private static final int SPARSE_BYTES = 32 * 1024;
  private static final int RECENT = 64;
  private static final int NEWEST = 4;
  private static final int INITIAL_CAPACITY = 4 * RECENT;
  private static final long HOT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The data from a position on, of which none was appended before a time. */
  private record Generation(long position, long sinceNanos) {
    Generation truncatedTo(long end) {
      return new Generation(Math.min(position, end), sinceNanos);
    }
  }

  private final HotMemory memory;
  private final TimeSource time;
  private final LogTail tail;
  private Generation young;
  private Generation old;
  private long end;
  private long[] offsets = new long[0];
  private long[] positions = new long[0];
  private long[] clocks = new long[0];
  private int count;
  private int recent;

  HotWindow(HotMemory memory, TimeSource time, long end) {
    this.time = time;
    this.young = new Generation(end, time.monotonicNanos());
    this.old = young;
    this.memory = memory;
    this.tail = new LogTail(memory.nextRing());
    this.end = end;
  }

  LogTail tail() {
    return tail;
  }

  /** Adds an appended batch that begins at {@code position}. */
  void appended(long baseOffset, long position, int sizeBytes, long nowNanos) {
    if (position < end || (count > 0 && offsets[count - 1] >= baseOffset)) {
      throw new IllegalStateException(
          "offset " + baseOffset + " at byte " + position + ", the log ends at byte " + end);
    }
    end = position + sizeBytes;
    if (memory.isDisabled()) {
      return;
    }
    if (nowNanos - young.sinceNanos() >= HOT_NANOS / 2) {
      old = young;
      young = new Generation(position, nowNanos);
    }
    if (recent == 2 * RECENT) {
      thinOutRecent();
    }
    if (count == offsets.length) {
      makeRoom();
    }
    offsets[count] = baseOffset;
    positions[count] = position;
    clocks[count] = memory.appended(sizeBytes);
    count++;
    recent++;
  }

  private void thinOutRecent() {
    int from = count - recent;
    int to = from;
    long lastKept = from == 0 ? Long.MIN_VALUE / 2 : positions[from - 1];
    for (int i = from; i < count - RECENT; i++) {
      if (positions[i] - lastKept >= SPARSE_BYTES) {
        lastKept = positions[i];
        offsets[to] = offsets[i];
        positions[to] = positions[i];
        clocks[to] = clocks[i];
        to++;
      }
    }
    System.arraycopy(offsets, count - RECENT, offsets, to, RECENT);
    System.arraycopy(positions, count - RECENT, positions, to, RECENT);
    System.arraycopy(clocks, count - RECENT, clocks, to, RECENT);
    count = to + RECENT;
    recent = RECENT;
  }

  private void makeRoom() {
    int cold = Math.max(0, floor(clocks, memory.hotFrom(), count));
    System.arraycopy(offsets, cold, offsets, 0, count - cold);
    System.arraycopy(positions, cold, positions, 0, count - cold);
    System.arraycopy(clocks, cold, clocks, 0, count - cold);
    count -= cold;
    recent = Math.min(recent, count);
    if (count > offsets.length * 3 / 4 || offsets.length == 0) {
      int capacity = Math.max(INITIAL_CAPACITY, offsets.length * 2);
      offsets = Arrays.copyOf(offsets, capacity);
      positions = Arrays.copyOf(positions, capacity);
      clocks = Arrays.copyOf(clocks, capacity);
    }
  }

  /** Whether the byte at this position is hot, judged by the remembered position before it. */
  boolean isHot(long position) {
    int place = floor(positions, position, count);
    Generation generation = position >= young.position() ? young : old;
    return place >= 0
        && clocks[place] >= memory.hotFrom()
        && position >= generation.position()
        && time.monotonicNanos() - generation.sinceNanos() < HOT_NANOS;
  }

  /**
   * The index of the last remembered batch whose offset is not above this one, -1 if there is none.
   */
  int floor(long offset) {
    return floor(offsets, offset, count);
  }

  /**
   * The index of the last remembered batch with neither a larger offset nor a larger position, -1
   * if there is none.
   */
  int floor(long offset, long position) {
    return Math.min(floor(offsets, offset, count), floor(positions, position, count));
  }

  private static int floor(long[] values, long value, int count) {
    // Readers at the end find their place in memory that was just written.
    for (int i = count - 1; i >= Math.max(0, count - NEWEST); i--) {
      if (values[i] <= value) {
        return i;
      }
    }
    int found = Arrays.binarySearch(values, 0, count, value);
    return found >= 0 ? found : -found - 2;
  }

  long offsetAt(int place) {
    return offsets[place];
  }

  long positionAt(int place) {
    return positions[place];
  }

  /** Removes all batches at or past the offset, after the log was truncated to this byte. */
  void truncateTo(long offset, long newEnd) {
    count = floor(offsets, offset - 1, count) + 1;
    recent = Math.min(recent, count);
    end = newEnd;
    tail.clear();
    young = young.truncatedTo(newEnd);
    old = old.truncatedTo(newEnd);
  }

  /** The number of remembered positions, for tests. */
  int size() {
    return count;
  }
}
