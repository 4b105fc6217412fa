package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.specific.SpecificRecord;

/**
 * The start of a group member's stream on the node that it has moved to. The stream opens without
 * credit at the committed offsets, and seeks to where the last one ended. So the application keeps
 * its partitions and gets no record twice, however it commits.
 *
 * <p>Threading: the loop.
 */
final class MemberHandover {
  private static final int TIMEOUT_MS = 5_000;

  private final StreamState state;
  private final ConsumerPositions received;
  private final int memberEpoch;
  private final Promise<Boolean> outcome = Promise.promise();
  private final List<SpecificRecord> held = new ArrayList<>();
  private final EventLoop.Timer limit;
  private boolean isSeeking;

  MemberHandover(EventLoop loop, StreamState state, ConsumerPositions received, int memberEpoch) {
    this.state = state;
    this.received = received;
    this.memberEpoch = memberEpoch;
    this.limit = loop.schedule(TIMEOUT_MS, this::abort);
  }

  /** Completes with false if the partitions are lost as with a connection, as in a rebalance. */
  Future<Boolean> outcome() {
    return outcome.future();
  }

  /** The messages that the stream has to handle after the outcome. */
  List<SpecificRecord> held() {
    return held;
  }

  void onMessage(SpecificRecord message) {
    if (message instanceof Subscribed) {
      held.add(message);
      if (received.offsets().isEmpty()) {
        end(true);
      }
    } else if (message instanceof PartitionAncestors) {
      held.add(message);
    } else if (!isSeeking && message instanceof Assigned assigned && isUnchanged(assigned)) {
      seek();
    } else if (message instanceof Assigned
        || message instanceof Revoked
        || message instanceof Error
        || message instanceof Unsubscribed) {
      held.add(message);
      if (!isSeeking) {
        end(false);
      }
    }
  }

  private boolean isUnchanged(Assigned assigned) {
    Set<TopicPartition> partitions =
        assigned.getPositions().stream()
            .map(each -> TopicPartition.of(each.getTopic(), each.getPartition()))
            .collect(Collectors.toSet());
    return assigned.getMemberEpoch() == memberEpoch
        && partitions.equals(received.offsets().keySet())
        && assigned.getPositions().stream().noneMatch(received::isOfAnotherTopic);
  }

  private void seek() {
    isSeeking = true;
    StartFields target = StartFields.of(StartPosition.offsets(received.offsets()));
    state
        .connection()
        .request(
            id -> target.seek(id, state.streamId()),
            TIMEOUT_MS,
            Reply.of(Sought.class, sought -> end(true), failure -> abort()));
  }

  private void abort() {
    if (!isSeeking) {
      end(false);
    } else if (!outcome().isComplete()) {
      cancel(false);
      state.connection().reset("the member could not continue on the node that it has moved to");
    }
  }

  /** Ends the handover, since its stream is gone. */
  void cancel(boolean keepsPartitions) {
    held.clear();
    end(keepsPartitions);
  }

  private void end(boolean keepsPartitions) {
    limit.cancel();
    outcome.tryComplete(keepsPartitions);
  }
}
