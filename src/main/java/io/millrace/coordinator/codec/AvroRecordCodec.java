package io.millrace.coordinator.codec;

import io.millrace.coordinator.RecordCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecordBase;
import org.jspecify.annotations.Nullable;

/**
 * The codec of the records in a coordinator's log, which writes their keys and values in Avro.
 *
 * <pre>
 *   key    +----------------+--------------------
 *          | kind (2, big)  | Avro binary ...
 *          +----------------+--------------------
 *   value  +------+------+-------------------------+----------------
 *          | 0xC3 | 0x01 | fingerprint (8, little) | Avro binary ...
 *          +------+------+-------------------------+----------------
 * </pre>
 *
 * Compaction compares keys as bytes, so the encoding of a key must never change. A value is in
 * Avro's single-object encoding and may be of any release up to this one.
 *
 * <p>Threading: any thread.
 *
 * @param <R> the records
 */
public abstract class AvroRecordCodec<R> implements RecordCodec<R> {
  private static final int KIND_BYTES = 2;
  private static final int HEADER_BYTES = 10;
  private static final short MARKER = (short) 0xC301;

  private final Map<Short, RecordKind<? extends R, ?, ?, ?>> byNumber = new HashMap<>();
  private final Map<Class<?>, RecordKind<? extends R, ?, ?, ?>> byType = new HashMap<>();
  private final Map<Short, Schemas<? extends R, ?, ?, ?>> parsed = new ConcurrentHashMap<>();
  private final ReleasedSchemas released;
  private final ThreadLocal<AvroReader> readers = ThreadLocal.withInitial(AvroReader::new);

  /**
   * A kind with the fingerprint of what this build writes, and the schemas that it reads by their
   * fingerprint.
   *
   * @param shorter those of them that have fewer fields, oldest first
   */
  private record Schemas<T, W, K extends SpecificRecordBase, V extends SpecificRecordBase>(
      RecordKind<T, W, K, V> kind,
      long fingerprint,
      Map<Long, Schema> writers,
      Map<Long, Schema> shorter) {
    static <T, W, K extends SpecificRecordBase, V extends SpecificRecordBase>
        Schemas<T, W, K, V> of(RecordKind<T, W, K, V> kind, ReleasedSchemas released) {
      Schema current = kind.newValue().get().getSchema();
      long fingerprint = ReleasedSchemas.fingerprint(current);
      Map<Long, Schema> writers = new LinkedHashMap<>();
      for (String release : released.releases()) {
        released
            .find(release, current.getName())
            .ifPresent(old -> writers.put(ReleasedSchemas.fingerprint(old), old));
      }
      writers.put(fingerprint, current);
      Map<Long, Schema> shorter = new LinkedHashMap<>(writers);
      shorter.values().removeIf(old -> old.getFields().size() == current.getFields().size());
      return new Schemas<>(kind, fingerprint, writers, shorter);
    }

    K key(Object record) {
      return kind.key().apply(kind.type().cast(record));
    }

    @Nullable V value(Object record) {
      W value = kind.value().apply(kind.type().cast(record));
      return value == null ? null : kind.encoder().apply(value);
    }
  }

  /** A codec for records of these kinds, including their values of earlier releases. */
  protected AvroRecordCodec(
      List<RecordKind<? extends R, ?, ?, ?>> kinds, ReleasedSchemas released) {
    this.released = released;
    for (RecordKind<? extends R, ?, ?, ?> kind : kinds) {
      byNumber.put(kind.number(), kind);
      byType.put(kind.type(), kind);
    }
  }

  private Schemas<? extends R, ?, ?, ?> schemas(R record) {
    return schemasOf(Objects.requireNonNull(byType.get(record.getClass())));
  }

  /** Parses a kind's schemas at its first record, which spares a start most of them. */
  private Schemas<? extends R, ?, ?, ?> schemasOf(RecordKind<? extends R, ?, ?, ?> kind) {
    return parsed.computeIfAbsent(kind.number(), number -> Schemas.of(kind, released));
  }

  @Override
  public final byte[] key(R record) {
    Schemas<? extends R, ?, ?, ?> schemas = schemas(record);
    byte[] header = new byte[KIND_BYTES];
    ByteBuffer.wrap(header).putShort(schemas.kind().number());
    return written(header, schemas.key(record)::customEncode);
  }

