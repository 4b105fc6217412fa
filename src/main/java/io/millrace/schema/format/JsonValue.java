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
 * @param isStandardBase64 true to get an {@link UrlAlphabetException} in place of reading bytes in
 *     the URL alphabet
 */
public record JsonValue(
    ByteBuffer json,
    String message,
    Map<String, String> unknownFields,
    boolean isRespelt,
    boolean isStandardBase64) {
  public JsonValue(
      ByteBuffer json, String message, Map<String, String> unknownFields, boolean isRespelt) {
    this(json, message, unknownFields, isRespelt, false);
  }

  public JsonValue(ByteBuffer json, String message, Map<String, String> unknownFields) {
    this(json, message, unknownFields, false);
  }

  public JsonValue(ByteBuffer json) {
    this(json, "", Map.of());
  }

  /** The same value with {@link #isStandardBase64}. */
  public JsonValue inStandardBase64() {
    return new JsonValue(json, message, unknownFields, isRespelt, true);
  }
}
