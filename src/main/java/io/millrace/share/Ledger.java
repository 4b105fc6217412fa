package io.millrace.share;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.SharePage;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;

/**
 * The lasting figures of a queue's partition beside its progress. They are stored as one page: 8
 * bytes each, big-endian, in the order of {@link Figure}. Figures that a page lacks are 0, so new
 * ones go to the end.
 */
final class Ledger {
  enum Figure {
    /** The first dead letter that can be delivered again; {@link Runs#NONE} if there is none. */
    FIRST_DEAD_OFFSET,
    LAST_DEATH_MS,
    /** The number of dead letters that are not remembered. */
    FORGOTTEN,
    /** The offset below which it is no longer known whether a dead letter was settled. */
    FORGOTTEN_END_OFFSET,
    /** The offset from which no dead letter was ever settled. */
    SETTLED_END_OFFSET,
    /** The number of unfinished offsets that the log has removed. */
    REMOVED,
    LAST_REMOVAL_MS,
    /** The number of the topic's partitions; 0 until the queue has key order. */
    PARTITION_COUNT,
    /** The offset below which records may have been written when there were fewer partitions. */
    MOVED_KEYS_END_OFFSET,
    /**
     * The end of the offsets, from FORGOTTEN_END_OFFSET on, whose forgotten dead letters were never
     * settled.
     */
    UNSETTLED_END_OFFSET,
    /** The number of dead letters that were delivered again. */
    REDELIVERED,
    /** The offset below which dead letters may have been requeued without a claim. */
    UNCLAIMED_END_OFFSET
  }

  private final Map<Figure, Long> figures = new EnumMap<>(Figure.class);
  private boolean isChanged;

  /**
   * @param earlier the queue's progress from before it had a ledger
   */
  Ledger(ShareProgress earlier) {
    figures.put(Figure.FIRST_DEAD_OFFSET, Runs.NONE);
    figures.put(Figure.FORGOTTEN, earlier.deadLetters());
    figures.put(Figure.UNSETTLED_END_OFFSET, earlier.deadLetters() > 0 ? earlier.endOffset() : 0);
  }

  void load(OpaqueBytes stored) {
    ByteBuffer in = ByteBuffer.wrap(stored.array());
    for (Figure figure : Figure.values()) {
      figures.put(figure, in.remaining() < Long.BYTES ? 0 : in.getLong());
    }
  }

  long get(Figure figure) {
    return figures.getOrDefault(figure, 0L);
  }

  void set(Figure figure, long value) {
    isChanged |= get(figure) != value;
    figures.put(figure, value);
  }

  void add(Figure figure, long count) {
    set(figure, get(figure) + count);
  }

  void raise(Figure figure, long value) {
    set(figure, Math.max(get(figure), value));
  }

  boolean isChanged() {
    return isChanged;
  }

  /** The page to store. */
  SharePage take() {
    isChanged = false;
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES * Figure.values().length);
    for (Figure figure : Figure.values()) {
      out.putLong(get(figure));
    }
    return new SharePage(SharePage.LEDGER, OpaqueBytes.of(out.array()));
  }
}
