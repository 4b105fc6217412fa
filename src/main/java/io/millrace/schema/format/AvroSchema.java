package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.avro.BoundedDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * An Avro schema.
 *
 * <p>Threading: immutable.
 */
final class AvroSchema implements ParsedSchema {
  private static final int MAX_DEFAULT_BYTES = 1 << 20;

  private final Schema schema;
  private final List<Schema> referenced;
  private final String canonicalText;
  private final boolean mayHaveTimes;
  private final Map<Schema.Field, Optional<JsonNode>> defaults =
      Collections.synchronizedMap(new IdentityHashMap<>(0));
  private volatile @Nullable AvroForm form;
  private volatile @Nullable AvroForm truncatingForm;
  private volatile @Nullable AvroForm storedForm;

  private AvroSchema(Schema schema, List<Schema> referenced) {
    this.schema = schema;
    this.referenced = referenced;
    this.canonicalText = text(schema, referenced);
    this.mayHaveTimes = !referenced.isEmpty() || canonicalText.contains("\"logicalType\"");
  }

  Schema schema() {
    return schema;
  }

  static AvroSchema parse(SchemaSource source) throws InvalidSchemaException {
    String text = AvroNames.plain(source.text());
    List<Schema> referenced = AvroParser.types(source.references());
    try {
      return new AvroSchema(AvroParser.parse(text, referenced, !source.stored()), referenced);
    } catch (RuntimeException e) {
      throw new InvalidSchemaException(
          e.getCause() instanceof StreamConstraintsException
              ? "the schema's nesting is too deep once each type is defined where it is first used"
              : "the schema is not valid: " + e.getMessage(),
          e);
    }
  }

  @Override
  public SchemaFormat format() {
    return SchemaFormat.AVRO;
  }

  @Override
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public String normalizedText() {
    return normalized(canonicalText, referenced);
  }

  private static String normalized(String text, List<Schema> referenced) {
    // Avro writes the members that it knows in an order of its own.
    return text(
        AvroParser.parse(JsonTree.sorted(text, Set.of("aliases")), referenced, false), referenced);
  }

  /** Generated classes have the types written out that a stored schema refers to. */
  @Override
  public boolean isSame(ParsedSchema stored, boolean normalize) {
    AvroSchema other = (AvroSchema) stored;
    if (!referenced.isEmpty() || other.referenced.isEmpty()) {
      return ParsedSchema.super.isSame(stored, normalize);
    }
    // Equal types first: these are nested no deeper than this schema, so they can be written out.
    if (!schema.equals(other.schema)) {
      return false;
    }
    String resolved = text(other.schema, List.of());
    return normalize
        ? normalizedText().equals(normalized(resolved, List.of()))
        : canonicalText.equals(resolved);
  }

  @Override
  public String resolvedText() throws InvalidSchemaException {
    try {
      return text(schema, List.of());
    } catch (AvroRuntimeException | StackOverflowError e) {
      throw new InvalidSchemaException("the schema is nested too deeply to be written out", e);
    }
  }

  @SuppressWarnings("deprecation") // What replaces it writes out referenced types too.
  private static String text(Schema schema, List<Schema> referenced) {
    return schema.toString(referenced, false);
  }

  @Override
  public List<String> problemsReading(ParsedSchema written) {
    try {
      return new AvroCompatibility().problems(schema, ((AvroSchema) written).schema);
    } catch (StackOverflowError e) {
      // The comparison recurses along a chain of types, without a bound.
      return List.of(CompatibilityLevel.TOO_DEEP);
    }
  }

  @Override
  public boolean needsConversionOf(ParsedSchema written) {
    return written instanceof AvroSchema other
        && new AvroDifferences(other.schema, schema, true).isMisread();
  }

  @Override
  public boolean allowsFallbackTo(ParsedSchema earlier) {
    return ParsedSchema.super.allowsFallbackTo(earlier)
        && new AvroDifferences(((AvroSchema) earlier).schema, schema, true).keepsValues();
  }

  /** See {@link SchemaWarnings#misreading}. */
  Optional<String> misreadingAfter(AvroSchema earlier) {
    return new AvroDifferences(earlier.schema, schema, true)
        .misreading()
        .or(() -> new AvroDifferences(schema, earlier.schema, false).misreading());
  }

  /** The sentences of {@link SchemaWarnings}, for readers of either version. */
  Stream<String> warningsAfter(AvroSchema earlier) {
    return Stream.concat(
        new AvroDifferences(earlier.schema, schema, true).warnings().stream(),
        new AvroDifferences(schema, earlier.schema, false).warnings().stream());
  }

  @Override
  public JsonValue toJson(ByteBuffer indexes, ByteBuffer value, int maxBytes) throws IOException {
    return decode(form(), value, maxBytes);
  }

  @Override
  public Optional<Resolution> resolutionFor(ParsedSchema reader) {
    if (!(reader instanceof AvroSchema other)) {
      return Optional.empty();
    }
    AvroForm resolved = new AvroTypes(false).of(schema, other.schema);
    return Optional.of((indexes, value, maxBytes) -> decode(resolved, value, maxBytes));
  }

