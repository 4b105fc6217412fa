package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Sought;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The seeks of a consumer: asks the broker for one at a time, in the order of the calls. What comes
 * of the partitions that it moves, before the broker has answered, is from the position before.
 *
 * <p>Threading: the loop.
 */
final class ConsumerSeeks {
  private final Connection connection;
  private final ConsumerStream stream;
  private final int requestTimeoutMs;
  private final ArrayDeque<Seek> waiting = new ArrayDeque<>();
  private @Nullable Seek current;

  /** A seek that is not done. Two are never equal, even to the same position. */
  private static final class Seek {
    private final StartPosition target;
    private final Completable<Void> done;

    private Seek(StartPosition target, Completable<Void> done) {
      this.target = target;
      this.done = done;
    }

    private boolean moves(TopicPartition partition) {
      return !(target instanceof StartPosition.Offsets given)
          || given.offsets().containsKey(partition);
    }
  }

  ConsumerSeeks(Connection connection, ConsumerStream stream, int requestTimeoutMs) {
    this.connection = connection;
    this.stream = stream;
    this.requestTimeoutMs = requestTimeoutMs;
  }

  void add(StartPosition target, Completable<Void> done) {
    waiting.add(new Seek(target, done));
    next();
  }

  /** Asks for the next seek, if none is under way and the stream is open. */
  void next() {
    Seek next = current == null && stream.isOpen() ? waiting.poll() : null;
    if (next != null) {
      current = next;
      stream.delivery().onSeek(next::moves);
      int ofStream = stream.streamId();
      connection.request(
          id -> StartFields.of(next.target).seek(id, ofStream),
          requestTimeoutMs,
          Reply.of(
              Sought.class, sought -> onSought(next, sought), failure -> onFailure(next, failure)));
    }
  }

  private void onSought(Seek seek, Sought sought) {
    if (current == seek) {
      current = null;
      for (Position position : sought.getPositions()) {
        TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
        if (seek.moves(partition)) {
          stream.receiver().begin(position);
          stream.delivery().target().onSought(partition);
          GroupMembership group = stream.group();
          if (group != null) {
            group.commits().onSought(partition);
          }
        }
      }
      seek.done.succeed();
      stream.topUp();
      next();
    }
  }

  private void onFailure(Seek seek, StreamException failure) {
    if (current == seek) {
      current = null;
      if (failure.code() == ErrorCode.CONNECTION_LOST) {
        waiting.addFirst(seek);
      } else {
        seek.done.fail(failure);
        stream.reopen();
      }
    }
  }

  boolean isUnderWay() {
    return current != null;
  }

  /** Whether the seek that is under way moves the position in this partition. */
  boolean moves(TopicPartition partition) {
    return current != null && current.moves(partition);
  }

  /** Fails all seeks that are not done. */
  void fail(StreamException cause) {
    if (current != null) {
      waiting.addFirst(current);
      current = null;
    }
    List<Seek> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(seek -> seek.done.fail(cause));
  }
}
