package io.millrace.bus.client;

import io.millrace.bus.HeldReplies;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A pending request to one shard: admitted, sent, and ended by a reply or at its deadline. After
 * its deadline a call stays registered, so that the late reply ends its admission.
 *
 * <p>Threading: the loop that made it. In a group, the replying thread ends the admission.
 */
abstract class ShardCall implements LoopBus.Pending {
  final LoopBus loop;
  final ShardPort port;
  private final long sizeBytes;
  private long deadlineNanos;
  private long correlationId;
  private long sentNanos;
  private boolean admitted;
  private boolean answered;

  ShardCall(LoopBus loop, ShardPort port, long sizeBytes, long deadlineNanos) {
    this.loop = loop;
    this.port = port;
    this.sizeBytes = sizeBytes;
    this.deadlineNanos = deadlineNanos;
  }

  /** Sends the request that is created for the call's correlation id, or calls {@link #refused}. */
  final void send(LongFunction<ShardRequest> request) {
    send(null, request);
  }

  /** The same for a call whose reply, if it comes from this node, waits for those of a group. */
  final void send(HeldReplies.@Nullable Group group, LongFunction<ShardRequest> request) {
    if (loop.isClosed()) {
      refuse(ErrorCode.SHUTTING_DOWN, "the server is shutting down");
      return;
    }
    if (!tryAdmit(sizeBytes)) {
      refuse(
          ErrorCode.THROTTLED,
          "too many requests are waiting for this log shard; retry later, or raise"
              + " shard.queue.messages or shard.queue.bytes");
      return;
    }
    admitted = true;
    correlationId = loop.await(this);
    ShardRequest made = request.apply(correlationId);
    if (group != null && !port.remote()) {
      // A slow shard must not use up the admissions of the others.
      loop.joinGroup(correlationId, group, this::releaseAdmission);
    }
    sentNanos = port.remote() ? loop.nowNanos() : 0;
    if (!port.sender().send(made, this::onLost)) {
      loop.leaveGroup(correlationId);
      end();
      refuse(port.closed(), port.reason());
    }
  }

  /** Acquires the shard's capacity for this call, if there is enough. */
  boolean tryAdmit(long requestBytes) {
    return port.admission().tryTake(requestBytes);
  }

  @Override
  public final void endIfFenced() {
    if (port.isFenced().getAsBoolean()) {
      onLost(true);
    } else if (!answered && port.sender().mayHaveLost(sentNanos)) {
      end();
      interrupted();
    }
  }

  /** Called when a broken link may have lost the request or its reply, and the leader lives on. */
  void interrupted() {
    lost(true);
  }

  private void onLost(boolean mayHaveLeft) {
    boolean late = answered;
    if (!port.remote()) {
      loop.leaveGroup(correlationId);
    }
    end();
    if (!late && port.remote()) {
      lost(mayHaveLeft);
    } else if (!late) {
      refused(port.closed(), port.reason());
    }
  }

  /** The address for the reply. */
  final Address<ReplyBatch> replyTo() {
    return port.replyTo(loop);
  }

  private void refuse(ErrorCode error, String reason) {
    answered = true;
    refused(error, reason);
  }

  final long correlationId() {
    return correlationId;
  }

  final void moveDeadline(long nanos) {
    deadlineNanos = nanos;
    loop.checkAt(nanos);
  }

  /**
   * Ends the call for its caller. It stays registered for a late reply of a local shard; that of
   * another node may never arrive.
   */
  final void abandon() {
    if (port.remote()) {
      end();
    } else {
      answered = true;
      loop.leaveGroup(correlationId);
    }
  }

  final boolean isAnswered() {
    return answered;
  }

  /** Unregisters the call, since no more replies can come. */
  final void end() {
    answered = true;
    releaseAdmission();
    loop.forget(correlationId);
  }

  /** Ends the admission, since the shard has taken the request out of its queue. */
  final void releaseAdmission() {
    if (admitted) {
      admitted = false;
      port.admission().release(sizeBytes);
    }
  }

  @Override
  public final long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public final boolean expires() {
    return !answered;
  }

  @Override
  public final void onDeadline() {
    if (!answered) {
      timedOut();
    }
  }

  @Override
  public final void onReply(BusReply reply) {
    if (admitted && port.remote()) {
      loop.bus().meters().onShardAnswer(loop.nowNanos() - sentNanos);
    }
    if (answered || endsAdmission(reply)) {
      releaseAdmission();
    }
    if (answered) {
      late(reply);
    } else {
      replied(reply);
    }
  }

  /**
   * Called for a reply after the call was answered; releases its buffers, and ends the call if it
   * is the last reply.
   */
  void late(BusReply reply) {
    end();
    reply.discard();
  }

  /** Whether the shard holds nothing of the request after this reply. */
  boolean endsAdmission(BusReply reply) {
    return true;
  }

  /** Called for a reply; must call {@link #end} if it is the last. */
  abstract void replied(BusReply reply);

  /** Called when the deadline has passed; must call {@link #abandon}, or move the deadline. */
  abstract void timedOut();

  /**
   * Called when the connection to the other node broke before the request was written, or when that
   * node was fenced.
   *
   * @param mayHaveLeft whether part of the request may have been written
   */
  void lost(boolean mayHaveLeft) {
    refused(
        ErrorCode.LEADER_NOT_AVAILABLE,
        "lost the connection to the partition's leader; retry later");
  }

  /** Called when nothing was sent; the caller still owns the request's buffers. */
  abstract void refused(ErrorCode error, String reason);
}
