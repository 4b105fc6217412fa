package io.millrace.cli.records;

import io.millrace.cli.common.Escapes;
import io.millrace.client.ConsumerRecord;
import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordHeader;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The form in which {@code consume} writes records: one line each. */
public enum RecordFormat {
  /**
   * One object a line: topic, partition, offset, timestampMs, key, value, and headers if there are
   * any; text, or base64 under keyBase64 and valueBase64.
   */
  JSON {
    @Override
    public void write(ConsumerRecord record, OutputStream out, View view) throws IOException {
      JsonObject json =
          new JsonObject()
              .put("topic", record.topic())
              .put("partition", record.partition())
              .put("offset", record.offset())
              .put("timestampMs", record.timestampMs());
      put(json, "key", record.key());
      put(json, "value", record.value());
      if (!record.headers().isEmpty()) {
        JsonArray headers = new JsonArray();
        for (RecordHeader header : record.headers()) {
          JsonObject each = new JsonObject().put("name", header.key());
          put(each, "value", header.value());
          headers.add(each);
        }
        json.put("headers", headers);
      }
      out.write(json.encode().getBytes(StandardCharsets.UTF_8));
      out.write('\n');
    }
  },
  /** Partition, offset, key and value for people. */
  TEXT {
    @Override
    public void write(ConsumerRecord record, OutputStream out, View view) throws IOException {
      String topic = view.topics() ? record.topic() + "/" : "";
      out.write(
          (topic + record.partition() + "@" + record.offset() + "\t")
              .getBytes(StandardCharsets.UTF_8));
      if (view.headers()) {
        RecordTemplate.writeHeaders(record, out, view);
        out.write('\t');
      }
      view.write(record.key(), out);
      out.write('\t');
      view.write(record.value(), out);
      out.write('\n');
    }
  },
  /** The value's bytes as they are, then a line end. */
  RAW {
    @Override
    public void write(ConsumerRecord record, OutputStream out, View view) throws IOException {
      writeBytes(record.value(), out);
      out.write('\n');
    }
  };

  /**
   * Options for showing a record as text.
   *
   * @param topics whether they are shown, before the partition
   * @param headers whether they are shown, between the offset and the key
   * @param escaped whether control characters are shown as escapes, for a terminal
   */
  public record View(boolean topics, boolean headers, boolean escaped) {
    void write(@Nullable ByteBuffer bytes, OutputStream out) throws IOException {
      if (bytes != null && escaped) {
        String text = StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
        out.write(Escapes.show(text).getBytes(StandardCharsets.UTF_8));
      } else {
        writeBytes(bytes, out);
      }
    }
  }

  public abstract void write(ConsumerRecord record, OutputStream out, View view) throws IOException;

  private static void put(JsonObject json, String name, @Nullable ByteBuffer bytes) {
    if (bytes == null) {
      json.putNull(name);
      return;
    }
    try {
      json.put(name, StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate()).toString());
    } catch (CharacterCodingException e) {
      // Not text: said by the name of the field, so that nothing is lost.
      json.put(name + "Base64", Base64.getEncoder().encodeToString(Buffers.toArray(bytes)));
    }
  }

  private static void writeBytes(@Nullable ByteBuffer bytes, OutputStream out) throws IOException {
    if (bytes != null) {
      out.write(Buffers.toArray(bytes));
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
