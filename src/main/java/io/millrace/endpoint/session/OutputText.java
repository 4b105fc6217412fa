package io.millrace.endpoint.session;

import io.millrace.model.OutputState;
import io.millrace.model.collection.Buffers;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The events of an output as its URL sends them. Each is one JSON value, and a piece of text is
 * only a string, since pieces are often a few bytes:
 *
 * <pre>
 *   {"type":"begin","epoch":"12"}                  id 12.0
 *   "The answer"                                   id 12.1
 *   {"type":"piece","valueBase64":"/w=="}          id 12.2
 *   {"type":"end","state":"finished","value":""}   id end
 * </pre>
 *
 * <p>Threading: its session's.
 */
public final class OutputText {
  /** The id of the last event. */
  public static final String END_ID = "end";

  private final SessionTransport transport;
  private long epoch;
  private long sequence;
  private boolean isEnded;

  OutputText(SessionTransport transport, SubscribeOutput asked) {
    this.transport = transport;
    this.epoch = asked.getEpoch();
    this.sequence = asked.getSequence();
  }

  /** The position after all events so far; null before the first attempt. */
  @Nullable String id() {
    return isEnded ? END_ID : epoch < 0 ? null : epoch + "." + sequence;
  }

  void send(OutputEvents events) {
    if (events.getEpoch() != epoch) {
      epoch = events.getEpoch();
      sequence = 0;
      write(JsonObject.of("type", "begin", "epoch", Long.toString(epoch)));
    }
    for (OutputPiece piece : events.getPieces()) {
      String text = textOf(piece.getValue());
      sequence++;
      write(text != null ? text : withValue(JsonObject.of("type", "piece"), piece.getValue()));
    }
    if (OutputState.of(events.getState()) != OutputState.OPEN) {
      isEnded = true;
      write(withValue(JsonObject.of("type", "end", "state", events.getState()), events.getValue()));
    }
  }

  private static JsonObject withValue(JsonObject event, ByteBuffer value) {
    String text = textOf(value);
    return text != null
        ? event.put("value", text)
        : event.put("valueBase64", Base64.getEncoder().encodeToString(Buffers.toArray(value)));
  }

  private static @Nullable String textOf(ByteBuffer bytes) {
    CharBuffer text = CharBuffer.allocate(bytes.remaining());
    return StandardCharsets.UTF_8.newDecoder().decode(bytes.duplicate(), text, true).isError()
        ? null
        : text.flip().toString();
  }

  private void write(Object event) {
    byte[] json = Json.encode(event).getBytes(StandardCharsets.UTF_8);
    transport.write(transport.newFrame(json.length).writeBytes(json));
    transport.endMessage();
  }
}
