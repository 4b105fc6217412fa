package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.record.Erasure;
import io.millrace.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record that a consumer has read. Key and value are views of memory that is never changed: they
 * may be kept, but then keep about 64 KiB from being freed. Reading from {@code key()} or {@code
 * value()} moves the position of that buffer; the other accessors always see the whole key or
 * value.
 *
 * @param timestampMs milliseconds since 1970 UTC, the producer's or, if the topic stamps records,
 *     the broker's
 * @param value null for a tombstone
 */
public record ConsumerRecord(
    String topic,
    int partition,
    long offset,
    long timestampMs,
    @Nullable ByteBuffer key,
    @Nullable ByteBuffer value,
    List<RecordHeader> headers) {
  public ConsumerRecord {
    key = whole(key);
    value = whole(value);
  }

  /** A view that has only the content, which can so be found again after the buffer was read. */
  private static @Nullable ByteBuffer whole(@Nullable ByteBuffer bytes) {
    return bytes == null || bytes.remaining() == bytes.capacity() ? bytes : bytes.slice();
  }

  /**
   * The erasure of which this record is the marker; empty for any other record. Drop what you keep
   * of the records that it names in this partition. If it has neither a key nor an offset, your
   * ticket may hide the key: read the partition again.
   */
  public Optional<Erasure> erasure() {
    return headers instanceof MarkerHeaders marker
        ? Optional.of(marker.erasure())
        : Optional.empty();
  }

  /** A copy of the whole key. */
  public byte @Nullable [] keyBytes() {
    return copy(key);
  }

  /** A copy of the whole value. */
  public byte @Nullable [] valueBytes() {
    return copy(value);
  }

  /** Decodes the key, as {@link #value(Serde)} does the value. */
  public <T> @Nullable T key(Serde<T> serde) {
    return decode("key", keyBytes(), serde);
  }

  /**
   * Decodes the value.
   *
   * @return null for a tombstone
   * @throws StreamException that names topic, partition and offset: INVALID_RECORD if the record is
   *     at fault, INVALID_CONFIG if the application's classes are, or the error of the schema
   *     registry
   */
  public <T> @Nullable T value(Serde<T> serde) {
    return decode("value", valueBytes(), serde);
  }

  private <T> @Nullable T decode(String part, byte @Nullable [] bytes, Serde<T> serde) {
    try {
      return bytes == null ? null : serde.deserialize(topic, headers, bytes);
    } catch (IOException | RuntimeException e) {
      throw RecordOrigin.of(
          location(),
          ClientExceptions.ofDecoding(
              "the " + part + " of " + location() + " cannot be decoded", e));
    }
  }

  /** The size that counts for {@code max.poll.bytes}. */
  long sizeBytes() {
    long bytes = (key == null ? 0L : key.capacity()) + (value == null ? 0 : value.capacity());
    for (int i = 0; i < headers.size(); i++) {
      ByteBuffer ofHeader = headers.get(i).value();
      bytes += headers.get(i).key().length() + (ofHeader == null ? 0L : ofHeader.remaining());
    }
    return bytes;
  }

  /** Undoes a handler's reading of the buffers of a received record, before its next attempt. */
  void rewind() {
    Stream.concat(Stream.of(key, value), headers.stream().map(RecordHeader::value))
        .filter(Objects::nonNull)
        .forEach(ByteBuffer::clear);
  }

  /** Topic, partition and offset, for messages. */
  String location() {
    return topic + "-" + partition + "@" + offset;
  }

  /** A copy of the value of the last header with this name; null if there is none. */
  public byte @Nullable [] header(String name) {
    return copy(lastHeader(name));
  }

  /** The value of the last header with this name as UTF-8; null if there is none. */
  public @Nullable String headerText(String name) {
    return text(lastHeader(name));
  }

  private @Nullable ByteBuffer lastHeader(String name) {
    ByteBuffer last = null;
    for (RecordHeader header : headers) {
      last = header.key().equals(name) ? header.value() : last;
    }
    return whole(last);
  }

  private static byte @Nullable [] copy(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] copy = new byte[bytes.capacity()];
    (bytes.limit() == copy.length ? bytes : bytes.duplicate().clear()).get(0, copy);
    return copy;
  }

  /** The key as UTF-8. */
  public @Nullable String keyText() {
    return text(key);
  }

  /** The value as UTF-8. */
  public @Nullable String valueText() {
    return text(value);
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null
        ? null
        : StandardCharsets.UTF_8.decode(bytes.duplicate().clear()).toString();
  }
}
