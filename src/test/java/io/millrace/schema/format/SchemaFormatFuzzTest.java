package io.millrace.schema.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Any bytes as a schema, or as a value of one: they are read or refused, and what was read is read
 * again the same. The first byte chooses the format and which of both.
 */
final class SchemaFormatFuzzTest {
  private static final int MAX_BYTES = 1 << 16;

  private static final Map<SchemaFormat, String> SCHEMAS =
      Map.of(
          SchemaFormat.AVRO,
          """
          {"type":"record","name":"R","fields":[
            {"name":"a","type":["null","R",{"type":"map","values":"string"}]},
            {"name":"b","type":{"type":"array","items":"double"}},
            {"name":"c","type":{"type":"bytes","logicalType":"decimal","precision":2500,"scale":2}},
            {"name":"d","type":{"type":"long","logicalType":"timestamp-micros"}}]}\
          """,
          SchemaFormat.JSON,
          "{}",
          SchemaFormat.PROTOBUF,
          """
          syntax = "proto3";
          import "google/protobuf/any.proto";
          import "google/protobuf/duration.proto";
          import "google/protobuf/field_mask.proto";
          import "google/protobuf/struct.proto";
          message M {
            M a = 1; repeated sint64 b = 2; map<string, M> c = 3; string d = 4;
            google.protobuf.Duration e = 5; google.protobuf.FieldMask f = 6;
            google.protobuf.Value g = 7; google.protobuf.Any h = 8;
          }
          message N { bytes a = 1; }\
          """);

  private static final Map<SchemaFormat, ParsedSchema> PARSED = new EnumMap<>(SchemaFormat.class);

  @FuzzTest
  void shouldReadOrRefuseAnyBytes(byte[] data) throws Exception {
    if (data.length == 0) {
      return;
    }
    SchemaFormat format = SchemaFormat.values()[(data[0] & 0x7F) % SchemaFormat.values().length];
    ByteBuffer input = ByteBuffer.wrap(data, 1, data.length - 1).slice();
    if (data[0] < 0) {
      readSchema(format, UTF_8.decode(input).toString());
    } else {
      if (!PARSED.containsKey(format)) {
        PARSED.put(format, parse(format, SCHEMAS.get(format)));
      }
      readValue(PARSED.get(format), input);
    }
  }

  private static void readSchema(SchemaFormat format, String text) throws Exception {
    if (format == SchemaFormat.JSON) {
      JsonPattern.of(text).ifPresent(pattern -> pattern.test("a1"));
    }
    ParsedSchema schema;
    try {
      schema = parse(format, text);
    } catch (InvalidSchemaException e) {
      return;
    }
    requireSame(schema.canonicalText(), parse(format, schema.canonicalText()).canonicalText());
    requireSame("true", String.valueOf(schema.isSame(schema, format == SchemaFormat.PROTOBUF)));
    requireSame("[]", schema.problemsReading(schema).toString());
  }

  /** Begins with a limit below what most values need, at which their parts are counted first. */
  private static JsonValue toJson(ParsedSchema schema, ByteBuffer value) throws IOException {
    try {
      ByteBuffer first = value.duplicate();
      return schema.toJson(first, first, 100);
    } catch (ValueTooLargeException e) {
      return schema.toJson(value, value, MAX_BYTES);
    }
  }

  private static void readValue(ParsedSchema schema, ByteBuffer value) throws IOException {
    JsonValue json;
    try {
      json = toJson(schema, value);
    } catch (IOException e) {
      return;
    }
    if (schema.format() == SchemaFormat.AVRO) {
      ByteBuffer resolved =
          schema.resolve(schema, json.json(), VisibleFields.ALL, Integer.MAX_VALUE);
      requireSame(
          JsonTree.parseValue(json.json(), Integer.MAX_VALUE).toString(),
          JsonTree.parseValue(resolved, Integer.MAX_VALUE).toString());
    }
    ByteBuffer back = ByteBuffer.wrap(schema.fromJson(json, MAX_BYTES));
    // Trees, since a map may have a key twice; the last one counts.
    requireSame(
        JsonTree.parseValue(json.json(), Integer.MAX_VALUE).toString(),
        JsonTree.parseValue(schema.toJson(back, back, MAX_BYTES).json(), Integer.MAX_VALUE)
            .toString());
  }

  private static ParsedSchema parse(SchemaFormat format, String text)
      throws InvalidSchemaException {
    return format.parse(new SchemaSource(text, List.of(), false));
  }

  private static void requireSame(String first, String second) {
    if (!first.equals(second)) {
      throw new AssertionError(first + "\nbecame\n" + second);
    }
  }
}
