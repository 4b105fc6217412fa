package io.millrace.pairs;

import io.millrace.record.ErasureMarker;
import io.millrace.testing.Http;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** A record as a client writes it. Key, value and the values of headers may be null. */
record Message(Buffer key, Buffer value, List<Header> headers, long timestampMs) {
  private static final int SHOWN_BYTES = 16;

  record Header(String name, Buffer value) {
    @Override
    public String toString() {
      return name + "=" + show(value);
    }
  }

  /** A record as a client reads it. */
  record Stored(int partition, long offset, Message message) {
    /** Reads the JSON of HTTP, of streams and of {@code consume}. */
    static Stored of(int partition, JsonObject json) {
      List<Header> headers =
          Http.objects(json, "headers").stream()
              .map(header -> new Header(header.getString("name"), get(header, "value")))
              .toList();
      long timestampMs = Http.number(json, "timestampMs");
      return new Stored(
          partition,
          Http.number(json, "offset"),
          new Message(get(json, "key"), get(json, "value"), headers, timestampMs));
    }

    /** The records of an answer or of a message. */
    static List<Stored> all(int partition, JsonObject json) {
      return Http.objects(json, "records").stream().map(each -> of(partition, each)).toList();
    }

    @Override
    public String toString() {
      return partition + "@" + offset + " " + message;
    }
  }

  boolean isErasure() {
    return headers.stream().anyMatch(header -> header.name().equals(ErasureMarker.HEADER));
  }

  Message withKey(Buffer other) {
    return new Message(other, value, headers, timestampMs);
  }

  Message withValue(Buffer other) {
    return new Message(key, other, headers, timestampMs);
  }

  Message at(long otherMs) {
    return new Message(key, value, headers, otherMs);
  }

  JsonObject json(int partition) {
    JsonArray all = new JsonArray();
    headers.forEach(
        each -> all.add(put(new JsonObject().put("name", each.name()), "value", each.value())));
    return put(put(new JsonObject(), "key", key), "value", value)
        .put("headers", all)
        .put("timestampMs", timestampMs)
        .put("partition", partition);
  }

  static JsonArray json(int partition, List<Message> messages) {
    return new JsonArray(messages.stream().map(each -> each.json(partition)).toList());
  }

  private static JsonObject put(JsonObject json, String name, Buffer bytes) {
    if (bytes == null) {
      return json.putNull(name);
    }
    try {
      return json.put(name, StandardCharsets.UTF_8.newDecoder().decode(nio(bytes)).toString());
    } catch (CharacterCodingException notText) {
      return json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes.getBytes()));
    }
  }

  private static Buffer get(JsonObject json, String name) {
    if (json.containsKey(name + "Base64")) {
      return Buffer.buffer(Base64.getDecoder().decode(json.getString(name + "Base64")));
    }
    return json.getString(name) == null ? null : Buffer.buffer(json.getString(name));
  }

  static byte[] array(Buffer bytes) {
    return bytes == null ? null : bytes.getBytes();
  }

  static ByteBuffer nio(Buffer bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes.getBytes());
  }

  static Buffer buffer(byte[] bytes) {
    return bytes == null ? null : Buffer.buffer(bytes);
  }

  static Buffer buffer(ByteBuffer bytes) {
    return bytes == null ? null : Buffer.buffer().setBytes(0, bytes.slice());
  }

  private static String show(Buffer bytes) {
    return bytes == null
        ? "null"
        : HexFormat.of().formatHex(bytes.getBytes(), 0, Math.min(SHOWN_BYTES, bytes.length()))
            + "/"
            + bytes.length();
  }

  @Override
  public String toString() {
    return show(key) + " " + show(value) + " " + headers + " " + timestampMs;
  }
}
