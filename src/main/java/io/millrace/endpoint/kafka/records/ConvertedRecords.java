package io.millrace.endpoint.kafka.records;

import io.millrace.model.ErrorCode;
import io.millrace.model.RecordConverter;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.CommittedSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conversion of fetched records to the form that Kafka's clients expect. Every batch keeps its
 * offsets.
 */
final class ConvertedRecords {
  /** The size of a fetch with such records, which are converted on the event loop. */
  static final int MAX_FETCH_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(ConvertedRecords.class);
  private static final long DECOMPRESSION_BUDGET_BYTES = 32 << 20;

  private ConvertedRecords() {}

  /** The result with converted records, or with the reason why not; releases the slice. */
  static ReadResult of(ReadResult result, RecordConverter converter) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return result;
    }
    try {
      return result.withRecords(BufferSlice.of(converted(slice.readAll(), converter)));
    } catch (IOException e) {
      return unreadable(slice, e);
    } catch (StreamException e) {
      return ReadResult.failed(e.code(), String.valueOf(e.getMessage()));
    } finally {
      slice.release();
    }
  }

  /**
   * The result without its empty batches, which takes over the slice. A log fills each gap with
   * such batches, where Kafka's leaves the offsets out, and kafka-go panics at two in a row.
   */
  static ReadResult withoutEmptyBatches(ReadResult result, Predicate<ByteBuffer> isHiddenMarker) {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null || !slice.mayHaveEmptyBatches()) {
      return result;
    }
    try {
      return result.withRecords(CommittedSlice.withoutEmptyBatches(slice, isHiddenMarker));
    } catch (IOException e) {
      slice.release();
      return unreadable(slice, e);
    }
  }

  private static ReadResult unreadable(RecordSlice slice, IOException cause) {
    LOG.warn("cannot read records from offset {}: {}", slice.baseOffset(), cause.toString());
    return ReadResult.failed(ErrorCode.STORAGE_ERROR, "cannot read the records from disk");
  }

  private static ByteBuffer converted(ByteBuffer batches, RecordConverter converter) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      // The new checksum must not cover up damage.
      BatchHeader.requireValid(batches, at);
      ByteBuffer batch =
          BatchHeader.isControl(batches, at)
              ? batches.slice(at, BatchHeader.sizeBytes(batches, at))
              : BatchRewriter.converted(batches, at, converter, DECOMPRESSION_BUDGET_BYTES);
      out.write(batch.array(), batch.arrayOffset(), batch.limit());
    }
    return ByteBuffer.wrap(out.toByteArray());
  }
}
