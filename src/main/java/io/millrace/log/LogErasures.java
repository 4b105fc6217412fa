package io.millrace.log;

import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import java.util.List;

/**
 * The erasure markers of a log. A marker is pending from its append until this replica has removed
 * the records that it names.
 *
 * <p>Threading: safe from any thread; does not block.
 */
public interface LogErasures {
  /** The erasures of a log that cannot have any. */
  LogErasures NONE =
      new LogErasures() {
        @Override
        public List<Erasure> pending() {
          return List.of();
        }

        @Override
        public boolean hasPendingAbove(long offset) {
          return false;
        }

        @Override
        public ErasureFilter filter(long endOffset) {
          return ErasureFilter.NONE;
        }

        @Override
        public long pendingBytes() {
          return 0;
        }

        @Override
        public long erasedBelow(long highWatermark) {
          return highWatermark;
        }

        @Override
        public long lastMarkerOffset() {
          return -1;
        }
      };

  /** The pending markers, committed or not, in the order of their offsets. */
  List<Erasure> pending();

  /** Whether a pending marker has a larger offset, and so may erase the record at this one. */
  boolean hasPendingAbove(long offset);

  /** The filter of the pending markers below an offset; the same object until they change. */
  ErasureFilter filter(long endOffset);

  /** An estimate of the memory that the pending markers take. */
  long pendingBytes();

  /** The offset below which all markers are committed, and none is pending. */
  long erasedBelow(long highWatermark);

  /**
   * The offset of the last marker, also if retention has deleted it; -1 if there never was one.
   * After a truncation it may be that of a later record.
   */
  long lastMarkerOffset();
}
