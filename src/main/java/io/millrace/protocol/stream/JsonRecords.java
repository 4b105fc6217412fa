package io.millrace.protocol.stream;

import io.millrace.model.StreamException;
import io.millrace.record.StoredRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A converter of stored batches to the bodies of JSON records messages, starting at an offset and
 * with as many records at a time as requested:
 *
 * <pre>
 *   ,"topic":"flights","topicId":"...","partition":0,"leaderEpoch":0,"records":[
 *     {"offset":"12","timestampMs":"1764000000000","key":"ATL","value":"..."}, ...
 *   ],"firstOffset":"12","nextOffset":"14","creditRecords":"2","creditBytes":"512"}
 * </pre>
 *
 * <p>A damaged batch is not skipped silently: the records before it are delivered, then {@link
 * #writeBody} throws, {@link #skipDamaged} returns where the damage ends, and reading continues
 * there.
 *
 * <p>Threading: one thread. Close it: decompressors hold native memory.
 */
public final class JsonRecords implements AutoCloseable {
  /** The most bytes of a body behind its last record. */
  private static final int MAX_END_BYTES = 128;

  private final StoredRecords records;
  private final JsonRecordWriter writer;

  /**
   * @param batches whole batches; best in the heap
   * @param fromOffset the first offset to deliver; earlier records are skipped
   * @param decompressionBudgetBytes a batch that is larger when decompressed counts as damaged
   */
  public JsonRecords(ByteBuffer batches, long fromOffset, long decompressionBudgetBytes) {
    this(batches, fromOffset, fromOffset, decompressionBudgetBytes, null);
  }

  /**
   * As above, for batches from which some may be missing at the end.
   *
   * @param endOffset where reading continues after the batches
   * @param decoder shows content that names its schema; null for none
   */
  public JsonRecords(
      ByteBuffer batches,
      long fromOffset,
      long endOffset,
      long decompressionBudgetBytes,
      @Nullable ContentDecoder decoder) {
    this.writer = new JsonRecordWriter(decoder, Integer.MAX_VALUE);
    this.records = new StoredRecords(batches, fromOffset, endOffset, decompressionBudgetBytes);
  }

  /** The offset after all records written so far. */
  public long nextOffset() {
    return records.nextOffset();
  }

  /** Whether there is another record, or damage to report. */
  public boolean hasMore() {
    return records.hasMore();
  }

  /** Whether the next batch is damaged, so that {@link #writeBody} would throw. */
  public boolean isDamaged() {
    return records.isDamaged();
  }

  /**
   * Appends the next body to the buffer: at least one record if there is any, and no more than
   * {@code maxRecords}; the record that reaches {@code maxBytes} is the last one.
   *
   * @return what was written
   * @throws StreamException CORRUPT_MESSAGE or MESSAGE_TOO_LARGE if the next batch cannot be read;
   *     nothing is written then
   */
  public RecordsRange writeBody(
      String topic,
      String topicId,
      int partition,
      int leaderEpoch,
      long maxRecords,
      long maxBytes,
      ByteBuf target) {
    return writeBody(
        topic, topicId, partition, leaderEpoch, maxRecords, maxBytes, Integer.MAX_VALUE, target);
  }

  /**
   * As above, for a client with a limit on the size of a message.
   *
   * @param bodyMaxBytes only a body with a single record is larger
   */
  public RecordsRange writeBody(
      String topic,
      String topicId,
      int partition,
      int leaderEpoch,
      long maxRecords,
      long maxBytes,
      int bodyMaxBytes,
      ByteBuf target) {
    records.requireUndamaged();
    long maxIndex = (long) target.writerIndex() + bodyMaxBytes - MAX_END_BYTES;
    long firstOffset = nextOffset();
    writeStart(topic, topicId, partition, leaderEpoch, target);
    int arrayStart = target.writerIndex();
    target.writeByte('[');
    long count = 0;
    boolean ready = hasMore();
    while (ready
        && count < maxRecords
        && (count == 0 || target.writerIndex() - arrayStart < maxBytes)) {
      if (count == 0) {
        writer.write(records.current(), target);
      } else if (!writeIfItFits(maxIndex, target)) {
        break;
      }
      skip();
      count++;
      ready = hasMore() && !isDamaged();
    }
    target.writeByte(']');
    long sizeBytes = target.writerIndex() - (long) arrayStart;
    writeEnd(firstOffset, count, sizeBytes, target);
    return new RecordsRange(
        topic, topicId, partition, firstOffset, nextOffset(), leaderEpoch, count, sizeBytes, false);
  }

  private boolean writeIfItFits(long maxIndex, ByteBuf target) {
    int start = target.writerIndex();
    if (start >= maxIndex) {
      return false;
    }
    writer.write(records.current(), target.writeByte(','));
    if (target.writerIndex() > maxIndex) {
      target.writerIndex(start);
      return false;
    }
    return true;
  }

  /** The offset of the record that {@link #hasMore} has found, if it is not damaged. */
  public long offset() {
    return records.current().offset();
  }

  /** Moves past that record. */
  public void skip() {
    records.skip();
  }

  /** Writes the members of that record, without braces. */
  public void writeMembers(ByteBuf target) {
    writer.writeMembers(records.current(), target);
  }

  /**
   * Continues after the damaged batch that {@link #isDamaged} or a failed {@link #writeBody} found.
   *
   * @return the first offset after it
   */
  public long skipDamaged() {
    return records.skipDamaged();
  }

  private static void writeStart(
      String topic, String topicId, int partition, int leaderEpoch, ByteBuf target) {
    ByteBufUtil.writeAscii(target, ",\"topic\":");
    JsonText.writeString(target, topic);
    ByteBufUtil.writeAscii(target, ",\"topicId\":");
    JsonText.writeString(target, topicId);
    ByteBufUtil.writeAscii(target, ",\"partition\":");
    JsonText.writeLong(target, partition);
    ByteBufUtil.writeAscii(target, ",\"leaderEpoch\":");
    JsonText.writeLong(target, leaderEpoch);
    ByteBufUtil.writeAscii(target, ",\"records\":");
  }

  private void writeEnd(long firstOffset, long count, long sizeBytes, ByteBuf target) {
    ByteBufUtil.writeAscii(target, ",\"firstOffset\":");
    JsonText.writeQuotedLong(target, firstOffset);
    ByteBufUtil.writeAscii(target, ",\"nextOffset\":");
    JsonText.writeQuotedLong(target, nextOffset());
    ByteBufUtil.writeAscii(target, ",\"creditRecords\":");
    JsonText.writeQuotedLong(target, count);
    ByteBufUtil.writeAscii(target, ",\"creditBytes\":");
    JsonText.writeQuotedLong(target, sizeBytes);
    target.writeByte('}');
  }

  @Override
  public void close() {
    records.close();
  }
}
