package io.millrace.endpoint.http;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The sending of a file that needs no authentication. A piece is written when the one before it has
 * left, so slow strangers take none of {@code response.memory.bytes}, however many they are.
 *
 * <p>Threading: its connection's event loop.
 *
 * @param content shared with other downloads
 * @param write completes when the piece is in the socket, and fails if the connection has ended
 */
record Download(Buffer content, Function<Buffer, Future<?>> write, Runnable end, Executor loop) {
  /** With the headers, it is less than what {@link io.millrace.endpoint.OutboundLimit} counts. */
  static final int PIECE_BYTES = 7_000;

  /** Ends a response with a file. */
  static void send(RoutingContext context, Buffer content) {
    HttpServerResponse response = context.response();
    if (response.closed()) {
      return;
    }
    response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(content.length()));
    if (content.length() <= PIECE_BYTES || context.request().method().equals(HttpMethod.HEAD)) {
      response.end(content);
      return;
    }
    Executor loop = task -> context.vertx().runOnContext(now -> task.run());
    new Download(content, response::write, response::end, loop).sendFrom(0);
  }

  void sendFrom(int start) {
    int next = Math.min(content.length(), start + PIECE_BYTES);
    Future<?> written = write.apply(content.slice(start, next));
    if (next == content.length()) {
      end.run();
    } else {
      written.onSuccess(sent -> loop.execute(() -> sendFrom(next)));
    }
  }
}
