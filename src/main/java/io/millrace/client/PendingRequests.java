package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.Welcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a connection that wait to be sent or to be answered, oldest first.
 *
 * <p>Threading: one thread.
 */
final class PendingRequests {
  private final Map<Long, Pending> byId = new LinkedHashMap<>();

  /**
   * The receiver of a request's outcome. Exactly one of its methods is called, once, unless the
   * request is forgotten.
   */
  interface Reply {
    /**
     * Called right before the request is sent, to the broker that has sent this welcome.
     *
     * @return why the request fails instead; null to send it
     */
    default @Nullable StreamException beforeSend(Welcome broker) {
      return null;
    }

    /** The message's {@code bytes} fields are valid during the call only. */
    void onAnswer(SpecificRecord answer);

    /**
     * The broker refused, or there is no answer: CONNECTION_LOST and REQUEST_TIMED_OUT made here
     * leave open whether the request took effect.
     */
    void onFailure(StreamException failure);

    /** A receiver for whom an answer of another type than the expected one is a failure. */
    static <T> Reply of(
        Class<T> expected, Consumer<T> onAnswer, Consumer<StreamException> onFailure) {
      return new Reply() {
        @Override
        public void onAnswer(SpecificRecord answer) {
          if (expected.isInstance(answer)) {
            onAnswer.accept(expected.cast(answer));
          } else {
            onFailure(ClientExceptions.unexpected(answer));
          }
        }

        @Override
        public void onFailure(StreamException failure) {
          onFailure.accept(failure);
        }
      };
    }
  }

  /**
   * A request that waits to be sent or to be answered.
   *
   * @param message what to send when there is a connection; null if it was sent
   * @param resetsConnection whether the connection is replaced if the deadline passes without an
   *     answer
   */
  record Pending(
      long id,
      @Nullable SpecificRecord message,
      long deadlineNanos,
      boolean resetsConnection,
      Reply reply) {
    Pending sent() {
      return new Pending(id, null, deadlineNanos, resetsConnection, reply);
    }

    boolean isSent() {
      return message == null;
    }
  }

  void add(Pending pending) {
    byId.put(pending.id(), pending);
  }

  @Nullable Pending take(long id) {
    return byId.remove(id);
  }

  int size() {
    return byId.size();
  }

  /** Whether an answer is still to come from the broker. */
  boolean anySent() {
    return byId.values().stream().anyMatch(Pending::isSent);
  }

  /** Takes out those whose deadline has passed. */
  List<Pending> takeExpired(long nowNanos) {
    List<Pending> expired = new ArrayList<>();
    for (Pending pending : byId.values()) {
      if (nowNanos - pending.deadlineNanos() >= 0) {
        expired.add(pending);
      }
    }
    expired.forEach(pending -> byId.remove(pending.id()));
    return expired;
  }

  /** Sends the requests that were not sent yet, and fails those that this broker cannot take. */
  void send(Wire wire, Welcome broker) {
    List<SpecificRecord> messages = new ArrayList<>();
    Map<Pending, StreamException> refused = new LinkedHashMap<>();
    byId.replaceAll(
        (id, pending) -> {
          SpecificRecord message = pending.message();
          if (message == null) {
            return pending;
          }
          StreamException refusal = pending.reply().beforeSend(broker);
          if (refusal == null) {
            messages.add(message);
          } else {
            refused.put(pending.sent(), refusal);
          }
          return pending.sent();
        });
    refused.keySet().forEach(pending -> byId.remove(pending.id()));
    messages.forEach(wire::send);
    refused.forEach((pending, refusal) -> pending.reply().onFailure(refusal));
  }

  /** Fails those that were sent, or those that were not. */
  void fail(boolean sent, StreamException cause) {
    List<Pending> failed = new ArrayList<>(byId.values());
    failed.removeIf(pending -> pending.isSent() != sent);
    failed.forEach(pending -> byId.remove(pending.id()));
    failed.forEach(pending -> pending.reply().onFailure(cause));
  }
}
