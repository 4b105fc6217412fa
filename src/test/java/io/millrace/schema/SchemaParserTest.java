package io.millrace.schema;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaReference;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.JsonValue;
import io.millrace.schema.format.ParsedSchema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Parsing and converting stay within {@code schema.memory.bytes}. */
class SchemaParserTest {
  private static final String PROTO = "syntax = \"proto3\";";

  private final SchemaLog log = new SchemaLog();
  private final SchemaParser parser =
      new SchemaParser(
          MemoryPlan.ofProcess(BrokerSettings.of(Map.of("schema.memory.bytes", "8MiB"))));

  /** A file that takes about 4.5 MB while it is parsed. */
  private static SchemaContent file(String name) {
    String messages =
        IntStream.range(0, 3_000).mapToObj(i -> "message M" + i + "{}").collect(joining());
    return proto("package " + name + ";" + messages);
  }

  private static SchemaContent proto(String text, SchemaReference... references) {
    return new SchemaContent("PROTOBUF", PROTO + text, List.of(references), "", "");
  }

  private ParsedSchema parse(SchemaContent content) throws InvalidSchemaException {
    return parser.parseStored(log.image(), ".", content);
  }

  @Test
  void shouldRefuseASmallSchemaThatImportsTooMuch() {
    // given
    log.register("a", file("a"));
    log.register("b", file("b"));
    SchemaContent both =
        proto(
            "import \"a\"; import \"b\"; message All {}",
            new SchemaReference("a", "a", 1),
            new SchemaReference("b", "b", 1));

    // when // then
    assertThatThrownBy(() -> parse(both))
        .hasMessageContaining("raise schema.memory.bytes")
        .hasFieldOrPropertyWithValue("isRetriable", false);
  }

  @Test
  void shouldRefuseALargeSchemaOnlyWhileAnotherIsWorkedOn() throws Exception {
    try (SchemaParser.Work other = parser.begin()) {
      // given
      other.parse(log.image(), ".", file("a"), false);

      // when // then
      assertThatThrownBy(() -> parse(file("b"))).hasFieldOrPropertyWithValue("isRetriable", true);
      assertThat(parse(proto("message Small {}"))).isNotNull();
    }
    assertThat(parse(file("b"))).isNotNull();
  }

  @Test
  void shouldKeepParsedSchemasUntilTheirMemoryIsNeeded() throws Exception {
    // given
    ParsedSchema first = parse(file("a"));
    assertThat(parse(file("a"))).isSameAs(first);

    // when
    parse(file("b"));

    // then
    assertThat(parse(file("a"))).isNotSameAs(first);
  }

  @Test
  void shouldRefuseAValueWithTooManyPartsButNotOneThatIsJustLong() throws Exception {
    // given
    ParsedSchema schema = parse(proto("message A { repeated A parts = 1; string text = 2; }"));
    String parts = "{\"parts\":[" + "{},".repeat(30_000) + "{}]}";
    String text = "{\"text\":\"" + "x".repeat(900_000) + "\"}";
    byte[] manyParts = schema.fromJson(json(parts), Integer.MAX_VALUE);

    // when
    byte[] longText = parser.convert(maxBytes -> schema.fromJson(json(text), maxBytes));

    // then
    assertThat(decode(schema, longText).json().remaining()).isEqualTo(text.length());
    assertThatThrownBy(() -> decode(schema, manyParts))
        .hasMessageContainingAll("too many parts", "schema.memory.bytes");
    assertThatThrownBy(() -> parser.convert(maxBytes -> schema.fromJson(json(parts), maxBytes)))
        .hasMessageContainingAll("too many parts", "schema.memory.bytes");
  }

  private static JsonValue json(String text) {
    return new JsonValue(StandardCharsets.UTF_8.encode(text));
  }

  private JsonValue decode(ParsedSchema schema, byte[] value) throws IOException {
    return parser.convert(
        maxBytes -> {
          ByteBuffer bytes = ByteBuffer.wrap(value);
          return schema.toJson(bytes, bytes, maxBytes);
        });
  }
}
