package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

/** Schemas and values of tests, written with ' for ". */
final class Schemas {
  static final int MAX_BYTES = 100_000;

  private Schemas() {}

  static String quoted(String text) {
    return text.replace('\'', '"');
  }

  static SchemaSource.Reference reference(String name, String text) {
    return new SchemaSource.Reference(name, quoted(text));
  }

  static ParsedSchema parse(SchemaFormat format, String text, SchemaSource.Reference... references)
      throws InvalidSchemaException {
    return format.parse(new SchemaSource(quoted(text), List.of(references), false));
  }

  static ParsedSchema proto3(String text, SchemaSource.Reference... references)
      throws InvalidSchemaException {
    return parse(SchemaFormat.PROTOBUF, "syntax = 'proto3'; " + text, references);
  }

  static byte[] encode(ParsedSchema schema, String json) throws IOException {
    return schema.fromJson(new JsonValue(UTF_8.encode(quoted(json))), MAX_BYTES);
  }

  static String decode(ParsedSchema schema, String hex) throws IOException {
    return decode(schema, HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  static String decode(ParsedSchema schema, byte[] bytes) throws IOException {
    ByteBuffer value = ByteBuffer.wrap(bytes);
    return UTF_8
        .decode(schema.toJson(value, value, MAX_BYTES).json())
        .toString()
        .replace('"', '\'');
  }
}
