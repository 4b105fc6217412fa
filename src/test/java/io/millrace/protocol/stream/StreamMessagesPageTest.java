package io.millrace.protocol.stream;

import static io.millrace.testing.GeneratedPage.escape;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

      A `requestId` is a long that the client chooses, and that the reply returns. Any request \
      can get an [error](#error) as its reply.

      Where a message begins with `requestId` or with the following fields, they are only \
      named. They have no default.

      | field | type | description |
      |---|---|---|
      | `streamId` | int | The stream. |
      | `topic` | string | Name of the topic. |
      | `partition` | int | Number of the partition. |

      ## Messages
      """;

  /** The fields that the introduction describes, by name and type, with their usual texts. */
  private static final Map<String, Set<String>> COMMON_FIELDS =
      Map.of(
          "requestId long",
          Set.of(
              "Returned in the reply.",
              "Repeated in the reply.",
              "From the request.",
              "That of the request."),
          "streamId int",
          Set.of("The stream."),
          "topic string",
          Set.of("Name of the topic.", "The name.", "The topic.", "The topic's name."),
          "partition int",
          Set.of("Number of the partition.", "The partition.", "The partition's number."));

  private static final int MAX_LISTED_FIELDS = 4;
  private static final Pattern RETURNED_IN = Pattern.compile("Returned in ([\\w, ]+) or error\\.");

  /** The messages that begin with all fields of another one. */
  private static final Map<String, MessageType> EXTENDS =
      Map.of(
          "subscribeFiltered", MessageType.SUBSCRIBE,
          "subscribeWorker", MessageType.SUBSCRIBE_QUEUE,
          "handleDeadLetters", MessageType.PURGE_QUEUE);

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
    List<Schema.Field> fields = record.getFields();
    String replies = fields.isEmpty() ? "" : replies(fields.get(0));
    String text = "\n### %s\n\n%s%s\n\n".formatted(title, escape(record.getDoc()), replies);
    MessageType base = EXTENDS.get(title);
    if (base != null) {
      return text + extension(base, fields);
    }
    List<Schema.Field> common = fields.stream().takeWhile(this::isCommon).toList();
    List<Schema.Field> others = fields.subList(common.size(), fields.size());
    String names = common.stream().map(field -> "`" + field.name() + "`").collect(joining(", "));
    if (others.isEmpty()) {
      return text + (common.size() == 1 ? "Only field: " : "Only fields: ") + names + "\n";
    }
    if (others.size() == 1) {
      String start = common.isEmpty() ? "Only field: " : "After " + names + " comes ";
      return text + start + sentence(others.get(0));
    }
    return text + (common.isEmpty() ? "" : "Fields after " + names + ":\n\n") + listOrTable(others);
  }

  private boolean isCommon(Schema.Field field) {
    Set<String> texts = COMMON_FIELDS.get(field.name() + " " + typeName(field.schema()));
    return texts != null
        && !field.hasDefaultValue()
        && (texts.contains(escape(field.doc())) || !replies(field).isEmpty());
  }

  /** A sentence that names a request's replies, if the text of its request id does only that. */
  private static String replies(Schema.Field field) {
    Matcher replies = RETURNED_IN.matcher(escape(field.doc()));
    return replies.matches()
        ? " The reply is `" + replies.group(1).replace(", ", "` or `") + "`."
        : "";
  }

  private String extension(MessageType base, List<Schema.Field> fields) {
    String name = base.jsonName();
    List<Schema.Field> inherited = base.schema().getFields();
    assertThat(fields.subList(0, inherited.size())).isEqualTo(inherited);
    StringBuilder text = new StringBuilder();
    for (Schema.Field field : inherited) {
      String doc = escape(fields.get(field.pos()).doc());
      if (!doc.equals(escape(field.doc())) && !doc.equals("As in " + name + ".")) {
        text.append("\n`%s`: %s\n".formatted(field.name(), doc));
      }
    }
    return "Fields after those of [%s](#%s):\n\n".formatted(name, name.toLowerCase(Locale.ROOT))
        + listOrTable(fields.subList(inherited.size(), fields.size()))
        + text;
  }

  /** A list of a few fields, or else a table, with a column for defaults if a field has one. */
  private String listOrTable(List<Schema.Field> fields) {
    if (fields.size() <= MAX_LISTED_FIELDS) {
      return fields.stream().map(field -> "- " + sentence(field)).collect(joining());
    }
    boolean defaults = fields.stream().anyMatch(Schema.Field::hasDefaultValue);
    String header =
        defaults
            ? "| field | type | default | description |\n|---|---|---|---|\n"
            : "| field | type | description |\n|---|---|---|\n";
    return header + fields.stream().map(field -> row(field, defaults)).collect(joining());
  }

  private String row(Schema.Field field, boolean defaults) {
    String value = defaults ? defaultValue(field) + " | " : "";
    return "| `%s` | %s | %s%s |\n"
        .formatted(field.name(), typeName(field.schema()), value, escape(field.doc()));
  }

  private String sentence(Schema.Field field) {
    String value = field.hasDefaultValue() ? ", default " + defaultValue(field) : "";
    return "`%s` (%s%s): %s\n"
        .formatted(field.name(), typeName(field.schema()), value, escape(field.doc()));
  }

  private static String defaultValue(Schema.Field field) {
    GenericData data = GenericData.get();
    return field.hasDefaultValue() ? "`" + data.toString(data.getDefaultValue(field)) + "`" : "";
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
