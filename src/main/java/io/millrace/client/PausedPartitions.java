package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The partitions of which a consumer wants no more records for now. The broker forgets a pause with
 * the stream or the assignment, so it is told again.
 *
 * <p>Threading: the loop.
 */
final class PausedPartitions {
  private final StreamState state;
  private final ConsumerPositions received;

  /**
   * Those whose last message was a pause. It may have arrived only after the partition was lost and
   * assigned again, and would then never end.
   */
  private final Set<TopicPartition> unresumed = new HashSet<>();

  private Set<TopicPartition> paused = Set.of();

  PausedPartitions(StreamState state, ConsumerPositions received) {
    this.state = state;
    this.received = received;
  }

  /** Pauses exactly these. Records that are under way still arrive. */
  void set(Set<TopicPartition> next) {
    Set<TopicPartition> before = paused;
    paused = Set.copyOf(next);
    before.stream().filter(each -> !next.contains(each)).forEach(this::send);
    next.stream().filter(each -> !before.contains(each)).forEach(this::send);
  }

  /** The stream begins to read a partition. */
  void onBegun(TopicPartition partition) {
    if (paused.contains(partition) || unresumed.contains(partition)) {
      send(partition);
    }
  }

  /** Each has its own message, since the broker refuses all of it for one that was just revoked. */
  private void send(TopicPartition partition) {
    if (state.isOpen() && received.place(partition) != null) {
      if (paused.contains(partition)) {
        unresumed.add(partition);
      } else {
        unresumed.remove(partition);
      }
      List<StreamPartition> named = AdminGroupRequests.named(List.of(partition));
      state
          .connection()
          .send(
              paused.contains(partition)
                  ? new Pause(state.streamId(), named)
                  : new Resume(state.streamId(), named));
    }
  }

  /** True for that refusal, which is harmless and has no request id to send it by. */
  static boolean isRefusal(StreamException failure) {
    return failure.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        && ClientExceptions.reason(failure).contains("does not read partition");
  }
}
