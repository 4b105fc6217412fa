package io.millrace.partition;

import io.millrace.log.Flush;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.Preparation;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.FlushModes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.replication.LeaderReplica;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition of this node: its log and its role. It appends records while it leads, answers each
 * append when its acks are satisfied, serves records below the high watermark and wakes waiting
 * fetches. A damaged log is repaired from the other replicas. If they cannot help, or if the disk
 * failed, the partition goes offline: it answers STORAGE_ERROR from then on, and acknowledges
 * nothing.
 *
 * <p>Invariants: {@code log start <= high watermark <= log end}; an acks=all batch is answered NONE
 * only when its last offset is below the high watermark of the epoch that it was appended in.
 *
 * <p>Threading: its owner thread.
 */
public final class Partition {
  private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

  private final PartitionId id;
  private final TopicPartition name;
  private final PartitionEnvironment environment;
  private final PartitionLog log;
  private final TimeSource time;
  private final Acknowledgements acknowledgements;
  private final CommittedBytes committedBytes = new CommittedBytes();
  private final ConsumerFetches consumerFetches = new ConsumerFetches();
  private final WaitingFetches replicaWatchers = new WaitingFetches();
  private final FlushState flush;
  private final PartitionReader reader;
  private final PartitionAppender appender;
  private final PartitionReplication replication;
  private final ReplicaRepair repair;
  private final ReplicaRole role;
  private final Handover handover;
  private final PartitionMirror mirror;
  private final PartitionTier tier;
  private final SplitFence fence = new SplitFence(this);
  private SettingValues settings;
  private boolean isWrittenByServer;
  private boolean isClosed;
  private @Nullable KeyIndex keyIndex;
  private @Nullable MessageIds messageIds;
  private @Nullable PartitionImage followed;
  private @Nullable PartitionImage afterTruncation;
  private Optional<String> offline = Optional.empty();
  private boolean awaitsOtherLeader; // Offline only because no other replica could help.
  private PartitionLogs.Progress closedProgress;
  private final List<Runnable> changeListeners = new ArrayList<>(4);

  /**
   * Creates a partition without a role.
   *
   * @param opened its log and its checkpointed high watermark
   */
  public Partition(
      PartitionId id,
      TopicPartition name,
      PartitionEnvironment environment,
      PartitionLogs.OpenedLog opened,
      SettingValues settings) {
    this.id = id;
    this.name = name;
    this.environment = environment;
    this.log = opened.log();
    configure(settings);
    this.time = environment.time();
    this.acknowledgements = new Acknowledgements(environment.lease());
    this.replication = new PartitionReplication(this, environment.self());
    this.mirror = new PartitionMirror(this, time);
    this.tier = new PartitionTier(this);
    this.repair = new ReplicaRepair(this, environment);
    this.flush = new FlushState(log, settings);
    this.reader = new PartitionReader(this, log, time);
    this.appender = new PartitionAppender(this, environment, acknowledgements);
    this.role = new ReplicaRole(id, environment, opened);
    this.handover =
        new Handover(
            id,
            environment,
            log,
            new Handover.Replica(role::leader, this::canLead, appender::pending, this::changed));
    this.closedProgress = progress();
    if (log.damagedFrom().isEmpty()) { // Otherwise the other replicas decide.
      checkHealth();
    }
  }

  public PartitionId id() {
    return id;
  }

  public TopicPartition name() {
    return name;
  }

  public PartitionLog log() {
    return log;
  }

  /** The partition's replication with other replicas and the controller. */
  public PartitionReplication replication() {
    return replication;
  }

  /** The partition as a copy of another cluster's. */
  public PartitionMirror mirror() {
    return mirror;
  }

  public Handover handover() {
    return handover;
  }

  public SplitFence fence() {
    return fence;
  }

  public PartitionTier tier() {
    return tier;
  }

  /** Null unless the topic has key.index.enable. */
  public @Nullable KeyIndex keyIndex() {
    return keyIndex;
  }

  void setKeyIndex(@Nullable KeyIndex index) {
    keyIndex = index;
  }

  /** Null unless the topic has message.id.window.ms. */
  public @Nullable MessageIds messageIds() {
    return messageIds;
  }

  void setMessageIds(@Nullable MessageIds ids) {
    messageIds = ids;
  }

  ReplicaRole role() {
    return role;
  }

  @Nullable LeaderRole leading() {
    return role.leader();
  }

  @Nullable FollowerRole following() {
    return role.follower();
  }

  ReplicaRepair repair() {
    return repair;
  }

