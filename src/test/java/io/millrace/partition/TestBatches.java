package io.millrace.partition;

import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Batches for tests. */
public final class TestBatches {
  private TestBatches() {}

  /** So many records, of now. */
  public static ByteBuffer of(int records) {
    return build(new RecordBatchBuilder(CompressionType.NONE, 256), records);
  }

  /** From an idempotent producer. */
  public static ByteBuffer of(int records, long producerId, int firstSequence) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    return build(builder.producer(producerId, (short) 0, firstSequence), records);
  }

  /** Of a transaction. */
  public static ByteBuffer transactional(
      int records, long producerId, int producerEpoch, int firstSequence) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.producer(producerId, (short) producerEpoch, firstSequence).transactional();
    return build(builder, records);
  }

  /** A record for each text: {@code key=value}, {@code key} for a tombstone, {@code =value}. */
  public static ByteBuffer keyed(String... records) {
    return keyed(new RecordBatchBuilder(CompressionType.NONE, 256), records);
  }

  /** The same with a builder that has a compression or a producer. */
  public static ByteBuffer keyed(RecordBatchBuilder builder, String... records) {
    for (String record : records) {
      String[] parts = record.split("=", 2);
      builder.append(
          1_700_000_000_000L,
          parts[0].isEmpty() ? null : bytes(parts[0]),
          parts.length == 1 ? null : bytes(parts[1]),
          List.of());
    }
    return builder.build();
  }

  /** A builder for a batch of an idempotent producer. */
  public static RecordBatchBuilder from(long producerId, int producerEpoch, int firstSequence) {
    return new RecordBatchBuilder(CompressionType.NONE, 256)
        .producer(producerId, (short) producerEpoch, firstSequence);
  }

  public static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static ByteBuffer build(RecordBatchBuilder builder, int records) {
    for (int i = 0; i < records; i++) {
      byte[] value = ("value-" + i).getBytes(StandardCharsets.UTF_8);
      builder.append(1_700_000_000_000L + i, (byte[]) null, value, List.of());
    }
    return builder.build();
  }
}
