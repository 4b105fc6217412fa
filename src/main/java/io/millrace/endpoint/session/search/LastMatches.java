package io.millrace.endpoint.session.search;

import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicSplits;
import io.millrace.record.KeyHash;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The search for the offsets from which a filtered stream gets a number of records in each
 * partition. A stream starts at the earliest match that was found. If the budget ends the search
 * before that is the right one, the start is incomplete.
 *
 * <p>A filter on the key follows keys through splits: before a boundary, a partition also counts
 * the matches of the descendants that continue from there. So one key gets exactly its last
 * records, and no key gets a record without all its later ones.
 *
 * <p>Threading: its loop's event loop.
 */
public final class LastMatches {
  /** The most that is scanned in one partition. */
  public static final int MAX_SCAN_BYTES = LastRecords.MAX_READS * LastRecords.READ_BYTES;

  /** Long enough that a slow disk or a busy node does not shorten an indexed start. */
  private static final int MAX_INDEXED_MS = 15_000;

  /** The most findings that one partition holds, and that all waiting ones hold together. */
  private static final int MAX_HELD_BYTES = 4 * Scan.BLOCK_BYTES;

  private final MatchSearch search;
  private final Map<PartitionId, Count> counts = new LinkedHashMap<>();
  private final Promise<Map<PartitionId, StartPosition>> found = Promise.promise();

  private enum State {
    READING,
    /** It has a match before a boundary, and the descendants are still counting. */
    WAITING,
    COMPLETE,
    INCOMPLETE
  }

  /** A partition whose records follow those before a boundary. */
  private record Descendant(Count count, long boundaryOffset) {}

  /** The matches that one partition has contributed so far. */
  private static final class Count {
    final SearchedPartition partition;
    final OffsetResult end;
    final long wanted;
    final TopicSplits splits;
    final List<Descendant> descendants = new ArrayList<>();
    State state = State.READING;
    boolean hasAncestor;
    long startOffset;
    long matches;

    Count(SearchedPartition partition, OffsetResult end, long wanted, TopicSplits splits) {
      this.partition = partition;
      this.end = end;
      this.wanted = wanted;
      this.splits = splits;
      this.startOffset = end.offset();
    }

    boolean isOpen() {
      return state == State.READING || state == State.WAITING;
    }

    long offsets() {
      return end.offset() - end.logStartOffset();
    }

    void takeAll() {
      startOffset = end.logStartOffset();
      state = State.COMPLETE;
    }

    /** The descendants whose records follow all that is left to search here. */
    List<Count> later() {
      return descendants.stream()
          .filter(each -> partition.position() <= each.boundaryOffset())
          .map(Descendant::count)
          .toList();
    }

    StartPosition start() {
      StartPosition start = StartPosition.at(startOffset);
      return state == State.INCOMPLETE
          ? start.afterGap(end.logStartOffset(), GapCause.INCOMPLETE)
          : start;
    }
  }

  public LastMatches(MatchSearch search) {
    this.search = search;
  }

  public void add(StreamCursor cursor, OffsetResult end, long records) {
    SearchedPartition partition =
        new SearchedPartition(
            cursor.partition(),
            cursor.topic(),
            end.logStartOffset(),
            end.offset(),
            true,
            MAX_HELD_BYTES);
    partition.leaderEpoch = end.leaderEpoch();
    counts.put(
        cursor.partition(),
        new Count(partition, end, records, search.splitsOf(cursor.partition())));
  }

  /** Searches the partitions that were added; fails if one cannot be read. */
  public Future<Map<PartitionId, StartPosition>> find() {
    counts.values().forEach(this::joinAncestors);
    counts.values().forEach(LastMatches::takeAllIfFew);
    // A child has a higher number than its ancestors, which need its result.
    List<Count> childrenFirst = new ArrayList<>(counts.values());
    childrenFirst.sort(Comparator.comparingInt(count -> -count.partition.id.partition()));
    proceed(childrenFirst);
    return found.future();
  }

  private void joinAncestors(Count child) {
    PartitionId id = child.partition.id;
    for (TopicSplits.Boundary boundary : child.splits.ancestorsOf(id.partition())) {
      Count ancestor = counts.get(id.sibling(boundary.partition()));
      if (ancestor != null) {
        ancestor.descendants.add(new Descendant(child, boundary.offset()));
        child.hasAncestor = true;
        if (boundary.isHiddenAt(ancestor.end)) {
          // The stream will deliver the transaction as new, and the whole child comes after it.
          child.takeAll();
        }
      }
    }
  }

  /** Spares the search if a partition and its descendants have no more offsets than are wanted. */
  private static void takeAllIfFew(Count root) {
    long offsets = root.descendants.stream().mapToLong(each -> each.count().offsets()).sum();
    if (!root.hasAncestor && root.offsets() + offsets <= root.wanted) {
      root.takeAll();
      root.descendants.forEach(each -> each.count().takeAll());
    }
  }

  private void proceed(List<Count> childrenFirst) {
    long heldBytes = 0;
    for (Count count : childrenFirst) {
      if (count.isOpen()) {
        count.state = advance(count);
      }
      heldBytes += count.partition.heldBytes();
      if (!count.isOpen() || heldBytes > MAX_HELD_BYTES) {
        heldBytes -= count.partition.heldBytes();
        count.partition.rewind();
      }
    }
    List<SearchedPartition> unread =
        counts.values().stream()
            .filter(count -> count.state == State.READING)
            .map(count -> count.partition)
            .sorted(Comparator.comparingLong(partition -> partition.scannedBytes))
            .toList();
    if (!unread.isEmpty()) {
      search.read(unread).onComplete(read -> proceed(childrenFirst), found::fail);
      return;
    }
    Map<PartitionId, StartPosition> positions = new HashMap<>();
    counts.forEach((id, count) -> positions.put(id, count.start()));
    found.complete(positions);
  }

  /**
   * Takes the findings that count. A corrupt batch moves the start too, so that the stream reports
   * it.
   */
  private State advance(Count count) {
    SearchedPartition partition = count.partition;
    while (true) {
      List<Count> later = count.later();
      long missing =
          count.wanted - count.matches - later.stream().mapToLong(each -> each.matches).sum();
      Finding next = partition.peek();
      if (missing <= 0 || partition.isExhausted()) {
        return State.COMPLETE;
      } else if ((next != null || count.state == State.WAITING)
          && later.stream().anyMatch(Count::isOpen)) {
        return State.WAITING;
      } else if (next == null) {
        partition.wanted = missing;
        return hasBudget(partition) ? State.READING : State.INCOMPLETE;
      } else if (later.stream().anyMatch(each -> mayHideLaterRecords(each, next))) {
        return State.INCOMPLETE;
      }
      count.startOffset = partition.take().offset();
      count.matches += next instanceof Finding.Match ? 1 : 0;
    }
  }

  /** True if the key of a finding has moved into a descendant whose search has ended early. */
  private static boolean mayHideLaterRecords(Count descendant, Finding finding) {
    if (descendant.state != State.INCOMPLETE || !(finding instanceof Finding.Match match)) {
      return false;
    }
    try (RecordReader record = match.read()) {
      ByteBuffer key = record.key();
      return key != null
          && descendant.splits.hasMovedTo(
              descendant.partition.id.partition(), count -> KeyHash.partitionFor(key, count));
    }
  }

  private boolean hasBudget(SearchedPartition partition) {
    return search.isIndexed(partition)
        ? search.readMs() < MAX_INDEXED_MS
        : partition.scannedBytes < MAX_SCAN_BYTES && search.readMs() < LastRecords.COUNT_TIMEOUT_MS;
  }
}
