package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Sought;
import io.vertx.core.Completable;
import io.vertx.core.Handler;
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
  private final boolean isMember;
  private final StreamState state;
  private final ConsumerDelivery delivery;
  private final ConsumerPositions received;
  private final Handler<Position> onMoved;
  private final Runnable reopen;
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

  /**
   * @param onMoved takes the new position of each partition that a seek has moved
   * @param reopen replaces the stream after a failed seek, since its records were dropped
   */
  ConsumerSeeks(
      SettingValues settings,
      StreamState state,
      ConsumerDelivery delivery,
      ConsumerPositions received,
      Handler<Position> onMoved,
      Runnable reopen) {
    this.isMember = !settings.get(ConsumerSettings.GROUP_ID).isEmpty();
    this.state = state;
    this.delivery = delivery;
    this.received = received;
    this.onMoved = onMoved;
    this.reopen = reopen;
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
  }

  void add(StartPosition target, Completable<Void> done) {
    waiting.add(new Seek(target, done));
    next();
  }

  /** Asks for the next seek, if none is under way and the stream is open. */
  void next() {
    Seek next = current == null && state.isOpen() ? waiting.poll() : null;
    if (next != null) {
      current = next;
      delivery.onSeek(this::moves);
      Set<TopicPartition> followers = followers(next);
      StartPosition target = rewindFollowers(next.target, followers);
      int ofStream = state.streamId();
      state
          .connection()
          .request(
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
        && (!isMember || received.place(child) != null)
        && delivery
            .ancestry()
            .waits(child, each -> given.offsets().getOrDefault(each, SplitAncestry.NO_RECORD));
  }

  private Set<TopicPartition> followers(Seek seek) {
    return delivery.ancestry().children().stream()
        .filter(child -> follows(seek, child))
        .collect(Collectors.toSet());
  }

  /** Drops the followers' waiting records, and returns the target with their positions added. */
  private StartPosition rewindFollowers(StartPosition target, Set<TopicPartition> followers) {
    if (followers.isEmpty() || !(target instanceof StartPosition.Offsets given)) {
      return target;
    }
    Map<TopicPartition, Long> offsets = new HashMap<>(given.offsets());
    ConsumerPositions delivered = delivery.delivered();
    for (TopicPartition child : followers) {
      delivered.rewind(child, delivery.target().dropWaiting(child));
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
          received.set(position);
        } else if (seek.moves(partition)) {
          onMoved.handle(position);
        }
      }
      seek.done.succeed();
      delivery.topUp();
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
        reopen.run();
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
