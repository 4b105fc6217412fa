package io.millrace.endpoint.http;

import io.millrace.endpoint.http.BlockSearch.Found;
import io.millrace.endpoint.http.BlockSearch.Hit;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a search in one partition: what is left to search, and what was found. Backwards, it
 * reads blocks that end where the one before began; their length adapts to the size of the records.
 *
 * <p>Invariant: the orders of its hits never fall, and none is larger than {@link #reached}.
 *
 * <p>Threading: one event loop.
 */
final class PartitionSearch {
  /** The size of a read. */
  static final int BLOCK_BYTES = 1 << 20;

  private static final int MAX_BLOCK_OFFSETS = 1 << 30;

  private final PartitionId id;
  private final boolean isBackward;
  private final List<Hit> hits = new ArrayList<>();
  private long from;
  private long to;
  private long blockOffsets;
  private long reached = Long.MIN_VALUE;
  private boolean isReading;
  private boolean isBroken;
  private String problem = "";

  /**
   * @param from the first offset to search
   * @param to behind the last one
   */
  PartitionSearch(PartitionId id, SearchQuery query, long from, long to) {
    this.id = id;
    this.isBackward = query.isBackward();
    this.blockOffsets = query.limit();
    this.from = from;
    this.to = to;
  }

  PartitionId id() {
    return id;
  }

  /** Whether there is more to search, and it can be read. */
  boolean isOpen() {
    return from < to && !isBroken;
  }

  boolean isReading() {
    return isReading;
  }

  /** The order up to which all hits are known. */
  long reached() {
    return reached;
  }

  List<Hit> hits() {
    return hits;
  }

  /** Why some of its records are missing; empty if none are. */
  String problem() {
    return problem;
  }

  long from() {
    return from;
  }

  long to() {
    return to;
  }

  /** Begins to read the next block; returns the offset to read from. */
  long read() {
    isReading = true;
    return isBackward ? Math.max(from, to - blockOffsets) : from;
  }

  void onFound(Found found) {
    isReading = false;
    if (found.from() == found.to()) {
      blockOffsets = Math.max(1, blockOffsets / 8);
      return;
    }
    for (Hit hit : found.hits()) {
      reached = Math.max(reached, hit.order());
      hits.add(new Hit(hit.partition(), hit.offset(), reached, hit.json()));
    }
    reached = Math.max(reached, found.furthest());
    problem = found.problem().isEmpty() ? problem : found.problem();
    if (isBackward) {
      to = found.from();
    } else {
      from = found.to();
    }
    if (found.sizeBytes() < BLOCK_BYTES / 4) {
      blockOffsets = Math.min(MAX_BLOCK_OFFSETS, 4 * blockOffsets);
    }
  }

  /** Handles a read that failed: it goes on only where old records were deleted meanwhile. */
  void onFailed(ReadResult result, long readFrom) {
    isReading = false;
    if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE && result.logStartOffset() > readFrom) {
      from = result.logStartOffset();
    } else {
      onBroken(result.reason().isEmpty() ? result.error().sentence() : result.reason());
    }
  }

  /** Notes that the log has lost records before the position that the client gave. */
  void onTruncated(long position, long commonEndOffset) {
    problem =
        "the log was truncated; the search went back from offset %s to %s"
            .formatted(position, commonEndOffset);
  }

  /** Ends the search in this partition for now. */
  void onBroken(String why) {
    isReading = false;
    isBroken = true;
    problem = why;
  }

  /** Where the search goes on if only so many hits were returned. */
  long position(int returned) {
    if (returned == hits.size()) {
      return isBackward ? to : from;
    }
    long next = hits.get(returned).offset();
    return isBackward ? next + 1 : next;
  }
}
