package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Produced;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;

/**
 * Reads what the broker sends: the request that a message answers, the stream that it belongs to,
 * and the exception of an error message.
 */
final class ReplyMessages {
  /** No request, or no stream. */
  static final long NONE = -1;

  private ReplyMessages() {}

  /**
   * The id of the request that a message answers, or {@link #NONE}. It is read by the field's name,
   * which is the same in every reply, so that no type of reply can be left out here.
   */
  static long requestIdOf(SpecificRecord message) {
    if (message instanceof Produced produced) {
      return produced.getRequestId();
    }
    return id(message, "requestId");
  }

  /** The id of the stream that a message belongs to, or {@link #NONE}. */
  static long streamIdOf(SpecificRecord message) {
    return id(message, "streamId");
  }

  private static long id(SpecificRecord message, String name) {
    Schema.Field field = message.getSchema().getField(name);
    return field != null && message.get(field.pos()) instanceof Number id ? id.longValue() : NONE;
  }

  /** The exception for an error message of the broker. */
  static StreamException exception(Error error) {
    ErrorCode code = ErrorCode.of(error.getCode());
    String message = error.getMessage();
    // A broker finds only those records invalid that it is asked to write.
    return RecordOrigin.ofOutput(
        new StreamException(code, message.isEmpty() ? code.sentence() : message));
  }
}