  @Override
  public final byte @Nullable [] value(R record) {
    Schemas<? extends R, ?, ?, ?> schemas = schemas(record);
    SpecificRecordBase value = schemas.value(record);
    if (value == null) {
      return null;
    }
    for (Map.Entry<Long, Schema> older : schemas.shorter().entrySet()) {
      if (says(older.getValue(), value)) {
        // Copies fields by position: a release only adds fields at the end.
        GenericDatumWriter<SpecificRecordBase> writer = new GenericDatumWriter<>(older.getValue());
        return written(valueHeader(older.getKey()), encoder -> writer.write(value, encoder));
      }
    }
    return written(valueHeader(schemas.fingerprint()), value::customEncode);
  }

  /**
   * Whether an earlier release had all fields that are not at their defaults. Then the value is
   * written as that release did, which can read it while a cluster is upgraded.
   */
  private static boolean says(Schema older, SpecificRecordBase value) {
    List<Schema.Field> fields = value.getSchema().getFields();
    return fields.subList(older.getFields().size(), fields.size()).stream()
        .allMatch(
            added ->
                SpecificData.get()
                        .compare(
                            value.get(added.pos()),
                            SpecificData.get().getDefaultValue(added),
                            added.schema())
                    == 0);
  }

  private static byte[] valueHeader(long fingerprint) {
    byte[] header = new byte[HEADER_BYTES];
    ByteBuffer.wrap(header).putShort(MARKER).order(ByteOrder.LITTLE_ENDIAN).putLong(fingerprint);
    return header;
  }

  /** Writes a record's fields. */
  private interface Fields {
    void writeTo(BinaryEncoder encoder) throws IOException;
  }

  private static byte[] written(byte[] header, Fields fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      out.write(header);
      BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
      fields.writeTo(encoder);
      encoder.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
    return out.toByteArray();
  }

  /**
   * {@inheritDoc}
   *
   * @throws UnreadableRecordException if the bytes are damaged, or written by a later release in a
   *     form that this one does not know
   */
  @Override
  public final Optional<R> decode(ByteBuffer key, @Nullable ByteBuffer value) {
    if (key.remaining() < KIND_BYTES) {
      throw new UnreadableRecordException(
          "a key of " + key.remaining() + " bytes does not begin with a record kind");
    }
    RecordKind<? extends R, ?, ?, ?> kind = byNumber.get(key.duplicate().getShort(key.position()));
    if (kind == null) {
      return Optional.empty();
    }
    Schemas<? extends R, ?, ?, ?> schemas = schemasOf(kind);
    try {
      return Optional.of(read(schemas, key, value));
    } catch (UnreadableRecordException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw new UnreadableRecordException(
          "a record of kind " + schemas.kind().number() + " cannot be read: " + e.getMessage(), e);
    }
  }

  private <T, W, K extends SpecificRecordBase, V extends SpecificRecordBase> T read(
      Schemas<T, W, K, V> schemas, ByteBuffer key, @Nullable ByteBuffer value) throws IOException {
    RecordKind<T, W, K, V> kind = schemas.kind();
    K avroKey = kind.newKey().get();
    read(avroKey.getSchema(), avroKey, key, KIND_BYTES);
    if (value == null) {
      return kind.record().apply(avroKey, null);
    }
    V avroValue = kind.newValue().get();
    read(writer(schemas, value), avroValue, value, HEADER_BYTES);
    return kind.record().apply(avroKey, kind.decoder().apply(avroValue));
  }

  private static Schema writer(Schemas<?, ?, ?, ?> schemas, ByteBuffer value) {
    if (value.remaining() < HEADER_BYTES
        || value.duplicate().order(ByteOrder.BIG_ENDIAN).getShort(value.position()) != MARKER) {
      throw new UnreadableRecordException(
          "a value of " + value.remaining() + " bytes does not begin with C3 01 and a fingerprint");
    }
    long fingerprint =
        value.duplicate().order(ByteOrder.LITTLE_ENDIAN).getLong(value.position() + 2);
    Schema writer = schemas.writers().get(fingerprint);
    if (writer == null) {
      throw new UnreadableRecordException(
          String.format(
              "a record of kind %s has schema %s, which this release does not know; run the newer"
                  + " release that wrote it",
              schemas.kind().number(), Long.toHexString(fingerprint)));
    }
    return writer;
  }

  private void read(Schema writer, SpecificRecordBase into, ByteBuffer bytes, int skipped)
      throws IOException {
    int length = bytes.remaining() - skipped;
    AvroReader reader = readers.get();
    if (bytes.hasArray()) {
      reader.read(
          writer, into, bytes.array(), bytes.arrayOffset() + bytes.position() + skipped, length);
    } else {
      byte[] copy = new byte[length];
      bytes.get(bytes.position() + skipped, copy);
      reader.read(writer, into, copy, 0, length);
    }
  }
}
