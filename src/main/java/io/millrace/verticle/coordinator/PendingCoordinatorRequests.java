package io.millrace.verticle.coordinator;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.model.ErrorCode;
import io.millrace.verticle.Outbox;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests to the coordinators of a runtime. Each is answered exactly once, also if
 * it is cancelled, because its sender's admission ends with the reply.
 *
 * <p>Threading: the verticle's context.
 */
final class PendingCoordinatorRequests<T> {
  private final CoordinatorKind kind;
  private final Outbox outbox;
  private final Map<Long, Pending> byId = new HashMap<>();
  private final Map<Caller, Long> ids = new HashMap<>();
  private long nextId = 1;

  PendingCoordinatorRequests(CoordinatorKind kind, Outbox outbox) {
    this.kind = kind;
    this.outbox = outbox;
  }

  /** Registers a request under a new unique id. */
  long open(Caller caller, int partition) {
    long id = nextId++;
    byId.put(id, new Pending(caller, partition));
    ids.put(caller, id);
    return id;
  }

  /** Sends the response; does nothing if the request was cancelled. */
  void answer(long id, T response) {
    Pending pending = remove(id);
    if (pending != null) {
      Caller caller = pending.caller();
      outbox.reply(
          caller.replyTo(), new CoordinatorReply.Answered(caller.correlationId(), kind, response));
    }
  }

  /** Reports that the coordinator is loaded; does nothing if the request was cancelled. */
  void loaded(long id) {
    Pending pending = remove(id);
    if (pending != null) {
      Caller caller = pending.caller();
      outbox.reply(caller.replyTo(), new CoordinatorReply.Loaded(caller.correlationId()));
    }
  }

  void fail(long id, ErrorCode error, String reason) {
    Pending pending = remove(id);
    if (pending != null) {
      Caller caller = pending.caller();
      outbox.reply(
          caller.replyTo(), new CoordinatorReply.Failed(caller.correlationId(), error, reason));
    }
  }

  /** Fails all requests to one coordinator. */
  void failAll(int partition, ErrorCode error, String reason) {
    List<Long> failed =
        byId.entrySet().stream()
            .filter(entry -> entry.getValue().partition() == partition)
            .map(Map.Entry::getKey)
            .toList();
    failed.forEach(id -> fail(id, error, reason));
  }

  /** Cancels the caller's request; returns it for its coordinator if it was still waiting. */
  Optional<Forgotten> forget(Caller caller) {
    Long id = ids.get(caller);
    Pending pending = id == null ? null : byId.get(id);
    if (id == null || pending == null) {
      return Optional.empty();
    }
    fail(id, ErrorCode.REQUEST_TIMED_OUT, "the sender cancelled the request");
    return Optional.of(new Forgotten(id, pending.partition()));
  }

  private @Nullable Pending remove(long id) {
    Pending pending = byId.remove(id);
    if (pending != null) {
      ids.remove(pending.caller());
    }
    return pending;
  }

  /** A cancelled request. */
  record Forgotten(long id, int partition) {}

  private record Pending(Caller caller, int partition) {}
}
