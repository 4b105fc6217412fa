package io.millrace.endpoint.session.search;

import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.record.BatchHeaderIterator;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The search for the offset from which a partition has a number of records up to its end. Markers,
 * aborted transactions and compaction leave offsets without a record, so it counts by the headers
 * of batches, in ever wider ranges from the end backwards. Where it may read no more, or cannot, it
 * takes every offset for a record. A batch that compaction has thinned can add records.
 *
 * <p>Threading: its loop's event loop.
 */
public final class LastRecords {
  public static final int READ_BYTES = 256 << 10;
  public static final int MAX_READS = 32;

  /** The time for counting the last records of a partition, or for scanning all partitions. */
  static final int COUNT_TIMEOUT_MS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(LastRecords.class);

  private final Isolation isolation;
  private final SessionLoop loop;
  private final PartitionId partition;
  private final long logStartOffset;
  private final long deadlineNanos;
  private final Promise<Long> found = Promise.promise();

  /** The batches of the range that is being read, the last one first. */
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  private long rangeStart;
  private long rangeEnd; // The records from here on are counted.
  private long missing;
  private int reads;

  private record Batch(long baseOffset, int records) {}

  /** All that the result depends on, so that readers with the same question can share a search. */
  public record Question(
      PartitionId partition, Isolation isolation, OffsetResult end, long records) {}

  public LastRecords(SessionLoop loop, Question question) {
    this.loop = loop;
    this.isolation = question.isolation();
    this.partition = question.partition();
    this.logStartOffset = question.end().logStartOffset();
    this.deadlineNanos = loop.inMs(COUNT_TIMEOUT_MS);
    this.missing = question.records();
    this.rangeEnd = question.end().offset();
  }

  /** Finds the offset; called once. The future does not fail. */
  public Future<Long> find() {
    beginRange(missing);
    return found.future();
  }

  private void beginRange(long offsets) {
    if (missing == 0 || missing >= rangeEnd - logStartOffset) {
      countOffsets();
    } else {
      rangeStart = Math.max(logStartOffset, rangeEnd - offsets);
      read(rangeStart);
    }
  }

  private void countOffsets() {
    found.complete(Math.max(logStartOffset, rangeEnd - missing));
  }

  private void read(long offset) {
    if (reads++ == MAX_READS || deadlineNanos - loop.nowNanos() < 0) {
      countOffsets();
      return;
    }

    FetchRequest.Entry entry = new FetchRequest.Entry(partition, offset, -1, READ_BYTES, isolation);
    var _ =
        loop.partitions()
            .fetch(
                new FetchRequest(
                    List.of(entry), 0, READ_BYTES, loop.image().version(), deadlineNanos),
                reply -> onRead(reply.results().get(0)));
  }

  private void onRead(ReadResult result) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      // The stream reports what is wrong with the partition when it reads.
      countOffsets();
      return;
    }
    long nextOffset = slice.nextOffset();
    boolean isRead = result.error() == ErrorCode.NONE && addBatches(result, slice);
    slice.release();
    if (!isRead) {
      countOffsets();
    } else if (nextOffset < rangeEnd) {
      read(nextOffset);
    } else {
      endRange();
    }
  }

  private boolean addBatches(ReadResult result, RecordSlice slice) {
    try {
      BatchHeaderIterator each = new BatchHeaderIterator(loop.visible(isolation, result, slice));
      while (each.advance()) {
        long baseOffset = each.nextOffset() - each.offsetCount();
        if (baseOffset < rangeEnd) {
          batches.push(new Batch(baseOffset, each.recordCount()));
          rangeStart = Math.min(rangeStart, baseOffset);
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("cannot count the records of {}", partition, e);
      return false;
    }
  }

  private void endRange() {
    for (Batch batch = batches.poll(); batch != null; batch = batches.poll()) {
      if (batch.records() >= missing) {
        found.complete(Math.max(logStartOffset, batch.baseOffset() + batch.records() - missing));
        return;
      }
      missing -= batch.records();
    }
    long offsets = rangeEnd - rangeStart;
    rangeEnd = rangeStart;
    beginRange(Math.max(missing, 4 * offsets));
  }
}
