package io.millrace.record;

import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The batch that erases earlier records of its partition. It is uncompressed, has no producer, and
 * has one record without a value:
 *
 * <pre>
 *   form        record key   millrace.erase   millrace.erase.key
 *   tombstone   the key      "key"            -
 *   key         -            "key"            the key
 *   offset      -            the offset       the key of that record, if it has one
 * </pre>
 *
 * <p>Only the first form deletes the key for indexes, compaction and Kafka's consumers. Instead of
 * "key", a marker may name another {@link Erasure.Tag}. With {@link #MOVED_HEADER}, the second form
 * also removes the key from its partition's index and from tables.
 *
 * <p>The batch's header identifies a marker: its delete horizon (KIP-534) is {@link #HORIZON_MS}.
 * Producers cannot send a delete horizon, so their records never count, whatever headers they have.
 *
 * <p>Threading: stateless.
 */
public final class ErasureMarker {
  /** The header that says what is erased. */
  public static final String HEADER = "millrace.erase";

  /** The header with the key, in a marker that is no tombstone. */
  public static final String KEY_HEADER = "millrace.erase.key";

  /** The header that names the partition with the tombstone, after a split has moved the key. */
  public static final String MOVED_HEADER = "millrace.erase.moved";

  /**
   * 1 January 2200. The record's timestamp is stored as a difference from it, which Go's clients
   * can hold for up to 292 years.
   */
  public static final long HORIZON_MS = 7_258_118_400_000L;

  private ErasureMarker() {}

  /**
   * A marker that erases the earlier records of a key.
   *
   * @param isTombstone whether its record has the key
   * @param keyHeaders the headers without which the key cannot be decoded
   */
  public static ByteBuffer ofKey(
      ByteBuffer key,
      Erasure.Tag tag,
      boolean isTombstone,
      List<RecordHeader> keyHeaders,
      long nowMs) {
    return isTombstone
        ? build(key, headers(tag.text, null, keyHeaders), nowMs)
        : build(null, headers(tag.text, key, keyHeaders), nowMs);
  }

  /** A marker without a key for an ancestor whose index knows a key that has moved on. */
  public static ByteBuffer ofMovedKey(
      ByteBuffer key, Erasure.Tag tag, int toPartition, List<RecordHeader> keyHeaders, long nowMs) {
    List<RecordHeader> headers = headers(tag.text, key, keyHeaders);
    headers.add(RecordHeader.ofText(MOVED_HEADER, Integer.toString(toPartition)));
    return build(null, headers, nowMs);
  }

  /**
   * A marker that erases one record.
   *
   * @param key of that record, which decides whose streams are told
   */
  public static ByteBuffer ofOffset(
      long offset, @Nullable ByteBuffer key, List<RecordHeader> keyHeaders, long nowMs) {
    return build(null, headers(Long.toString(offset), key, keyHeaders), nowMs);
  }

  /** The headers of a marker for a reader who may not learn its key. */
  public static List<RecordHeader> headersWithoutKey(Erasure erasure) {
    String target =
        erasure.isOfWholeKey() ? Erasure.Tag.ANY.text : Long.toString(erasure.erasedOffset());
    return headers(target, null, List.of());
  }

  private static List<RecordHeader> headers(
      String target, @Nullable ByteBuffer key, List<RecordHeader> others) {
    List<RecordHeader> headers = new ArrayList<>();
    headers.add(RecordHeader.ofText(HEADER, target));
    if (key != null) {
      headers.add(new RecordHeader(KEY_HEADER, key));
    }
    headers.addAll(others);
    return headers;
  }

  private static ByteBuffer build(
      @Nullable ByteBuffer key, List<RecordHeader> headers, long nowMs) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      batch.append(nowMs, key, null, headers);
      BitSet only = new BitSet();
      only.set(0);
      return BatchRewriter.keeping(batch.build(), 0, only, OptionalLong.of(HORIZON_MS), 0);
    }
  }

  /** Whether the batch whose header is at this position is a marker. */
  public static boolean isAt(ByteBuffer buffer, int at) {
    return BatchHeader.hasDeleteHorizon(buffer, at)
        && BatchHeader.baseTimestampMs(buffer, at) == HORIZON_MS
        && BatchHeader.recordCount(buffer, at) == 1
        && BatchHeader.compressionId(buffer, at) == CompressionType.NONE.id()
        && !BatchHeader.isControl(buffer, at);
  }

  /** Whether the whole batch at this position is a valid marker, and no tombstone. */
  public static boolean isKeyless(ByteBuffer buffer, int at) {
    if (read(buffer, at) == null) {
      return false;
    }
    try (RecordReader record = RecordReader.of(buffer, at, 0)) {
      return record.advance() && record.keySizeBytes() < 0;
    }
  }

  /** The erasure of the whole batch at this position; null unless it is a valid marker. */
  public static @Nullable Erasure read(ByteBuffer buffer, int at) {
    if (!isAt(buffer, at)) {
      return null;
    }
    try (RecordReader record = RecordReader.of(buffer, at, 0)) {
      return record.advance() ? Erasure.of(record) : null;
    } catch (StreamException e) {
      return null; // Only the source of a link can send such a batch, whose readers report it.
    }
  }
}
