package io.millrace.schema.format;

import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value as JSON, with what Protobuf has beside it.
 *
 * @param json in UTF-8, on one line
 * @param message the full name of its message type; empty for the first of the schema, and in other
 *     formats
 * @param unknownFields fields that the schema lacks, in Protobuf's binary form as base64, by the
 *     JSON Pointer of their message; the empty one is the whole value
 * @param isRespelt whether the value is stored as a JSON text with other bytes
 * @param doubts gets the doubtful parts when the value is encoded; null if nobody asks for them
 */
public record JsonValue(
    ByteBuffer json,
    String message,
    Map<String, String> unknownFields,
    boolean isRespelt,
    @Nullable Doubts doubts) {
  public JsonValue(
      ByteBuffer json, String message, Map<String, String> unknownFields, boolean isRespelt) {
    this(json, message, unknownFields, isRespelt, null);
  }

  public JsonValue(ByteBuffer json, String message, Map<String, String> unknownFields) {
    this(json, message, unknownFields, false);
  }

  public JsonValue(ByteBuffer json) {
    this(json, "", Map.of());
  }

  static JsonValue noting(ByteBuffer json, Doubts doubts) {
    return new JsonValue(json, "", Map.of(), false, doubts);
  }
}
