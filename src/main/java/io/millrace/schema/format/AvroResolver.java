package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.avro.BoundedDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.Resolver;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Avro's schema resolution for the JSON form of one value. Avro's own reader compares whole schemas
 * first, without a bound on time or memory, and cannot leave out what a ticket hides. This one
 * follows the value, so its work is bounded by the limit of the result.
 *
 * <p>Unlike Avro's reader, it converts a {@link LogicalChange}, or else fails.
 *
 * <p>Fields are hidden by their names as written, and defaults by their names in the reader's
 * schema. A hidden part changes neither the result nor whether there is one.
 *
 * <p>Threading: one thread, one value.
 */
final class AvroResolver {
  /** The share of the limit that a field takes, for its node in memory. */
  private static final int FIELD_BYTES = 24;

  private final Function<Schema.Field, Optional<JsonNode>> defaults;
  private final int maxBytes;
  private long usedBytes;

  /**
   * @param defaults as {@link #defaultOf}, perhaps from a cache; a missing node leaves the field
   *     out
   */
  AvroResolver(Function<Schema.Field, Optional<JsonNode>> defaults, int maxBytes) {
    this.defaults = defaults;
    this.maxBytes = maxBytes;
  }

  /** The JSON form of a field's default; empty if it has none that a reader can use. */
  static Optional<JsonNode> defaultOf(Schema.Field field, int maxBytes) {
    byte[] bytes = AvroTypes.defaultOf(field);
    try {
      return bytes == null ? Optional.empty() : Optional.of(read(field.schema(), bytes, maxBytes));
    } catch (IOException e) {
      return Optional.empty(); // Too large or too deep; the values that need it are reported.
    }
  }

  private static JsonNode read(Schema type, byte[] bytes, int maxBytes) throws IOException {
    BoundedOutput json = new BoundedOutput(maxBytes);
    try (JsonGenerator out = JsonTree.writer(json)) {
      new AvroTypes(false).of(type).toJson(new BoundedDecoder(bytes, 0, bytes.length), out);
    }
    return JsonTree.parseValue(json.toBuffer(), maxBytes);
  }

  ByteBuffer resolve(Schema writer, Schema reader, ByteBuffer json, VisibleFields visible)
      throws IOException {
    JsonNode resolved = value(writer, reader, JsonTree.parseValue(json, maxBytes), visible);
    BoundedOutput text = new BoundedOutput(maxBytes);
    try (JsonGenerator out = JsonTree.writer(text)) {
      out.writeTree(resolved == null ? JsonNodeFactory.instance.objectNode() : resolved);
    }
    return text.toBuffer();
  }

  /** A value as the reader's type; null if none of it is visible. */
  private @Nullable JsonNode value(
      Schema writer, Schema reader, JsonNode json, VisibleFields visible) throws IOException {
    if (visible.isNothing() || !(visible.isAll() || json.isObject())) {
      return null;
    } else if (writer.isUnion()) {
      return fromBranch(writer, reader, json, visible);
    }
    Schema target = reader.isUnion() ? branchFor(writer, reader) : reader;
    if (target == null || !canRead(target, writer)) {
      if (visible.in(json) == null) {
        return null;
      }
      throw new InvalidValueException(
          "is written as %s, and cannot be read as %s"
              .formatted(writer.getName(), reader.getName()));
    }
    JsonNode resolved =
        switch (writer.getType()) {
          case RECORD -> record(writer, target, json, visible);
          case MAP -> map(writer, target, json, visible);
          case ARRAY -> array(writer, target, json);
          case ENUM -> symbol(target, json);
          default -> scalar(writer, target, json);
        };
    if (!visible.isAll() && resolved.isEmpty()) {
      return null;
    }
    return reader.isUnion() && !isBare(reader) && !resolved.isNull()
        ? JsonNodeFactory.instance.objectNode().set(target.getFullName(), resolved)
        : resolved;
  }

