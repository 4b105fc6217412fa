package io.millrace.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The texts without spaces that a JSON object or array has in the orders of its members. Numbers
 * keep their digits.
 */
public final class JsonSpellings {
  /** The orders of four members. */
  private static final int MAX_SPELLINGS = 24;

  private static final int MAX_REORDERED_BYTES = 256;
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(32).build())
          .build();

  private JsonSpellings() {}

  /**
   * The text with sorted members, then those in other orders if the value is small.
   *
   * @return none unless it is a valid object or array whose members have different names
   */
  public static List<ByteBuffer> of(ByteBuffer json) {
    try (JsonParser parser =
        JSON.createParser(
            StandardCharsets.UTF_8.newDecoder().decode(json.duplicate()).toString())) {
      JsonToken first = parser.nextToken();
      if (first == null || !first.isStructStart()) {
        return new ArrayList<>();
      }
      Part whole = read(parser, "");
      String sorted = whole.spell(0);
      if (parser.nextToken() != null || !StandardCharsets.UTF_8.newEncoder().canEncode(sorted)) {
        return new ArrayList<>();
      }
      List<ByteBuffer> all = new ArrayList<>(List.of(bytes(sorted)));
      if (whole.orders() <= MAX_SPELLINGS && all.get(0).remaining() <= MAX_REORDERED_BYTES) {
        for (int order = 1; order < whole.orders(); order++) {
          all.add(bytes(whole.spell(order)));
        }
      }
      return all;
    } catch (IOException notJson) {
      return new ArrayList<>();
    }
  }

  /**
   * A value, with its name in front if it is a member.
   *
   * @param orders the number of its spellings, or any number above the limit
   */
  private record Part(String head, List<Part> inner, String tail, int orders) {
    /** The digits of the order choose each inner part's spelling, and in an object its position. */
    String spell(int order) {
      List<String> texts = new ArrayList<>();
      int rest = order;
      for (Part part : inner) {
        String text = part.spell(rest % part.orders);
        rest /= part.orders;
        int positions = tail.equals("}") ? texts.size() + 1 : 1;
        texts.add(texts.size() - rest % positions, text);
        rest /= positions;
      }
      return texts.stream().collect(Collectors.joining(",", head, tail));
    }
  }

  private static Part read(JsonParser parser, String name) throws IOException {
    JsonToken token = parser.currentToken();
    String head = name + (token == JsonToken.VALUE_STRING ? quoted(parser) : parser.getText());
    if (!token.isStructStart()) {
      return new Part(head, List.of(), "", 1);
    }
    boolean isObject = token == JsonToken.START_OBJECT;
    List<Part> inner = new ArrayList<>();
    long orders = 1;
    while (!parser.nextToken().isStructEnd()) {
      String member = "";
      if (isObject) {
        member = quoted(parser) + ":";
        parser.nextToken();
      }
      Part part = read(parser, member);
      inner.add(part);
      orders = Math.min(MAX_SPELLINGS + 1, orders * part.orders() * (isObject ? inner.size() : 1));
    }
    if (isObject) {
      inner.sort(Comparator.comparing(Part::head));
    }
    return new Part(head, inner, parser.getText(), (int) orders);
  }

  private static String quoted(JsonParser parser) throws IOException {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(parser.getText())) + '"';
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
