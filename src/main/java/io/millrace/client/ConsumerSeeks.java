package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Sought;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The seeks of a consumer: asks the broker for one at a time, in the order of the calls. What comes
 * of the partitions that it moves, before the broker has answered, is from the position before.
 *
 * <p>A seek to before a split's boundary has <i>followers</i>: the children that it does not name.
 * They keep their positions, but their waiting records are fetched again, so that the broker sends
 * them after the ancestor's.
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
      stream.delivery().onSeek(this::moves);
      Set<TopicPartition> followers = followers(next);
      StartPosition target = rewindFollowers(next.target, followers);
      int ofStream = stream.streamId();
      connection.request(
          id -> StartFields.of(target).seek(id, ofStream),
          requestTimeoutMs,
          Reply.of(
              Sought.class,
              sought -> onSought(next, followers, sought),
              failure -> onFailure(next, failure)));
    }
  }

  private boolean follows(Seek seek, TopicPartition child) {
    return seek.target instanceof StartPosition.Offsets given
        && !seek.moves(child)
        && (stream.group() == null || stream.receiver().positions().place(child) != null)
        && stream
            .delivery()
            .ancestry()
            .waits(child, each -> given.offsets().getOrDefault(each, SplitAncestry.NO_RECORD));
  }

  private Set<TopicPartition> followers(Seek seek) {
    return stream.delivery().ancestry().children().stream()
        .filter(child -> follows(seek, child))
        .collect(Collectors.toSet());
  }

  /** Drops the followers' waiting records, and returns the target with their positions added. */
  private StartPosition rewindFollowers(StartPosition target, Set<TopicPartition> followers) {
    if (followers.isEmpty() || !(target instanceof StartPosition.Offsets given)) {
      return target;
    }
    Map<TopicPartition, Long> offsets = new HashMap<>(given.offsets());
    ConsumerPositions delivered = stream.delivery().delivered();
    for (TopicPartition child : followers) {
      delivered.rewind(child, stream.delivery().target().dropWaiting(child));
      ConsumerPositions.Place place = delivered.place(child);
      // A child without a position was created during this subscription.
      offsets.put(child, place == null ? 0 : place.nextOffset());
    }
    return StartPosition.offsets(offsets);
  }

  private void onSought(Seek seek, Set<TopicPartition> followers, Sought sought) {
    if (current == seek) {
      current = null;
      if (!followers.containsAll(followers(seek))) {
        waiting.addFirst(seek); // A child's first records have crossed the request.
        next();
        return;
      }
      for (Position position : sought.getPositions()) {
        TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
        if (followers.contains(partition)) {
          stream.receiver().positions().set(position);
        } else if (seek.moves(partition)) {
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
    return current != null && (current.moves(partition) || follows(current, partition));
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
