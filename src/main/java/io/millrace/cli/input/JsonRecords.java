package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.input.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the elements of JSON arrays, and of other JSON values one after the other, each as one
 * line with its numbers as they are written.
 */
final class JsonRecords implements RecordReader {
  private final JsonParser parser;
  private final RecordKey key;
  private final int maxBytes;
  private final Consumer<String> notes;
  private long line;
  private long arrays;
  private boolean hasWarned;
  private boolean isInArray;

  JsonRecords(InputStream text, RecordKey key, int maxBytes, Consumer<String> notes)
      throws IOException {
    this.notes = notes;
    this.parser = Json.FACTORY.createParser(text);
    this.key = key;
    this.maxBytes = maxBytes;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      while (token == (isInArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
        isInArray = !isInArray;
        arrays += isInArray ? 1 : 0;
        token = parser.nextToken();
      }
      if (token == null) {
        return null;
      }
      line = parser.currentTokenLocation().getLineNr();
      if (isInArray && arrays > 1 && token != JsonToken.START_OBJECT && !hasWarned) {
        hasWarned = true;
        notes.accept(
            "line %s is in a further array, and each element of each array becomes a record; if each line is one record, use --input lines"
                .formatted(line));
      }
      return key.split(element(), line);
    } catch (JsonProcessingException e) {
      long at = e.getLocation() == null ? line : e.getLocation().getLineNr();
      throw InputFormat.invalid(at, "is not JSON: " + Json.reason(e));
    }
  }

  private byte[] element() throws IOException {
    BoundedBytes bytes = new BoundedBytes(maxBytes, () -> InputFormat.tooLarge(line, maxBytes));
    try (JsonGenerator generator = Json.FACTORY.createGenerator(bytes)) {
      Json.copy(parser, generator);
    }
    return bytes.toByteArray();
  }

  @Override
  public long line() {
    return line;
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
