package io.millrace.log.segment;

import java.io.IOException;

/** The exit through which all records leave a log, except those that compaction removes. */
@FunctionalInterface
public interface SegmentExit {
  /** Keeps nothing. */
  SegmentExit NONE = departure -> {};

  /**
   * Takes the pieces that are to be kept, in their order and durably; the log then deletes the
   * others. Blocking.
   *
   * @throws IOException if they must be kept and cannot be; then the log deletes nothing
   */
  void dispose(Departure departure) throws IOException;
}
