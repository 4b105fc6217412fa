package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A reader of schemas that are written in JSON, and of values.
 *
 * <p>Threading: any thread.
 */
final class JsonTree {
  /** Enough for 100 records within each other. */
  private static final int MAX_NESTING = 300;

  /** With the message around it, a value stays below the 64 levels that many parsers allow. */
  private static final int MAX_VALUE_NESTING = 60;

  /** The heap of one node of a value, and of what it is converted to. */
  private static final int NODE_BYTES = 100;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_NESTING).build())
                  .streamWriteConstraints(
                      StreamWriteConstraints.builder().maxNestingDepth(MAX_VALUE_NESTING).build())
                  // Names come from clients and must not stay in the JVM's string table.
                  .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                  .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          // Numbers stay as they were written.
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private static final ObjectReader SCHEMA_READER =
      MAPPER.reader().with(JsonReadFeature.ALLOW_JAVA_COMMENTS);

  private static final ObjectReader VALUE_READER = MAPPER.reader();

  private static final Pattern ADVICE =
      Pattern.compile("(: enable `| \\((bound as|start marker|not recognized)).*", Pattern.DOTALL);

  /** A text of a value with {@link JsonValue#doubts}. */
  static final class WatchedText extends TextNode {
    private static final long serialVersionUID = 1L;

    final transient Doubts doubts;

    private WatchedText(String text, Doubts doubts) {
      super(text);
      this.doubts = doubts;
    }
  }

  private JsonTree() {}

  /** Parses a schema, which may have comments, as Avro's own parser allows. */
  static JsonNode parse(String text) throws InvalidSchemaException {
    try {
      JsonNode tree = SCHEMA_READER.readTree(text);
      if (tree.isMissingNode()) {
        throw new InvalidSchemaException("the schema is empty");
      }
      return tree;
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String place =
          at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ";
      throw new InvalidSchemaException("the schema is not JSON: " + place + reason(e), e);
    }
  }

  /** The parser's sentence without its advice to programmers. */
  private static String reason(JsonProcessingException e) {
    return ADVICE.matcher(String.valueOf(e.getOriginalMessage())).replaceFirst("");
  }

  /**
   * Parses a value.
   *
   * @param maxBytes the limit of the conversion that it is parsed for
   */
  static JsonNode parseValue(ByteBuffer json, int maxBytes) throws IOException {
    return parseValue(VALUE_READER, json, maxBytes);
  }

  /** The same for a value that is to be encoded. */
  static JsonNode parseValue(JsonValue value, int maxBytes) throws IOException {
    Doubts doubts = value.doubts();
    if (doubts == null) {
      return parseValue(value.json(), maxBytes);
    }
    JsonNodeFactory watching =
        new JsonNodeFactory() {
          @Override
          public TextNode textNode(String text) {
            return new WatchedText(text, doubts);
          }
        };
    return parseValue(VALUE_READER.with(watching), value.json(), maxBytes);
  }

  private static JsonNode parseValue(ObjectReader reader, ByteBuffer json, int maxBytes)
      throws IOException {
    long heapBytes = 2L * json.remaining();
    boolean isAscii = true;
    for (int at = json.position(); at < json.limit(); at++) {
      byte sign = json.get(at);
      isAscii &= sign >= 0;
      heapBytes += sign == '{' || sign == '[' || sign == ',' || sign == ':' ? NODE_BYTES : 0;
    }
    ValueTooLargeException.requireTree(heapBytes, maxBytes);
    try {
      if (!isAscii) {
        // The parser would put replacement characters in place of what it cannot decode.
        var _ = StandardCharsets.UTF_8.newDecoder().decode(json.duplicate());
      }
      JsonNode tree = reader.readTree(new ByteBufferBackedInputStream(json.duplicate()));
      if (tree.isMissingNode()) {
        throw InvalidValueException.breaking("is empty");
      }
      return tree;
    } catch (InvalidValueException e) {
      throw e;
    } catch (CharacterCodingException e) {
      throw InvalidValueException.breaking("is not UTF-8");
    } catch (JsonProcessingException e) {
      throw InvalidValueException.breaking("is not JSON", ": " + reason(e));
    } catch (IOException e) {
      throw InvalidValueException.breaking("is not JSON", ": " + e.getMessage());
    }
  }

  /** Refuses what is not exactly one value, or nests too deeply. */
  static void requireValue(ByteBuffer json) throws IOException {
    try (JsonParser parser = parser(json)) {
      int depth = 0;
      int values = 0;
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        values += depth == 0 ? 1 : 0;
        if (depth > MAX_VALUE_NESTING) {
          throw new IOException("the value is nested deeper than " + MAX_VALUE_NESTING);
        }
      }
      if (values != 1) {
        throw new IOException("there are " + values + " JSON values, expected one");
      }
    }
  }

  /** A value without white space, with its numbers as they are written. */
  static ByteBuffer oneLine(ByteBuffer json, int maxBytes) throws IOException {
    BoundedOutput line = new BoundedOutput(maxBytes);
    try (JsonParser in = parser(json);
        JsonGenerator out = writer(line)) {
      while (in.nextToken() != null) {
        if (in.currentToken().isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      }
    }
    return line.toBuffer();
  }

  /** A copy of an object with the same members. */
  static ObjectNode copy(JsonNode object) {
    return MAPPER.createObjectNode().setAll((ObjectNode) object);
  }

  static JsonNode text(String value) {
    return MAPPER.getNodeFactory().textNode(value);
  }

  static JsonParser parser(ByteBuffer json) throws IOException {
    return MAPPER.createParser(new ByteBufferBackedInputStream(json.duplicate()));
  }

  /** A writer of one value. Values that nest too deeply, as endless lists do, are refused. */
  static JsonGenerator writer(OutputStream out) throws IOException {
    return MAPPER.createGenerator(out);
  }

  /**
   * The text of valid JSON with the members of objects, and the items of arrays with these names,
   * sorted.
   */
  static String sorted(String json, Set<String> setNames) {
    try {
      return sorted(MAPPER.readTree(json), setNames).toString();
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON", e);
    }
  }

  private static JsonNode sorted(JsonNode tree, Set<String> setNames) {
    if (tree instanceof ArrayNode array) {
      ArrayNode copy = MAPPER.createArrayNode();
      array.forEach(item -> copy.add(sorted(item, setNames)));
      return copy;
    }
    if (!(tree instanceof ObjectNode object)) {
      return tree;
    }
    ObjectNode copy = MAPPER.createObjectNode();
    Set<String> names = new TreeSet<>();
    object.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      JsonNode value = sorted(object.get(name), setNames);
      copy.set(name, setNames.contains(name) && value.isArray() ? sortedItems(value) : value);
    }
    return copy;
  }

  private static JsonNode sortedItems(JsonNode array) {
    List<JsonNode> items = new ArrayList<>();
    array.forEach(items::add);
    items.sort(Comparator.comparing(JsonNode::toString));
    return MAPPER.createArrayNode().addAll(items);
  }
}
