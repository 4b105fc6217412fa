package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Promise;
import java.util.function.LongFunction;

/**
 * A pending request to the coordinators of a node: admitted, sent, and ended by a reply or at its
 * deadline. After the deadline the coordinators are told to cancel the request, and their reply to
 * that ends its admission.
 *
 * <p>Threading: the loop that made it.
 */
final class CoordinatorCall implements LoopBus.Pending {
  private final LoopBus loop;
  private final CoordinatorPort port;
  private final Admission admission;
  private final long sizeBytes;
  private final long deadlineNanos;
  private final Promise<CoordinatorReply> promise;
  private long correlationId;
  private long sentNanos;
  private boolean answered;
  private boolean ended;

  CoordinatorCall(
      LoopBus loop,
      CoordinatorPort port,
      Admission admission,
      long sizeBytes,
      long deadlineNanos,
      Promise<CoordinatorReply> promise) {
    this.loop = loop;
    this.port = port;
    this.admission = admission;
    this.sizeBytes = sizeBytes;
    this.deadlineNanos = deadlineNanos;
    this.promise = promise;
  }

  /** The address for the reply. */
  Address<ReplyBatch> replyTo() {
    return port.remote() ? loop.nodeAddress() : loop.address();
  }

  /** Sends the request that is created for the call's correlation id. */
  void send(LongFunction<CoordinatorRequest> request) {
    if (loop.isClosed()) {
      fail(ErrorCode.SHUTTING_DOWN, "the server is shutting down");
      return;
    }
    if (!admission.tryTake(sizeBytes)) {
      fail(
          ErrorCode.THROTTLED,
          "too many requests are waiting for the coordinators; retry later, or raise"
              + " group.coordinator.pending.requests or group.coordinator.pending.bytes");
      return;
    }
    correlationId = loop.await(this);
    sentNanos = loop.nowNanos();
    if (!port.sender().send(request.apply(correlationId), this::lost)) {
      end();
      fail(
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          port.remote()
              ? "cannot reach the coordinator's node; retry shortly"
              : "no coordinator runs on this node; retry shortly");
    }
  }

  @Override
  public void endIfFenced() {
    if (port.isFenced().getAsBoolean() || port.sender().mayHaveLost(sentNanos)) {
      lost(true);
    }
  }

  /** Called when the connection broke while the request was in flight. */
  private void lost(boolean mayHaveLeft) {
    end();
    if (answered) {
      return;
    }
    // Clients react to NOT_COORDINATOR by looking for the coordinator again; the request may have
    // been executed.
    fail(
        mayHaveLeft ? ErrorCode.NOT_COORDINATOR : ErrorCode.COORDINATOR_NOT_AVAILABLE,
        "lost the connection to the coordinator's node; find the coordinator again");
  }

  /** Cancels the request because its sender no longer waits. */
  void forget() {
    if (answered) {
      return;
    }
    answered = true;
    boolean told = port.sender().send(new CoordinatorRequest.Forget(correlationId, replyTo()));
    if (!told || port.remote()) {
      end(); // The reply of another node may never arrive.
    }
  }

  private void end() {
    if (!ended) {
      ended = true;
      loop.forget(correlationId);
      admission.release(sizeBytes);
    }
  }

  @Override
  public void onReply(BusReply reply) {
    end();
    if (answered) {
      reply.discard();
      return;
    }
    answered = true;
    if (reply instanceof CoordinatorReply.Failed failed) {
      promise.fail(new StreamException(failed.error(), failed.reason()));
    } else {
      promise.complete((CoordinatorReply) reply);
    }
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public boolean expires() {
    return !answered;
  }

  @Override
  public void onDeadline() {
    if (answered) {
      return;
    }
    forget();
    fail(
        ErrorCode.REQUEST_TIMED_OUT,
        "the coordinator did not answer in time; the request may have been executed");
  }

  /** Fails the call without sending a request. */
  void fail(ErrorCode error, String reason) {
    answered = true;
    promise.fail(new StreamException(error, reason));
  }
}
