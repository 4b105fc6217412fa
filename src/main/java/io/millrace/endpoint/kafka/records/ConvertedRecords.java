package io.millrace.endpoint.kafka.records;

import io.millrace.model.ErrorCode;
import io.millrace.model.RecordConverter;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conversion of fetched records to another format, in memory. Every batch keeps its offsets.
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
      return new ReadResult(
          result.error(),
          result.reason(),
          Optional.of(BufferSlice.of(converted(slice.readAll(), converter))),
          result.highWatermark(),
          result.logStartOffset(),
          result.leaderEpoch(),
          result.lastStableOffset(),
          result.aborted(),
          result.hasMarkers());
    } catch (IOException e) {
      LOG.warn("cannot read records from offset {}: {}", slice.baseOffset(), e.toString());
      return ReadResult.failed(ErrorCode.STORAGE_ERROR, "cannot read the records from disk");
    } catch (StreamException e) {
      return ReadResult.failed(e.code(), String.valueOf(e.getMessage()));
    } finally {
      slice.release();
    }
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
