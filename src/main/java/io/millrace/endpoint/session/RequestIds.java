package io.millrace.endpoint.session;

import io.millrace.protocol.stream.message.ProduceRound;
import java.util.function.Consumer;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/** Access to the request id and stream id of a message, which its error reply repeats. */
public final class RequestIds {
  /** The most batches of a produceRound. */
  public static final int MAX_ROUND_BATCHES = 1_000;

  private RequestIds() {}

  public static @Nullable Long requestId(SpecificRecord message) {
    return (Long) field(message, "requestId");
  }

  /** Passes on the request id of a message, or those of a round's batches. */
  static void forEach(SpecificRecord message, Consumer<@Nullable Long> receiver) {
    receiver.accept(requestId(message));
    if (message instanceof ProduceRound round) {
      for (int i = 1; i < Math.min(round.getBatches().size(), MAX_ROUND_BATCHES); i++) {
        receiver.accept(round.getRequestId() + i);
      }
    }
  }

  static @Nullable Integer streamId(SpecificRecord message) {
    return (Integer) field(message, "streamId");
  }

  private static @Nullable Object field(SpecificRecord message, String name) {
    Schema.Field field = message.getSchema().getField(name);
    return field == null ? null : message.get(field.pos());
  }
}
