package io.millrace.share;

import io.millrace.model.share.Run;
import java.util.Map;
import java.util.TreeMap;

/**
 * The texts that workers gave for records that have failed. They are in memory only, and those
 * beyond the limit are left out.
 */
final class FailureReasons {
  private static final long MAX_BYTES = 4 << 20;
  private static final int ENTRY_BYTES = 100;

  private final TreeMap<Long, String> byOffset = new TreeMap<>();
  private long sizeBytes;

  void put(Run run, String reason) {
    remove(run);
    for (long offset = run.firstOffset();
        offset <= run.lastOffset() && !reason.isEmpty() && sizeBytes < MAX_BYTES;
        offset++) {
      byOffset.put(offset, reason);
      sizeBytes += sizeOf(reason);
    }
  }

  /** The text of a record; empty if it has none. */
  String of(long offset) {
    return byOffset.getOrDefault(offset, "");
  }

  void remove(Run run) {
    Map<Long, String> ended = in(run);
    ended.values().forEach(reason -> sizeBytes -= sizeOf(reason));
    ended.clear();
  }

  /** Forgets the lowest offsets, until the others have this size. */
  void shrinkTo(long maxBytes) {
    while (sizeBytes > maxBytes) {
      sizeBytes -= sizeOf(byOffset.pollFirstEntry().getValue());
    }
  }

  /** The texts of these records, by offset. */
  Map<Long, String> in(Run run) {
    return byOffset.subMap(run.firstOffset(), true, run.lastOffset(), true);
  }

  /** An estimate of their heap. */
  long sizeBytes() {
    return sizeBytes;
  }

  private static long sizeOf(String reason) {
    return ENTRY_BYTES + (long) Character.BYTES * reason.length();
  }
}
