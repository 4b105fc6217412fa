package io.millrace.endpoint.http;

import io.millrace.model.StreamException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The connections beyond the connection limit. The reason is sent in the answer to the first
 * request, whose form the client understands, and the connection is closed soon after. Only a fixed
 * number can wait for that at a time; a further one closes the oldest, so that refused clients
 * neither use up the open files nor keep a probe from sending its request.
 *
 * <p>Threading: one event loop.
 */
final class RefusedConnections {
  private static final int MAX_WAITING = 100;
  private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The reason why a connection is refused, and its deadline. */
  private static final class Refusal {
    private final StreamException reason;
    private long deadlineNanos;

    Refusal(StreamException reason, long deadlineNanos) {
      this.reason = reason;
      this.deadlineNanos = deadlineNanos;
    }
  }

  private final SequencedMap<HttpConnection, Refusal> waiting = new LinkedHashMap<>();

  void add(HttpConnection connection, StreamException reason, long nowNanos) {
    if (waiting.size() >= MAX_WAITING) {
      waiting.pollFirstEntry().getKey().close();
    }
    waiting.put(connection, new Refusal(reason, nowNanos + REQUEST_TIMEOUT_NANOS));
  }

  /** The reason why a connection is refused; empty if it is not. */
  Optional<StreamException> reason(HttpConnection connection) {
    return Optional.ofNullable(waiting.get(connection)).map(refusal -> refusal.reason);
  }

  /** Answers a request of a refused connection; false if the connection is not refused. */
  boolean answer(HttpServerRequest request, long nowNanos) {
    Refusal refusal = waiting.get(request.connection());
    if (refusal == null) {
      return false;
    }
    HttpErrors.refuse(request, refusal.reason);
    refusal.deadlineNanos = nowNanos; // The next sweep closes it, so the client can read this.
    return true;
  }

  /** Closes connections whose deadline has passed. */
  void sweep(long nowNanos) {
    List<HttpConnection> late =
        waiting.entrySet().stream()
            .filter(each -> nowNanos - each.getValue().deadlineNanos > 0)
            .map(Map.Entry::getKey)
            .toList();
    late.forEach(HttpConnection::close);
  }

  void remove(HttpConnection connection) {
    waiting.remove(connection);
  }
}
