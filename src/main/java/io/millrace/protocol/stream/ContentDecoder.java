package io.millrace.protocol.stream;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A decoder of keys and values that name their schema; it shows them as JSON. */
public interface ContentDecoder {
  /** The schema version of a reader that names none. */
  int AS_WRITTEN = 0;

  /** The paths that make all of a value visible. */
  List<List<Object>> WHOLE = List.of(List.of());

  /** The header that says why a selection has left nothing of a value that names a schema. */
  String ERROR_HEADER = "__schema_error";

  /** The error for a reader who may see only parts of a value; the cause could tell of others. */
  String UNDECODABLE = "it cannot be decoded with the schema that it names";

  /**
   * A key or value as JSON.
   *
   * @param schemaId of the schema that it names; 0 if it gives no known one
   * @param json on one line; empty if there is an error
   * @param messageType the full name of a Protobuf message; empty for the first of its schema
   * @param unknownFields Protobuf fields that the schema lacks: base64 by JSON Pointer
   * @param error why it cannot be shown; empty if it can
   * @param text the stored JSON text if {@code json} has other bytes; otherwise null
   */
  record Decoded(
      int schemaId,
      ByteBuffer json,
      String messageType,
      Map<String, String> unknownFields,
      String error,
      @Nullable ByteBuffer text) {}

  /** The content as JSON, empty if it names no schema. */
  Optional<Decoded> decode(boolean isKey, ByteBuffer content, Iterable<RecordHeader> headers);

  /**
   * A value as a version of its topic's subject, with the id of that version. It is empty if the
   * value names no schema, or this decoder knows no versions.
   *
   * @param visible the paths of the written value that the reader may see
   */
  default Optional<Decoded> decodeAs(
      int version, List<List<Object>> visible, ByteBuffer value, Iterable<RecordHeader> headers) {
    return Optional.empty();
  }

  /** The decoder that shows values as this version, and keys as they were written. */
  default ContentDecoder as(int version) {
    return version == AS_WRITTEN
        ? this
        : (isKey, content, headers) ->
            isKey ? decode(true, content, headers) : decodeAs(version, WHOLE, content, headers);
  }

  /** Whether the records are the result of a selection, which alone sets {@link #ERROR_HEADER}. */
  default boolean readsSelection() {
    return false;
  }

  /** The same decoder with {@link #readsSelection}; call it after {@link #as}. */
  default ContentDecoder ofSelection(boolean isSelection) {
    ContentDecoder decoder = this;
    return !isSelection
        ? decoder
        : new ContentDecoder() {
          @Override
          public Optional<Decoded> decode(
              boolean isKey, ByteBuffer content, Iterable<RecordHeader> headers) {
            return decoder.decode(isKey, content, headers);
          }

          @Override
          public boolean readsSelection() {
            return true;
          }
        };
  }

  /**
   * Whether a client asks for schemas with a parameter of a request, {@code decode} or {@code
   * encode}.
   *
   * @param value null if the request does not have it
   * @throws StreamException INVALID_REQUEST if the value is unknown
   */
  static boolean isAsked(String parameter, @Nullable String value) {
    return switch (value == null ? "none" : value) {
      case "none" -> false;
      case "schema" -> true;
      default ->
          throw new StreamException(
              ErrorCode.INVALID_REQUEST, parameter + " is neither none nor schema");
    };
  }
}
