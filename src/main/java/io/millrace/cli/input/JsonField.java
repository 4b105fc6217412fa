package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Look-up of one field's text in a JSON object, with every digit as it is written. */
final class JsonField {
  private final String name;
  private boolean found;
  private String suggestion = "";
  private @Nullable String text;

  private JsonField(String name) {
    this.name = name;
  }

  /**
   * The text of the field; null if its value is JSON's null.
   *
   * @throws io.millrace.model.StreamException INVALID_RECORD if the line is no JSON object, or has
   *     no such field
   */
  static @Nullable String find(byte[] json, String name, long line) {
    JsonField field = new JsonField(name);
    field.read(json, List.of(name), line);
    if (!field.found && name.indexOf('.') > 0) {
      field.read(json, List.of(name.split("\\.", -1)), line);
    }
    if (!field.found) {
      throw InputFormat.invalid(
          line, "has no field '" + name + "' to be its key" + field.suggestion);
    }
    return field.text;
  }

  private void read(byte[] json, List<String> path, long line) {
    try (JsonParser parser = Json.FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw notAnObject(line, "");
      }
      readObject(parser, path);
      if (parser.nextToken() != null) {
        throw notAnObject(line, ": there is more behind it");
      }
    } catch (JsonProcessingException e) {
      throw notAnObject(line, ": " + Json.reason(e));
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory cannot be read", e);
    }
  }

  private io.millrace.model.StreamException notAnObject(long line, String why) {
    return InputFormat.invalid(
        line,
        String.format(
            "is not a JSON object, which --key-field %s needs%s; for an array, or objects of"
                + " several lines, there is --input json",
            name, why));
  }

  /** Reads to the end of the object; of a field that is there twice the last one counts. */
  private void readObject(JsonParser parser, List<String> path) throws IOException {
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      boolean isNext = parser.currentName().equals(path.get(0));
      if (!isNext && parser.currentName().equalsIgnoreCase(name)) {
        suggestion = "; did you mean '" + parser.currentName() + "'?";
      }
      JsonToken value = parser.nextToken();
      if (isNext && path.size() == 1) {
        found = true;
        text = text(parser, value);
      } else if (isNext && value == JsonToken.START_OBJECT) {
        readObject(parser, path.subList(1, path.size()));
      } else {
        parser.skipChildren();
      }
    }
  }

  private static @Nullable String text(JsonParser parser, JsonToken value) throws IOException {
    if (value == JsonToken.VALUE_NULL) {
      return null;
    }
    if (!value.isStructStart()) {
      return parser.getText();
    }
    StringWriter json = new StringWriter();
    try (JsonGenerator generator = Json.FACTORY.createGenerator(json)) {
      Json.copy(parser, generator);
    }
    return json.toString();
  }
}
