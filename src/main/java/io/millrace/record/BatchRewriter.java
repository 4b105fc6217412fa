package io.millrace.record;

import io.millrace.model.RecordConverter;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;

/**
 * A converter of stored batches: to another compression type, or to what compaction keeps, which is
 * the same batch with fewer or no records, or an empty batch in place of removed ones. Base offset,
 * last offset delta, leader epoch, producer and sequence of a batch are kept, so that the next
 * offset and the producer's state do not change; the remaining records keep their offsets and
 * timestamps.
 *
 * <p>Threading: stateless; blocks for compression only.
 */
public final class BatchRewriter {
  private static final int MAX_PLAIN_RECORD_BYTES = 1 << 20;

  private BatchRewriter() {}

  /**
   * The batch with only some of its records and the same compression.
   *
   * @param batch holds a whole, valid batch at {@code at}
   * @param kept the indexes of the records to keep, from 0; at least one
   * @param deleteHorizonMs becomes the batch's delete horizon (KIP-534); empty to leave it as it is
   * @param decompressionBudgetBytes as for {@link RecordReader#of}
   * @throws io.millrace.model.StreamException if the records cannot be read
   */
  public static ByteBuffer keeping(
      ByteBuffer batch,
      int at,
      BitSet kept,
      OptionalLong deleteHorizonMs,
      long decompressionBudgetBytes) {
    CompressionType compression = CompressionType.ofId(BatchHeader.compressionId(batch, at));
    RecordOutput output = new RecordOutput(compression, BatchHeader.sizeBytes(batch, at));
    long newest = -1;
    int index = 0;
    try (RecordReader reader = RecordReader.of(batch, at, decompressionBudgetBytes)) {
      while (reader.advance()) {
        if (kept.get(index++)) {
          newest = Math.max(newest, reader.producerTimestampMs());
          if (deleteHorizonMs.isPresent()) {
            write(output, reader, reader.producerTimestampMs() - deleteHorizonMs.getAsLong());
          } else {
            write(output, reader.body());
          }
        }
      }
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
    ByteBuffer result = output.finish();
    copyHeader(batch, at, result, kept.cardinality());
    if (!BatchHeader.isLogAppendTime(batch, at)) {
      result.putLong(BatchHeader.MAX_TIMESTAMP, newest);
    }
    if (deleteHorizonMs.isPresent()) {
      int attributes = BatchHeader.attributes(batch, at) | BatchHeader.DELETE_HORIZON_BIT;
      result.putShort(BatchHeader.ATTRIBUTES, (short) attributes);
      result.putLong(BatchHeader.BASE_TIMESTAMP, deleteHorizonMs.getAsLong());
    }
    BatchHeader.updateCrc(result, 0);
    return result;
  }

  /**
   * The batch with only the reader's present record. It is compressed only if the batch is and the
   * record is large, so that it is never much larger than a batch may be.
   *
   * @param record a reader of the batch at {@code at}
   */
  public static ByteBuffer only(ByteBuffer batch, int at, RecordReader record) {
    ByteBuffer body = record.body();
    CompressionType compression =
        body.remaining() <= MAX_PLAIN_RECORD_BYTES
            ? CompressionType.NONE
            : CompressionType.ofId(BatchHeader.compressionId(batch, at));
    RecordOutput output =
        new RecordOutput(
            compression,
            BatchHeader.SIZE_BYTES
                + Varints.MAX_INT_BYTES
                + Math.min(body.remaining(), MAX_PLAIN_RECORD_BYTES));
    write(output, body);
    return finish(output, batch, at, 1, compression);
  }

  /**
   * The rest of a stored batch, for a log that ends within it. Unlike the other conversions, it has
   * a later base offset and sequence.
   *
   * @throws io.millrace.model.StreamException if the records cannot be read
   */
  public static ByteBuffer from(ByteBuffer batch, long offset) {
    CompressionType compression = CompressionType.ofId(BatchHeader.compressionId(batch, 0));
    RecordOutput output = new RecordOutput(compression, BatchHeader.sizeBytes(batch, 0));
    int count = 0;
    try (RecordReader reader = RecordReader.of(batch, 0, Integer.MAX_VALUE)) {
      while (reader.advance()) {
        if (reader.offset() >= offset) {
          write(output, withOffsetDelta(reader, (int) (reader.offset() - offset)));
          count++;
        }
      }
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
    ByteBuffer rest = finish(output, batch, 0, count, compression);
    int skipped = (int) (offset - BatchHeader.baseOffset(batch, 0));
    int sequence = BatchHeader.baseSequence(batch, 0);
    BatchHeader.setBaseOffset(rest, 0, offset);
    rest.putInt(BatchHeader.LAST_OFFSET_DELTA, BatchHeader.lastOffsetDelta(batch, 0) - skipped);
    if (sequence != BatchHeader.NO_SEQUENCE) {
      rest.putInt(BatchHeader.BASE_SEQUENCE, BatchHeader.sequenceAfter(sequence, skipped));
    }
    BatchHeader.updateCrc(rest, 0);
    return count == 0 ? withoutRecords(rest, 0) : rest;
  }

  private static ByteBuffer withOffsetDelta(RecordReader reader, int offsetDelta) {
    ByteBuffer body = reader.body();
    int deltaAt = body.remaining() - reader.bodyAfterTimestamp().remaining();
    int keyAt = deltaAt + 1;
    while (body.get(keyAt - 1) < 0) {
      keyAt++;
    }
    int restBytes = body.remaining() - keyAt;
    byte[] bytes = new byte[deltaAt + Varints.sizeOf(offsetDelta) + restBytes];
    body.get(0, bytes, 0, deltaAt);
    body.get(keyAt, bytes, Varints.write(bytes, deltaAt, offsetDelta), restBytes);
    return ByteBuffer.wrap(bytes);
  }

  private static ByteBuffer finish(
      RecordOutput output, ByteBuffer batch, int at, int recordCount, CompressionType compression) {
    ByteBuffer result = output.finish();
    copyHeader(batch, at, result, recordCount);
    int others = BatchHeader.attributes(batch, at) & ~BatchHeader.COMPRESSION_MASK;
    result.putShort(BatchHeader.ATTRIBUTES, (short) (others | compression.id()));
    BatchHeader.updateCrc(result, 0);
    return result;
  }

  /**
   * The same batch with another compression.
   *
   * @param decompressionBudgetBytes as for {@link RecordReader#of}
   * @throws io.millrace.model.StreamException if the records cannot be read
   */
  public static ByteBuffer compressed(
      ByteBuffer batch, int at, CompressionType target, long decompressionBudgetBytes) {
    RecordOutput output = new RecordOutput(target, BatchHeader.sizeBytes(batch, at));
    try (RecordReader reader = RecordReader.of(batch, at, decompressionBudgetBytes)) {
      while (reader.advance()) {
        write(output, reader.body());
      }
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
    return finish(output, batch, at, BatchHeader.recordCount(batch, at), target);
  }

  /**
   * A producer's batch as a topic stores it that changes forwarded markers.
   *
   * @throws io.millrace.model.StreamException if the records cannot be read
   */
  public static ByteBuffer ordinary(
      ByteBuffer batch,
      int at,
      ForwardedMarkers markers,
      CompressionType target,
      long decompressionBudgetBytes) {
    RecordOutput output = new RecordOutput(target, BatchHeader.sizeBytes(batch, at));
    int count = 0;
    try (RecordReader reader = RecordReader.of(batch, at, decompressionBudgetBytes)) {
      while (reader.advance()) {
        if (!markers.drops(reader)) {
          write(
              output,
              markers.strips(reader)
                  ? withHeaders(reader, ForwardedMarkers.otherHeaders(reader))
                  : reader.body());
          count++;
        }
      }
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
    if (count > 0) {
      return finish(output, batch, at, count, target);
    }
    output.close();
    // Unlike the batch that compaction leaves, it may begin a transaction.
    return finish(
        new RecordOutput(CompressionType.NONE, BatchHeader.SIZE_BYTES),
        batch,
        at,
        0,
        CompressionType.NONE);
  }

  private static ByteBuffer withHeaders(RecordReader reader, List<RecordHeader> headers) {
    ByteBuffer start = reader.bodyBeforeHeaders();
    byte[] bytes =
        new byte[Math.addExact(start.remaining(), RecordBatchBuilder.headersSize(headers))];
    start.get(0, bytes, 0, start.remaining());
    return ByteBuffer.wrap(
        bytes, 0, RecordBatchBuilder.writeHeaders(bytes, start.remaining(), headers));
  }

  /**
   * The batch with converted keys and values, without headers and compression.
   *
   * @param decompressionBudgetBytes as for {@link RecordReader#of}
   * @throws io.millrace.model.StreamException if the records cannot be read
   */
  public static ByteBuffer converted(
      ByteBuffer batch, int at, RecordConverter converter, long decompressionBudgetBytes) {
    RecordOutput output = new RecordOutput(CompressionType.NONE, BatchHeader.SIZE_BYTES);
    int count = 0;
    try (RecordReader reader = RecordReader.of(batch, at, decompressionBudgetBytes)) {
      while (reader.advance()) {
        RecordConverter.Converted record = converter.convert(reader.key(), reader.value());
        if (record != null) {
          long timestampDelta =
              reader.producerTimestampMs() - BatchHeader.baseTimestampMs(batch, at);
          write(
              output,
              record,
              timestampDelta,
              (int) (reader.offset() - BatchHeader.baseOffset(batch, at)));
          count++;
        }
      }
    } catch (RuntimeException e) {
      output.close();
      throw e;
    }
    return finish(output, batch, at, count, CompressionType.NONE);
  }

  /** The batch without its records, which preserves its producer's state. */
  public static ByteBuffer withoutRecords(ByteBuffer batch, int at) {
    ByteBuffer result = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
    copyHeader(batch, at, result, 0);
    int stamp = BatchHeader.attributes(batch, at) & BatchHeader.LOG_APPEND_TIME_BIT;
    result.putShort(BatchHeader.ATTRIBUTES, (short) stamp);
    BatchHeader.updateCrc(result, 0);
    return result;
  }

  /**
   * An empty batch without a producer, in place of removed batches.
   *
   * @param maxTimestampMs the newest timestamp of the removed batches
   */
  public static ByteBuffer inPlaceOf(
      long baseOffset, long lastOffset, int leaderEpoch, long maxTimestampMs) {
    ByteBuffer result = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
    result.putLong(0, baseOffset);
    result.putInt(
        BatchHeader.BATCH_LENGTH, BatchHeader.SIZE_BYTES - BatchHeader.LENGTH_PREFIX_BYTES);
    result.putInt(BatchHeader.LEADER_EPOCH, leaderEpoch);
    result.put(BatchHeader.MAGIC_AT, BatchHeader.MAGIC);
    result.putInt(BatchHeader.LAST_OFFSET_DELTA, Math.toIntExact(lastOffset - baseOffset));
    result.putLong(BatchHeader.BASE_TIMESTAMP, maxTimestampMs);
    result.putLong(BatchHeader.MAX_TIMESTAMP, maxTimestampMs);
    BatchHeader.setProducer(
        result,
        0,
        BatchHeader.NO_PRODUCER_ID,
        BatchHeader.NO_PRODUCER_EPOCH,
        BatchHeader.NO_SEQUENCE);
    return result;
  }

  private static void copyHeader(ByteBuffer batch, int at, ByteBuffer result, int recordCount) {
    result.put(0, batch, at, BatchHeader.SIZE_BYTES);
    result.putInt(BatchHeader.BATCH_LENGTH, result.limit() - BatchHeader.LENGTH_PREFIX_BYTES);
    result.putInt(BatchHeader.RECORD_COUNT, recordCount);
  }

  private static void write(RecordOutput output, ByteBuffer body) {
    int size = body.remaining();
    byte[] bytes = output.reserve(Math.addExact(Varints.MAX_INT_BYTES, size));
    int at = Varints.write(bytes, output.position(), size);
    body.get(0, bytes, at, size);
    output.wrote(at + size);
  }

  private static void write(RecordOutput output, RecordReader reader, long timestampDelta) {
    ByteBuffer rest = reader.bodyAfterTimestamp();
    int size = Math.addExact(1 + Varints.sizeOf(timestampDelta), rest.remaining());
    byte[] bytes = output.reserve(Math.addExact(Varints.MAX_INT_BYTES, size));
    int at = Varints.write(bytes, output.position(), size);
    bytes[at++] = 0;
    at = Varints.write(bytes, at, timestampDelta);
    rest.get(0, bytes, at, rest.remaining());
    output.wrote(at + rest.remaining());
  }

  private static void write(
      RecordOutput output, RecordConverter.Converted record, long timestampDelta, int offsetDelta) {
    byte[] body =
        new byte
            [Math.toIntExact(
                RecordBatchBuilder.recordSizeUpperBoundBytes(
                    record.key(), record.value(), List.of()))];
    int at = Varints.write(body, 1, timestampDelta); // Behind the attributes, which are 0.
    at = Varints.write(body, at, offsetDelta);
    at = RecordBatchBuilder.writeField(body, at, record.key());
    at = RecordBatchBuilder.writeField(body, at, record.value());
    write(output, ByteBuffer.wrap(body, 0, Varints.write(body, at, 0)));
  }
}
