package io.millrace.client;

import io.millrace.client.Schemas.Version;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordHeader;
import io.millrace.schema.format.AmbiguousValueException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.Resolution;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.schema.format.UnnamedVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A serde without a schema of its own, which follows the versions of its subject. Values go through
 * their JSON form.
 *
 * <p>Threading: any; two threads may fetch the same schema.
 */
final class SchemaSerde<T> implements Serde<T> {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaSerde.class);

  private final Subjects subjects;
  private final Serde<T> json;
  private final ClassFields fields;

  /** For each topic, the versions with which a value is tried, in this order. */
  private final BoundedCache<String, List<Version>> writers = new BoundedCache<>();

  /** For each topic, its versions when a value was first doubtful, or last refused. */
  private final BoundedCache<String, List<Version>> allVersions = new BoundedCache<>();

  private final BoundedCache<Subjects.Named, Reading> readings = new BoundedCache<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final BoundedCache<String, AtomicBoolean> hasFallenBack = new BoundedCache<>();

  /** A writer's schema, and its resolution for the version that suits the class. */
  private record Reading(ParsedSchema written, Optional<Resolution> resolution) {}

  SchemaSerde(Subjects subjects, Serde<T> json) {
    this.subjects = subjects;
    this.json = json;
    this.fields = new ClassFields(json);
  }

  @Override
  public byte[] serialize(String topic, T value) throws IOException {
    List<Version> known = writers.get(topic, () -> List.of(subjects.latest(topic)));
    ByteBuffer form = ByteBuffer.wrap(json.serialize(topic, value));
    try {
      return encodeWithFallback(topic, known, form);
    } catch (AmbiguousValueException doubt) {
      throw new IOException(doubt.getMessage(), doubt);
    }
  }

  private byte[] encodeWithFallback(String topic, List<Version> known, ByteBuffer form)
      throws IOException {
    try {
      return encode(topic, known, form);
    } catch (IOException refusal) {
      // The class may be newer than the known versions, or older.
      List<Version> present = usableVersions(topic, refusal);
      byte[] bytes = encode(topic, present, form);
      writers.put(topic, present);
      return bytes;
    }
  }

  /** The latest version, and then the earlier ones that it can read. */
  private List<Version> usableVersions(String topic, IOException refusal) throws IOException {
    List<Version> all = List.of();
    try {
      all = subjects.versions(topic);
    } catch (StreamException e) {
      refusal.addSuppressed(e);
    }
    if (all.isEmpty()) {
      throw refusal;
    }
    allVersions.put(topic, all);
    Version latest = all.get(0);
    return all.stream()
        .filter(one -> one.id() == latest.id() || latest.schema().allowsFallbackTo(one.schema()))
        .toList();
  }

  /** Encodes with the first version that fits, or throws the refusal of the very first. */
  private byte[] encode(String topic, List<Version> versions, ByteBuffer form) throws IOException {
    IOException refusal = null;
    for (Version version : versions) {
      try {
        byte[] content =
            UnnamedVersion.encode(
                version.schema(),
                form,
                ParsedSchema::fromJsonTruncatingTimes,
                () -> comparedVersions(topic),
                Subjects.MAX_VALUE_BYTES);
        if (refusal != null && !hasFallenBack.get(topic, AtomicBoolean::new).getAndSet(true)) {
          LOG.warn(
              "a value is written with version {} of {}, since it does not fit version {}",
              version.number(),
              subjects.of(topic),
              versions.get(0).number());
        }
        return SchemaPrefix.write(version.id(), content);
      } catch (IOException e) {
        refusal = refusal == null ? e : refusal;
      }
    }
    throw Objects.requireNonNull(refusal);
  }

  private List<UnnamedVersion.Version> comparedVersions(String topic) {
    return allVersions.get(topic, () -> subjects.versions(topic)).stream()
        .map(one -> new UnnamedVersion.Version(one.number(), one.id(), one.schema()))
        .toList();
  }

  @Override
  public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes) throws IOException {
    SchemaPrefix prefix = subjects.prefix(headers, bytes);
    Reading reading = readings.get(new Subjects.Named(topic, prefix), () -> reading(topic, prefix));
    Resolution asWritten = reading.written()::toJsonWithDefaults;
    if (reading.resolution().isEmpty()) {
      return read(asWritten, topic, headers, prefix);
    }
    try {
      return read(reading.resolution().get(), topic, headers, prefix);
    } catch (IOException | RuntimeException e) {
      // The mapper of an old class may refuse the fields that it does not know.
      T value = read(asWritten, topic, headers, subjects.prefix(headers, bytes));
      if (!hasWarned.getAndSet(true)) {
        LOG.warn(
            "a record cannot be mapped with the defaults and aliases of {}, and is read without them",
            subjects.of(topic),
            e);
      }
      return value;
    }
  }

  private T read(
      Resolution resolution, String topic, List<RecordHeader> headers, SchemaPrefix prefix)
      throws IOException {
    ByteBuffer form =
        resolution.toJson(prefix.indexes(), prefix.content(), Subjects.MAX_VALUE_BYTES).json();
    return json.deserialize(topic, headers, Buffers.toArray(form));
  }

  private Reading reading(String topic, SchemaPrefix prefix) {
    ParsedSchema written = subjects.named(topic, prefix);
    try {
      ParsedSchema latest =
          written.format() == SchemaFormat.JSON ? written : subjects.latest(topic).schema();
      return new Reading(written, written.resolutionFor(readerOf(topic, written, latest)));
    } catch (StreamException e) {
      // A dead-letter topic has no subject, and a reader may lack its permission or its library.
      if (e.code() != ErrorCode.NOT_FOUND
          && e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED
          && e.code() != ErrorCode.CODEC_UNAVAILABLE) {
        throw e;
      }
      LOG.warn(
          "records of {} are read without later defaults and aliases: {}", topic, e.getMessage());
      return new Reading(written, Optional.empty());
    }
  }

  /** The version whose defaults are added: the latest, unless another has more of the class. */
  private ParsedSchema readerOf(String topic, ParsedSchema written, ParsedSchema latest) {
    List<List<String>> removed = fields.missingIn(List.of(written, latest));
    if (removed.isEmpty()) {
      return latest;
    }
    List<ParsedSchema> all =
        Stream.concat(Stream.of(written), subjects.versions(topic).stream().map(Version::schema))
            .toList();
    List<List<String>> unknown = fields.missingIn(all);
    fields.warnOf(unknown, "are in no version of " + subjects.of(topic));
    if (unknown.equals(removed) || written.format() == SchemaFormat.JSON) {
      return latest;
    }
    Optional<ParsedSchema> ofClass =
        all.stream()
            .filter(one -> one.format() == written.format())
            .filter(one -> fields.missingIn(List.of(written, one)).equals(unknown))
            .findFirst();
    if (ofClass.isEmpty() || !ofClass.get().problemsReading(written).isEmpty()) {
      fields.warnOf(removed, "were removed from " + subjects.of(topic));
    }
    return ofClass.orElse(latest);
  }
}