  /** The partition image that is in force; null before the first. */
  @Nullable PartitionImage image() {
    return followed;
  }

  /** The partition's reads and offset lookups. */
  public PartitionReader reader() {
    return reader;
  }

  /** Whether this node holds its lease: no other node can lead the partition now. */
  boolean hasLease() {
    return environment.lease().isValid();
  }

  /** The leader epoch of the newest image; -1 before the first. */
  int leaderEpoch() {
    return role.leaderEpoch();
  }

  /** Whether it serves if it is elected: it is neither offline nor being repaired. */
  public boolean canLead() {
    return repair.mayLead() && offline.isEmpty();
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Whether it is elected, and can serve. */
  boolean isChosen() {
    return !isClosed && followed != null && followed.isLedBy(environment.self()) && canLead();
  }

  /** Why the partition is offline, if it is. */
  public Optional<String> offline() {
    return offline;
  }

  /** The first offset that clients can read; the local log of a tiered topic may begin later. */
  public long logStartOffset() {
    return tier.startOffset();
  }

  /** The high watermark as far as this replica knows it. */
  public long highWatermark() {
    return role.highWatermark();
  }

  /** The last stable offset as far as this replica knows it; never above the high watermark. */
  public long lastStableOffset() {
    return log.lastStableOffset(highWatermark());
  }

  public PartitionLogs.Progress progress() {
    return new PartitionLogs.Progress(log.recoveryPoint(), highWatermark(), log.startOffset());
  }

  /** The progress after the log was closed cleanly: every record is on stable storage. */
  public PartitionLogs.Progress finalProgress() {
    return closedProgress;
  }

  ConsumerFetches consumerFetches() {
    return consumerFetches;
  }

  WaitingFetches replicaWatchers() {
    return replicaWatchers;
  }

  /** Adds a listener for changes of its image, offsets or health, and for its closing. */
  public void whenChanged(Runnable listener) {
    changeListeners.add(listener);
  }

  /** Tells the listeners of a change. */
  public void changed() {
    changeListeners.forEach(Runnable::run);
  }

  /** Applies a metadata image and the topic's settings: leader, in-sync replicas and role. */
  public void follow(PartitionImage image, SettingValues topicSettings) {
    changed();
    configure(topicSettings);
    tier.configure();
    flush.configure(topicSettings);
    if (replication.isTruncating()) {
      afterTruncation = image; // The log's end is not known before.
      return;
    }
    followed = image;
    if (awaitsOtherLeader && image.leader().isPresent() && !image.isLedBy(environment.self())) {
      awaitsOtherLeader = false;
      offline = Optional.empty();
    }
    checkHealth();
    repair.onImage(image);
    if (offline.isEmpty() && repair.isStuck(image)) {
      goOffline("the other replicas went out of sync while this one was being repaired");
      awaitsOtherLeader = true;
    }
    boolean isChosen = image.isLedBy(environment.self());
    boolean leads = isChosen && canLead() && tier.reachesPointer() && !tier.awaitsTakeover();
    boolean follows = !isChosen && image.leader().isPresent() && offline.isEmpty();
    if (role.isChangedBy(image, leads, follows)) {
      // With the same leader and the same log, the waiting writes can still be committed.
      boolean keepsWrites = leads && role.ledJustBefore(image);
      stopRole("the partition's leader changed before the batch was committed", keepsWrites);
      role.begin(image, leads, follows, tier.keepsHistory());
    }
    replication.onImage(image);
    handover.onImage(image);
    LeaderRole leading = role.leader();
    if (leading != null && image.leaderEpoch() == role.leaderEpoch()) {
      // Settings first: flush.mode decides how far the high watermark may move.
      boolean moved =
          leading
              .replica()
              .onSettings(
                  TopicSettings.minInSyncReplicas(settings, image.settledReplicas()),
                  countsDurable(),
                  // A follower whose default is async would delay each write until its next fsync.
                  FlushModes.isAckGiven(settings));
      moved |= leading.follow(image);
      if (moved) {
        onHighWatermark(leading.replica());
      }
      mirror.closeHistory();
    }
  }

  /**
   * Answers the waiting writes if this node is fenced. The image that ends its leadership can be
   * queued behind one that waits for a hung disk, and producers would wait as long.
   */
  public void failWritesIfFenced() {
    if (environment.lease().isRevoked()) {
      acknowledgements.failAll("this broker was fenced before the write was committed");
    }
  }

  private void stopRole(String reason) {
    stopRole(reason, false);
  }

  private void stopRole(String reason, boolean keepsWrites) {
    role.stop();
    flush.endDeferral();
    if (!keepsWrites) {
      acknowledgements.failAll(reason);
    }
    appender.close();
    consumerFetches.fireAll();
    replicaWatchers.fireAll();
  }

  /** Marks the log as dirty: it may have records that no running fsync covers. */
  void noteWritten() {
    if (log.needsFlush()) {
      changed();
      flush.written(time.monotonicNanos());
    }
  }

  /** Called after a truncation: applies the newest image that arrived meanwhile. */
  void followLatest() {
    PartitionImage image = afterTruncation;
    afterTruncation = null;
    if (image != null) {
      follow(image, settings);
    }
  }

  /** Applies the last image again, since the log may now be fit to lead. */
  void followAgain() {
    follow(Objects.requireNonNull(followed), settings);
  }

  /** Called before the partition is closed or deleted: answers all that wait. */
  public void close() {
    long safeEndOffset = offline.isPresent() ? log.recoveryPoint() : log.endOffset();
    closedProgress = new PartitionLogs.Progress(safeEndOffset, highWatermark(), log.startOffset());
    stopRole("the partition was closed before the batch was committed");
    isClosed = true;
    changed();
  }

  /** Whether the topic is compacted. */
  public boolean isCompacted() {
    return settings.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
  }

  /** The settings of its topic. */
  public SettingValues settings() {
    return settings;
  }

  /** Whether clients may not write to it. */
  public boolean isWrittenByServer() {
    return isWrittenByServer;
  }

  private void configure(SettingValues topicSettings) {
    settings = topicSettings;
    isWrittenByServer =
        StateTopics.isInternal(name.topic(), settings)
            || settings.get(TopicSettings.SCHEMA_REGISTRY);
  }

  /** Whether a write is acknowledged only once it is on stable storage (flush.mode=ack). */
  public boolean countsDurable() {
    return flush.isBeforeAck();
  }

  /** Whether an acknowledgement may wait for the next fsync, by flush.mode or for a transaction. */
  public boolean isFlushAwaited() {
    return flush.isAwaited();
  }

  FlushState flush() {
    return flush;
  }

  /**
   * Sets whether only this replica's synced records count, whatever flush.mode is here or on its
   * leader.
   */
  public void pinDurable(boolean isSo) {
    flush.pin(isSo);
    if (role.leader() != null) {
      followAgain();
    }
  }

  public boolean isPinnedDurable() {
    return flush.isPinned();
  }

  boolean isDraining() {
    return appender.refusesAll() || handover.holdsWrites();
  }

  /** Refuses all further writes; returns true once no record waits for the followers. */
  public boolean drainWrites() {
    appender.refuseAll();
    LeaderRole leading = role.leader();
    return leading == null || leading.replica().isDrained();
  }

  /**
   * Returns true if there are records above the high watermark, and this replica has neither
   * acknowledged nor confirmed any.
   */
  public boolean hasUnacknowledgedTail() {
    return role.hasUnacknowledgedTail();
  }

  /**
   * Appends one batch if the condition holds. The buffer is read and changed in place before this
   * returns, and not after; the listener may be called later.
   *
   * @param acks must be all for a marker, and for any batch of a transaction
   * @return false if a client's batch would begin a transaction that is not verified: nothing was
   *     done, and the listener is not called
   */
  public boolean append(
      ByteBuffer batch,
      Acks acks,
      AppendOrigin origin,
      Optional<AppendCondition> condition,
      BatchResult.Listener listener) {
    return append(batch, acks, origin, condition, TopicSplits.NO_COUNT, null, listener);
  }

  /**
   * Appends as above, with the batch's {@link PartitionLog#preparationOf preparation} and the
   * partition count by which its keys were placed.
   */
  public boolean append(
      ByteBuffer batch,
      Acks acks,
      AppendOrigin origin,
      Optional<AppendCondition> condition,
      int partitionCount,
      @Nullable Preparation prepared,
      BatchResult.Listener listener) {
    return appender.append(
        batch, acks, origin, condition, fence.checkOf(partitionCount), prepared, listener);
  }

  /** Appends a client's batch with acks=all if its condition holds; otherwise as above. */
  public boolean append(
      ByteBuffer batch, ClientCondition condition, BatchResult.Listener listener) {
    return append(batch, condition, null, listener);
  }

  /** Appends under a client's condition, with the batch's preparation. */
  public boolean append(
      ByteBuffer batch,
      ClientCondition condition,
      @Nullable Preparation prepared,
      BatchResult.Listener listener) {
    return appender.append(batch, condition, prepared, listener);
  }

  /**
   * Appends a batch of a transaction. If it would begin one here, it waits until the transaction's
   * coordinator is asked; then it counts as a pending acknowledgement.
   */
  public void append(TransactionalAppend batch) {
    appender.append(batch);
  }

  /** Notes a batch that was appended to the log. */
  void onAppended(long lastOffset, long sizeBytes) {
    changed();
    committedBytes.appended(lastOffset, sizeBytes);
    if (!flush.isDirty()) {
      flush.written(time.monotonicNanos());
    }
  }

  void onLocalEnd(LeaderReplica current) {
    if (current.onLocalEnd(log.endOffset(), log.durableEndOffset())) {
      onHighWatermark(current);
    }
    acknowledgements.durable(log.durableEndOffset());
    acknowledgements.synced(log.durableEndOffset(), current.highWatermark());
  }

  void onHighWatermark(LeaderReplica current) {
    long committed = current.highWatermark();
    acknowledgements.committed(committed);
    onCommitted(committedBytes.passed(committed), committed);
    replicaWatchers.onCommitted(1);
  }

  /** Wakes consumers; the size of batches that were appended in an earlier epoch is not known. */
  void onCommitted(long bytes, long committed) {
    changed();
    consumerFetches.onCommitted(Math.max(1, bytes), committed, log.lastStableOffset(committed));
  }

  /**
   * Checks whether the log has failed: if so, the partition is repaired from other replicas, or
   * goes offline: with damage until another replica leads, else for good.
   */
  public void checkHealth() {
    Optional<String> cause = log.damage();
    if (offline.isPresent() || cause.isEmpty() || replication.isTruncating()) {
      return;
    }
    changed();
    consumerFetches.onChanged();
    if (!repair.canRepair(cause.get(), followed)) {
      goOffline(cause.get());
      awaitsOtherLeader = log.damagedFrom().isPresent();
    } else if (role.leader() != null) {
      stopRole("the replica that led the partition is corrupt");
    }
  }

  void goOffline(String cause) {
    LOG.error(
        "replica is offline: topic={} partition={} cause={}",
        name.topic(),
        name.partition(),
        cause);
    offline = Optional.of(cause);
    changed();
    stopRole("the partition's disk failed before the batch was committed");
  }

  /** See {@link PartitionRetention#deleteRecords}. */
  public RecordDeletion deleteRecords(long beforeOffset) {
    return new PartitionRetention(this).deleteRecords(beforeOffset);
  }

  /** See {@link PartitionRetention#enforce}. */
  public LogTask<?> enforceRetention() {
    return enforceRetention(0);
  }

  /** The same, when queues are known to need no record below this offset. */
  public LogTask<?> enforceRetention(long neededOffset) {
    return new PartitionRetention(this).enforce(time.wallClockMs(), neededOffset);
  }

  /** Makes an fsync due now, whatever flush.ms is: something waits for it. */
  public void requestFlush() {
    flush.requested(time.monotonicNanos());
  }

  /** Whether an fsync must begin now. */
  public boolean isFlushDue() {
    return offline.isEmpty() && isDirty() && flush.isDue(time.monotonicNanos());
  }

  /** The time at which an fsync must begin unless something changes; only while dirty. */
  public long flushDueNanos() {
    return flush.dueNanos();
  }

  /** Whether there are written records that no fsync covers; a truncation syncs by itself. */
  public boolean isDirty() {
    return flush.isDirty() && !replication.isTruncating();
  }

  /** The time of the oldest unflushed write; only while dirty. */
  public long dirtySinceNanos() {
    return flush.dirtySinceNanos();
  }

  /** Starts an fsync; its outcome goes to {@link #onFlushed} or {@link #onFailed}. */
  public Flush beginFlush() {
    boolean isAwaited = flush.isAwaited();
    flush.began();
    return isAwaited ? log.beginAwaitedFlush() : log.beginFlush()::run;
  }

  public void onFlushed(long durableEndOffset) {
    log.flushed(durableEndOffset);
    changed();
    flush.ended();
    if (role.leader() != null) {
      onLocalEnd(role.leader().replica());
    }
  }

  /** Called when a write or an fsync failed: the bytes since the last good fsync may be lost. */
  public void onFailed(IOException cause) {
    log.failed(cause);
    replication.onDiskFailure(cause);
    flush.failed(time.monotonicNanos());
    checkHealth();
  }
}
