package io.millrace.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;

/**
 * Factory of JSON parsers and generators, without the library's limits of length: only the size of
 * a record is limited.
 */
public final class Json {
  public static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private Json() {}

  /** A factory for one untrusted input, so that its field names do not stay in memory. */
  static JsonFactory forOneRequest() {
    return JsonFactory.builder()
        .streamReadConstraints(FACTORY.streamReadConstraints())
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .build();
  }

  /** The parser's sentence, up to where it names features of the library. */
  public static String reason(JsonProcessingException e) {
    return String.valueOf(e.getOriginalMessage())
        .split(": enable `| \\((start marker|not recognized)", 2)[0];
  }

  /** Copies the value that begins at the parser's token, with its numbers as they are written. */
  public static void copy(JsonParser from, JsonGenerator to) throws IOException {
    int depth = 0;
    do {
      JsonToken token = from.currentToken();
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (token.isNumeric()) {
        to.writeNumber(from.getText());
      } else {
        to.copyCurrentEvent(from);
      }
    } while (depth > 0 && from.nextToken() != null);
  }
}
