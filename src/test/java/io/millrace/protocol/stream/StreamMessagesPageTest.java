package io.millrace.protocol.stream;

import static io.millrace.testing.GeneratedPage.escape;
import static java.util.stream.Collectors.joining;

import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.junit.jupiter.api.Test;

/** The generator of the message reference, whose source is the Avro schemas. */
final class StreamMessagesPageTest {
  private static final Path PAGE = Path.of("docs/reference/stream-messages.md");
  private static final String INTRODUCTION =
      """
      # Stream protocol messages

      This page lists the fields of every message in wire order. It is generated from the Avro \
      IDL files in `src/main/avro/client`. The [protocol guide](stream-protocol.md) has the \
      encoding, the semantics and an example of each message.

      A fingerprint is the eight bytes that follow `C3 01`, in wire order. Defaults apply only to \
      JSON.

      A `requestId` is a long that the client chooses, and that the reply returns.

      ## Messages
      """;

  private static final Set<String> REQUEST_ID_ROWS =
      Set.of(
          "| `requestId` | long |  | Returned in the reply. |\n",
          "| `requestId` | long |  | From the request. |\n");

  private final Map<String, String> nestedTypes = new TreeMap<>();

  @Test
  void shouldMatchTheSchemas() throws IOException {
    // given
    StringBuilder page = new StringBuilder(INTRODUCTION);

    // when
    for (MessageType type : MessageType.values()) {
      page.append(section(type.jsonName(), type.schema()));
      page.append("\nFingerprint: `%016x`\n".formatted(Long.reverseBytes(type.fingerprint())));
    }
    page.append("\n## Nested types\n");
    nestedTypes.values().forEach(page::append);

    // then
    GeneratedPage.assertCurrent(PAGE, page.toString(), getClass());
  }

  private String section(String title, Schema record) {
    String text = "\n### %s\n\n%s\n\n".formatted(title, escape(record.getDoc()));
    List<String> rows = record.getFields().stream().map(this::row).toList();
    if (!rows.isEmpty() && REQUEST_ID_ROWS.contains(rows.get(0))) {
      if (rows.size() == 1) {
        return text + "Only field: `requestId`\n";
      }
      text += "Fields after `requestId`:\n\n";
      rows = rows.subList(1, rows.size());
    }
    return text
        + "| field | type | default | description |\n|---|---|---|---|\n"
        + String.join("", rows);
  }

  private String row(Schema.Field field) {
    GenericData data = GenericData.get();
    String value =
        field.hasDefaultValue() ? "`" + data.toString(data.getDefaultValue(field)) + "`" : "";
    return "| `%s` | %s | %s | %s |\n"
        .formatted(field.name(), typeName(field.schema()), value, escape(field.doc()));
  }

  /** The name of a type, with union branches in wire order. A record also gets its own section. */
  private String typeName(Schema type) {
    String name = type.getName();
    return switch (type.getType()) {
      case ARRAY -> "array of " + typeName(type.getElementType());
      case MAP -> "map of " + typeName(type.getValueType());
      case UNION -> type.getTypes().stream().map(this::typeName).collect(joining(" or "));
      case RECORD -> {
        nestedTypes.put(name, section(name, type));
        yield "[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT));
      }
      default -> name;
    };
  }
}
