package io.millrace.endpoint.http;

import io.millrace.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** A writer of JSON responses. 64-bit numbers are strings, as everywhere in Millrace's JSON. */
final class JsonReply {
  static final String CONTENT_TYPE = "application/json";

  private JsonReply() {}

  static void send(RoutingContext context, int status, JsonObject body) {
    send(context, status, body.toBuffer());
  }

  /** Sends JSON that is encoded already. */
  static void send(RoutingContext context, int status, Buffer json) {
    if (!context.response().closed()) {
      context
          .response()
          .setStatusCode(status)
          .putHeader(HttpHeaders.CONTENT_TYPE, CONTENT_TYPE)
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .end(json);
    }
  }

  /** A 64-bit number as JSON carries it: JavaScript's numbers hold 53 bits. */
  static String number(long value) {
    return Long.toString(value);
  }

  /** The ids of nodes, in the given order. */
  static JsonArray nodes(List<NodeId> nodes) {
    return new JsonArray(nodes.stream().map(NodeId::value).toList());
  }

  /** Answers 200 with the result, or with its error. */
  static void answer(RoutingContext context, Future<JsonObject> reply) {
    reply.onSuccess(json -> send(context, 200, json)).onFailure(context::fail);
  }
}
