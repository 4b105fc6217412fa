package io.millrace.share;

import io.millrace.model.TopicPartition;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.QueueHeaders;
import io.millrace.model.share.Run;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The copies of some dead letters, with the headers of KIP-1191.
 *
 * @param bytes null if the log no longer has any of the records
 * @param offsets of the records that were copied, in order
 * @param lastOffset the records up to this offset were copied, or are not in the log
 */
record DeadLetterBatch(@Nullable ByteBuffer bytes, List<Long> offsets, long lastOffset) {

  /**
   * The origin and the form of copies.
   *
   * @param copies whether they have the keys, values and headers of their records
   * @param maxBytes of a batch in the dead-letter topic
   * @param nowMs their timestamp: with that of the record, retention might delete one at once
   */
  record Form(
      String groupId,
      TopicPartition origin,
      boolean copies,
      int maxBytes,
      long nowMs,
      long decompressionBudgetBytes) {}

  /** Copies those of the runs' records that are in these batches, as many as fit. Blocks. */
  static DeadLetterBatch of(RecordSlice slice, List<Batch> batches, List<Run> runs, Form form)
      throws IOException {
    List<Long> offsets = new ArrayList<>();
    TreeMap<Long, Run> byFirstOffset = new TreeMap<>();
    runs.forEach(run -> byFirstOffset.put(run.firstOffset(), run));
    try (RecordBatchBuilder builder =
        new RecordBatchBuilder(CompressionType.NONE, BatchHeader.SIZE_BYTES)) {
      for (Batch batch : batches) {
        Map.Entry<Long, Run> last = byFirstOffset.floorEntry(batch.lastOffset());
        if (batch.isHidden()
            || last == null
            || last.getValue().lastOffset() < batch.firstOffset()) {
          continue;
        }
        try (RecordReader record =
            RecordReader.of(batch.bytes(slice), 0, form.decompressionBudgetBytes())) {
          while (record.advance()) {
            Map.Entry<Long, Run> run = byFirstOffset.floorEntry(record.offset());
            if (run != null && run.getValue().lastOffset() >= record.offset()) {
              if (!append(builder, record, run.getValue(), form)) {
                return new DeadLetterBatch(builder.build(), offsets, record.offset() - 1);
              }
              offsets.add(record.offset());
            }
          }
        }
      }
      return new DeadLetterBatch(
          offsets.isEmpty() ? null : builder.build(),
          offsets,
          batches.get(batches.size() - 1).lastOffset());
    }
  }

  /**
   * Adds a copy; false if it needs the next batch. One that fits no batch loses its value, or all
   * that it had.
   */
  private static boolean append(
      RecordBatchBuilder builder, RecordReader record, Run run, Form form) {
    List<RecordHeader> origin = origin(record.offset(), run, form);
    List<RecordHeader> all = new ArrayList<>(record.headers());
    all.removeIf(header -> header.key().startsWith(QueueHeaders.DEAD_LETTER_PREFIX));
    all.addAll(origin);
    if (form.copies() && tryAppend(builder, record.key(), record.value(), all, form)) {
      return true;
    } else if (form.copies() && builder.recordCount() == 0) {
      all.add(RecordHeader.ofText(QueueHeaders.OMITTED, "value"));
      if (tryAppend(builder, record.key(), null, all, form)) {
        return true;
      }
    }
    origin.add(RecordHeader.ofText(QueueHeaders.OMITTED, "record"));
    if (builder.recordCount() > 0) {
      return !form.copies() && tryAppend(builder, null, null, origin, form);
    }
    builder.append(form.nowMs(), (ByteBuffer) null, null, origin);
    return true;
  }

  private static boolean tryAppend(
      RecordBatchBuilder builder,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      Form form) {
    boolean fits = builder.sizeWithBytes(key, value, headers) <= form.maxBytes();
    if (fits) {
      builder.append(form.nowMs(), key, value, headers);
    }
    return fits;
  }

  private static List<RecordHeader> origin(long offset, Run run, Form form) {
    return new ArrayList<>(
        List.of(
            RecordHeader.ofText(QueueHeaders.TOPIC, form.origin().topic().value()),
            RecordHeader.ofText(
                QueueHeaders.PARTITION, Integer.toString(form.origin().partition())),
            RecordHeader.ofText(QueueHeaders.OFFSET, Long.toString(offset)),
            RecordHeader.ofText(QueueHeaders.GROUP, form.groupId()),
            RecordHeader.ofText(QueueHeaders.DELIVERY_COUNT, Integer.toString(run.deliveryCount())),
            RecordHeader.ofText(
                QueueHeaders.MESSAGE, DeadLetterCause.of(run.dueMs()).orElseThrow().sentence())));
  }
}
