package io.millrace.bus.request;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.OffsetResult;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.share.ShareStatus;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** A shard's reply to a {@link ShardRequest}. */
public sealed interface ShardReply extends BusReply {
  /** One result per entry of the request, in its order. */
  record Appended(long correlationId, List<BatchResult> results) implements ShardReply {}

  /** The results of some entries, in the order in which they became known. */
  record PartlyAppended(long correlationId, List<EntryResult> results) implements ShardReply {}

  /** The result of the entry at this position of a request. */
  record EntryResult(int index, BatchResult result) {}

  /**
   * One result per entry of the request, in its order; the receiver releases the slices.
   *
   * @param watching whether another reply will follow under the same correlation id
   */
  record ReadDone(long correlationId, List<ReadResult> results, boolean watching)
      implements ShardReply {
    /** Whether a reader of committed records must know of transactions in the results. */
    public boolean hasTransactions() {
      return results.stream()
          .anyMatch(
              result ->
                  result.hasMarkers()
                      || !result.aborted().isEmpty()
                      || result.lastStableOffset() != result.highWatermark());
    }

    @Override
    public long sizeBytes() {
      long sum = 0;
      for (ReadResult result : results) {
        sum += result.slice().map(RecordSlice::sizeBytes).orElse(0);
      }
      return sum;
    }

    @Override
    public void discard() {
      for (ReadResult result : results) {
        if (result.slice().isPresent()) {
          result.slice().get().release();
        }
      }
    }
  }

  /**
   * The results of a read in a session: those of its entries, then one for each of the news.
   *
   * @param news the other partitions of the session that have changed
   */
  record SessionReadDone(ReadDone done, List<FetchRequest.Entry> news) implements ShardReply {
    @Override
    public long correlationId() {
      return done.correlationId();
    }

    @Override
    public void discard() {
      done.discard();
    }
  }

  /** A round of a loop's standing reads; the receiver releases the slices. */
  record Pushed(long correlationId, List<News> news) implements ShardReply {
    @Override
    public void discard() {
      news.forEach(each -> each.result().releaseRecords());
    }
  }

  /** The next records of a standing read, or the error that has ended it. */
  record News(long readId, ReadResult result) {}

  /**
   * The records of a range of offsets that have passed a sieve, or an ordinary result. The range
   * begins at the offset of the request. The receiver releases the slice.
   *
   * @param results exactly one
   * @param version of the sieve, or {@link #UNSIEVED} or {@link #NO_SIEVE}
   * @param nextOffset the end of the range; -1 for an ordinary result
   */
  record Sieved(long correlationId, List<ReadResult> results, long version, long nextOffset)
      implements ShardReply {
    /** The version of an ordinary result. */
    public static final long UNSIEVED = -1;

    /** The same if the leader lacks the sieve, or the version that was asked for. */
    public static final long NO_SIEVE = -2;

    /** An ordinary result. */
    public static Sieved whole(long correlationId, ReadResult result) {
      return new Sieved(correlationId, List.of(result), UNSIEVED, -1);
    }

    public boolean isSieved() {
      return version >= 0;
    }

    public ReadResult result() {
      return results.get(0);
    }

    /** The sieved result with a slice for the whole range, which takes over the batches. */
    public ReadResult resultFrom(long fromOffset) {
      ReadResult result = result();
      try {
        RecordSlice passed = result.slice().orElse(null);
        ByteBuffer batches = passed == null ? ByteBuffer.allocate(0) : passed.readAll();
        int records = result.indexed().orElseThrow().records();
        return result.withIndexed(
            BufferSlice.covering(batches, fromOffset, nextOffset, records),
            result.indexed().orElseThrow());
      } catch (IOException e) {
        return ReadResult.unreadable(e);
      } finally {
        discard();
      }
    }

    @Override
    public long sizeBytes() {
      return result().slice().map(RecordSlice::sizeBytes).orElse(0);
    }

    @Override
    public void discard() {
      results.forEach(ReadResult::releaseRecords);
    }
  }

  /**
   * The partitions of a waiting read have new records. The shard has ended the wait; the sender
   * must read again.
   */
  record Woken(long correlationId) implements ShardReply {}

  /** One result per entry of the request, in its order. */
  record OffsetsFound(long correlationId, List<OffsetResult> results) implements ShardReply {}

  /** One result per partition of the request, in its order. */
  record KeysFound(long correlationId, List<KeyResult> results) implements ShardReply {
    @Override
    public long sizeBytes() {
      return results.stream()
          .mapToLong(each -> (long) Long.BYTES * each.offsets().size() + each.batch().remaining())
          .sum();
    }
  }

  /** One result per partition of the request, in its order. */
  record KeysListed(long correlationId, List<KeyPage> results) implements ShardReply {
    @Override
    public long sizeBytes() {
      return results.stream()
          .flatMap(page -> page.entries().stream())
          .mapToLong(entry -> Long.BYTES + (long) entry.key().remaining())
          .sum();
    }
  }

  /** One result per entry of the request, in its order. */
  record RowsRead(long correlationId, List<RowBatches> results) implements ShardReply {
    @Override
    public long sizeBytes() {
      return results.stream()
          .flatMap(rows -> rows.batches().stream())
          .mapToLong(ByteBuffer::remaining)
          .sum();
    }
  }

  /**
   * The new log start offset, -1 on error.
   *
   * @param reason what was wrong and what was expected; empty if nothing was
   */
  record RecordsDeleted(long correlationId, ErrorCode error, String reason, long logStartOffset)
      implements ShardReply {}

  /** One result per entry of the request, in its order; the receiver releases the slices. */
  record Shared(long correlationId, List<ShareResult> results) implements ShardReply {
    @Override
    public long sizeBytes() {
      long sum = 0;
      for (ShareResult result : results) {
        sum += result.fetched().slice().map(RecordSlice::sizeBytes).orElse(0);
      }
      return sum;
    }

    @Override
    public void discard() {
      results.forEach(ShareResult::release);
    }
  }

  /** One result per entry of the request, in its order. */
  record SharesInspected(long correlationId, List<ShareStatus> results) implements ShardReply {}

  /** One result per partition of the request, in its order. */
  record LogsDescribed(long correlationId, List<LogsReply.Result> results) implements ShardReply {
    /** Whether a producer in the logs has had a transaction. */
    public boolean hasTransactions() {
      return results.stream()
          .flatMap(result -> result.log().producers().stream())
          .anyMatch(one -> one.coordinatorEpoch() >= 0 || one.transactionStart() >= 0);
    }
  }
}
