package io.millrace.endpoint.session.queue;

import io.millrace.model.PartitionId;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The records of a queue that one worker holds, which use its credit. The leaders decide about
 * locks; this follows them by the deliveries, the acknowledgements and the time.
 *
 * <p>Invariant: the ranges of a partition do not overlap, and {@link #records} and {@link #bytes}
 * are their sums.
 */
final class HeldRecords {
  private final Map<PartitionId, NavigableMap<Long, Range>> byPartition = new HashMap<>();
  private long records;
  private long bytes;

  private record Range(long first, long last, int deliveryCount, int bytesEach, long endNanos) {
    Range of(long from, long to) {
      return new Range(from, to, deliveryCount, bytesEach, endNanos);
    }

    Range until(long nanos) {
      return new Range(first, last, deliveryCount, bytesEach, nanos);
    }
  }

  long records() {
    return records;
  }

  long bytes() {
    return bytes;
  }

  /** Adds a delivery, whose records share its size evenly; true if it replaces an earlier one. */
  boolean add(PartitionId partition, List<AcquiredRecords> acquired, int sizeBytes, long endNanos) {
    long before = records;
    int count = acquired.stream().mapToInt(AcquiredRecords::count).sum();
    for (AcquiredRecords each : acquired) {
      Range range =
          new Range(
              each.firstOffset(),
              each.lastOffset(),
              each.deliveryCount(),
              sizeBytes / count,
              endNanos);
      find(partition, range.first(), range.last()).forEach(old -> remove(partition, old));
      put(partition, range);
    }
    return records < before + count;
  }

  /** Removes the records of this delivery. */
  void end(PartitionId partition, Acknowledgement of) {
    find(partition, of).forEach(range -> remove(partition, range));
  }

  /** Adds those records of a delivery that are not held; returns whether there were any. */
  boolean adopt(PartitionId partition, Acknowledgement of, long endNanos) {
    long before = records;
    Range whole = new Range(of.firstOffset(), of.lastOffset(), of.deliveryCount(), 0, endNanos);
    long next = whole.first();
    for (Range known : find(partition, whole.first(), whole.last())) {
      if (next < known.first()) {
        put(partition, whole.of(next, known.first() - 1));
      }
      next = known.last() + 1;
    }
    if (next <= whole.last()) {
      put(partition, whole.of(next, whole.last()));
    }
    return records > before;
  }

  /** Gives the records of this delivery another end of their locks. */
  void renew(PartitionId partition, Acknowledgement of, long endNanos) {
    for (Range range : find(partition, of)) {
      remove(partition, range);
      put(partition, range.until(endNanos));
    }
  }

  /** Removes the records whose locks have ended; returns when the next one ends. */
  OptionalLong expire(long nowNanos) {
    for (PartitionId partition : List.copyOf(byPartition.keySet())) {
      find(partition, 0, Long.MAX_VALUE).stream()
          .filter(range -> range.endNanos() - nowNanos <= 0)
          .forEach(range -> remove(partition, range));
    }
    return byPartition.values().stream()
        .flatMap(ranges -> ranges.values().stream())
        .mapToLong(Range::endNanos)
        .reduce((one, other) -> one - other < 0 ? one : other);
  }

  /** The acknowledgements that give all records this outcome. */
  Map<PartitionId, List<Acknowledgement>> acknowledgeAll(AcknowledgeType type) {
    Map<PartitionId, List<Acknowledgement>> all = new HashMap<>();
    byPartition.forEach(
        (partition, ranges) ->
            all.put(
                partition,
                ranges.values().stream().map(range -> acknowledge(range, type)).toList()));
    return all;
  }

  private static Acknowledgement acknowledge(Range range, AcknowledgeType type) {
    return new Acknowledgement(
        range.first(), range.last(), type, range.deliveryCount(), Acknowledgement.BACKOFF);
  }

  private List<Range> find(PartitionId partition, Acknowledgement of) {
    List<Range> found = find(partition, of.firstOffset(), of.lastOffset());
    found.removeIf(range -> range.deliveryCount() != of.deliveryCount());
    return found;
  }

  /** The ranges among these offsets, cut to them. */
  private List<Range> find(PartitionId partition, long first, long last) {
    List<Range> found = new ArrayList<>(2);
    NavigableMap<Long, Range> ranges = byPartition.get(partition);
    if (ranges != null) {
      Long before = ranges.floorKey(first);
      for (Range each : ranges.subMap(before == null ? first : before, true, last, true).values()) {
        if (each.last() >= first) {
          found.add(each.of(Math.max(first, each.first()), Math.min(last, each.last())));
        }
      }
    }
    return found;
  }

  private void put(PartitionId partition, Range range) {
    rangesOf(partition).put(range.first(), range);
    count(range, 1);
  }

  /** Removes a range, or a part of one. */
  private void remove(PartitionId partition, Range part) {
    NavigableMap<Long, Range> ranges = rangesOf(partition);
    Range whole = ranges.floorEntry(part.first()).getValue();
    ranges.remove(whole.first());
    if (whole.first() < part.first()) {
      ranges.put(whole.first(), whole.of(whole.first(), part.first() - 1));
    }
    if (whole.last() > part.last()) {
      ranges.put(part.last() + 1, whole.of(part.last() + 1, whole.last()));
    }
    if (ranges.isEmpty()) {
      byPartition.remove(partition);
    }
    count(part, -1);
  }

  private NavigableMap<Long, Range> rangesOf(PartitionId partition) {
    return byPartition.computeIfAbsent(partition, first -> new TreeMap<>());
  }

  private void count(Range range, int sign) {
    long length = range.last() - range.first() + 1;
    records += sign * length;
    bytes += sign * length * range.bytesEach();
  }
}
