package io.millrace.protocol.stream;

import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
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
  private final ByteBuffer batches;
  private final long endOffset;
  private final long decompressionBudgetBytes;
  private final JsonRecordWriter writer;

  private int batchAt;
  private long nextOffset;
  private boolean recordReady;
  private @Nullable RecordReader reader;
  private @Nullable Predicate<@Nullable ByteBuffer> shownKeys;
  private @Nullable StreamException damage;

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
    this.endOffset = endOffset;
    this.batches = batches;
    this.batchAt = batches.position();
    this.nextOffset = fromOffset;
    this.decompressionBudgetBytes = decompressionBudgetBytes;
  }

  /** Leaves out records with other keys; call it before anything else. */
  public JsonRecords showOnly(Predicate<@Nullable ByteBuffer> keys) {
    shownKeys = keys;
    return this;
  }

  /** The offset after all records written so far. */
  public long nextOffset() {
    return nextOffset;
  }

  /** Whether there is another record, or damage to report. */
  public boolean hasMore() {
    return recordReady || damage != null || findRecord();
  }

  /** Whether the next batch is damaged, so that {@link #writeBody} would throw. */
  public boolean isDamaged() {
    return hasMore() && damage != null;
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
    boolean ready = hasMore();
    if (damage != null) {
      throw damage;
    }
    long firstOffset = nextOffset;
    writeStart(topic, topicId, partition, leaderEpoch, target);
    int arrayStart = target.writerIndex();
    target.writeByte('[');
    long count = 0;
    while (ready && count < maxRecords && target.writerIndex() - arrayStart < maxBytes) {
      if (count > 0) {
        target.writeByte(',');
      }
      writer.write(currentReader(), target);
      skip();
      count++;
      ready = findRecord() && damage == null;
    }
    target.writeByte(']');
    long sizeBytes = target.writerIndex() - (long) arrayStart;
    writeEnd(firstOffset, count, sizeBytes, target);
    return new RecordsRange(
        topic, topicId, partition, firstOffset, nextOffset, leaderEpoch, count, sizeBytes, false);
  }

  /** The offset of the record that {@link #hasMore} has found, if it is not damaged. */
  public long offset() {
    return currentReader().offset();
  }

  /** Moves past that record. */
  public void skip() {
    nextOffset = offset() + 1;
    recordReady = false;
  }

  /** Writes the members of that record, without braces, and moves past it. */
  public void writeMembers(ByteBuf target) {
    writer.writeMembers(currentReader(), target);
    skip();
  }

  /**
   * Continues after the damaged batch that {@link #isDamaged} or a failed {@link #writeBody} found.
   *
   * @return the first offset after it
   */
  public long skipDamaged() {
    if (damage == null) {
      throw new IllegalStateException("nothing is damaged");
    }
    damage = null;
    endBatch();
    return nextOffset;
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
    JsonText.writeQuotedLong(target, nextOffset);
    ByteBufUtil.writeAscii(target, ",\"creditRecords\":");
    JsonText.writeQuotedLong(target, count);
    ByteBufUtil.writeAscii(target, ",\"creditBytes\":");
    JsonText.writeQuotedLong(target, sizeBytes);
    target.writeByte('}');
  }

  /** Moves the reader to the next record to deliver; also true if the next batch is damaged. */
  private boolean findRecord() {
    while (batchAt < batches.limit()) {
      try {
        if (BatchHeader.isControl(batches, batchAt)) {
          endBatch();
          continue;
        }
        RecordReader current = currentReader();
        while (current.advance()) {
          if (current.offset() >= nextOffset
              && (shownKeys == null || shownKeys.test(current.key()))) {
            recordReady = true;
            return true;
          }
        }
        endBatch();
      } catch (StreamException e) {
        damage = e;
        return true;
      }
    }
    nextOffset = Math.max(nextOffset, endOffset);
    return false;
  }

  private RecordReader currentReader() {
    RecordReader current = reader;
    if (current == null) {
      BatchHeader.requireValid(batches, batchAt); // No client can check what it gets as JSON.
      current = RecordReader.of(batches, batchAt, decompressionBudgetBytes);
      reader = current;
    }
    return current;
  }

  private void endBatch() {
    nextOffset = Math.max(nextOffset, BatchHeader.nextOffset(batches, batchAt));
    batchAt += BatchHeader.sizeBytes(batches, batchAt);
    close();
  }

  @Override
  public void close() {
    RecordReader current = reader;
    reader = null;
    if (current != null) {
      current.close();
    }
  }
}
