package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The reader of the batches that a {@link ShareScan} plans. It learns the size of records, so as
 * not to read far more than a worker takes.
 */
final class BatchReader {
  private static final int MAX_PARSED_BYTES = 1 << 20;
  private static final int MAX_READ_BYTES = 16 << 20;

  private final ShareLog log;
  private final ShareScan scan;
  private final ShareContext context;
  private long bytesPerOffset = 1_024;
  private int batchBytes;

  /** The receiver of the outcome of a read, of which there is one. */
  interface Listener {
    /**
     * @param slice is released afterwards
     */
    void onBatches(RecordSlice slice, List<Batch> batches);

    void onNothing();

    void onFailed(StreamException cause);
  }

  BatchReader(ShareLog log, ShareScan scan, ShareContext context) {
    this.log = log;
    this.scan = scan;
    this.context = context;
  }

  /**
   * Reads the planned batches, or the first of them that have this size together, but at least one.
   */
  void read(ShareScan.Plan plan, long maxBytes, ShareConfig config, Listener listener) {
    long expectedBytes = (plan.lastOffset() - plan.firstOffset() + 1) * bytesPerOffset;
    long limitBytes = Math.min(maxBytes, config.parses() ? MAX_PARSED_BYTES : MAX_READ_BYTES);
    int readBytes =
        (int)
            Math.max(1, Math.min(limitBytes, expectedBytes + expectedBytes / 8 + 2L * batchBytes));
    log.read(
        plan.firstOffset(),
        plan.lastOffset(),
        readBytes,
        plan.isOfKeys() ? Isolation.UNCOMMITTED : config.isolation(),
        result -> {
          RecordSlice slice = result.slice().orElse(null);
          if (slice != null) {
            onSlice(result, slice, plan, limitBytes, listener);
          } else if (result.error() == ErrorCode.NONE) {
            listener.onNothing();
          } else {
            listener.onFailed(new StreamException(result.error(), result.reason()));
          }
        });
  }

  private void onSlice(
      ReadResult result,
      RecordSlice slice,
      ShareScan.Plan plan,
      long limitBytes,
      Listener listener) {
    Consumer<StreamException> fail =
        cause -> {
          slice.release();
          listener.onFailed(cause);
        };
    Consumer<List<Batch>> finish =
        batches -> {
          try {
            listener.onBatches(slice, batches);
          } finally {
            slice.release();
          }
        };
    List<Batch> batches;
    try {
      batches = Batch.of(result, slice, plan.lastOffset(), limitBytes);
    } catch (IOException e) {
      fail.accept(ShareContext.unreadable(e));
      return;
    }
    bytesPerOffset = slice.sizeBytes() / (slice.nextOffset() - slice.baseOffset()) + 1;
    batchBytes = batches.get(0).sizeBytes();
    BitSet toParse = new BitSet(0);
    for (int i = 0; i < batches.size(); i++) {
      toParse.set(i, scan.needsRecords(batches.get(i)));
    }
    if (toParse.isEmpty()) {
      finish.accept(batches);
    } else {
      long budgetBytes = context.decompressionBudgetBytes();
      context.run(() -> parsed(slice, batches, toParse, budgetBytes), finish, fail);
    }
  }

  private static List<Batch> parsed(
      RecordSlice slice, List<Batch> batches, BitSet toParse, long budgetBytes) throws IOException {
    List<Batch> parsed = new ArrayList<>(batches);
    for (int i = toParse.nextSetBit(0); i >= 0; i = toParse.nextSetBit(i + 1)) {
      Batch batch = batches.get(i);
      parsed.set(i, batch.with(ScannedRecord.of(batch.bytes(slice), budgetBytes)));
    }
    return parsed;
  }
}
