package io.millrace.endpoint;

import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.List;

/**
 * Routes that an endpoint adds to the HTTP listener. Requests that reach them have passed the
 * checks of Host and Origin and the connection limits.
 *
 * <p>Threading: one object per event loop, used on it.
 */
public interface HttpRoutes {
  /**
   * Adds the routes. A handler that throws {@link io.millrace.model.StreamException}, or fails its
   * context with one, is answered as JSON under the error's status.
   */
  void mount(Resources resources);

  /** Adds handlers that see the requests before all others do. */
  default void prepare(Router router) {}

  /** The WebSocket sub-protocols that the routes speak, the preferred one first. */
  default List<String> webSocketSubProtocols() {
    return List.of();
  }

  /** Checks deadlines; called several times a second while the listener has connections. */
  default void tick() {}

  /** Closes what the routes have open; completes when all is closed or the time for it is up. */
  default Future<Void> close() {
    return Future.succeededFuture();
  }
}
