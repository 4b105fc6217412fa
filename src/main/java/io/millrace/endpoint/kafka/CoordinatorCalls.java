package io.millrace.endpoint.kafka;

import io.millrace.bus.client.GroupClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Member;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of the group APIs to group coordinators. Pending requests are dropped when the
 * connection closes.
 *
 * <p>Threading: one event loop.
 */
public final class CoordinatorCalls {
  private CoordinatorCalls() {}

  /** The deadline of a request that may wait so long for other members. */
  public static long deadlineNanos(KafkaCall call, long waitMs) {
    KafkaLoop loop = call.connection().loop();
    return loop.inMs(Math.max(0, waitMs) + loop.settings().get(ServerSettings.REQUEST_TIMEOUT_MS));
  }

  /** Sends a request that does not wait for other members. */
  public static <R extends GroupReply> void ask(
      KafkaCall call, GroupRequest<R> request, Consumer<R> answer) {
    ask(call, request, 0, null, answer);
  }

  /**
   * Sends a request; a failure becomes the API's error response.
   *
   * @param waitMs how long it may wait for other members
   * @param whileLoading the response while the coordinator is loading, for an API whose clients do
   *     not expect that error; null if they know it
   */
  public static <R extends GroupReply> void ask(
      KafkaCall call,
      GroupRequest<R> request,
      long waitMs,
      @Nullable R whileLoading,
      Consumer<R> answer) {
    GroupClient.Asked<R> asked = call.groups().ask(request, deadlineNanos(call, waitMs));
    asked
        .answer()
        .onSuccess(response -> call.guarded(() -> answer.accept(response)))
        .onFailure(
            failure -> {
              if (whileLoading != null
                  && failure instanceof StreamException known
                  && known.code() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
                call.guarded(() -> answer.accept(whileLoading));
              } else {
                call.fail(undecided(failure));
              }
            });
    if (!call.isAnswered()) {
      call.onCancel(asked::forget);
    }
  }

  /**
   * Sends a request for each of several keys; the response has the results in their order.
   *
   * @param refused creates the result of a failed request
   */
  public static <K, R extends GroupReply, V> void askEach(
      KafkaCall call,
      List<K> keys,
      Function<K, GroupRequest<R>> request,
      BiFunction<K, R, V> answered,
      BiFunction<K, GroupError, V> refused,
      Function<List<V>, ApiMessage> response) {
    List<GroupClient.Asked<R>> all = new ArrayList<>(keys.size());
    List<Future<V>> answers = new ArrayList<>(keys.size());
    for (K key : keys) {
      GroupClient.Asked<R> asked = call.groups().ask(request.apply(key), deadlineNanos(call, 0));
      all.add(asked);
      answers.add(
          asked
              .answer()
              .map(reply -> answered.apply(key, reply))
              .otherwise(failure -> refused.apply(key, errorOf(failure))));
    }
    call.answerAll(answers, response);
    if (!call.isAnswered()) {
      call.onCancel(() -> all.forEach(GroupClient.Asked::forget));
    }
  }

  private static GroupError errorOf(Throwable failure) {
    return undecided(failure) instanceof StreamException known
        ? new GroupError(known.code(), String.valueOf(known.getMessage()))
        : GroupError.of(ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  /** The same result, with failures as {@link #undecided} converts them. */
  public static <T> Future<T> decided(Future<T> reply) {
    return reply.recover(failure -> Future.failedFuture(undecided(failure)));
  }

  /**
   * Converts the failure of a request that no coordinator has answered. Clients look for the
   * coordinator and retry only after errors about coordinators; the Java consumer passes a timeout,
   * for instance, to the application.
   */
  public static Throwable undecided(Throwable failure) {
    if (!(failure instanceof StreamException known)) {
      return failure;
    }
    return switch (known.code()) {
      case THROTTLED, REQUEST_TIMED_OUT, UNKNOWN_OUTCOME, SHUTTING_DOWN, CONNECTION_LOST, CLOSED ->
          new StreamException(
              ErrorCode.COORDINATOR_NOT_AVAILABLE, String.valueOf(known.getMessage()));
      default -> failure;
    };
  }

  public static short code(GroupError error) {
    return KafkaErrors.of(error.code()).code();
  }

  public static Errors errors(GroupError error) {
    return KafkaErrors.of(error.code());
  }

  /** The message of an error; null if there is none. */
  public static @Nullable String message(GroupError error) {
    return error.isError() ? error.reason() : null;
  }

  public static Member member(String memberId, @Nullable String instanceId) {
    return new Member(memberId, Optional.ofNullable(instanceId));
  }

  public static ClientOrigin origin(KafkaCall call) {
    String clientId = call.head().clientId();
    return new ClientOrigin(clientId == null ? "" : clientId, "/" + call.connection().peer());
  }
}
