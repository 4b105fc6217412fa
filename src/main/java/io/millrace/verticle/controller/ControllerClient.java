package io.millrace.verticle.controller;

import io.millrace.bus.request.ControllerReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A client that finds the controller and retries a command until it is answered or the deadline
 * passes. It retries only commands that were certainly not executed, because they were refused or
 * never sent, and commands that are safe to repeat. All others fail with REQUEST_TIMED_OUT.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class ControllerClient implements ControllerChannel {
  private static final long NANOS_PER_MS = 1_000_000;
  private static final int RETRY_MS = 50;
  private static final int ATTEMPT_MS = 1_000;

  private final NodeId self;
  private final ControllerService own;
  private final Peers peers;
  private final Supplier<ClusterImage> image;
  private final TimeSource time;
  private final BiConsumer<Integer, Runnable> timer;
  private Optional<NodeId> hint = Optional.empty();
  private int nextGuess;

  /**
   * Sends a command to another node once; see {@link
   * io.millrace.bus.client.RemoteControllerClient}.
   */
  @FunctionalInterface
  interface Peers {
    Future<ControllerReply> send(NodeId node, ControllerCommand<?> command, long deadlineNanos);
  }

  /**
   * @param own the controller service of this node
   * @param image the newest committed image on this node
   * @param timer runs a task on this context after a delay in ms
   */
  ControllerClient(
      NodeId self,
      ControllerService own,
      Peers peers,
      Supplier<ClusterImage> image,
      TimeSource time,
      BiConsumer<Integer, Runnable> timer) {
    this.self = self;
    this.own = own;
    this.peers = peers;
    this.image = image;
    this.time = time;
    this.timer = timer;
  }

  /** A command that is sent until it is answered or its deadline passes. */
  private record Request(
      ControllerCommand<?> command, long deadlineNanos, Promise<ControllerResult> promise) {}

  @Override
  public Future<ControllerResult> send(ControllerCommand<?> command, int timeoutMs) {
    Promise<ControllerResult> promise = Promise.promise();
    attempt(new Request(command, time.monotonicNanos() + timeoutMs * NANOS_PER_MS, promise));
    return promise.future();
  }

  private void attempt(Request request) {
    if (request.promise().future().isComplete()) {
      return;
    }
    NodeId target = target();
    if (target.equals(self)) {
      own.execute(request.command())
          .onSuccess(request.promise()::tryComplete)
          .onFailure(error -> onError(request, error));
      return;
    }
    boolean isRepeatable = isRepeatable(request.command());
    long attemptEnd =
        isRepeatable
            ? Math.min(request.deadlineNanos(), time.monotonicNanos() + ATTEMPT_MS * NANOS_PER_MS)
            : request.deadlineNanos();
    Future<ControllerReply> asked =
        request.command() instanceof ControllerCommand.BrokerStatus
            ? sendHeartbeat(request, target)
            : peers.send(target, request.command(), attemptEnd);
    asked
        .onSuccess(reply -> onReply(request, target, reply))
        .onFailure(
            lost -> {
              hint = Optional.empty();
              if (isRepeatable) {
                retryLater(request, lost);
              } else {
                request.promise().tryFail(lost);
              }
            });
  }

  /**
   * Fails in the time of any attempt, but takes a later answer too. Between busy nodes all answers
   * can be late, and the lease would lapse although they come.
   */
  private Future<ControllerReply> sendHeartbeat(Request request, NodeId target) {
    Promise<ControllerReply> inTime = Promise.promise();
    timer.accept(
        ATTEMPT_MS,
        () -> {
          if (!inTime.future().isComplete()) {
            inTime.fail(new StreamException(ErrorCode.REQUEST_TIMED_OUT));
          }
        });
    peers
        .send(target, request.command(), request.deadlineNanos())
        .onFailure(inTime::tryFail)
        .onSuccess(
            reply -> {
              if (!inTime.tryComplete(reply) && reply instanceof ControllerReply.Answered) {
                onReply(request, target, reply);
              }
            });
    return inTime.future();
  }

  private void onReply(Request request, NodeId from, ControllerReply reply) {
    switch (reply) {
      case ControllerReply.Answered answered -> {
        // A heartbeat that asked a busy node first could come too late for the lease.
        hint = Optional.of(from);
        request.promise().tryComplete(answered.result());
      }
      case ControllerReply.Refused refused -> {
        hint = refused.controller();
        onError(request, new StreamException(refused.error(), refused.reason()));
      }
    }
  }

  private void onError(Request request, Throwable error) {
    boolean isElsewhere =
        error instanceof StreamException known
            && (known.code() == ErrorCode.NOT_CONTROLLER
                || known.code() == ErrorCode.LEADER_NOT_AVAILABLE);
    if (isElsewhere) {
      retryLater(request, error);
    } else {
      request.promise().tryFail(error);
    }
  }

  private void retryLater(Request request, Throwable last) {
    if (request.deadlineNanos() - time.monotonicNanos() <= RETRY_MS * NANOS_PER_MS) {
      request.promise().tryFail(last);
    } else {
      timer.accept(RETRY_MS, () -> attempt(request));
    }
  }

  /** Whether the command is safe to repeat; see {@link ControllerCommand}. */
  private static boolean isRepeatable(ControllerCommand<?> command) {
    return !(command instanceof ControllerCommand.CreateTopic
        || command instanceof ControllerCommand.DeleteTopic
        || command instanceof ControllerCommand.AcceptLoss
        || command instanceof ControllerCommand.CreatePartitions);
  }

  /**
   * The node to try next: the one that gave the last answer or that the last refusal named, this
   * node, the controller in the image, or a guess.
   */
  private NodeId target() {
    if (own.isLeading()) {
      return self;
    }
    if (hint.isPresent() && !hint.get().equals(self)) {
      return hint.get();
    }
    List<NodeId> some = new ArrayList<>();
    image.get().controller().ifPresent(some::add);
    some.addAll(image.get().voters());
    image.get().brokers().stream()
        .filter(broker -> !broker.fenced())
        .map(BrokerImage::id)
        .forEach(some::add);
    some.removeIf(self::equals);
    // Each failed attempt moves on to the next node.
    return some.isEmpty() ? self : some.get(nextGuess++ % some.size());
  }
}
