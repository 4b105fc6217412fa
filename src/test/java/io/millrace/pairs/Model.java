package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The model of one partition: each offset that was given out, and what has become of it. */
final class Model {
  private final int partition;
  private final List<Entry> log = new ArrayList<>();
  private final Set<Long> compacted = new HashSet<>();
  private long start;
  private boolean hasHistory;

  /** The fate of a write. */
  enum Outcome {
    PLAIN,
    COMMITTED,
    ABORTED,
    OPEN
  }

  /**
   * @param message null for a marker
   */
  private record Entry(long offset, Message message, Outcome outcome) {}

  Model(int partition) {
    this.partition = partition;
  }

  int partition() {
    return partition;
  }

  void append(List<Message> messages, Outcome outcome) {
    messages.forEach(message -> log.add(new Entry(end(), message, outcome)));
    if (outcome == Outcome.COMMITTED || outcome == Outcome.ABORTED) {
      log.add(new Entry(end(), null, outcome));
    }
  }

  /** Aborts the open transaction, if there is one. */
  void abortOpen() {
    if (end(true) < end()) {
      log.replaceAll(
          each ->
              each.outcome() == Outcome.OPEN
                  ? new Entry(each.offset(), each.message(), Outcome.ABORTED)
                  : each);
      append(List.of(), Outcome.ABORTED);
    }
  }

  void deleteBefore(long offset) {
    start = Math.max(start, offset);
  }

  /** Keeps the last committed record of each key; returns the number of removed records. */
  int compact(boolean keepsTombstones) {
    Map<Buffer, Long> newest = new HashMap<>();
    read(start, true).forEach(each -> newest.put(each.message().key(), each.offset()));
    for (Stored each : read(start, false)) {
      boolean isNewest = newest.getOrDefault(each.message().key(), -1L) == each.offset();
      if (!each.message().isErasure()
          && (!isNewest || (each.message().value() == null && !keepsTombstones))) {
        compacted.add(each.offset());
      }
    }
    return compacted.size();
  }

  /** Removes the records of a marker's key, and appends the marker. */
  void erase(Message marker) {
    read(start, false).stream()
        .filter(each -> marker.key().equals(each.message().key()))
        .forEach(each -> compacted.add(each.offset()));
    append(List.of(marker), Outcome.PLAIN);
  }

  /** Notes that only the object store has some of the records. */
  void dropLocalRecords() {
    hasHistory = true;
  }

  boolean hasHistory() {
    return hasHistory;
  }

  boolean isCompacted() {
    return !compacted.isEmpty();
  }

  long start() {
    return start;
  }

  /** The high watermark. */
  long end() {
    return log.size();
  }

  /** The end for a reader: of committed records, the last stable offset. */
  long end(boolean committed) {
    return log.stream()
        .filter(each -> committed && each.outcome() == Outcome.OPEN)
        .mapToLong(Entry::offset)
        .findFirst()
        .orElse(end());
  }

  /** The records that a reader gets from this offset on. */
  List<Stored> read(long from, boolean committed) {
    return written(from, end(committed))
        .filter(each -> !compacted.contains(each.offset()))
        .filter(each -> !committed || each.outcome() != Outcome.ABORTED)
        .map(each -> new Stored(partition, each.offset(), each.message()))
        .toList();
  }

  private Stream<Entry> written(long from, long toExclusive) {
    return log.stream()
        .filter(each -> each.offset() >= Math.max(from, start) && each.offset() < toExclusive)
        .filter(each -> each.message() != null);
  }

  /** The offset of the last record that a reader of committed records gets. */
  long lastRecord() {
    List<Stored> all = read(start, true);
    return all.get(all.size() - 1).offset();
  }

  /** Only a group that reads uncommitted records gets past the last stable offset. */
  private boolean readsCommitted(long position) {
    return position <= end(true);
  }

  /** The lag of a group at this position, as docs/reference/http-api.md defines it. */
  long lag(long position) {
    boolean committed = readsCommitted(position);
    return read(position, committed).isEmpty() ? 0 : end(committed) - Math.max(position, start);
  }

  long behindTransaction(long position) {
    return end() - end(readsCommitted(position));
  }

  long missed(long position) {
    return Math.max(0, start - position);
  }

  /**
   * The timestamps by which the age of a lag may be measured: that of the first unread record, and
   * those that compaction has removed before it, whose batch may remain. In the object store it is
   * estimated from those of other records.
   */
  LongStream firstUnreadMs(long position) {
    if (hasHistory) {
      return log.stream()
          .map(Entry::message)
          .filter(Objects::nonNull)
          .mapToLong(Message::timestampMs);
    }
    long first = read(position, readsCommitted(position)).get(0).offset();
    return written(position, first + 1)
        .filter(each -> each.offset() == first || compacted.contains(each.offset()))
        .mapToLong(each -> each.message().timestampMs());
  }
}
