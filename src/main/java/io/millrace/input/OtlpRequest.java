package io.millrace.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The division of an OpenTelemetry export request in JSON (OTLP) that is too large for one record.
 * Each part is such a request too. It has some of the items, within a copy of their resource and
 * scope.
 */
public final class OtlpRequest {
  /** The names of the arrays that can be divided, from the outermost. */
  private static final List<Set<String>> ARRAYS =
      List.of(
          Set.of("resourceLogs", "resourceSpans", "resourceMetrics"),
          Set.of("scopeLogs", "scopeSpans", "scopeMetrics"),
          Set.of("logRecords", "spans", "metrics"),
          Set.of("dataPoints"));

  /** The members of a metric that have its data points. */
  private static final Set<String> METRIC_TYPES =
      Set.of("gauge", "sum", "histogram", "exponentialHistogram", "summary");

  /**
   * The copied bytes are at most this fraction of the limit, which bounds the parts' total size.
   */
  private static final int COPIED_DIVISOR = 8;

  private final byte[] json;
  private final int maxBytes;
  private final List<ByteBuffer> parts = new ArrayList<>();

  private record Range(int from, int endExclusive) {
    int sizeBytes() {
      return endExclusive - from;
    }
  }

  private OtlpRequest(byte[] json, int maxBytes) {
    this.json = json;
    this.maxBytes = maxBytes;
  }

  /**
   * The parts of a value, in order. One that fits, or is no such request, is its own only part. An
   * item that is too large by itself makes a part above the limit.
   *
   * @param value valid JSON, on the heap
   */
  public static List<ByteBuffer> divide(ByteBuffer value, int maxBytes) {
    if (value.remaining() <= maxBytes) {
      return List.of(value);
    }
    OtlpRequest request = new OtlpRequest(value.array(), maxBytes);
    int from = value.arrayOffset() + value.position();
    try {
      request.divide(List.of(), new Range(from, from + value.remaining()), 0);
    } catch (IOException e) {
      throw new UncheckedIOException("valid JSON in memory cannot be read", e);
    }
    return request.parts;
  }

  /**
   * @param around the bytes before and after the value, at each outer level
   */
  private void divide(List<Range> around, Range value, int level) throws IOException {
    int roomBytes = maxBytes - maxBytes / COPIED_DIVISOR;
    List<Range> runs =
        value.sizeBytes() > roomBytes && level < ARRAYS.size()
            ? runs(value, level, roomBytes)
            : List.of();
    List<Range> copied = new ArrayList<>(around);
    if (!runs.isEmpty()) {
      copied.add(new Range(value.from(), runs.get(0).from()));
      copied.add(new Range(runs.get(runs.size() - 1).endExclusive(), value.endExclusive()));
    }
    if (runs.isEmpty() || sizeBytes(copied) > maxBytes - roomBytes) {
      add(around, value);
      return;
    }
    for (Range run : runs) {
      divide(copied, run, level + 1);
    }
  }

  /** The elements of an object's array, joined as far as they fit; none if it lacks the array. */
  private List<Range> runs(Range object, int level, int roomBytes) throws IOException {
    List<Range> runs = new ArrayList<>();
    try (JsonParser parser =
        Json.forOneRequest().createParser(json, object.from(), object.sizeBytes())) {
      if (!findArray(parser, ARRAYS.get(level))) {
        return List.of();
      }
      while (parser.nextToken() == JsonToken.START_OBJECT) {
        int from = object.from() + (int) parser.currentTokenLocation().getByteOffset();
        int end = object.from() + (int) parser.skipChildren().currentLocation().getByteOffset();
        if (!runs.isEmpty() && end - runs.get(runs.size() - 1).from() <= roomBytes) {
          from = runs.remove(runs.size() - 1).from();
        }
        runs.add(new Range(from, end));
      }
      return parser.hasToken(JsonToken.END_ARRAY) ? runs : List.of();
    }
  }

  private static boolean findArray(JsonParser parser, Set<String> names) throws IOException {
    parser.nextToken();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      JsonToken first = parser.nextToken();
      if (first == JsonToken.START_ARRAY && names.contains(name)) {
        return true;
      } else if (first != JsonToken.START_OBJECT || !METRIC_TYPES.contains(name)) {
        parser.skipChildren();
      }
    }
    return false;
  }

  private void add(List<Range> around, Range value) {
    ByteBuffer part = ByteBuffer.allocate(sizeBytes(around) + value.sizeBytes());
    Stream.concat(around.stream(), Stream.of(value))
        .sorted(Comparator.comparingInt(Range::from))
        .forEach(range -> part.put(json, range.from(), range.sizeBytes()));
    parts.add(part.flip());
  }

  private static int sizeBytes(List<Range> ranges) {
    return ranges.stream().mapToInt(Range::sizeBytes).sum();
  }
}
