package io.millrace.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.core.JsonParser;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/**
 * Any bytes as a body of events: they are refused, or each value is one whole line or JSON value.
 */
final class EventBodyFuzzTest {
  private static final int MAX_BYTES = 10_000;

  @FuzzTest
  void shouldRefuseABodyOrKeepItsValuesWhole(byte[] data) throws IOException {
    byte[] body = decompressed(data).orElse(data);
    for (EventFormat format : EventFormat.values()) {
      for (String keyField : new String[] {null, "a.b"}) {
        for (EventSplitter.Event event : split(body, format, keyField)) {
          byte[] value = new byte[event.value().remaining()];
          event.value().get(value);
          if (format != EventFormat.JSON) {
            assertThat(value).isNotEmpty().doesNotContain('\n');
          }
          if (format != EventFormat.LINES) {
            requireOneJsonValue(value);
            for (ByteBuffer part :
                OtlpRequest.divide(ByteBuffer.wrap(value), value.length * 3 / 4)) {
              requireOneJsonValue(part.array());
            }
          }
        }
      }
    }
  }

  private static Optional<byte[]> decompressed(byte[] data) throws IOException {
    Optional<byte[]> content;
    try {
      content = Gzip.decompress(data, MAX_BYTES);
    } catch (StreamException refused) {
      return Optional.empty();
    }
    // The JDK also checks a header's own checksum, which no content depends on.
    if (content.isPresent() && (data[3] & 2) == 0) {
      try (GZIPInputStream jdk = new GZIPInputStream(new ByteArrayInputStream(data))) {
        byte[] first = jdk.readAllBytes();
        assertThat(first).isEqualTo(Arrays.copyOf(content.get(), first.length));
      }
    }
    return content;
  }

  private static List<EventSplitter.Event> split(byte[] body, EventFormat format, String keyField) {
    List<EventSplitter.Event> events = split(body, format, keyField, null);
    List<EventSplitter.Event> valid = split(body, format, keyField, skipped -> {});
    if (!events.isEmpty()) {
      assertThat(valid)
          .map(EventSplitter.Event::value)
          .isEqualTo(events.stream().map(EventSplitter.Event::value).toList());
    }
    return valid;
  }

  private static List<EventSplitter.Event> split(
      byte[] body, EventFormat format, String keyField, Consumer<StreamException> onSkipped) {
    try {
      return EventSplitter.split(body, format, keyField, 100, onSkipped);
    } catch (StreamException refused) {
      return List.of();
    }
  }

  private static void requireOneJsonValue(byte[] value) throws IOException {
    try (JsonParser parser = Json.FACTORY.createParser(value)) {
      assertThat(parser.nextToken()).isNotNull();
      assertThat(parser.skipChildren().nextToken()).isNull();
    }
  }
}
