package io.millrace.share;

import io.millrace.model.TopicId;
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
   * @param isStable whether the batches are those of a read of committed records
   * @param mayCompress whether the dead-letter topic keeps batches compressed
   * @param reasons the texts that workers gave, by offset
   */
  record Form(
      String groupId,
      TopicPartition origin,
      TopicId topicId,
      boolean isStable,
      boolean mayCompress,
      Map<Long, String> reasons,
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
        if (batch.recordCount() == 0
            || last == null
            || last.getValue().lastOffset() < batch.firstOffset()) {
          continue;
        }
        ByteBuffer bytes = batch.bytes(slice);
        if (BatchHeader.isControl(bytes, 0)) {
          continue;
        }
        try (RecordReader record = RecordReader.of(bytes, 0, form.decompressionBudgetBytes())) {
          while (record.advance()) {
            Map.Entry<Long, Run> run = byFirstOffset.floorEntry(record.offset());
            if (run != null && run.getValue().lastOffset() >= record.offset()) {
              List<RecordHeader> origin = origin(record, run.getValue(), form);
              if (BatchHeader.isTransactional(bytes, 0) && (batch.isHidden() || !form.isStable())) {
                origin.add(
                    RecordHeader.ofText(
                        QueueHeaders.TRANSACTION,
                        form.isStable() ? QueueHeaders.ABORTED : QueueHeaders.UNDECIDED));
              }
              ByteBuffer alone = offsets.isEmpty() ? compressed(bytes, record, origin, form) : null;
              if (alone != null) {
                return new DeadLetterBatch(alone, List.of(record.offset()), record.offset());
              } else if (!append(builder, record, origin, form)) {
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
      RecordBatchBuilder builder, RecordReader record, List<RecordHeader> origin, Form form) {
    List<RecordHeader> all = headers(record, origin);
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

  /** The batch of a copy that fits only when compressed as its record was; else null. */
  private static @Nullable ByteBuffer compressed(
      ByteBuffer source, RecordReader record, List<RecordHeader> origin, Form form) {
    CompressionType type = CompressionType.ofId(BatchHeader.compressionId(source, 0));
    if (type == CompressionType.NONE || !form.copies() || !form.mayCompress()) {
      return null;
    }
    List<RecordHeader> all = headers(record, origin);
    long plainBytes =
        BatchHeader.SIZE_BYTES
            + RecordBatchBuilder.recordSizeUpperBoundBytes(record.key(), record.value(), all);
    if (plainBytes <= form.maxBytes() || plainBytes > form.decompressionBudgetBytes()) {
      return null;
    }
    try (RecordBatchBuilder builder = new RecordBatchBuilder(type, BatchHeader.SIZE_BYTES)) {
      builder.append(form.nowMs(), record.key(), record.value(), all);
      ByteBuffer batch = builder.build();
      return batch.remaining() <= form.maxBytes() ? batch : null;
    }
  }

  private static List<RecordHeader> headers(RecordReader record, List<RecordHeader> origin) {
    List<RecordHeader> all = new ArrayList<>(record.headers());
    all.removeIf(header -> header.key().startsWith(QueueHeaders.DEAD_LETTER_PREFIX));
    all.addAll(origin);
    return all;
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

  private static List<RecordHeader> origin(RecordReader record, Run run, Form form) {
    return new ArrayList<>(
        List.of(
            RecordHeader.ofText(QueueHeaders.TOPIC, form.origin().topic().value()),
            RecordHeader.ofText(
                QueueHeaders.PARTITION, Integer.toString(form.origin().partition())),
            RecordHeader.ofText(QueueHeaders.OFFSET, Long.toString(record.offset())),
            RecordHeader.ofText(QueueHeaders.GROUP, form.groupId()),
            RecordHeader.ofText(QueueHeaders.DELIVERY_COUNT, Integer.toString(run.deliveryCount())),
            RecordHeader.ofText(QueueHeaders.MESSAGE, message(record, run, form)),
            RecordHeader.ofText(QueueHeaders.TOPIC_ID, form.topicId().toString())));
  }

  /** The cause, with as much of the worker's text as takes a quarter of a batch. */
  private static String message(RecordReader record, Run run, Form form) {
    DeadLetterCause cause = DeadLetterCause.of(run.dueMs()).orElseThrow();
    if (cause == DeadLetterCause.INVALID_DUE_TIME && ScannedRecord.dueMsOf(record) > 0) {
      return DeadLetterCause.DUE_TOO_LATE;
    }
    StringBuilder text = new StringBuilder(cause.sentence());
    String reason = form.reasons().getOrDefault(record.offset(), "");
    if (!reason.isEmpty()) {
      text.append(": ");
      reason.codePoints().limit(form.maxBytes() / 4 / Integer.BYTES).forEach(text::appendCodePoint);
    }
    return text.toString();
  }
}
