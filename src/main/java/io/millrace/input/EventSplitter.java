package io.millrace.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The division of a request's body into events. Each value is a view of the body, so it keeps its
 * bytes. Line ends, empty lines, a byte order mark and the white space around JSON values are not
 * part of any event.
 */
public final class EventSplitter {
  private static final int MARK_BYTES = 3;
  private static final int ENCODING_BYTES = 4;

  private final byte[] body;
  private final JsonFactory json = Json.forOneRequest();
  private final @Nullable Consumer<StreamException> onSkipped;
  private final EventFormat format;
  private final @Nullable KeyField keyField;
  private final int maxEvents;
  private final List<Event> events = new ArrayList<>();

  /** Where the text begins that is being read: the body, or one of its lines. */
  private int start;

  private int linesBefore;
  private int skipped;

  /** Of the JSON value that is being read; 0 between values. */
  private int line;

  /**
   * One event.
   *
   * @param index its position in the body, from 0
   * @param line where it begins, from 1
   */
  public record Event(int index, int line, @Nullable ByteBuffer key, ByteBuffer value) {}

  private EventSplitter(
      byte[] body,
      EventFormat format,
      @Nullable String keyField,
      int maxEvents,
      @Nullable Consumer<StreamException> onSkipped) {
    this.body = body;
    this.onSkipped = onSkipped;
    this.start = firstBytes(body, 0).startsWith("efbbbf") ? MARK_BYTES : 0;
    this.format = format;
    this.keyField = keyField == null ? null : new KeyField(keyField);
    this.maxEvents = maxEvents;
  }

  /**
   * All events of a body, in order.
   *
   * @param keyField see {@link KeyField}; with it, each event must be a JSON object
   * @throws StreamException INVALID_RECORD that names the first bad line, UNSUPPORTED_MEDIA_TYPE if
   *     the body is not text in UTF-8, or MESSAGE_TOO_LARGE beyond {@code maxEvents}
   */
  public static List<Event> split(
      byte[] body, EventFormat format, @Nullable String keyField, int maxEvents) {
    return split(body, format, keyField, maxEvents, null);
  }

  /**
   * The valid events of a body. A JSON document with wrong syntax still fails, since its later
   * events cannot be found.
   *
   * @param onSkipped gets the refusal of each other event; null to throw it
   */
  public static List<Event> split(
      byte[] body,
      EventFormat format,
      @Nullable String keyField,
      int maxEvents,
      @Nullable Consumer<StreamException> onSkipped) {
    EventSplitter splitter = new EventSplitter(body, format, keyField, maxEvents, onSkipped);
    splitter.requireText();
    if (splitter.isPlainText() || (onSkipped != null && format != EventFormat.JSON)) {
      splitter.readLines();
    } else {
      splitter.readJson(body.length);
    }
    return splitter.events;
  }

  private static String firstBytes(byte[] body, int from) {
    return HexFormat.of().formatHex(body, from, Math.min(body.length, from + ENCODING_BYTES));
  }

  /** ASCII in UTF-16 and UTF-32 has zeros beside each character. */
  private void requireText() {
    Optional<String> refusal = BinaryFile.of(body, 0, body.length).map(BinaryFile::refusal);
    String first = firstBytes(body, 0);
    if (refusal.isEmpty()
        && !first.equals("00000000")
        && (first.startsWith("fffe")
            || first.startsWith("feff")
            || first.equals("0000feff")
            || (first.length() == 2 * ENCODING_BYTES
                && ((body[0] == 0 && body[2] == 0) || (body[1] == 0 && body[3] == 0))))) {
      refusal = Optional.of("is UTF-16 or UTF-32; send it as UTF-8");
    }
    if (refusal.isPresent()) {
      throw StreamException.ofPublic(ErrorCode.UNSUPPORTED_MEDIA_TYPE, "the body " + refusal.get());
    }
  }

  private boolean isPlainText() {
    return format == EventFormat.LINES && keyField == null;
  }

  private void readLines() {
    int from = start;
    for (int number = 1; from < body.length; number++) {
      int end = from;
      while (end < body.length && body[end] != '\n') {
        end++;
      }
      int valueEnd = end > from && body[end - 1] == '\r' ? end - 1 : end;
      if (!isPlainText()) {
        readJsonLine(number, from, valueEnd);
      } else if (valueEnd > from) {
        add(number, null, from, valueEnd);
      }
      from = end + 1;
    }
  }

  /** Reads a line with a parser of its own, since none can continue after an error. */
  private void readJsonLine(int number, int from, int endExclusive) {
    start = from;
    while (start < endExclusive
        && (body[start] == ' ' || body[start] == '\t' || body[start] == '\r')) {
      start++;
    }
    if (start == endExclusive) {
      return;
    }
    linesBefore = number - 1;
    line = 1;
    int earlierEvents = events.size();
    try {
      readJson(endExclusive);
    } catch (StreamException refusal) {
      events.subList(earlierEvents, events.size()).clear();
      skip(refusal);
    }
  }

