package io.millrace.record;

import io.millrace.model.collection.Buffers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of an {@link ErasureMarker}: the earlier records of a key in the marker's partition,
 * or one record there, are erased.
 *
 * @param markerOffset the offset of the marker itself
 * @param key the erased key, or the key of the one erased record; null if that had none, or if the
 *     reader's ticket may hide it
 * @param erasedOffset the offset of the one erased record, or {@link #WHOLE_KEY}
 * @param tag the records in which these bytes are the erased key
 */
public record Erasure(long markerOffset, @Nullable ByteBuffer key, long erasedOffset, Tag tag) {
  /** The erased offset of an erasure of all earlier records of a key. */
  public static final long WHOLE_KEY = -1;

  /**
   * Whether a record names its key's schema in a header. The same bytes can be two keys: Avro
   * encodes 25 as the text {@code 2}.
   */
  public enum Tag {
    ANY("key"),
    PLAIN("key:plain"),
    TAGGED("key:tagged");

    private static final String SCHEMA_HEADER = "__key_schema_id";

    final String text;

    Tag(String text) {
      this.text = text;
    }

    /** PLAIN or TAGGED. */
    public static Tag of(RecordReader record) {
      return header(record, SCHEMA_HEADER) == null ? PLAIN : TAGGED;
    }

    /** The headers without which a record's key cannot be decoded. */
    public static List<RecordHeader> headersOf(RecordReader record) {
      return record.headers().stream().filter(one -> one.key().equals(SCHEMA_HEADER)).toList();
    }
  }

  /** The erasure at which a reader is, with a copy of its key; null for any other record. */
  public static @Nullable Erasure of(RecordReader record) {
    if (!record.isErasure()) {
      return null;
    }
    ByteBuffer target = header(record, ErasureMarker.HEADER);
    String text = target == null ? "" : StandardCharsets.US_ASCII.decode(target).toString();
    ByteBuffer key = keyOf(record);
    ByteBuffer copy = key == null ? null : ByteBuffer.wrap(Buffers.toArray(key));
    for (Tag tag : Tag.values()) {
      if (text.equals(tag.text)) {
        return new Erasure(record.offset(), copy, WHOLE_KEY, tag);
      }
    }
    return text.matches("[0-9]{1,18}") && Long.parseLong(text) < record.offset()
        ? new Erasure(record.offset(), copy, Long.parseLong(text), Tag.ANY)
        : null;
  }

  /** A view of a record's key; for a marker without one, of the key that it is about. */
  public static @Nullable ByteBuffer keyOf(RecordReader record) {
    ByteBuffer key = record.key();
    return key == null && record.isErasure() ? header(record, ErasureMarker.KEY_HEADER) : key;
  }

  /**
   * A view of the key whose row a record sets or removes in its partition; null if there is none.
   */
  public static @Nullable ByteBuffer rowKeyOf(RecordReader record) {
    return record.isErasure() && header(record, ErasureMarker.MOVED_HEADER) != null
        ? keyOf(record)
        : record.key();
  }

  private static @Nullable ByteBuffer header(RecordReader record, String name) {
    for (RecordHeader header : record.headers()) {
      if (header.key().equals(name)) {
        return header.value();
      }
    }
    return null;
  }

  /** Whether a marker has the bytes of a tagged key, but not the header that decodes them. */
  public boolean lacksKeySchema(RecordReader marker) {
    return tag == Tag.TAGGED && Tag.of(marker) == Tag.PLAIN;
  }

  /** The size of the key; 0 without one. */
  public int keyBytes() {
    return key == null ? 0 : key.remaining();
  }

  public boolean isOfWholeKey() {
    return erasedOffset == WHOLE_KEY;
  }
}
