package io.millrace.schema.format;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A format that schemas are written in. The names are those of {@code schemaType} in requests. */
public enum SchemaFormat {
  AVRO,
  JSON,
  PROTOBUF;

  /** The names of all formats. */
  public static final List<String> NAMES = Arrays.stream(values()).map(Enum::name).toList();

  /**
   * The format with this name.
   *
   * @param schemaType null for Avro, as in requests
   */
  public static Optional<SchemaFormat> of(@Nullable String schemaType) {
    if (schemaType == null) {
      return Optional.of(AVRO);
    }
    for (SchemaFormat format : values()) {
      if (format.name().equals(schemaType)) {
        return Optional.of(format);
      }
    }
    return Optional.empty();
  }

  /** Whether a text defines an Avro record, enum or fixed, as no JSON Schema does. */
  public static boolean isNamedAvroType(String text) {
    try {
      return List.of("record", "enum", "fixed")
          .contains(JsonTree.parse(text).path("type").asText());
    } catch (InvalidSchemaException e) {
      return false; // Not JSON, so neither; parsing it says why.
    }
  }

  /** Whether a text of this format is base64 of a Protobuf descriptor. */
  public boolean isCompiled(String text) {
    return this == PROTOBUF && !ProtobufSchema.isText(text);
  }

  /**
   * Parses a schema. This takes up to some milliseconds, so it does not belong on an event loop.
   *
   * @throws InvalidSchemaException if the text or a reference is no valid schema
   */
  public ParsedSchema parse(SchemaSource source) throws InvalidSchemaException {
    try {
      return switch (this) {
        case AVRO -> AvroSchema.parse(source);
        case JSON -> JsonSchema.parse(source);
        case PROTOBUF -> ProtobufSchema.parse(source);
      };
    } catch (StackOverflowError e) {
      throw new InvalidSchemaException("the schema is nested too deeply", e);
    }
  }

  /**
   * An estimate of the heap that a text takes while it is parsed, and at most afterwards. It
   * follows the punctuation, since comments and descriptions cost little and small parts much.
   */
  public long heapBytes(String text) {
    if (isCompiled(text)) {
      return 150L * text.length();
    }
    int perPart =
        switch (this) {
          case AVRO -> 160;
          case JSON -> 240;
          case PROTOBUF -> 420;
        };
    int perBlock = this == PROTOBUF ? 1_400 : perPart;
    long bytes = 4_096 + 6L * text.length();
    for (int at = 0; at < text.length(); at++) {
      bytes +=
          switch (text.charAt(at)) {
            case '{' -> perBlock;
            case '[', ',', ':', ';', '=' -> perPart;
            default -> 0;
          };
    }
    return bytes;
  }
}
