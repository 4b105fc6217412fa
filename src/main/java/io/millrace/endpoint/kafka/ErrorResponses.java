package io.millrace.endpoint.kafka;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.AbstractRequest;

/** Error responses for requests that failed as a whole, in the form of each API. */
final class ErrorResponses {
  private static final String MESSAGE_FIELD = "error_message";

  /** The reason may quote the request, which may have many entries. */
  private static final int MAX_REASON_CHARS = 1_000;

  private static final int MAX_ENTRIES_WITH_REASON = 100;

  private ErrorResponses() {}

  /**
   * Creates the response; kafka-clients knows for each API where its errors belong. It demands the
   * request's bytes, which are irrelevant here.
   */
  static ApiMessage of(ApiMessageType api, short version, ApiMessage request, Throwable failure) {
    String message = failure.getMessage();
    String reason =
        message == null ? null : message.substring(0, Math.min(message.length(), MAX_REASON_CHARS));
    AbstractRequest whole =
        AbstractRequest.parseRequest(
                ApiKeys.forId(api.apiKey()),
                version,
                MessageUtil.toByteBufferAccessor(request, version))
            .request;
    Throwable told =
        reason == null
            ? KafkaErrors.of(failure).exception()
            : KafkaErrors.of(failure).exception(reason);
    ApiMessage response = whole.getErrorResponse(0, told).data();
    return reason == null || !hasMessages(api.responseSchemas()[version])
        ? response
        : withReason(api, version, response, reason);
  }

  private static boolean hasMessages(Schema schema) {
    return Arrays.stream(schema.fields())
        .anyMatch(
            field ->
                field.def.name.equals(MESSAGE_FIELD)
                    || (field.def.type.arrayElementType().orElse(null) instanceof Schema entry
                        && hasMessages(entry)));
  }

  /**
   * For many APIs kafka-clients drops the reason. Their classes share no setter for it, so it is
   * set by the version's schema.
   */
  private static ApiMessage withReason(
      ApiMessageType api, short version, ApiMessage response, String reason) {
    Struct fields =
        api.responseSchemas()[version].read(
            MessageUtil.toByteBufferAccessor(response, version).buffer());
    setReason(fields, reason, MAX_ENTRIES_WITH_REASON);
    ByteBuffer bytes = ByteBuffer.allocate(fields.sizeOf());
    fields.writeTo(bytes);
    ApiMessage completed = api.newResponse();
    completed.read(new ByteBufferAccessor(bytes.flip()), version);
    return completed;
  }

  /** Sets the reason in up to {@code most} entries; returns how many more may get it. */
  private static int setReason(Struct fields, String reason, int most) {
    int left = most;
    if (left > 0 && fields.hasField(MESSAGE_FIELD)) {
      fields.set(MESSAGE_FIELD, reason);
      left--;
    }
    for (BoundField field : fields.schema().fields()) {
      if (field.def.type.isArray() && fields.get(field) instanceof Object[] entries) {
        for (Object entry : entries) {
          left = entry instanceof Struct nested ? setReason(nested, reason, left) : left;
        }
      }
    }
    return left;
  }
}