  private void skip(StreamException refusal) {
    if (onSkipped == null || refusal.code() != ErrorCode.INVALID_RECORD) {
      throw refusal;
    }
    skipped++;
    onSkipped.accept(refusal);
  }

  private void readJson(int endExclusive) {
    requireJsonStart(endExclusive);
    try (JsonParser parser = json.createParser(body, start, endExclusive - start)) {
      if (format == EventFormat.JSON) {
        readDocument(parser);
      } else {
        readJsonLines(parser);
      }
    } catch (JsonProcessingException e) {
      // The parser notices a truncated line only in the next one.
      boolean isAtValue = e.getLocation() == null || (line > 0 && format != EventFormat.JSON);
      throw invalid(
          isAtValue ? line : e.getLocation().getLineNr(),
          "is not JSON: " + Json.reason(e),
          "is not JSON");
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory cannot be read", e);
    }
  }

  /** The parser would guess another encoding from such bytes, and then report no byte offsets. */
  private void requireJsonStart(int endExclusive) {
    for (int at = start; at < Math.min(endExclusive, start + ENCODING_BYTES); at++) {
      if (body[at] == 0 || (at == start && body[at] < 0)) {
        throw invalid(1, "is not JSON in UTF-8");
      }
    }
  }

  private void readDocument(JsonParser parser) throws IOException {
    boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
    if (isArray) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        readOrSkip(parser);
      }
      parser.nextToken();
    }
    for (; parser.hasCurrentToken(); parser.nextToken()) {
      if (isArray || !parser.hasToken(JsonToken.START_OBJECT)) {
        throw invalid(
            parser.currentTokenLocation().getLineNr(),
            (isArray ? "follows the array of events" : "is not a JSON object")
                + "; if each line is one event, send them as application/x-ndjson");
      }
      readOrSkip(parser);
    }
  }

  private void readOrSkip(JsonParser parser) throws IOException {
    try {
      readValue(parser);
    } catch (StreamException refusal) {
      skip(refusal);
      parser.skipChildren();
    }
  }

  private void readJsonLines(JsonParser parser) throws IOException {
    int previousLine = 0;
    while (parser.nextToken() != null) {
      boolean isStructure = parser.currentToken().isStructStart();
      int first = readValue(parser);
      if (first == previousLine) {
        throw invalid(first, "has more than one JSON value");
      } else if (isStructure && parser.currentLocation().getLineNr() != first) {
        throw invalid(
            first, "is not a whole JSON value; send values of several lines as application/json");
      }
      previousLine = first;
    }
  }

  /** Adds the value at whose start the parser is, and returns its line. */
  private int readValue(JsonParser parser) throws IOException {
    JsonLocation first = parser.currentTokenLocation();
    line = first.getLineNr();
    ByteBuffer key = null;
    if (keyField == null) {
      parser.skipChildren();
      parser.finishToken();
    } else if (parser.hasToken(JsonToken.START_OBJECT)) {
      keyField.read(parser);
      Optional<String> problem = keyField.problem();
      if (problem.isPresent()) {
        throw invalid(line, problem.get(), "has no key in the field that keyField names");
      }
      key = keyField.key();
    } else {
      boolean mayBeEvents = format != EventFormat.JSON && parser.hasToken(JsonToken.START_ARRAY);
      throw invalid(
          line,
          "is not a JSON object, which keyField needs"
              + (mayBeEvents ? "; for an array of events, add format=json" : ""));
    }
    int end = start + (int) parser.currentLocation().getByteOffset();
    while (body[end - 1] <= ' ') {
      end--; // The parser has consumed the character after a number.
    }
    add(line, key, start + (int) first.getByteOffset(), end);
    line = 0;
    return first.getLineNr();
  }

  private void add(int number, @Nullable ByteBuffer key, int from, int endExclusive) {
    if (events.size() == maxEvents) {
      throw StreamException.ofPublic(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the body has more than " + maxEvents + " events; send fewer in each request");
    }
    events.add(
        new Event(
            events.size() + skipped,
            linesBefore + number,
            key,
            ByteBuffer.wrap(body, from, endExclusive - from).slice()));
  }

  private StreamException invalid(int number, String predicate) {
    return invalid(number, predicate, predicate);
  }

  /**
   * @param predicate for the sender; it may quote the event
   */
  private StreamException invalid(int number, String predicate, String publicPredicate) {
    String place = format.place(events.size() + skipped, linesBefore + number) + " ";
    return new StreamException(
        ErrorCode.INVALID_RECORD,
        place + predicate,
        new PublicReason(place + publicPredicate),
        null);
  }
}
