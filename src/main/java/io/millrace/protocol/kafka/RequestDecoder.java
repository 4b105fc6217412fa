package io.millrace.protocol.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A decoder of Kafka requests that reads them in place. The records of a produce request stay views
 * of the frame ({@link DecodedRequest#records}); everything else is copied, so that the frame can
 * be released.
 */
public final class RequestDecoder {
  private static final int FIXED_BYTES = 2 + 2 + 4;
  private final int maxFields;
  private final int maxCopiedBytes;

  /**
   * @param maxFields the most fields that a request may have: a small frame can hold very many
   *     empty ones, each of which would become an object
   * @param maxCopiedBytes the most bytes of strings and byte arrays, which go to the heap
   */
  public RequestDecoder(int maxFields, int maxCopiedBytes) {
    this.maxCopiedBytes = maxCopiedBytes;
    this.maxFields = maxFields;
  }

  /**
   * Decodes the header of the request in the buffer, which must contain exactly one request.
   *
   * @throws StreamException INVALID_REQUEST if it is malformed, UNSUPPORTED_VERSION if the API is
   *     unknown
   */
  public RequestHeader head(ByteBuffer frame) {
    if (frame.remaining() < FIXED_BYTES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a request of " + frame.remaining() + " bytes; its header alone has " + FIXED_BYTES);
    }
    short key = frame.getShort(frame.position());
    short version = frame.getShort(frame.position() + 2);
    ApiMessageType api = api(key, version);
    RequestReader reader = new RequestReader(frame, maxFields, maxCopiedBytes);
    RequestHeaderData data =
        guarded(
            () -> new RequestHeaderData(reader, api.requestHeaderVersion(version)),
            api.name + " v" + version);
    return new RequestHeader(
        api, version, data.correlationId(), data.clientId(), reader.position());
  }

  private static ApiMessageType api(short key, short version) {
    try {
      return ApiMessageType.fromApiKey(key);
    } catch (UnsupportedVersionException e) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_VERSION, "unknown API " + key + ", version " + version, e);
    }
  }

  /**
   * Decodes the body.
   *
   * @param message an empty message of this API, which is filled
   * @param frame the same bytes as for {@link #head}, from position 0
   * @throws StreamException INVALID_REQUEST if it is malformed
   */
  public DecodedRequest body(RequestHeader head, ApiMessage message, ByteBuffer frame) {
    ByteBuffer rest = frame.duplicate().position(head.bodyOffset());
    return guarded(
        () -> {
          RequestReader reader = new RequestReader(rest, maxFields, maxCopiedBytes);
          message.read(reader, head.version());
          return new DecodedRequest(message, reader.records());
        },
        head.toString());
  }

  /** The generated readers report malformed data with many kinds of exceptions. */
  private static <T> T guarded(Supplier<T> read, String what) {
    try {
      return read.get();
    } catch (StreamException e) {
      throw new StreamException(e.code(), what + ": " + e.getMessage(), e);
    } catch (BufferUnderflowException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, what + ": the request ends before its last field", e);
    } catch (RuntimeException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, what + ": " + e.getMessage(), e);
    }
  }
}
