package io.millrace.partition;

import io.millrace.model.Isolation;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The waiting fetches of a partition's consumers. Those of {@link Isolation#COMMITTED} readers get
 * the bytes that the last stable offset passes: when a transaction ends, these are all of its
 * records and what others wrote meanwhile, not only its marker.
 *
 * <p>Threading: the partition's owner thread.
 */
final class ConsumerFetches {
  private final WaitingFetches uncommitted = new WaitingFetches();
  private final WaitingFetches committed = new WaitingFetches();
  private @Nullable Set<SessionWatch<?>.Place> sessions;
  private long logStartOffset;
  private long stableOffset;
  private long undecidedBytes; // Between the last stable offset and the high watermark.

  WaitingFetches of(Isolation isolation) {
    return isolation == Isolation.COMMITTED ? committed : uncommitted;
  }

  void add(SessionWatch<?>.Place place) {
    if (sessions == null) {
      sessions = new LinkedHashSet<>(2);
    }
    sessions.add(place);
  }

  void remove(SessionWatch<?>.Place place) {
    if (sessions != null && sessions.remove(place) && sessions.isEmpty()) {
      sessions = null;
    }
  }

  /**
   * Called when the high watermark has moved.
   *
   * @param bytes the size of the batches that it has passed, at least 1
   */
  void onCommitted(long bytes, long highWatermark, long lastStableOffset) {
    uncommitted.onCommitted(bytes);
    undecidedBytes += bytes;
    long readable = 0;
    if (lastStableOffset > stableOffset) {
      long decided = decidedBytes(highWatermark, lastStableOffset);
      undecidedBytes -= decided;
      stableOffset = lastStableOffset;
      readable = Math.max(1, decided);
      committed.onCommitted(readable);
    }
    if (sessions != null) {
      for (SessionWatch<?>.Place place : sessions) {
        place.onCommitted(bytes, readable);
      }
    }
  }

  /** Estimated from the offsets while another transaction is still undecided. */
  private long decidedBytes(long highWatermark, long lastStableOffset) {
    if (lastStableOffset >= highWatermark) {
      return undecidedBytes;
    }
    double share = (double) (lastStableOffset - stableOffset) / (highWatermark - stableOffset);
    return (long) (undecidedBytes * share);
  }

  /** Called when the log start may have moved. */
  void onLogStart(long offset) {
    if (offset != logStartOffset) {
      logStartOffset = offset;
      onChanged();
    }
  }

  /** Makes the next fetch of each session read the partition, though it has no new records. */
  void onChanged() {
    if (sessions != null) {
      sessions.forEach(place -> place.onChanged());
    }
  }

  /** Wakes all, as after a change of the leader, whose high watermark may be lower. */
  void fireAll() {
    stableOffset = 0;
    undecidedBytes = 0;
    wakeAll();
  }

  /** Wakes all, since their reads may have another result now. */
  void wakeAll() {
    uncommitted.fireAll();
    committed.fireAll();
    if (sessions != null) {
      sessions.forEach(place -> place.onLost());
    }
  }
}
