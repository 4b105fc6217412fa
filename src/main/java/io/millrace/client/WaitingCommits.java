package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Position;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commits that the application has asked for. They wait for a broker, for {@code
 * max.poll.interval.ms} at most.
 *
 * <p>A lost connection takes the member's partitions, and the next one usually brings them back.
 * That begins a new <em>generation</em>. An offset from an earlier generation is committed only if
 * it is ahead of the group's, and nobody has moved the group back or replaced the topic meanwhile:
 *
 * <ol>
 *   <li>The group is at 20. The application polls up to 30, and the broker restarts.
 *   <li>The partition comes back at 20, so 30 is committed.
 *   <li>Had it come back at 40, another member would have read on. At 0, the group would have been
 *       reset.
 * </ol>
 *
 * <p>Threading: the loop.
 */
final class WaitingCommits {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.CONSUMER);
  private static final int RETRY_MS = 100;

  private final SettingValues settings;
  private final EventLoop loop;
  private final StreamState state;
  private final ConsumerDelivery delivery;
  private final OffsetCommitter committer;
  private final Set<TopicPartition> assigned;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<TopicPartition, Ownership> ownerships = new HashMap<>();
  private int generation;
  private boolean awaitsPartitions;
  private long disconnectedNanos;
  private boolean isRetryScheduled;
  private boolean isDeliveryBehind;

  /** An unbroken series of assignments of one partition. */
  private static final class Ownership {
    private final String topicId;
    private final int firstGeneration;
    private long committedOffset;
    private int leaderEpochAtLoss = -1;

    Ownership(String topicId, int firstGeneration) {
      this.topicId = topicId;
      this.firstGeneration = firstGeneration;
    }
  }

  private final class Entry {
    private final Map<TopicPartition, CommittedOffset> offsets;
    private final int ofGeneration;
    private final boolean isExplicit;
    private final long begunNanos = loop.nanoTime();
    private final Promise<Map<TopicPartition, CommittedOffset>> done = Promise.promise();
    private boolean isSent;

    Entry(Map<TopicPartition, CommittedOffset> offsets, int ofGeneration, boolean isExplicit) {
      this.offsets = new LinkedHashMap<>(offsets);
      this.ofGeneration = ofGeneration;
      this.isExplicit = isExplicit;
    }
  }

  /**
   * @param assigned a live view of the member's partitions
   */
  WaitingCommits(
      SettingValues settings,
      EventLoop loop,
      StreamState state,
      ConsumerDelivery delivery,
      OffsetCommitter committer,
      Set<TopicPartition> assigned) {
    this.settings = settings;
    this.loop = loop;
    this.state = state;
    this.delivery = delivery;
    this.committer = committer;
    this.assigned = assigned;
  }

  int generation() {
    return generation;
  }

  /** True if no partitions were lost since this generation began. */
  boolean isCurrent(int ofGeneration) {
    return ofGeneration == generation && !awaitsPartitions;
  }

  /**
   * True if offsets of an earlier generation were committed, whose records this one delivers again.
   */
  boolean isDeliveryBehind() {
    return isDeliveryBehind;
  }

  void onAssigned(Position position) {
    generation += awaitsPartitions ? 1 : 0;
    awaitsPartitions = false;
    TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
    Ownership ownership = ownerships.get(partition);
    if (ownership == null
        || !ownership.topicId.equals(position.getTopicId())
        || position.getNextOffset() < ownership.committedOffset) {
      ownership = new Ownership(position.getTopicId(), generation);
      ownerships.put(partition, ownership);
    }
    ownership.committedOffset = position.getNextOffset();
    committer.forgetCarried(partition);
  }

  /** The application has moved a partition, so its next commit may move the group back. */
  void onSought(TopicPartition partition) {
    committer.forgetCarried(partition);
  }

  /** The member loses all its partitions; their delivered positions are still known. */
  void onLost() {
    awaitsPartitions = true;
    isDeliveryBehind = false;
    disconnectedNanos = loop.nanoTime();
    ownerships.forEach(
        (partition, ownership) -> {
          ConsumerPositions.Place place = delivery.delivered().place(partition);
          if (place != null) {
            ownership.leaderEpochAtLoss = place.leaderEpoch();
          }
        });
  }

  /**
   * Commits offsets, after those that were asked for before.
   *
   * @param isExplicit true to fail if a partition is not the member's any more; otherwise it is
   *     left out
   */
  Future<Map<TopicPartition, CommittedOffset>> commit(
      Map<TopicPartition, CommittedOffset> offsets, int ofGeneration, boolean isExplicit) {
    if (!state.hasSubscription()) {
      return committer.commit(offsets); // It fails, and says why.
    } else if (offsets.isEmpty()) {
      return Future.succeededFuture(Map.of());
    } else if (entries.size() >= settings.get(ClientSettings.MAX_QUEUED_REQUESTS)) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.LIMIT_EXCEEDED,
              entries.size() + " commits wait already; see max.queued.requests"));
    }
    Entry entry = new Entry(offsets, ofGeneration, isExplicit);
    entries.add(entry);
    proceed();
    return entry.done.future();
  }

  /** Sends the commits that can be sent now. */
  void proceed() {
    if (!state.isOpen()) {
      disconnectedNanos = loop.nanoTime();
    }
    // A member that gets no partition back is not told so.
    boolean isReady =
        state.isOpen()
            && (!awaitsPartitions
                || hasPassed(disconnectedNanos, ClientSettings.REQUEST_TIMEOUT_MS));
    List<Entry> waiting = List.copyOf(entries);
    int lastSent = waiting.size() - 1;
    while (lastSent >= 0 && !waiting.get(lastSent).isSent) {
      lastSent--;
    }
    for (int at = 0; at < waiting.size(); at++) {
      Entry entry = waiting.get(at);
      if (entry.isSent || entry.done.future().isComplete()) {
        continue;
      }
      if (isReady && at < lastSent) {
        scheduleRetry(); // Sent now, it would arrive after a later commit, and undo that.
      } else if (isReady) {
        send(entry);
      } else {
        retryOrFail(entry, state.connection().channel().lastFailure(), true);
      }
    }
  }

  private boolean hasPassed(long sinceNanos, Setting<Integer> limit) {
    return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sinceNanos) >= settings.get(limit);
  }

  private void send(Entry entry) {
    entry.isSent = true;
    Future<Map<TopicPartition, CommittedOffset>> answer =
        isCurrent(entry.ofGeneration) ? commitCurrent(entry) : carryOver(entry);
    answer.onComplete(
        committed -> onCommitted(entry, committed),
        cause -> {
          StreamException failure = ClientExceptions.of(cause);
          retryOrFail(
              entry,
              failure,
              failure.retriable() && failure.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        });
  }

  /** Commits offsets of this generation. Only a named offset may undo a carried commit. */
  private Future<Map<TopicPartition, CommittedOffset>> commitCurrent(Entry entry) {
    if (entry.isExplicit) {
      entry.offsets.keySet().forEach(this::onSought);
      return committer.commit(entry.offsets);
    }
    return committer.commitMoved(committer.notBelowCarried(entry.offsets));
  }

  private Future<Map<TopicPartition, CommittedOffset>> carryOver(Entry entry) {
    Map<TopicPartition, CommittedOffset> kept = new LinkedHashMap<>();
    List<TopicPartition> gone = new ArrayList<>();
    entry.offsets.forEach(
        (partition, wanted) -> {
          Ownership ownership = assigned.contains(partition) ? ownerships.get(partition) : null;
          if (ownership == null || ownership.firstGeneration > entry.ofGeneration) {
            gone.add(partition);
          } else if (wanted.offset() >= ownership.committedOffset) {
            // With the epoch, the next reader notices if the restart has truncated the log.
            int epoch =
                wanted.leaderEpoch() < 0 ? ownership.leaderEpochAtLoss : wanted.leaderEpoch();
            kept.put(partition, new CommittedOffset(wanted.offset(), epoch, wanted.metadata()));
          }
        });
    if (!gone.isEmpty() && entry.isExplicit) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.ILLEGAL_GENERATION,
              "nothing is committed, since the consumer has lost the partitions " + gone));
    } else if (!gone.isEmpty()) {
      LOG.warn("The consumer has lost {}; their uncommitted records are delivered again", gone);
    }
    return committer.carry(kept);
  }

  private void onCommitted(Entry entry, Map<TopicPartition, CommittedOffset> committed) {
    // The retry of an earlier commit must not undo this one.
    entries
        .subList(0, Math.max(0, entries.indexOf(entry)))
        .forEach(earlier -> earlier.offsets.replaceAll(committed::getOrDefault));
    entries.remove(entry);
    committed.forEach(
        (partition, offset) -> {
          Ownership ownership = ownerships.get(partition);
          if (ownership != null) {
            isDeliveryBehind |=
                !isCurrent(entry.ofGeneration) && offset.offset() > ownership.committedOffset;
            ownership.committedOffset = offset.offset();
          }
        });
    entry.done.tryComplete(committed);
  }

  private void retryOrFail(Entry entry, StreamException failure, boolean isRetriable) {
    entry.isSent = false;
    if (!isRetriable
        || !entries.contains(entry)
        || hasPassed(entry.begunNanos, ConsumerSettings.MAX_POLL_INTERVAL_MS)) {
      entries.remove(entry);
      entry.done.tryFail(failure);
    } else {
      scheduleRetry();
    }
  }

  private void scheduleRetry() {
    if (!isRetryScheduled) {
      isRetryScheduled = true;
      loop.schedule(
          RETRY_MS,
          () -> {
            isRetryScheduled = false;
            proceed();
          });
    }
  }

  /** The membership ends. Commits that were sent still get their answers. */
  void end() {
    List<Entry> unsent = entries.stream().filter(entry -> !entry.isSent).toList();
    entries.clear();
    ownerships.clear();
    isDeliveryBehind = false;
    awaitsPartitions = false;
    StreamException failure =
        new StreamException(
            ErrorCode.CONNECTION_LOST,
            "the subscription has ended before a broker confirmed the commit");
    unsent.forEach(entry -> entry.done.tryFail(failure));
  }
}
