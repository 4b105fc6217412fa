package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.read.StartResolver.StartPosition;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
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
 * <p>Threading: its loop's event loop.
 */
final class LastMatches {
  /** The most that is scanned in one partition. */
  static final int MAX_SCAN_BYTES = LastRecords.MAX_READS * LastRecords.READ_BYTES;

  /** Long enough that a slow disk or a busy node does not shorten an indexed start. */
  private static final int MAX_INDEXED_MS = 15_000;

  private final MatchSearch search;
  private final Map<SearchedPartition, Long> logStarts = new LinkedHashMap<>();
  private final Map<PartitionId, StartPosition> positions = new HashMap<>();
  private final Promise<Map<PartitionId, StartPosition>> found = Promise.promise();

  LastMatches(MatchSearch search) {
    this.search = search;
  }

  void add(StreamCursor cursor, OffsetResult end, long records) {
    boolean wantsAll = records >= end.offset() - end.logStartOffset();
    positions.put(
        cursor.partition, StartPosition.at(wantsAll ? end.logStartOffset() : end.offset()));
    if (!wantsAll && records > 0) {
      SearchedPartition partition =
          new SearchedPartition(
              cursor.partition,
              cursor.topic,
              end.logStartOffset(),
              end.offset(),
              true,
              4 * Scan.BLOCK_BYTES);
      partition.wanted = records;
      partition.leaderEpoch = end.leaderEpoch();
      logStarts.put(partition, end.logStartOffset());
    }
  }

  /** Searches the partitions that were added; fails if one cannot be read. */
  Future<Map<PartitionId, StartPosition>> find() {
    proceed();
    return found.future();
  }

  private void proceed() {
    logStarts.keySet().forEach(this::count);
    logStarts.keySet().removeIf(partition -> partition.wanted == 0 || partition.isExhausted());
    List<SearchedPartition> open =
        logStarts.keySet().stream()
            .filter(this::hasBudget)
            .sorted(Comparator.comparingLong(partition -> partition.scannedBytes))
            .toList();
    if (!open.isEmpty()) {
      search.read(open).onComplete(read -> proceed(), found::fail);
      return;
    }
    logStarts.forEach(
        (partition, logStart) ->
            positions.computeIfPresent(
                partition.id, (id, start) -> start.incompleteFrom(logStart)));
    found.complete(positions);
  }

  private boolean hasBudget(SearchedPartition partition) {
    return search.isIndexed(partition)
        ? search.readMs() < MAX_INDEXED_MS
        : partition.scannedBytes < MAX_SCAN_BYTES
            && search.readMs() < StartResolver.COUNT_TIMEOUT_MS;
  }

  /** A corrupt batch moves the start too, so that the stream reports it. */
  private void count(SearchedPartition partition) {
    while (partition.wanted > 0 && partition.peek() != null) {
      Finding finding = partition.take();
      positions.put(partition.id, StartPosition.at(finding.offset()));
      partition.wanted -= finding instanceof Finding.Match ? 1 : 0;
    }
  }
}
