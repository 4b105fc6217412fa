package io.millrace.schema.format;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * A value as JSON, with what Protobuf has beside it.
 *
 * @param json in UTF-8, on one line
 * @param message the full name of its message type; empty for the first of the schema, and in other
 *     formats
 * @param unknownFields fields that the schema lacks, in Protobuf's binary form as base64, by the
 *     JSON Pointer of their message; the empty one is the whole value
 * @param isRespelt whether the value is stored as a JSON text with other bytes
 */
public record JsonValue(
    ByteBuffer json, String message, Map<String, String> unknownFields, boolean isRespelt) {
  public JsonValue(ByteBuffer json, String message, Map<String, String> unknownFields) {
    this(json, message, unknownFields, false);
  }

  public JsonValue(ByteBuffer json) {
    this(json, "", Map.of());
  }
}
