package io.millrace.endpoint.http;

import io.millrace.bus.MemoryBudget;
import io.millrace.endpoint.IncomingRequests;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/**
 * The dependencies of the body readers on one event loop.
 *
 * @param memory of the node, for requests that are being received or processed
 * @param arrivals ticked by the endpoint
 * @param connections notified which of them wait for memory
 */
public record RequestBodies(
    MemoryBudget memory,
    IncomingRequests arrivals,
    HttpConnections connections,
    ByteBufAllocator allocator) {
  /** A reader for bodies of these media types, up to this limit. */
  public Handler<RoutingContext> reader(List<String> mediaTypes, BodyLimit limit) {
    BodyReader reader = new BodyReader(this, limit);
    return context -> {
      MediaTypes.check(context.request(), mediaTypes);
      reader.handle(context);
    };
  }

  /** A {@link #reader} that accepts only JSON. */
  Handler<RoutingContext> json(BodyLimit limit) {
    return reader(List.of(MediaTypes.JSON), limit);
  }

  /**
   * The same for a PUT whose body is optional, and which may therefore name no type. A POST must
   * name one, or any page could send it without a preflight.
   */
  Handler<RoutingContext> optionalJson(BodyLimit limit) {
    Handler<RoutingContext> typed = json(limit);
    BodyReader untyped = new BodyReader(this, limit);
    return context -> {
      boolean hasType = context.request().headers().contains(HttpHeaders.CONTENT_TYPE);
      (hasType ? typed : untyped).handle(context);
    };
  }
}
