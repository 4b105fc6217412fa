package io.millrace.verticle.shard;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The partitions that retention has to check: those that have changed since their last check, and
 * those whose records have become old enough. The others cost nothing.
 *
 * <p>Threading: the shard's thread.
 */
final class RetentionSchedule {
  private static final long AT_ONCE = Long.MIN_VALUE;

  private final Map<HostedPartition, Entry> entries = new HashMap<>();
  private final NavigableSet<Entry> byTime =
      new TreeSet<>(
          Comparator.<Entry>comparingLong(entry -> entry.dueMs)
              .thenComparingLong(entry -> entry.number));
  private long lastNumber;

  /** Adds a partition until it is closed. */
  void add(HostedPartition hosted) {
    Entry entry = new Entry(hosted);
    entries.put(hosted, entry);
    byTime.add(entry);
    hosted.partition().whenChanged(() -> entry.moveTo(AT_ONCE));
  }

  void remove(HostedPartition hosted) {
    Entry entry = entries.remove(hosted);
    if (entry != null) {
      byTime.remove(entry);
    }
  }

  /** The partitions that are due; each stays so until {@link #onChecked}. */
  List<HostedPartition> due(long wallClockMs) {
    return byTime.stream()
        .takeWhile(entry -> entry.dueMs <= wallClockMs)
        .map(entry -> entry.hosted)
        .toList();
  }

  /** Called right after retention was applied to the partition's log. */
  void onChecked(HostedPartition hosted) {
    Entry entry = entries.get(hosted);
    if (entry != null) {
      entry.moveTo(hosted.partition().log().retentionDueMs());
    }
  }

  private final class Entry {
    private final HostedPartition hosted;
    private final long number = ++lastNumber;
    private long dueMs = AT_ONCE;

    Entry(HostedPartition hosted) {
      this.hosted = hosted;
    }

    void moveTo(long ms) {
      if (dueMs != ms && byTime.remove(this)) {
        dueMs = ms;
        byTime.add(this);
      }
    }
  }
}
