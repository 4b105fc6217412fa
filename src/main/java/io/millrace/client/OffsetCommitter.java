package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.Committed;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the offsets of a group member: when the application asks, and, with {@code
 * enable.auto.commit}, at intervals and when partitions are given up.
 *
 * <p>At least once: no record is committed that the {@link RecordTarget} has not finished.
 *
 * <p>Threading: the loop.
 */
final class OffsetCommitter implements Committer {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCommitter.class);

  private final StreamState state;
  private final ConsumerDelivery delivery;
  private final EventLoop loop;
  private final int requestTimeoutMs;
  private final Set<TopicPartition> assigned;
  private final Map<TopicPartition, Sent> committed = new HashMap<>(); // Or about to be.

  /**
   * The offsets that were reached before a lost connection, and committed after it. Their records
   * are delivered again, and a position among them would move the group back.
   */
  private final Map<TopicPartition, CommittedOffset> carried = new HashMap<>();

  /** The last commit of any kind for each assigned partition. */
  private final Map<TopicPartition, Last> last = new HashMap<>();

  private boolean isAutomatic;
  private int intervalMs;
  private Completable<Map<TopicPartition, CommittedOffset>> listener = OffsetCommitter::logFailure;
  private EventLoop.Timer timer = () -> {};

  /** The last automatic commit of a partition. */
  private record Sent(long offset, Future<?> outcome) {}

  private static final class Last {
    private final CommittedOffset sent;
    private @Nullable CommittedOffset confirmed;

    Last(CommittedOffset sent) {
      this.sent = sent;
    }
  }

  /**
   * @param assigned a live view of the member's partitions
   */
  OffsetCommitter(
      SettingValues settings,
      EventLoop loop,
      StreamState state,
      ConsumerDelivery delivery,
      Set<TopicPartition> assigned) {
    this.state = state;
    this.delivery = delivery;
    this.loop = loop;
    this.assigned = assigned;
    this.isAutomatic = settings.get(ConsumerSettings.ENABLE_AUTO_COMMIT);
    this.intervalMs = settings.get(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS);
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
  }

  private static void logFailure(
      Map<TopicPartition, CommittedOffset> unused, @Nullable Throwable cause) {
    if (cause != null) {
      LOG.info("Offsets were not committed: {}", ClientExceptions.reason(cause));
    }
  }

  @Override
  public void attach(
      int intervalMs,
      Completable<Map<TopicPartition, CommittedOffset>> onCommit,
      Runnable onRoom,
      Handler<Throwable> onFatal) {
    this.intervalMs = intervalMs;
    listener = onCommit;
    if (state.hasSubscription()) {
      begin();
    }
  }

  /** Begins to commit at intervals, if {@code enable.auto.commit} is on. */
  void begin() {
    end();
    if (isAutomatic) {
      timer = loop.repeat(intervalMs, () -> commitChanges(assigned));
    }
  }

  void end() {
    timer.cancel();
  }

  /** Leaves all commits to transactions. */
  void stopAutomaticCommits() {
    isAutomatic = false;
    end();
  }

  @Override
  public boolean outlastsLoss() {
    return isAutomatic;
  }

  @Override
  public void proceed(Set<TopicPartition> urgent) {
    commitChanges(urgent);
  }

  @Override
  public void drop(Set<TopicPartition> partitions) {
    committed.keySet().removeAll(partitions);
    carried.keySet().removeAll(partitions);
    last.keySet().removeAll(partitions);
  }

  /** Commits offsets from before a lost connection. Later positions do not fall below them. */
  Future<Map<TopicPartition, CommittedOffset>> carry(Map<TopicPartition, CommittedOffset> offsets) {
    carried.putAll(offsets);
    return commit(offsets);
  }

  /** Lets the next commit move the group back in this partition. */
  void forgetCarried(TopicPartition partition) {
    carried.remove(partition);
  }

  /** The positions, each raised to its partition's carried offset. */
  Map<TopicPartition, CommittedOffset> notBelowCarried(
      Map<TopicPartition, CommittedOffset> positions) {
    Map<TopicPartition, CommittedOffset> raised = new LinkedHashMap<>(positions);
    raised.replaceAll(
        (partition, wanted) -> {
          CommittedOffset floor = carried.getOrDefault(partition, wanted);
          return floor.offset() > wanted.offset() ? floor : wanted;
        });
    return raised;
  }

  private Map<TopicPartition, CommittedOffset> automatic(Set<TopicPartition> of) {
    return notBelowCarried(positions(of));
  }

  /**
   * Commits positions that have changed, if {@code enable.auto.commit} is on; what fails is left to
   * the next time.
   */
  Future<Void> commitChanges(Set<TopicPartition> of) {
    if (!isAutomatic || !state.isOpen()) {
      return Future.succeededFuture();
    }
    Map<TopicPartition, CommittedOffset> changes = automatic(of);
    changes.entrySet().removeIf(each -> isSent(each, outcome -> !outcome.failed()));
    if (changes.isEmpty()) {
      return Future.succeededFuture();
    }
    // A child that is committed alone would not be repeated after its ancestors' older records.
    automatic(delivery.ancestry().ancestorsOf(changes.keySet())).entrySet().stream()
        .filter(each -> !isSent(each, Future::succeeded))
        .forEach(each -> changes.put(each.getKey(), each.getValue()));
    Future<Map<TopicPartition, CommittedOffset>> outcome = commit(changes);
    changes.forEach(
        (partition, position) -> committed.put(partition, new Sent(position.offset(), outcome)));
    return outcome.onComplete(listener).mapEmpty();
  }

  @Override
  public boolean isCommitted(Set<TopicPartition> of) {
    return !isAutomatic
        || automatic(of).entrySet().stream().allMatch(each -> isSent(each, Future::succeeded));
  }

  private boolean isSent(
      Map.Entry<TopicPartition, CommittedOffset> position, Predicate<Future<?>> outcome) {
    Sent sent = committed.get(position.getKey());
    return sent != null
        && sent.offset() == position.getValue().offset()
        && outcome.test(sent.outcome());
  }

  /** The positions that may be committed. */
  Map<TopicPartition, CommittedOffset> positions(Set<TopicPartition> of) {
    return positions(of, delivery.target());
  }

  /** The same by an earlier state of the target's progress. */
  Map<TopicPartition, CommittedOffset> positions(Set<TopicPartition> of, FinishedOffsets progress) {
    Map<TopicPartition, CommittedOffset> positions = new LinkedHashMap<>();
    for (TopicPartition partition : of) {
      ConsumerPositions.Place place = delivery.delivered().place(partition);
      if (place != null) {
        CommittedOffset finished = progress.finishedOffset(partition, place);
        if (finished.offset() >= 0) {
          positions.put(partition, finished);
        }
      }
    }
    return positions;
  }

  /**
   * As {@link #commit}, but sends no position that the broker has confirmed as the last one. One is
   * sent in any case, so that a member which was removed from its group is told.
   */
  Future<Map<TopicPartition, CommittedOffset>> commitMoved(
      Map<TopicPartition, CommittedOffset> positions) {
    Map<TopicPartition, CommittedOffset> moved = new LinkedHashMap<>();
    Map<TopicPartition, CommittedOffset> all = new LinkedHashMap<>();
    positions.forEach(
        (partition, position) -> {
          Last before = last.get(partition);
          if (before != null && before.confirmed != null && before.sent.equals(position)) {
            all.put(partition, before.confirmed);
          } else {
            moved.put(partition, position);
          }
        });
    if (moved.isEmpty()) {
      positions.entrySet().stream()
          .limit(1)
          .forEach(one -> moved.put(one.getKey(), one.getValue()));
    }
    return commit(moved)
        .map(
            confirmed -> {
              all.putAll(confirmed);
              return all;
            });
  }

  /** Commits these positions, after all commits that were requested before. */
  Future<Map<TopicPartition, CommittedOffset>> commit(
      Map<TopicPartition, CommittedOffset> positions) {
    if (!state.isOpen()) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.CONNECTION_LOST,
              "the consumer is not currently a member of its group, so nothing is committed; its"
                  + " partitions are redelivered from the last committed offsets"));
    }
    if (positions.isEmpty()) {
      return Future.succeededFuture(Map.of());
    }
    List<CommitPosition> offsets = new ArrayList<>();
    Map<TopicPartition, Last> sent = new HashMap<>();
    positions.forEach(
        (partition, position) -> {
          offsets.add(position.in(partition));
          if (assigned.contains(partition)) {
            sent.put(partition, new Last(position));
          }
        });
    last.putAll(sent);
    int ofStream = state.streamId();
    Promise<Committed> done = Promise.promise();
    state
        .connection()
        .request(
            id -> new Commit(id, ofStream, offsets),
            requestTimeoutMs,
            Reply.of(Committed.class, done::complete, done::fail));
    return done.future()
        .map(
            reply -> {
              Map<TopicPartition, CommittedOffset> taken =
                  AdminGroupRequests.taken(reply.getOffsets());
              sent.forEach((partition, commit) -> commit.confirmed = taken.get(partition));
              return taken;
            });
  }
}
