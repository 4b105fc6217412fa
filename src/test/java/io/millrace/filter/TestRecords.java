package io.millrace.filter;

import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.StoredRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Records for queries, and what a query leaves of them. */
final class TestRecords {
  static final ContentDecoder NO_SCHEMAS = (isKey, content, headers) -> Optional.empty();

  private TestRecords() {}

  /** A record; its key, value and header {@code h} may be null. */
  record Given(long timestampMs, String key, String value, String header) {}

  static ByteBuffer utf8(String text) {
    return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  static String text(ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  static StoredRecords stored(List<Given> records) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100);
    for (Given one : records) {
      batch.append(
          one.timestampMs(),
          utf8(one.key()),
          utf8(one.value()),
          one.header() == null ? List.of() : List.of(RecordHeader.ofText("h", one.header())));
    }
    return new StoredRecords(batch.build(), 0, 0, Long.MAX_VALUE);
  }

  static Filtered scan(Query query, List<Given> records) {
    return query.scan(stored(records), NO_SCHEMAS, Long.MAX_VALUE, Long.MAX_VALUE, 1 << 30);
  }

  /** The values by their offsets. */
  static Map<Long, String> values(Filtered filtered) {
    Map<Long, String> values = new LinkedHashMap<>();
    try (StoredRecords records = filtered.read()) {
      for (; records.hasMore(); records.skip()) {
        values.put(records.current().offset(), text(records.current().value()));
      }
    }
    return values;
  }
}
