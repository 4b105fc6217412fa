package io.millrace.model.keys;

import io.millrace.model.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of reading {@link RowOffsets}.
 *
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param batches for the first offsets, at least one: a batch with only that record, or no bytes if
 *     the record is erased
 */
public record RowBatches(ErrorCode error, String reason, List<ByteBuffer> batches) {
  public static RowBatches failed(ErrorCode error, String reason) {
    return new RowBatches(error, reason, List.of());
  }
}
