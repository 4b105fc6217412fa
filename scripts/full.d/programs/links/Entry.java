package links;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;

/** All of a record that a client sees, except its partition and offset. A tombstone's value is null. */
record Entry(long timestampMs, String key, String value, List<String> headers) {
  Entry(long timestampMs, String key, String value, Headers headers) {
    this(timestampMs, key, value,
        Arrays.stream(headers.toArray()).map(each -> each.key() + "=" + new String(each.value(), StandardCharsets.UTF_8)).toList());
  }

  static Entry of(ConsumerRecord<String, String> record) {
    return new Entry(record.timestamp(), record.key(), record.value(), record.headers());
  }
}
