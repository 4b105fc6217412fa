package io.millrace.endpoint.session.write;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.transaction.TransactionContent;
import io.millrace.endpoint.transaction.TransactionContent.Batch;
import io.millrace.endpoint.transaction.TransactionContent.PartitionBatches;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The compression of a large job that {@code queue requeue} writes back. The job may have fitted
 * into its topic only as its producer compressed it, and the command cannot do that: the server
 * builds the batches of a transaction. The command sends a job that is too large alone.
 */
final class RequeuedJob {
  private RequeuedJob() {}

  /** The same content, compressed on a worker if it is such a job. */
  static Future<TransactionContent> fitted(SessionLoop loop, TransactionContent content) {
    boolean isRequeued =
        content
            .offsets()
            .filter(offsets -> offsets.groupId().endsWith(OwnShareSettings.REQUEUE_SUFFIX))
            .isPresent();
    if (!isRequeued || content.partitions().size() != 1) {
      return Future.succeededFuture(content);
    }
    PartitionBatches only = content.partitions().get(0);
    if (only.batches().size() != 1
        || only.batches().get(0).bytes().remaining() <= PlainBatch.maxBytes(loop, only.id())) {
      return Future.succeededFuture(content);
    }
    Batch plain = only.batches().get(0);
    return loop.tasks()
        .onWorker(() -> new Batch(smallest(plain.bytes()), plain.whenAppended()))
        .map(batch -> new PartitionBatches(only.id(), only.name(), List.of(batch)))
        .map(
            batches ->
                new TransactionContent(List.of(batches), content.offsets(), content.commitId()));
  }

  /** Takes gzip, for which no reader needs a further library. */
  private static ByteBuffer smallest(ByteBuffer plain) {
    try (RecordReader record = RecordReader.of(plain, 0, plain.remaining());
        RecordBatchBuilder builder =
            new RecordBatchBuilder(CompressionType.GZIP, BatchHeader.SIZE_BYTES)) {
      while (record.advance()) {
        builder.append(record.timestampMs(), record.key(), record.value(), record.headers());
      }
      ByteBuffer compressed = builder.build();
      return compressed.remaining() < plain.remaining() ? compressed : plain;
    }
  }
}
