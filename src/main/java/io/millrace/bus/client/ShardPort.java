package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import java.util.function.BooleanSupplier;

/**
 * The connection to one shard of this node, or to all shards of another node: its sender, and the
 * limit of requests in flight.
 *
 * @param remote whether the shards are on another node
 * @param closed the error for requests that the sender refuses
 * @param isFenced whether the shards are on another node that is fenced now
 */
record ShardPort(
    boolean remote,
    Sender<ShardRequest> sender,
    Admission admission,
    ErrorCode closed,
    BooleanSupplier isFenced) {
  /** Another node does not tell how full its shards are, so the unanswered requests stand in. */
  private static final int CROWDED_REMOTE_MESSAGES = 1_000;

  private static final long CROWDED_REMOTE_BYTES = 8L << 20;

  boolean isCrowded() {
    return remote
        ? admission.messages() > CROWDED_REMOTE_MESSAGES || admission.bytes() > CROWDED_REMOTE_BYTES
        : admission.isCrowded();
  }

  /** The address for replies from these shards to a loop. */
  Address<ReplyBatch> replyTo(LoopBus loop) {
    return remote ? loop.nodeAddress() : loop.address();
  }

  /** The message for requests that the sender refuses. */
  String reason() {
    return switch (closed) {
      case LEADER_NOT_AVAILABLE ->
          "the partition's leader cannot be reached, or too many bytes are in flight to it; retry"
              + " later";
      default ->
          "this node does not lead the partition, or its log shard is not running; refresh the"
              + " metadata and retry";
    };
  }
}
