package io.millrace.endpoint.http;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.WireFormat;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;

/**
 * A sender of single messages of the stream protocol for HTTP requests. Each runs in a session of
 * its own, which ends with the reply, so both protocols have the same rules.
 *
 * <p>Threading: one event loop.
 */
final class SessionRequests {
  private final SessionLoop sessions;

  SessionRequests(SessionLoop sessions) {
    this.sessions = sessions;
  }

  /**
   * Sends a message that came as these bytes, and releases them once they are no longer needed.
   *
   * @param reply completed with the reply, or failed with its error
   */
  SingleReplyTransport send(
      RoutingContext context,
      ClientAccess access,
      SpecificRecord message,
      ByteBuf bytes,
      Promise<JsonObject> reply) {
    SingleReplyTransport transport = new SingleReplyTransport(json -> complete(reply, json));
    var session = sessions.open(transport, WireFormat.JSON, access, access.address());
    transport.begin(session);
    session.onRequest(message, bytes);
    return transport;
  }

  /** Makes a message of a JSON body, within the node's memory for decoding. */
  <T> T decode(ByteBuf body, Supplier<T> decoder) {
    return sessions.services().decodeMemory().decode(body.readableBytes(), decoder);
  }

  private static void complete(Promise<JsonObject> reply, JsonObject message) {
    if ("error".equals(message.getString("type"))) {
      reply.fail(
          new StreamException(
              ErrorCode.of(message.getInteger("code")), message.getString("message")));
      return;
    }
    message.remove("type");
    message.remove("requestId");
    reply.complete(message);
  }
}
