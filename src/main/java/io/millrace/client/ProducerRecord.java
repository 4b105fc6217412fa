package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A record to send. Key and value are the remaining bytes of their buffers, which the producer
 * reads without moving their positions. A send takes the bytes as they are at its call, so the
 * buffers may be filled again once it has returned. Reading from {@code key()} or {@code value()}
 * before the send consumes those bytes; {@link #keyText} and the like do not.
 *
 * @param topic name of the topic to send to
 * @param partition the partition, {@link #ANY_PARTITION} to let the partitioner choose
 * @param timestampMs milliseconds since 1970 UTC, {@link #NOW} for the time of sending
 * @param key null for none
 * @param value null for a tombstone
 * @param headers in order; names may repeat
 */
public record ProducerRecord(
    String topic,
    int partition,
    long timestampMs,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<RecordHeader> headers) {
  public static final int ANY_PARTITION = -1;
  public static final long NOW = -1;

  public ProducerRecord {
    if (!(headers instanceof RecordView)) {
      headers = headers.isEmpty() ? List.of() : List.copyOf(headers);
    }
    for (int at = 0; at < headers.size(); at++) {
      if (headers.get(at).key() == null) {
        throw RecordOrigin.ofOutput(
            new StreamException(ErrorCode.INVALID_RECORD, "header " + at + " has no name"));
      }
    }
  }

  public ProducerRecord(String topic, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    this(topic, ANY_PARTITION, NOW, key, value, List.of());
  }

  public ProducerRecord(String topic, byte @Nullable [] key, byte @Nullable [] value) {
    this(topic, wrap(key), wrap(value));
  }

  /**
   * Key and value as UTF-8.
   *
   * @throws StreamException INVALID_RECORD if one has a lone surrogate
   */
  public static ProducerRecord ofText(String topic, @Nullable String key, @Nullable String value) {
    return new ProducerRecord(topic, utf8("the key", key), utf8("the value", value));
  }

  /**
   * A record with a text as its key, and an encoded value.
   *
   * @param value null for a tombstone
   * @throws StreamException INVALID_RECORD if it cannot be encoded, or the error of the schema
   *     registry
   */
  public static <V> ProducerRecord of(
      String topic, @Nullable String key, @Nullable V value, Serde<V> values) {
    return of(topic, key, Serde.text(), value, values);
  }

  /** As {@link #of(String, String, Object, Serde)}, with an encoded key. */
  public static <K, V> ProducerRecord of(
      String topic, @Nullable K key, Serde<K> keys, @Nullable V value, Serde<V> values) {
    try {
      return new ProducerRecord(
          topic,
          key == null ? null : keys.serialize(topic, key),
          value == null ? null : values.serialize(topic, value));
    } catch (IOException | RuntimeException e) {
      throw RecordOrigin.ofOutput(
          ClientExceptions.ofSerde("a record for " + topic + " cannot be encoded", e));
    }
  }

  /** A copy of the key. */
  public byte @Nullable [] keyBytes() {
    return copy(unreadKey());
  }

  /** A copy of the value. */
  public byte @Nullable [] valueBytes() {
    return copy(unread(value));
  }

  /** The key as UTF-8. */
  public @Nullable String keyText() {
    return text(unreadKey());
  }

  /** The value as UTF-8. */
  public @Nullable String valueText() {
    return text(unread(value));
  }

  @Nullable ByteBuffer unreadKey() {
    return unread(key);
  }

  private @Nullable ByteBuffer unread(@Nullable ByteBuffer bytes) {
    return headers instanceof RecordView view ? view.unread(bytes) : bytes;
  }

  /** An equal record whose buffers share their bytes with this one's, but not their positions. */
  ProducerRecord duplicate() {
    return withBuffers(ByteBuffer::duplicate);
  }

  /** An equal record with bytes of its own. */
  ProducerRecord detached() {
    return withBuffers(Buffers::copy);
  }

  static List<ProducerRecord> detached(List<ProducerRecord> records) {
    return records.stream().map(record -> record.detached()).toList();
  }

  /** The same record with a replacement for each of its buffers. */
  ProducerRecord withBuffers(Function<ByteBuffer, @Nullable ByteBuffer> replace) {
    List<RecordHeader> replaced = new ArrayList<>(headers.size());
    for (RecordHeader header : headers) {
      ByteBuffer bytes = header.value();
      replaced.add(bytes == null ? header : new RecordHeader(header.key(), replace.apply(bytes)));
    }
    return new ProducerRecord(
        topic,
        partition,
        timestampMs,
        key == null ? null : replace.apply(key),
        value == null ? null : replace.apply(value),
        replaced);
  }

  public ProducerRecord withPartition(int chosen) {
    return new ProducerRecord(topic, chosen, timestampMs, key, value, headers);
  }

  public ProducerRecord withTimestampMs(long time) {
    return new ProducerRecord(topic, partition, time, key, value, headers);
  }

  /** The same record with one more header, whose value is UTF-8. */
  public ProducerRecord withHeader(String name, String text) {
    return withHeader(name, bytes("a header's value", text));
  }

  /** The same record with one more header. */
  public ProducerRecord withHeader(String name, byte[] bytes) {
    List<RecordHeader> all = new ArrayList<>(headers);
    all.add(new RecordHeader(name, wrap(bytes)));
    return withHeaders(all);
  }

  /** The same record with these headers in place of its own. */
  public ProducerRecord withHeaders(List<RecordHeader> more) {
    return new ProducerRecord(topic, partition, timestampMs, key, value, more);
  }

  static byte @Nullable [] copy(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return copy;
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private static byte @Nullable [] utf8(String what, @Nullable String text) {
    return text == null ? null : bytes(what, text);
  }

  private static byte[] bytes(String what, String text) {
    try {
      return RecordText.bytes(what, text);
    } catch (StreamException e) {
      throw RecordOrigin.ofOutput(e);
    }
  }
}
