package io.millrace.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The field of JSON objects that is their key: the text of a string, or else the value as JSON with
 * every digit as it is written. The name {@code a.b} means b in a, unless the object has a field of
 * that whole name. Of a field that is there twice, the last one counts.
 */
public final class KeyField {
  private final String name;
  private final List<String> path;
  private @Nullable Value whole;
  private @Nullable Value nested;
  private @Nullable String similar;

  /** The text of a field; null for JSON's null. */
  private record Value(@Nullable String text) {}

  public KeyField(String name) {
    this.name = name;
    this.path = name.indexOf('.') > 0 ? List.of(name.split("\\.", -1)) : List.of();
  }

  /** Reads the object at whose start the parser is, up to its end. */
  public void read(JsonParser parser) throws IOException {
    whole = null;
    nested = null;
    similar = null;
    read(parser, 0);
  }

  private void read(JsonParser parser, int depth) throws IOException {
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String member = parser.currentName();
      JsonToken value = parser.nextToken();
      boolean isOnPath = depth < path.size() && member.equals(path.get(depth));
      if (depth == 0 && member.equals(name)) {
        whole = valueOf(parser);
      } else if (isOnPath && depth == path.size() - 1) {
        nested = valueOf(parser);
      } else if (isOnPath && value == JsonToken.START_OBJECT) {
        read(parser, depth + 1);
      } else {
        similar = member.equalsIgnoreCase(name) ? member : similar;
        parser.skipChildren();
      }
    }
  }

  private static Value valueOf(JsonParser parser) throws IOException {
    if (!parser.currentToken().isStructStart()) {
      return new Value(parser.hasToken(JsonToken.VALUE_NULL) ? null : parser.getText());
    }
    StringWriter json = new StringWriter();
    try (JsonGenerator generator = Json.FACTORY.createGenerator(json)) {
      Json.copy(parser, generator);
    }
    return new Value(json.toString());
  }

  /** Why the last object has no key, as the predicate of a sentence about it. */
  public Optional<String> problem() {
    if (whole == null && nested == null) {
      return Optional.of(
          "has no field '%s' to be its key%s"
              .formatted(name, similar == null ? "" : "; did you mean '" + similar + "'?"));
    }
    String text = text();
    return text != null && hasLoneSurrogate(text)
        ? Optional.of("has a key that is not valid Unicode")
        : Optional.empty();
  }

  /** UTF-8 has no form for one, so that different keys would become the same. */
  private static boolean hasLoneSurrogate(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (Character.isSurrogate(text.charAt(at))
          && Character.isBmpCodePoint(text.codePointAt(at++))) {
        return true;
      }
    }
    return false;
  }

  /** The key of the last object, in UTF-8; null if the field is null. */
  public @Nullable ByteBuffer key() {
    String text = text();
    return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private @Nullable String text() {
    Value found = whole == null ? nested : whole;
    return found == null ? null : found.text();
  }
}