  @Override
  public ByteBuffer resolve(
      ParsedSchema written, ByteBuffer json, VisibleFields visible, int maxBytes)
      throws IOException {
    if (!(written instanceof AvroSchema other)) {
      throw new IOException("the value is " + written.format() + ", not Avro");
    }
    return new AvroResolver(this::defaultOf, maxBytes).resolve(other.schema, schema, json, visible);
  }

  @Override
  public byte[] convert(ParsedSchema written, ByteBuffer value, int maxBytes) throws IOException {
    if (!(written instanceof AvroSchema other)) {
      throw new IOException("the value is " + written.format() + ", not Avro");
    }
    // The encoder fills in the bytes of a default, which need not have a JSON form.
    ByteBuffer resolved =
        new AvroResolver(
                field ->
                    field.hasDefaultValue()
                        ? Optional.of(MissingNode.getInstance())
                        : Optional.empty(),
                maxBytes)
            .resolve(
                other.schema,
                schema,
                other.toJson(value, value, maxBytes).json(),
                VisibleFields.ALL);
    AvroForm known = storedForm;
    if (known == null) {
      known = new AvroTypes(AvroScalars::ofStored).of(schema);
      storedForm = known;
    }
    return encode(known, new JsonValue(resolved), maxBytes);
  }

  private Optional<JsonNode> defaultOf(Schema.Field field) {
    return defaults.computeIfAbsent(
        field, first -> AvroResolver.defaultOf(field, MAX_DEFAULT_BYTES));
  }

  @Override
  public boolean lacksField(List<String> path) {
    return lacksField(schema, path);
  }

  private static boolean lacksField(Schema type, List<String> path) {
    return !path.isEmpty()
        && switch (type.getType()) {
          case RECORD -> {
            Schema.Field field = type.getField(path.get(0));
            yield field == null || lacksField(field.schema(), path.subList(1, path.size()));
          }
          case ARRAY -> lacksField(type.getElementType(), path);
          case UNION ->
              AvroResolver.isBare(type)
                  && type.getTypes().stream().anyMatch(one -> lacksField(one, path));
          default -> false;
        };
  }

  /** Docs, aliases and the hints of Avro's compiler do not count. */
  @Override
  public boolean isVersion(ParsedSchema registered) {
    return registered instanceof AvroSchema other
        && withoutJavaHints().equals(other.withoutJavaHints());
  }

  private Schema withoutJavaHints() {
    return AvroParser.parse(
        SchemaSource.withoutJavaHints(text(schema, List.of())), List.of(), false);
  }

  private JsonValue decode(AvroForm chosen, ByteBuffer value, int maxBytes) throws IOException {
    BoundedOutput json = new BoundedOutput(maxBytes);
    try (JsonGenerator out = JsonTree.writer(json)) {
      if (isPlainBytes()) {
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        JsonValues.writeBytes(out, bytes);
      } else {
        BoundedDecoder in = new BoundedDecoder(value);
        chosen.toJson(in, out);
        if (!in.isEnd()) {
          throw new IOException(in.remaining() + " bytes follow the value");
        }
      }
    }
    return new JsonValue(json.toBuffer());
  }

  @Override
  public byte[] fromRow(ByteBuffer row, int maxBytes) throws IOException {
    return fromJson(Column.typed(row, name -> Columns.of(schema, name), maxBytes), maxBytes);
  }

  @Override
  public byte[] fromJson(JsonValue value, int maxBytes) throws IOException {
    return encode(form(), value, maxBytes);
  }

  @Override
  public byte[] fromJsonTruncatingTimes(JsonValue value, int maxBytes) throws IOException {
    AvroForm known = truncatingForm;
    if (known == null) {
      known = new AvroTypes(true).of(schema);
      truncatingForm = known;
    }
    return encode(known, value, maxBytes);
  }

  private byte[] encode(AvroForm chosen, JsonValue value, int maxBytes) throws IOException {
    JsonNode json = JsonTree.parseValue(value, maxBytes);
    if (isPlainBytes()) {
      return JsonValues.readBytes(json);
    }
    BoundedOutput bytes = new BoundedOutput(maxBytes);
    BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
    chosen.toAvro(json, out);
    out.flush();
    Doubts doubts = value.doubts();
    if (doubts != null && mayHaveTimes) {
      UnlikelyTime.collect(schema, json, doubts.times);
    }
    return bytes.toByteArray();
  }

  /** Serializers write a value that is bytes as it is, without a length. */
  private boolean isPlainBytes() {
    return schema.getType() == Schema.Type.BYTES && schema.getLogicalType() == null;
  }

  /** Made when it is first needed; made twice, it is the same. */
  AvroForm form() {
    AvroForm known = form;
    if (known == null) {
      known = new AvroTypes(false).of(schema);
      form = known;
    }
    return known;
  }
}
