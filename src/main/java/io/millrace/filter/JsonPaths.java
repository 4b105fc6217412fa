package io.millrace.filter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A tree of paths, which finds all of them in one pass over a JSON value. Of members with the same
 * name the last one counts, as in JavaScript.
 */
final class JsonPaths {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .build();
  private static final ByteBuffer BYTE_ORDER_MARK = StandardCharsets.UTF_8.encode("\uFEFF");
  static final JsonPaths ROOT = new JsonPaths(List.of(List.of()));

  private final Map<Object, JsonPaths> children = new LinkedHashMap<>();
  private boolean isEnd;

  /**
   * A value that was found.
   *
   * @param json as it is written; null if it is only on the way to others
   * @param children by their steps
   */
  record Found(@Nullable ByteBuffer json, Map<Object, Found> children) {
    /** The content at the end of a path from here. */
    Datum at(List<Object> path) {
      Found found = this;
      for (Object step : path) {
        found = found.children.get(step);
        if (found == null) {
          return Datum.Opaque.NULL;
        }
      }
      return datum(Objects.requireNonNull(found.json));
    }
  }

  JsonPaths(Collection<List<Object>> paths) {
    for (List<Object> path : paths) {
      JsonPaths node = this;
      for (Object step : path) {
        node = node.children.computeIfAbsent(step, first -> new JsonPaths(List.of()));
      }
      node.isEnd = true;
    }
  }

  /** The steps from here, in the order in which the paths named them. */
  Set<Map.Entry<Object, JsonPaths>> children() {
    return children.entrySet();
  }

  /** Finds the paths; null unless the bytes are one JSON value in UTF-8. */
  @Nullable Found findIn(ByteBuffer content) {
    int mark = BYTE_ORDER_MARK.remaining();
    int skipped = content.mismatch(BYTE_ORDER_MARK) == mark ? mark : 0;
    ByteBuffer json = content.slice(content.position() + skipped, content.remaining() - skipped);
    try (JsonParser parser = parser(json)) {
      Found found = parser.nextToken() == null ? null : read(parser, json);
      return parser.nextToken() == null ? found : null;
    } catch (IOException e) {
      return null; // Not JSON, which the caller counts.
    }
  }

  private static JsonParser parser(ByteBuffer json) throws IOException {
    ByteBuffer bytes =
        json.hasArray() ? json : ByteBuffer.allocate(json.remaining()).put(json.duplicate()).flip();
    return JSON.createParser(
        bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
  }

  /** Reads the value at whose first token the parser is. */
  private Found read(JsonParser parser, ByteBuffer json) throws IOException {
    int start = isEnd ? (int) parser.currentTokenLocation().getByteOffset() : 0;
    Map<Object, Found> found = Map.of();
    if (children.isEmpty() || !parser.currentToken().isStructStart()) {
      parser.skipChildren();
    } else {
      found = readChildren(parser, json);
    }
    if (!isEnd) {
      return new Found(null, found);
    }
    parser.finishToken();
    int end = (int) parser.currentLocation().getByteOffset();
    while (json.get(end - 1) <= ' ') {
      end--; // The parser takes a space after a number that stands alone.
    }
    return new Found(json.slice(start, end - start), found);
  }

  private Map<Object, Found> readChildren(JsonParser parser, ByteBuffer json) throws IOException {
    Map<Object, Found> found = new HashMap<>();
    for (int index = 0; !parser.nextToken().isStructEnd(); index++) {
      Object step = index;
      if (parser.currentToken() == JsonToken.FIELD_NAME) {
        step = parser.currentName();
        parser.nextToken();
      }
      JsonPaths child = children.get(step);
      if (child == null) {
        parser.skipChildren();
      } else {
        found.put(step, child.read(parser, json));
      }
    }
    return found;
  }

  /** The content of bytes that may be JSON. */
  static Datum whole(ByteBuffer content) {
    Found found = ROOT.findIn(content);
    return found == null ? Datum.Opaque.OTHER : found.at(List.of());
  }

  /** Whether an element of a valid array equals the literal. It keeps no element in memory. */
  static Condition.Truth hasElement(ByteBuffer array, Datum literal) {
    try (JsonParser parser = parser(array)) {
      parser.nextToken();
      while (!parser.nextToken().isStructEnd()) {
        if (isAt(parser, literal)) {
          return Condition.Truth.TRUE;
        }
        parser.skipChildren();
      }
      return Condition.Truth.FALSE;
    } catch (IOException e) {
      return Condition.Truth.UNKNOWN; // A text is longer than the parser's limit.
    }
  }

  private static boolean isAt(JsonParser parser, Datum literal) throws IOException {
    JsonToken token = parser.currentToken();
    boolean isText = token == JsonToken.VALUE_STRING;
    if (literal instanceof Datum.Decimal number) {
      return (isText || token.isNumeric()) && number.isSpelledBy(parser.getText());
    } else if (literal instanceof Datum.Text text) {
      return isText && text.equals(new Datum.Text(parser.getText()));
    }
    return token == (literal == Datum.Bool.TRUE ? JsonToken.VALUE_TRUE : JsonToken.VALUE_FALSE);
  }

  /** The content of a valid value. */
  private static Datum datum(ByteBuffer json) {
    return switch (json.get(0)) {
      case '"' -> text(json);
      case 't' -> Datum.Bool.TRUE;
      case 'f' -> Datum.Bool.FALSE;
      case 'n' -> Datum.Opaque.NULL;
      case '{' -> Datum.Opaque.OTHER;
      case '[' -> new Datum.Array(json);
      default -> Datum.Decimal.of(json);
    };
  }

  private static Datum text(ByteBuffer json) {
    for (int at = 1; at < json.limit(); at++) {
      if (json.get(at) == '\\') {
        try (JsonParser parser = parser(json)) {
          return new Datum.Text(parser.nextTextValue());
        } catch (IOException e) {
          return Datum.Opaque.OTHER; // Longer than the parser's limit.
        }
      }
    }
    return new Datum.Text(json.slice(1, json.limit() - 2));
  }
}
