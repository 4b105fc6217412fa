package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.cli.input.InputRecord.Header;
import io.millrace.input.Json;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the lines that {@code consume --format json} and the console write: keys, values,
 * headers and timestamps come back as they were, and where the records were stored is skipped. So
 * are erasure markers, which only a broker can write, and whose records are not in the export.
 */
final class SavedRecords implements RecordReader {
  private static final String BASE64 = "Base64";

  private final LineReader lines;
  private final Consumer<String> notes;
  private boolean hasSkippedMarker;

  SavedRecords(LineReader lines, Consumer<String> notes) {
    this.lines = lines;
    this.notes = notes;
  }

  /** The fields of a record or a header that have been read so far. */
  private static final class Fields {
    private @Nullable String name;
    private @Nullable ByteBuffer key;
    private @Nullable ByteBuffer value;
    private boolean hasValue;
    private boolean hasDecodedKey;
    private long timestampMs = InputRecord.NOW;
    private final List<Header> headers = new ArrayList<>();
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    InputRecord record = nextLine();
    while (record != null && isErasureMarker(record)) {
      if (!hasSkippedMarker) {
        hasSkippedMarker = true;
        notes.accept(
            "erasure markers are skipped, the first in line %s; if this topic already has the erased records, erase them here too"
                .formatted(record.line()));
      }
      record = nextLine();
    }
    return record;
  }

  private static boolean isErasureMarker(InputRecord record) {
    return record.value() == null
        && record.headers().stream().anyMatch(one -> one.name().equals(ErasureMarker.HEADER));
  }

  private @Nullable InputRecord nextLine() throws IOException {
    byte[] line = lines.next();
    while (line != null && line.length == 0) {
      line = lines.next();
    }
    if (line == null) {
      return null;
    }
    try (JsonParser parser = Json.FACTORY.createParser(line)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw notSaved("no JSON object");
      }
      Fields fields = readObject(parser);
      if (!fields.hasValue) {
        throw notSaved("no value");
      } else if (fields.hasDecodedKey && fields.key == null) {
        throw notSaved("a decoded key without its stored bytes");
      }
      return new InputRecord(
          lines.lineNumber(), fields.key, fields.value, fields.headers, fields.timestampMs);
    } catch (JsonProcessingException e) {
      throw notSaved(Json.reason(e));
    }
  }

  private io.millrace.model.StreamException notSaved(String why) {
    return InputFormat.invalid(
        lines.lineNumber(), "is no record as 'consume --format json' writes it: " + why);
  }

  private Fields readObject(JsonParser parser) throws IOException {
    Fields fields = new Fields();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String field = parser.currentName();
      parser.nextToken();
      switch (field) {
        case "name" -> fields.name = parser.getText();
        case "timestampMs" -> fields.timestampMs = timestampMs(parser);
        case "keyJson" -> {
          fields.hasDecodedKey = true;
          parser.skipChildren();
        }
        case "key", "key" + BASE64 -> fields.key = bytes(parser, field);
        case "value", "value" + BASE64 -> {
          fields.value = bytes(parser, field);
          fields.hasValue = true;
        }
        case "headers" -> readHeaders(parser, fields.headers);
        default -> parser.skipChildren();
      }
    }
    return fields;
  }

  /** HTTP and the console write 64-bit numbers as strings. */
  private long timestampMs(JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      return parser.getLongValue();
    } else if (!parser.getText().matches("-?\\d{1,18}")) {
      throw notSaved("timestampMs is no number");
    }
    return Long.parseLong(parser.getText());
  }

  private void readHeaders(JsonParser parser, List<Header> headers) throws IOException {
    while (parser.nextToken() == JsonToken.START_OBJECT) {
      Fields header = readObject(parser);
      if (header.name == null) {
        throw notSaved("a header without a name");
      }
      headers.add(new Header(header.name, header.value));
    }
  }

  private @Nullable ByteBuffer bytes(JsonParser parser, String field) throws IOException {
    if (parser.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      throw notSaved(field + " is no text");
    }
    return ByteBuffer.wrap(
        field.endsWith(BASE64)
            ? parser.getBinaryValue()
            : parser.getText().getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void skipToLine(long line) throws IOException {
    lines.skipTo(line);
  }

  @Override
  public long line() {
    return lines.lineNumber();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
