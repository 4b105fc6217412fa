package io.millrace.endpoint.session.search;

import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordReader;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key by its schema, in the two ways in which people type it.
 *
 * @param json as a read shows it
 * @param text the same, without the quotes and escapes of a string
 */
public record DecodedKey(ByteBuffer json, ByteBuffer text) {
  /** The key of a record; empty if it has none that a schema decodes. */
  static Optional<DecodedKey> of(RecordReader record, @Nullable ContentDecoder decoder) {
    ByteBuffer key = record.key();
    return key == null || decoder == null
        ? Optional.empty()
        : decoder
            .decode(true, key, record.headers())
            .filter(decoded -> decoded.error().isEmpty())
            .map(decoded -> decoded.json())
            .map(json -> new DecodedKey(json, unquoted(json).orElse(json)));
  }

  /** The content of a key that is a JSON string, unless that is too long for the parser. */
  public static Optional<ByteBuffer> unquoted(ByteBuffer key) {
    if (!key.hasRemaining() || key.get(key.position()) != '"') {
      return Optional.empty();
    }
    String json = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    try {
      String text = (String) Json.decodeValue(json);
      return Optional.of(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    } catch (DecodeException notJson) {
      return Optional.empty();
    }
  }

  boolean startsWith(ByteBuffer prefix) {
    return startsWith(json, prefix) || startsWith(text, prefix);
  }

  static boolean startsWith(ByteBuffer key, ByteBuffer prefix) {
    return key.remaining() >= prefix.remaining()
        && key.slice(key.position(), prefix.remaining()).equals(prefix);
  }
}
