package io.millrace.endpoint.http;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.stream.WireFormat;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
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

  /**
   * Handles a request once the node has the memory to decode its JSON, which may be at once.
   *
   * @param jsonBytes the size of the body after decompression; 0 if it is not JSON
   */
  void decode(RoutingContext context, ClientAccess access, long jsonBytes, Runnable handler) {
    WorkMemory.Reservation memory = sessions.services().workMemory().reserveForJson(jsonBytes);
    if (memory.isGranted()) {
      memory.useOnce(sessions.tasks()::later, handler);
      return;
    }
    ByteBuf body = BodyReader.bytes(context).retain();
    memory.useOnce(
        sessions.tasks()::later,
        () -> {
          try {
            access.quotas().timed(handler);
          } catch (RuntimeException e) {
            context.fail(e);
          } finally {
            body.release();
          }
        });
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
