package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.Committed;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the offsets of a group member: when the application asks, and, with {@code
 * enable.auto.commit}, at intervals and when partitions are given up.
 *
 * <p>At least once: no record is committed that was not delivered, or, with {@link #processed}, not
 * processed.
 *
 * <p>Threading: the loop.
 */
final class OffsetCommitter {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCommitter.class);

  private final ConsumerStream stream;
  private final EventLoop loop;
  private int autoCommitIntervalMs; // 0 if only the application commits.
  private final int requestTimeoutMs;
  private final Map<TopicPartition, Long> committed = new HashMap<>(); // Or about to be.
  private Processed processed = Processed.WHAT_IS_DELIVERED;
  private EventLoop.Timer timer = () -> {};

  /** Says how far the application has processed what was delivered to it. */
  interface Processed {
    Processed WHAT_IS_DELIVERED = new Processed() {};

    /**
     * The position up to which a partition is processed, given that up to which it is delivered.
     */
    default long position(TopicPartition partition, ConsumerPositions.Place delivered) {
      return delivered.nextOffset();
    }

    /** Whether the application was active since the last call. */
    default boolean isAlive() {
      return true;
    }
  }

  OffsetCommitter(SettingValues settings, EventLoop loop, ConsumerStream stream) {
    this.stream = stream;
    this.loop = loop;
    this.autoCommitIntervalMs =
        settings.get(ConsumerSettings.ENABLE_AUTO_COMMIT)
            ? settings.get(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS)
            : 0;
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
  }

  void processed(Processed what) {
    processed = what;
  }

  /** Leaves the automatic commits to a {@link GroupRunner}. */
  void handOver(Processed runner) {
    processed = runner;
    autoCommitIntervalMs = 0;
    timer.cancel();
  }

  Processed processed() {
    return processed;
  }

  /** Begins to commit at intervals, if {@code enable.auto.commit} is on. */
  void begin(Set<TopicPartition> assigned) {
    if (autoCommitIntervalMs > 0) {
      timer = loop.repeat(autoCommitIntervalMs, () -> commitChanges(assigned));
    }
  }

  void end() {
    timer.cancel();
  }

  /** Forgets partitions that the member does not have any more. */
  void drop(Set<TopicPartition> partitions) {
    committed.keySet().removeAll(partitions);
  }

  /**
   * Commits positions that have changed, if {@code enable.auto.commit} is on; what fails is left to
   * the next time.
   */
  Future<Void> commitChanges(Set<TopicPartition> of) {
    if (autoCommitIntervalMs == 0 || !stream.isOpen()) {
      return Future.succeededFuture();
    }
    Map<TopicPartition, CommittedOffset> changes = positions(of);
    changes
        .entrySet()
        .removeIf(each -> each.getValue().offset() == committed.getOrDefault(each.getKey(), -1L));
    changes.forEach((partition, position) -> committed.put(partition, position.offset()));
    return commit(changes)
        .onFailure(
            cause -> {
              committed.keySet().removeAll(changes.keySet());
              LOG.info("Offsets were not committed: {}", ClientExceptions.reason(cause));
            })
        .mapEmpty();
  }

  /** The positions after what is delivered and processed. */
  Map<TopicPartition, CommittedOffset> positions(Set<TopicPartition> of) {
    return positions(of, processed);
  }

  /** The same by another source of what is processed. */
  Map<TopicPartition, CommittedOffset> positions(Set<TopicPartition> of, Processed progress) {
    Map<TopicPartition, CommittedOffset> positions = new LinkedHashMap<>();
    for (TopicPartition partition : of) {
      ConsumerPositions.Place place = stream.delivery().delivered().place(partition);
      if (place != null) {
        long offset =
            Math.min(
                progress.position(partition, place), stream.delivery().unfinishedOffset(partition));
        int leaderEpoch = offset == place.nextOffset() ? place.leaderEpoch() : -1;
        if (offset >= 0) {
          positions.put(partition, new CommittedOffset(offset, leaderEpoch, ""));
        }
      }
    }
    return positions;
  }

  /** Commits these positions, after all commits that were requested before. */
  Future<Map<TopicPartition, CommittedOffset>> commit(
      Map<TopicPartition, CommittedOffset> positions) {
    if (!stream.isOpen()) {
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
    positions.forEach((partition, position) -> offsets.add(position.in(partition)));
    int ofStream = stream.streamId();
    Promise<Committed> done = Promise.promise();
    stream
        .connection()
        .request(
            id -> new Commit(id, ofStream, offsets),
            requestTimeoutMs,
            Reply.of(Committed.class, done::complete, done::fail));
    return done.future().map(reply -> AdminGroupRequests.taken(reply.getOffsets()));
  }
}
