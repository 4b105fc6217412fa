package io.millrace.client;

import io.millrace.record.RecordHeader;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A serde for Avro's own objects, which go through Avro's readers and writers.
 *
 * <p>Threading: any.
 */
final class AvroSerde<T> implements Serde<T> {
  private final Subjects subjects;
  private final AvroLibrary avro;
  private final Class<T> type;

  /** The schema that records are read as; null to read each as it was written. */
  private final @Nullable Object own;

  private final BoundedCache<Target, Writing> writings = new BoundedCache<>();
  private final BoundedCache<Subjects.Named, Reading> readings = new BoundedCache<>();

  // Most serdes see one topic and one version for a long time, and then need no map.
  private volatile @Nullable Writing lastWriting;
  private volatile @Nullable Reading lastReading;

  private record Target(String topic, Class<?> valueClass, Object schema) {}

  private record Writing(Target target, AvroLibrary.Writer writer) {}

  private record Reading(Subjects.Named named, AvroLibrary.Reader reader) {}

  AvroSerde(Subjects subjects, AvroLibrary avro, Class<T> type, @Nullable String schema) {
    this.subjects = subjects;
    this.avro = avro;
    this.type = type;
    if (avro.isGeneric(type)) {
      this.own = schema == null ? null : avro.parse(Subjects.parse(schema).canonicalText());
    } else if (avro.isGenerated(type) && schema == null) {
      this.own = avro.schemaOfClass(type);
      avro.trustClassesOf(type);
    } else {
      throw ClientSettings.contradiction(
          "expected GenericRecord, or one generated class and no other schema, not "
              + type.getName());
    }
  }

  @Override
  public byte[] serialize(String topic, T value) throws IOException {
    Writing writing = lastWriting;
    if (writing == null || !suits(writing.target(), topic, value)) {
      Target target = new Target(topic, value.getClass(), avro.schemaOf(value));
      writing = writings.get(target, () -> writing(target));
      lastWriting = writing;
    }
    return writing.writer().write(value);
  }

  private boolean suits(Target target, String topic, T value) throws IOException {
    return target.topic().equals(topic)
        && target.valueClass() == value.getClass()
        && target.schema().equals(avro.schemaOf(value));
  }

  private Writing writing(Target target) {
    int id = subjects.idOf(target.topic(), Subjects.parse(target.schema().toString()));
    byte[] prefix = SchemaPrefix.write(id, new byte[0]);
    return new Writing(target, avro.writer(target.valueClass(), target.schema(), prefix));
  }

  @Override
  public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException {
    Reading reading = lastReading;
    int start = SchemaPrefix.ID_BYTES;
    if (reading == null
        || reading.named().guid() != null
        || !reading.named().topic().equals(topic)
        || !SchemaPrefix.beginsWithId(subjects.ofKeys(), headers, bytes, reading.named().id())) {
      SchemaPrefix prefix = subjects.prefix(headers, bytes);
      Subjects.Named named = new Subjects.Named(topic, prefix);
      reading = readings.get(named, () -> new Reading(named, reader(topic, prefix)));
      lastReading = reading;
      start = bytes.length - prefix.content().remaining();
    }
    return type.cast(reading.reader().read(bytes, start));
  }

  private AvroLibrary.Reader reader(String topic, SchemaPrefix prefix) {
    ParsedSchema written = subjects.named(topic, prefix);
    if (written.format() != SchemaFormat.AVRO) {
      return (bytes, start) -> {
        throw new IOException("it is " + written.format() + ", not Avro");
      };
    }
    try {
      if (own != null) {
        ParsedSchema wanted = Subjects.parse(own.toString());
        if (wanted.needsConversionOf(written)) {
          return converting(written, wanted, avro.reader(type, own, own));
        }
      }
      Object schema = avro.parse(written.resolvedText());
      return avro.reader(type, schema, own == null ? schema : own);
    } catch (InvalidSchemaException e) {
      throw ClientExceptions.of(e);
    }
  }

  /** A reader that rewrites each value in the wanted schema before Avro sees it. */
  private static AvroLibrary.Reader converting(
      ParsedSchema written, ParsedSchema wanted, AvroLibrary.Reader ofWanted) {
    return (bytes, start) -> {
      ByteBuffer value = ByteBuffer.wrap(bytes, start, bytes.length - start);
      return ofWanted.read(wanted.convert(written, value, Subjects.MAX_VALUE_BYTES), 0);
    };
  }
}
