package io.millrace.log.segment;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Copies of the newest small batches of several logs, in a ring in which each overwrites the
 * oldest. An address counts all bytes that were ever added, so it is never used twice. Each copy
 * names the one before it in its log:
 *
 * <pre>
 *  byte  size  field
 *     0     8  address of the copy of the batch before, or {@link #NONE}
 *     8     4  position of the batch in its file
 *    12     4  n, size of the batch
 *    16     n  the batch
 * </pre>
 *
 * <p>Threading: thread-safe.
 */
final class TailRing {
  static final long NONE = -1;

  private static final int HEADER_BYTES = 16;

  private final int capacityBytes;
  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private long nextAddress;

  TailRing(int capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /**
   * Copies the remaining bytes of a batch.
   *
   * @param before the address of the batch that ends at this position of the same file, or NONE
   * @return its address; NONE if it does not fit
   */
  synchronized long add(long before, int position, ByteBuffer batch) {
    int size = batch.remaining();
    if (size > capacityBytes - HEADER_BYTES) {
      return NONE;
    }
    int at = (int) (nextAddress % capacityBytes);
    if (HEADER_BYTES + size > capacityBytes - at) {
      nextAddress += capacityBytes - at; // A copy is in one piece.
      at = 0;
    }
    growTo(at + HEADER_BYTES + size);
    bytes.putLong(at, before).putInt(at + 8, position).putInt(at + 12, size);
    bytes.put(at + HEADER_BYTES, batch, batch.position(), size);
    long address = nextAddress;
    nextAddress += HEADER_BYTES + size;
    return address;
  }

  /** A node with many processors has many rings, so each takes its memory only as it fills. */
  private void growTo(int end) {
    if (end > bytes.capacity()) {
      bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), Math.min(capacityBytes, end + end / 2)));
    }
  }

  /**
   * Fills the target with the bytes of a file from a position on, without moving the target's
   * position.
   *
   * @param newest the address of a batch of that file that ends at or after those bytes
   * @return false if some of them are not here, and the target's bytes are undefined
   */
  synchronized boolean read(long newest, int position, ByteBuffer target) {
    int end = position + target.remaining();
    long address = newest;
    while (address != NONE && nextAddress - address <= capacityBytes) {
      int at = (int) (address % capacityBytes);
      int batchPosition = bytes.getInt(at + 8);
      int from = Math.max(position, batchPosition);
      int count = Math.min(end, batchPosition + bytes.getInt(at + 12)) - from;
      if (count > 0) {
        int source = at + HEADER_BYTES + from - batchPosition;
        target.put(target.position() + from - position, bytes, source, count);
      }
      if (batchPosition <= position) {
        return true;
      }
      address = bytes.getLong(at);
    }
    return false;
  }
}
