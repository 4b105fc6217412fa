package io.millrace.log.directory;

import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The sizes of a node's logs, and the peak of their sum in the recent past.
 *
 * <p>Threading: safe from any thread; nothing blocks.
 */
final class LogSizes {
  private static final long DAY_MS = 86_400_000;
  private static final int STEPS = 96;

  record Peak(long bytes, long timeMs) {}

  private final Map<PartitionId, Long> sizes = new HashMap<>();
  private final NavigableMap<Long, Long> peaksByStep = new TreeMap<>();
  private final long stepMs;
  private long totalBytes;

  /** A peak counts for a day, or for as long as the trash keeps records if that is longer. */
  LogSizes(long keepMs) {
    this.stepMs = Math.max(DAY_MS, keepMs) / STEPS;
  }

  synchronized void set(PartitionId id, long bytes, long nowMs) {
    long before = totalBytes;
    totalBytes += bytes - of(id);
    if (bytes == 0) {
      sizes.remove(id);
    } else {
      sizes.put(id, bytes);
    }
    if (totalBytes < before) {
      note(new Peak(before, nowMs), nowMs);
    }
  }

  synchronized long of(PartitionId id) {
    return sizes.getOrDefault(id, 0L);
  }

  synchronized long totalBytes() {
    return totalBytes;
  }

  /**
   * Adds a sum that the logs had. Sums from before the clock was set back count as present ones.
   */
  synchronized void note(Peak peak, long nowMs) {
    long step = nowMs / stepMs;
    peaksByStep.merge(peak.timeMs() / stepMs, peak.bytes(), Math::max);
    while (peaksByStep.lastKey() > step) {
      peaksByStep.merge(step, peaksByStep.pollLastEntry().getValue(), Math::max);
    }
    peaksByStep.headMap(step - STEPS).clear();
  }

  synchronized Peak peak(long nowMs) {
    note(new Peak(totalBytes, nowMs), nowMs);
    Map.Entry<Long, Long> highest =
        Collections.max(peaksByStep.descendingMap().entrySet(), Map.Entry.comparingByValue());
    return new Peak(highest.getValue(), highest.getKey() * stepMs);
  }
}
