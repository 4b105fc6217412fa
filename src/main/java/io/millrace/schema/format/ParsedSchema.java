package io.millrace.schema.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A schema, parsed with all that it refers to.
 *
 * <p>Threading: immutable.
 */
public interface ParsedSchema {
  /**
   * A conversion takes at most this multiple of its limit on the heap: the objects that the value
   * is read into, and the output while it grows.
   */
  int HEAP_PER_BYTE = ValueTooLargeException.TREE_FACTOR + 3;

  SchemaFormat format();

  /** The text without its formatting: the same for schemas that differ in nothing else. */
  String canonicalText();

  /** The canonical text with all that has no order sorted. */
  String normalizedText();

  /**
   * Whether a stored schema of the same format says the same as this one, which a request brings.
   *
   * @param normalize whether to ignore order where it has no meaning, and how types are named
   */
  default boolean isSame(ParsedSchema stored, boolean normalize) {
    return normalize
        ? normalizedText().equals(stored.normalizedText())
        : canonicalText().equals(stored.canonicalText());
  }

  /**
   * Whether a look-up that finds nothing the same may answer with a stored schema: in Protobuf, one
   * that differs only in where the entries of maps stand among nested messages.
   */
  default boolean resembles(ParsedSchema stored, boolean normalize) {
    return false;
  }

  /**
   * Whether records written with this schema may be misread with a stored one that it resembles: a
   * Protobuf descriptor has other indexes for nested messages.
   */
  default boolean hasOtherIndexes(ParsedSchema stored) {
    return false;
  }

  /**
   * The text that this schema is for a client that does not count the entries of Protobuf's maps in
   * message indexes; empty if that makes no difference.
   */
  default Optional<String> textWithEntriesSkipped() {
    return Optional.empty();
  }

  /** The text for {@code format=resolved}: in Avro, with the referenced types written out. */
  default String resolvedText() throws InvalidSchemaException {
    return canonicalText();
  }

  /** The text for {@code format=serialized}: Protobuf's descriptor as base64. */
  default String serializedText() {
    return canonicalText();
  }

  /** The same for a client that does not count the entries of maps in message indexes. */
  default String serializedTextForEntriesSkipped() {
    return serializedText();
  }

  /**
   * Why this schema cannot read what was written with another of its format: a sentence for each
   * cause, empty if it can.
   */
  List<String> problemsReading(ParsedSchema written);

  /**
   * Shows a value as JSON.
   *
   * @param indexes what follows the schema's id: message indexes, in Protobuf
   * @param value the value; the same buffer if it follows the id itself
   * @param maxBytes larger JSON is refused with {@link ValueTooLargeException}
   * @throws IOException if the value is not of this schema, or cannot be shown without loss
   */
  JsonValue toJson(ByteBuffer indexes, ByteBuffer value, int maxBytes) throws IOException;

  /**
   * The same with the empty texts, empty lists and zeros that Protobuf does not store, which an
   * object would get as null.
   */
  default JsonValue toJsonWithDefaults(ByteBuffer indexes, ByteBuffer value, int maxBytes)
      throws IOException {
    return toJson(indexes, value, maxBytes);
  }

  /** The form of this schema's values for a reader; empty if the formats have no rules for that. */
  default Optional<Resolution> resolutionFor(ParsedSchema reader) {
    return Optional.empty();
  }

  /**
   * A value of another schema as a value of this one, by Avro's rules of schema resolution. A
   * decimal or time of another scale or unit is converted if that is exact.
   *
   * @param json the value as the other schema shows it
   * @param visible by the names as written; other parts are left out, and get no default
   * @throws IOException if the rules give no result, or a schema is not Avro
   */
  default ByteBuffer resolve(
      ParsedSchema written, ByteBuffer json, VisibleFields visible, int maxBytes)
      throws IOException {
    throw new IOException("only Avro is read as another version, not " + format());
  }

  /**
   * The same from bytes to bytes. Defaults, and values whose type is unchanged, keep their bytes.
   *
   * @throws IOException as {@link #resolve}
   */
  default byte[] convert(ParsedSchema written, ByteBuffer value, int maxBytes) throws IOException {
    throw new IOException("only Avro is read as another version, not " + format());
  }

  /**
   * Whether Avro's own reader would misread values of another schema, because it ignores a changed
   * logical type. {@link #resolve} does not.
   */
  default boolean needsConversionOf(ParsedSchema written) {
    return false;
  }

  /**
   * Whether the schema lists the members of an object, and this one is not among them.
   *
   * @param path the names that lead to it in the JSON form; arrays add no step
   */
  boolean lacksField(List<String> path);

  /** Whether values of this schema can be stored with the id of a registered one. */
  default boolean isVersion(ParsedSchema registered) {
    return format() == registered.format() && isSame(registered, true);
  }

  /**
   * Whether a value that this latest version refuses may be written with an earlier one. Avro and
   * Protobuf refuse unknown fields, so none is lost. JSON is stored as it is, so readers of this
   * version would get what it forbids.
   */
  default boolean allowsFallbackTo(ParsedSchema earlier) {
    return format() != SchemaFormat.JSON
        && format() == earlier.format()
        && problemsReading(earlier).isEmpty();
  }

  /**
   * The bytes of a value that is given as JSON, to be written after the schema's id.
   *
   * @throws IOException if the schema does not allow it
   */
  byte[] fromJson(JsonValue value, int maxBytes) throws IOException;

  /**
   * As {@link #fromJson}, with times truncated to the schema's precision, as Avro's Java library
   * does.
   */
  default byte[] fromJsonTruncatingTimes(JsonValue value, int maxBytes) throws IOException {
    return fromJson(value, maxBytes);
  }

  /**
   * The same for a row of a table, such as CSV, whose cells get the types that the schema has.
   *
   * @param row a JSON object of texts and numbers
   */
  byte[] fromRow(ByteBuffer row, int maxBytes) throws IOException;
}
