package io.millrace.endpoint.session;

import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/** Access to the request id and stream id of a message, which its error reply repeats. */
public final class RequestIds {
  private RequestIds() {}

  public static @Nullable Long requestId(SpecificRecord message) {
    return (Long) field(message, "requestId");
  }

  static @Nullable Integer streamId(SpecificRecord message) {
    return (Integer) field(message, "streamId");
  }

  private static @Nullable Object field(SpecificRecord message, String name) {
    Schema.Field field = message.getSchema().getField(name);
    return field == null ? null : message.get(field.pos());
  }
}
