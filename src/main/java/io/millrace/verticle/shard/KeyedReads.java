package io.millrace.verticle.shard;

import io.millrace.bus.request.FetchRequest;
import io.millrace.log.LogTask;
import io.millrace.log.history.KeyHistoryIndex;
import io.millrace.log.history.KeyedRead;
import io.millrace.log.segment.SegmentSnapshot;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.keys.KeyHint;
import io.millrace.partition.Partition;
import io.millrace.record.ReadResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The entries of a read request that key history indexes can serve, which are read in one task.
 *
 * <p>Threading: filled on the shard's thread, then run on the read pool.
 */
final class KeyedReads implements LogTask<Map<Integer, ReadResult>> {
  /** The most segments that one read passes. */
  private static final int MAX_SEGMENTS = 64;

  private final KeyedRead.Budget budget;
  private final List<Planned> planned = new ArrayList<>();

  /**
   * @param offsets the result without records
   */
  private record Planned(int position, ReadResult offsets, KeyedRead read) {}

  /** Half of the reply is left for the batch that exceeds the budget, and for other shards. */
  KeyedReads(int maxBytes) {
    this.budget = new KeyedRead.Budget(maxBytes / 2);
  }

  /**
   * Plans the read of an entry, unless it is left to an ordinary one, as all errors are.
   *
   * @param offsets the result of reading no bytes for it
   */
  void add(int position, FetchRequest.Entry entry, HostedPartition hosted, ReadResult offsets) {
    KeyHint hint = entry.hint().orElseThrow();
    KeyHistoryIndex index = hosted.keyHistory();
    Partition partition = hosted.partition();
    long from = hint.isBackward() ? offsets.logStartOffset() : entry.offset();
    long end =
        hint.isBackward()
            ? hint.endOffset()
            : Math.min(hint.endOffset(), offsets.lastStableOffset());
    if (index == null
        || offsets.error() != ErrorCode.NONE
        || entry.offset() < offsets.logStartOffset()
        || from >= end
        || end > offsets.lastStableOffset()) {
      return;
    }
    SegmentedLog log = (SegmentedLog) partition.log();
    List<SegmentSnapshot> segments =
        hint.isBackward()
            ? log.snapshots(end - 1, MAX_SEGMENTS, 0)
            : log.snapshots(from, 0, MAX_SEGMENTS);
    long localStart = partition.tier().localStart();
    if (localStart > offsets.logStartOffset()) {
      // After an accepted loss, the object store has records that earlier segments lack.
      segments = segments.stream().filter(each -> each.baseOffset() >= localStart).toList();
    }
    planned.add(
        new Planned(
            position,
            offsets,
            new KeyedRead(index, segments, hint, entry.isolation(), from, end, budget)));
  }

  boolean isEmpty() {
    return planned.isEmpty();
  }

  /** The results by the positions of their entries. Those beyond the budget have no records. */
  @Override
  public Map<Integer, ReadResult> run() {
    Map<Integer, ReadResult> results = new HashMap<>();
    for (Planned each : planned) {
      if (budget.isSpent()) {
        results.put(each.position, each.offsets);
      } else {
        each.read
            .run()
            .ifPresent(
                found ->
                    results.put(
                        each.position, each.offsets.withIndexed(found.slice(), found.summary())));
      }
    }
    return results;
  }
}
