package io.millrace.endpoint.session.tail;

import io.millrace.record.BufferSlice;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The reads of a broadcast that some recipients still lack, oldest first. Owns one reference of
 * each slice. It is full at the size of one message; further records wait in the log.
 *
 * <p>Threading: its loop's event loop.
 */
final class TailBacklog {
  private final int messageMaxBytes;
  private final List<Read> reads = new ArrayList<>();
  private long heldBytes;

  /** The records of one fetch. */
  static final class Read {
    private final RecordSlice slice;
    private final long fromOffset;
    private final int leaderEpoch;
    private final int heldBytes;

    /** The number of recipients for which it is the first that they lack. */
    private int waiting;

    /**
     * @param heldBytes the size of the slice with its hidden batches
     */
    Read(RecordSlice slice, long fromOffset, int leaderEpoch, int heldBytes) {
      this.slice = slice;
      this.fromOffset = fromOffset;
      this.leaderEpoch = leaderEpoch;
      this.heldBytes = heldBytes;
    }

    private boolean continues(Read before) {
      return leaderEpoch == before.leaderEpoch && slice.baseOffset() == before.slice.nextOffset();
    }
  }

  /** A receiver of records; the slice is valid only during the call. */
  interface Receiver {
    void accept(RecordSlice slice, long fromOffset, int leaderEpoch);
  }

  TailBacklog(int messageMaxBytes) {
    this.messageMaxBytes = messageMaxBytes;
  }

  boolean isEmpty() {
    return reads.isEmpty();
  }

  boolean isFull() {
    return heldBytes >= messageMaxBytes;
  }

  /** Adds a read, which is the first that so many recipients lack. */
  void add(Read read, int recipients) {
    read.waiting = recipients;
    reads.add(read);
    heldBytes += read.heldBytes;
  }

  /** Passes on this read and all later ones, joined as far as one message can hold them. */
  void readFrom(Read first, Receiver receiver) throws IOException {
    for (int from = reads.indexOf(first); from < reads.size(); ) {
      Read start = reads.get(from);
      int sizeBytes = start.slice.sizeBytes();
      int end = from + 1;
      while (end < reads.size()
          && reads.get(end).continues(reads.get(end - 1))
          && reads.get(end).slice.sizeBytes() <= messageMaxBytes - sizeBytes) {
        sizeBytes += reads.get(end++).slice.sizeBytes();
      }
      if (end == from + 1) {
        receiver.accept(start.slice, start.fromOffset, start.leaderEpoch);
      } else {
        join(reads.subList(from, end), sizeBytes, receiver);
      }
      from = end;
    }
  }

  private static void join(List<Read> parts, int sizeBytes, Receiver receiver) throws IOException {
    ByteBuf memory = ByteBufAllocator.DEFAULT.directBuffer(sizeBytes);
    try {
      ByteBuffer bytes = memory.nioBuffer(0, sizeBytes);
      long offsetCount = 0;
      for (Read part : parts) {
        part.slice.readFully(bytes.limit(bytes.position() + part.slice.sizeBytes()), 0);
        offsetCount += part.slice.offsetCount();
      }
      Read first = parts.get(0);
      long nextOffset = parts.get(parts.size() - 1).slice.nextOffset();
      receiver.accept(
          BufferSlice.covering(bytes.flip(), first.slice.baseOffset(), nextOffset, offsetCount),
          first.fromOffset,
          first.leaderEpoch);
    } finally {
      memory.release();
    }
  }

  /** Called when so many recipients no longer wait at this read; releases what nobody lacks. */
  void onServed(Read first, int recipients) {
    first.waiting -= recipients;
    while (!reads.isEmpty() && reads.get(0).waiting == 0) {
      releaseOldest();
    }
  }

  void clear() {
    while (!reads.isEmpty()) {
      releaseOldest();
    }
  }

  private void releaseOldest() {
    Read oldest = reads.remove(0);
    heldBytes -= oldest.heldBytes;
    oldest.slice.release();
  }
}