  private @Nullable JsonNode fromBranch(
      Schema union, Schema reader, JsonNode json, VisibleFields visible) throws IOException {
    List<Schema> branches = union.getTypes();
    if (json.isNull()) {
      return value(branches.get(union.getIndexNamed("null")), reader, json, visible);
    } else if (isBare(union)) {
      return value(branches.get(branches.get(0).isNullable() ? 1 : 0), reader, json, visible);
    }
    String name = json.fieldNames().next();
    return value(branches.get(union.getIndexNamed(name)), reader, json.get(name), visible.of(name));
  }

  /** Whether the values of a union stand without the name of their branch. */
  static boolean isBare(Schema union) {
    return union.getTypes().size() - (union.getIndexNamed("null") == null ? 0 : 1) < 2;
  }

  /** The branch of the same name, or else one that is renamed, or else the first that can read. */
  private @Nullable Schema branchFor(Schema written, Schema union) throws IOException {
    Integer same = union.getIndexNamed(written.getFullName());
    if (same != null) {
      return union.getTypes().get(same);
    }
    use(union.getTypes().size());
    List<Schema> readers = union.getTypes().stream().filter(one -> canRead(one, written)).toList();
    Stream<Schema> candidates = readers.stream();
    if (written.getType() == Schema.Type.RECORD) {
      // Another record of a union is another kind of event, even if defaults could fill it.
      candidates =
          candidates.filter(one -> isBare(union) || one.getName().equals(written.getName()));
    }
    return Stream.concat(readers.stream().filter(one -> isAlias(one, written)), candidates)
        .findFirst()
        .orElse(null);
  }

  static boolean isAlias(Schema reader, Schema writer) {
    return switch (reader.getType()) {
      case RECORD, ENUM, FIXED -> reader.getAliases().contains(writer.getFullName());
      default -> false;
    };
  }

  /** Like Avro's reader for Java, it does not compare the names of records. */
  static boolean canRead(Schema reader, Schema writer) {
    if (reader.getType() != writer.getType()) {
      return Resolver.Promote.isValid(writer, reader);
    }
    return switch (reader.getType()) {
      case ENUM -> SchemaCompatibility.schemaNameEquals(reader, writer);
      case FIXED ->
          SchemaCompatibility.schemaNameEquals(reader, writer)
              && reader.getFixedSize() == writer.getFixedSize();
      default -> true;
    };
  }

  private JsonNode record(Schema writer, Schema reader, JsonNode json, VisibleFields visible)
      throws IOException {
    Schema.@Nullable Field[] sources = sources(writer, reader);
    ObjectNode record = JsonNodeFactory.instance.objectNode();
    for (Schema.Field field : reader.getFields()) {
      Schema.Field source = sources[field.pos()];
      try {
        JsonNode member =
            source == null
                ? byDefault(field, visible.of(field.name()))
                : value(
                    source.schema(),
                    field.schema(),
                    json.get(source.name()),
                    visible.of(source.name()));
        if (member != null && !member.isMissingNode()) {
          record.set(field.name(), member);
        }
      } catch (InvalidValueException e) {
        throw e.within(field.name());
      }
    }
    return record;
  }

  /** The written field for each of the reader's. An alias takes it from a field of its old name. */
  private Schema.@Nullable Field[] sources(Schema writer, Schema reader) throws IOException {
    Schema.@Nullable Field[] sources = new Schema.Field[reader.getFields().size()];
    reader.getFields().forEach(field -> sources[field.pos()] = writer.getField(field.name()));
    for (Schema.Field field : reader.getFields()) {
      use(FIELD_BYTES + field.aliases().size());
      for (String alias : field.aliases()) {
        Schema.Field written = writer.getField(alias);
        if (written != null && sources[field.pos()] == null) {
          Schema.Field namesake = reader.getField(alias);
          if (namesake != null && written.equals(sources[namesake.pos()])) {
            sources[namesake.pos()] = null;
          }
          sources[field.pos()] = written;
        }
      }
    }
    return sources;
  }

