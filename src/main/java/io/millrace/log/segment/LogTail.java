package io.millrace.log.segment;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The newest small batches of a log as copies in a {@link TailRing}, which spare its readers and
 * the journal a system call for each partition. Apart from the smallest, batches are copied only
 * while somebody reads close to the end.
 *
 * <p>Threading: the log's owner thread.
 */
final class LogTail {
  /** Larger batches are sent from the file without a copy. */
  private static final int SMALL_BYTES = 16 * 1024;

  /** Up to this size, a copy costs far less than the journal's read of the file. */
  private static final int ALWAYS_COPIED_BYTES = 2 * 1024;

  private static final int CLOSE_BYTES = 64 * 1024;

  private final TailRing ring;
  private long newest = TailRing.NONE;
  private @Nullable Segment copied;
  private int copiedEnd;
  private int bytesSinceRead = CLOSE_BYTES;

  /** The copies of a file's batches up to some position; for any thread. */
  record Copies(TailRing ring, long newest) {
    /** See {@link TailRing#read}. */
    boolean read(int position, ByteBuffer target) {
      return ring.read(newest, position, target);
    }
  }

  LogTail(TailRing ring) {
    this.ring = ring;
  }

  /** Called with each batch that was written at this position of a segment. */
  void appended(Segment segment, int position, ByteBuffer batch) {
    if (batch.remaining() > (bytesSinceRead < CLOSE_BYTES ? SMALL_BYTES : ALWAYS_COPIED_BYTES)) {
      clear();
      return;
    }
    newest = ring.add(endsAt(segment, position) ? newest : TailRing.NONE, position, batch);
    copied = segment;
    copiedEnd = position + batch.remaining();
    bytesSinceRead = Math.min(CLOSE_BYTES, bytesSinceRead + batch.remaining());
  }

  /** Notes a read of a segment from this position on; null if it has to use the file. */
  @Nullable Copies onRead(Segment segment, int position) {
    if (segment.sizeBytes() - position > CLOSE_BYTES) {
      return null;
    }
    bytesSinceRead = 0;
    return copiesOf(segment);
  }

  /** The copies up to the end of a segment; null if there are none. */
  @Nullable Copies copiesOf(Segment segment) {
    return endsAt(segment, segment.sizeBytes()) ? new Copies(ring, newest) : null;
  }

  private boolean endsAt(Segment segment, int position) {
    return segment == copied && position == copiedEnd;
  }

  /** Forgets the copies, as a truncation must. */
  void clear() {
    copied = null;
  }
}
