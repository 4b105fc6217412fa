package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.input.Json;
import io.millrace.input.KeyField;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Look-up of the {@link KeyField} in a line that is one JSON object. */
final class JsonField {
  private JsonField() {}

  /**
   * The key; null if the field's value is JSON's null.
   *
   * @throws StreamException INVALID_RECORD if the line is no JSON object, or has no such field
   */
  static @Nullable ByteBuffer find(byte[] json, String name, long line) {
    KeyField field = new KeyField(name);
    try (JsonParser parser = Json.FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw notAnObject(name, line, "");
      }
      field.read(parser);
      if (parser.nextToken() != null) {
        throw notAnObject(name, line, ": there is more behind it");
      }
    } catch (JsonProcessingException e) {
      throw notAnObject(name, line, ": " + Json.reason(e));
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory cannot be read", e);
    }
    Optional<String> problem = field.problem();
    if (problem.isPresent()) {
      throw InputFormat.invalid(line, problem.get());
    }
    return field.key();
  }

  private static StreamException notAnObject(String name, long line, String why) {
    return InputFormat.invalid(
        line,
        String.format(
            "is not a JSON object, which --key-field %s needs%s; for an array, or objects of"
                + " several lines, there is --input json",
            name, why));
  }
}