  private @Nullable JsonNode byDefault(Schema.Field field, VisibleFields visible)
      throws IOException {
    return visible.isNothing()
        ? null
        : visible.in(
            defaults
                .apply(field)
                .orElseThrow(
                    () -> new InvalidValueException("is not written, and has no default")));
  }

  private JsonNode map(Schema writer, Schema reader, JsonNode json, VisibleFields visible)
      throws IOException {
    ObjectNode map = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      JsonNode member =
          value(
              writer.getValueType(),
              reader.getValueType(),
              entry.getValue(),
              visible.of(entry.getKey()));
      if (member != null) {
        map.set(entry.getKey(), member);
      }
    }
    return map;
  }

  private JsonNode array(Schema writer, Schema reader, JsonNode json) throws IOException {
    ArrayNode items = JsonNodeFactory.instance.arrayNode(json.size());
    for (JsonNode item : json) {
      items.add(value(writer.getElementType(), reader.getElementType(), item, VisibleFields.ALL));
    }
    return items;
  }

  private static JsonNode symbol(Schema reader, JsonNode json) throws InvalidValueException {
    if (reader.hasEnumSymbol(json.textValue())) {
      return json;
    } else if (reader.getEnumDefault() == null) {
      throw new InvalidValueException(
          "is " + json + ", which its enum lacks, and that has no default");
    }
    return TextNode.valueOf(reader.getEnumDefault());
  }

  private JsonNode scalar(Schema writer, Schema reader, JsonNode json) throws IOException {
    boolean isFloat = reader.getType() == Schema.Type.FLOAT;
    if (writer.getType() == Schema.Type.FLOAT || writer.getType() == Schema.Type.DOUBLE) {
      // NaN, the infinities and -0.0 are texts.
      double number =
          writer.getType() == Schema.Type.FLOAT ? json.floatValue() : json.doubleValue();
      return json.isTextual()
          ? json
          : isFloat ? FloatNode.valueOf((float) number) : DoubleNode.valueOf(number);
    }
    LogicalChange change = LogicalChange.between(writer, reader);
    if (change.isMisread()) {
      return converted(writer, reader, json, change);
    } else if (writer.getType() == reader.getType() && change != LogicalChange.ANNOTATED) {
      return json;
    }
    BoundedOutput written = new BoundedOutput(maxBytes);
    AvroScalars.of(writer, false)
        .toAvro(json, EncoderFactory.get().directBinaryEncoder(written, null));
    if (isFloat || reader.getType() == Schema.Type.DOUBLE) {
      long number = new BoundedDecoder(written.toBuffer()).readLong();
      return isFloat ? FloatNode.valueOf((float) number) : DoubleNode.valueOf((double) number);
    }
    // An int has the bytes of a long, and a text those of bytes.
    return read(reader, written.toByteArray(), maxBytes);
  }

  /** The text of a decimal or time is the same in every scale and unit that can hold it. */
  private JsonNode converted(Schema writer, Schema reader, JsonNode json, LogicalChange change)
      throws IOException {
    String problem = "cannot be read as";
    // A number that is no time of day is shown as a count of the writer's units.
    boolean isCount =
        LogicalChange.nameOf(writer).startsWith("time-") && !json.asText().contains(":");
    if (change == LogicalChange.RESCALED && !isCount) {
      try {
        BoundedOutput bytes = new BoundedOutput(maxBytes);
        AvroScalars.of(reader, false)
            .toAvro(json, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return read(reader, bytes.toByteArray(), maxBytes);
      } catch (InvalidValueException inexact) {
        problem = "has no exact value as";
      }
    }
    throw new InvalidValueException(
        "is written as %s, and %s %s"
            .formatted(LogicalChange.nameOf(writer), problem, LogicalChange.nameOf(reader)));
  }

  private void use(int bytes) throws ValueTooLargeException {
    usedBytes += bytes;
    ValueTooLargeException.requireOutput(usedBytes, maxBytes);
  }
}
