package io.millrace.schema.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.avro.Schema;

/**
 * The encoding of a value whose producer has named no version. That producer may still follow an
 * earlier one, in which a text was no base64, or a time had another unit. The broker, the serdes
 * and the command line all decide here.
 *
 * <p>Threading: stateless.
 */
public final class UnnamedVersion {
  private static final String NAME_ONE =
      "name a version (schemaVersion in JavaScript, schemaId over HTTP, --schema-id, or a Java serde with its own schema)";

  private UnnamedVersion() {}

  /** An undeleted version of the subject. */
  public record Version(int number, int id, ParsedSchema schema) {
    private String name() {
      return "version %s (schema id %s)".formatted(number, id);
    }
  }

  /** The subject's versions, the latest first. Only a doubtful value needs them. */
  public interface Versions {
    List<Version> get() throws IOException;
  }

  /** {@link ParsedSchema#fromJson} or one of its variants. */
  public interface Encoding {
    byte[] encode(ParsedSchema schema, JsonValue value, int maxBytes) throws IOException;
  }

  /**
   * The bytes of a value in the latest schema, or in one that it falls back to.
   *
   * @throws IOException if the schema does not allow it
   * @throws AmbiguousValueException if it seems to be meant for another version
   */
  public static byte[] encode(
      ParsedSchema schema, ByteBuffer json, Encoding encoding, Versions versions, int maxBytes)
      throws IOException {
    Doubts doubts = new Doubts();
    byte[] bytes = encoding.encode(schema, JsonValue.noting(json, doubts), maxBytes);
    if (!doubts.isEmpty()) {
      List<Version> all = versions.get();
      for (Version other : all) {
        if (other.schema().format() == schema.format()) {
          doubts.times.values().forEach(time -> requireSameUnit(time, all.get(0), other));
          requireBytes(doubts.oddBytes, json, other, maxBytes);
        }
      }
    }
    return bytes;
  }

  /** Refuses a value of which another version takes fewer doubtful texts for bytes. */
  private static void requireBytes(int oddBytes, ByteBuffer json, Version other, int maxBytes) {
    if (oddBytes > 0 && oddBytesIn(other.schema(), json, maxBytes) < oddBytes) {
      throw new AmbiguousValueException(
          InvalidValueException.breaking(
              "has bytes that are not standard base64, and may be a text, as in %s; %s, or send bytes in standard base64 with its padding"
                  .formatted(other.name(), NAME_ONE)));
    }
  }

  /** The largest number if the value does not fit. */
  private static int oddBytesIn(ParsedSchema schema, ByteBuffer json, int maxBytes) {
    Doubts doubts = new Doubts();
    try {
      var _ = schema.fromJsonTruncatingTimes(JsonValue.noting(json, doubts), maxBytes);
      return doubts.oddBytes;
    } catch (IOException e) {
      return Integer.MAX_VALUE;
    }
  }

  private static void requireSameUnit(UnlikelyTime time, Version latest, Version other) {
    Optional<Schema> meant = time.plausibleIn(((AvroSchema) other.schema()).schema());
    if (meant.isEmpty()) {
      return;
    }
    String unit = LogicalChange.nameOf(time.type());
    InvalidValueException refusal =
        InvalidValueException.breaking(
            "is a number that is implausible as %s, the unit of %s, and plausible as %s, the unit of %s; %s, or send the time as ISO 8601 text"
                .formatted(
                    unit, latest.name(), LogicalChange.nameOf(meant.get()), other.name(), NAME_ONE),
            "; %s is either %s or %s"
                .formatted(time.number(), time.textIn(time.type()), time.textIn(meant.get())));
    String path = time.path().stream().map(Schema.Field::name).collect(Collectors.joining("."));
    throw new AmbiguousValueException(refusal.within(path));
  }
}
