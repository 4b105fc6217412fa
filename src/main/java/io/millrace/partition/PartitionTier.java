package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.log.ReadOutcome;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.status.StoreStall;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import io.millrace.tier.RemoteReads;
import io.millrace.tier.RemoteSearch;
import io.millrace.tier.TierStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The side of a partition that has a pointer into the object store. Its log then starts where the
 * pointer does, and the local log holds only the end of it. A topic that {@link #keepsWholeLog
 * keeps its whole log} has its objects only as a backup. Without a pointer, all is as the local log
 * says.
 *
 * <p>Invariants: no replica deletes a record by local retention or compaction that is not below the
 * pointer's end; a replica leads only if it has the last uploaded record, or starts behind it.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class PartitionTier {
  /** The reason for a retriable failure of a read or a search that has met local retention. */
  public static final String MOVED = "the records have just left the local log; retry";

  private final Partition partition;
  private final PartitionLog log;
  private final MissingStart missingStart;
  private @Nullable TierPointer pointer;

  /** The version of the first image in which this replica saw a pointer. */
  private long pointerSinceVersion;

  private boolean clusterAwaitsTakeover;
  private Optional<String> writeRefusal = Optional.empty();
  private OptionalInt storeOwner = OptionalInt.empty();

  /**
   * The end of a pointer that is gone. Groups may have read that far, so a shorter log is filled
   * before it leads.
   */
  private long formerEnd;

  /** The folder from which reads may have cached blocks. */
  private Optional<String> readFolder = Optional.empty();

  private @Nullable Attached attached;
  private @Nullable PartitionUploads uploads;

  /** The parts that only a partition needs that is or was tiered. */
  private final class Attached {
    final TierHost host;
    final RemoteBootstrap bootstrap;
    final UploadVisibility visibility;
    final Runnable wake = PartitionTier.this::onDownloaded;
    final List<Runnable> waitingReads = new ArrayList<>();

    Attached(TierHost host) {
      this.host = host;
      this.bootstrap = new RemoteBootstrap(partition, host);
      this.visibility = new UploadVisibility(partition, host);
    }
  }

  PartitionTier(Partition partition) {
    this.partition = partition;
    this.log = partition.log();
    this.missingStart = new MissingStart(partition);
  }

  public MissingStart missingStart() {
    return missingStart;
  }

  /** Whether it has a pointer or is to get one, and must be attached before it serves. */
  public boolean needsHost() {
    return attached == null
        && (pointer != null || partition.settings().get(TopicSettings.REMOTE_STORAGE_ENABLE));
  }

  public void attach(TierHost host) {
    attached = new Attached(host);
  }

  private Attached attached() {
    return Objects.requireNonNull(attached, "a tiered partition has no host");
  }

  /** Takes the pointer of an image, before the partition follows the rest of it. */
  public void follow(ClusterImage image) {
    boolean awaitedTakeover = awaitsTakeover();
    clusterAwaitsTakeover = image.awaitsStoreTakeover();
    if (attached != null && !storeOwner.equals(image.tierOwner())) {
      attached.visibility.onOwnerChanged();
    }
    storeOwner = image.tierOwner();
    follow(image.tier(partition.id()), image.version());
    writeRefusal = image.tiers().owner().writeRefusal(partition.name().topic(), pointer != null);
    if (awaitedTakeover) {
      partition.changed();
    }
  }

  void follow(Optional<TierPointer> next, long imageVersion) {
    if (next.equals(pointer())) {
      return;
    } else if (pointer == null) {
      pointerSinceVersion = imageVersion;
    }
    if (attached != null
        && !next.map(TierPointer::folder).equals(pointer().map(TierPointer::folder))) {
      attached.visibility.forget();
    }
    long erasedBelow = erasedBelow();
    if (erasedBelow <= log.erasures().lastMarkerOffset()
        && next.filter(at -> at.erasedBelow() > erasedBelow).isPresent()) {
      dropCachedBlocks();
    }
    long start = startOffset();
    formerEnd = pointer == null ? 0 : pointer.nextOffset();
    pointer = next.orElse(null);
    configure();
    partition.changed();
    if (startOffset() != start) {
      partition.consumerFetches().wakeAll();
    }
  }

  /** Gives the log its settings, in which the local limits stand for those of retention. */
  void configure() {
    SettingValues settings = partition.settings();
    if (hasLocalLimits()) {
      settings = instead(settings, TopicSettings.LOCAL_RETENTION_MS, TopicSettings.RETENTION_MS);
      settings =
          instead(settings, TopicSettings.LOCAL_RETENTION_BYTES, TopicSettings.RETENTION_BYTES);
    }
    if (keepsHistory() && !isLocalOnly() && TopicSettings.waitsForQueues(settings)) {
      // Queues read from the store what has left the local log.
      settings = settings.with(Map.of(TopicSettings.QUEUE_RETENTION_MS.name(), "0"));
    }
    log.configure(settings);
    if (!keepsHistory()) {
      dropCachedBlocks();
    }
    readFolder = keepsHistory() ? pointer().map(TierPointer::folder) : Optional.empty();
  }

  private void dropCachedBlocks() {
    if (attached != null) {
      readFolder.ifPresent(attached.host.shard().reads()::dropCached);
    }
  }

  /** The offset below which no marker names a record that the committed objects have. */
  public long erasedBelow() {
    if (pointer == null) {
      return Long.MAX_VALUE;
    }
    boolean staysEmpty =
        pointer.manifest().isEmpty()
            && partition.settings().get(TopicSettings.REMOTE_LOG_COPY_DISABLE)
            && (uploads == null || !uploads.isInRound());
    return staysEmpty ? Long.MAX_VALUE : pointer.erasedBelow();
  }

  /** The reason why {@link #erasedBelow} lags behind the local log. */
  public String erasureObstacle() {
    return uploads == null || !uploads.isCurrent()
        ? "its objects in the store are about to be replaced"
        : uploads.erasureObstacle();
  }

  private boolean hasLocalLimits() {
    return keepsHistory() && !isLocalOnly() && TieredTopics.hasLocalRetention(partition.settings());
  }

  /** Whether a local limit asks for the deletion of a segment that is uploaded. */
  boolean hasSegmentDue(TierPointer at) {
    if (!hasLocalLimits() || log.retentionAwaitsFlush()) {
      return false;
    }
    long end = log.segmentBoundary(log.startOffset() + 1);
    if (end <= log.startOffset()
        || end > Math.min(at.endOffset(), partition.lastStableOffset())
        || end > MessageIds.firstRetainedOffset(partition)) {
      return false;
    }
    long maxBytes = partition.settings().get(TopicSettings.LOCAL_RETENTION_BYTES);
    return (maxBytes >= 0 && log.sizeBytesFrom(end) >= Math.max(1, maxBytes))
        || log.retentionDueMs() < attached().host.shard().node().retentionNowMs();
  }

  private static SettingValues instead(
      SettingValues settings, Setting<Long> local, Setting<Long> all) {
    long limit = settings.get(local);
    return limit == TopicSettings.AS_RETENTION
        ? settings
        : settings.with(Map.of(all.name(), Long.toString(limit)));
  }

  public Optional<TierPointer> pointer() {
    return Optional.ofNullable(pointer);
  }

  /** Whether every replica has all records, as that of a compacted or indexed topic does. */
  boolean keepsWholeLog() {
    return TieredTopics.keepsWholeLog(partition.settings());
  }

  /** Whether the pointer says where the log starts, and records are read from the store. */
  public boolean keepsHistory() {
    return pointer != null && !keepsWholeLog();
  }

  /**
   * Whether uploads are stopped and the store has no history, so that the local log is on its own.
   */
  private boolean isLocalOnly() {
    return pointer == null
        || (partition.settings().get(TopicSettings.REMOTE_LOG_COPY_DISABLE)
            && (keepsWholeLog() || !pointer.hasRecords()));
  }

  /** See {@link Partition#logStartOffset}. */
  long startOffset() {
    if (pointer == null || keepsWholeLog()) {
      return log.startOffset();
    }
    return pointer.hasRecords()
        ? pointer.startOffset()
        : Math.max(pointer.startOffset(), log.startOffset());
  }

  /**
   * The first offset that is read from the local log. An accepted loss leaves gaps in that log, so
   * the uploaded records from before it are read from the store.
   */
  public long localStart() {
    PartitionImage image = partition.image();
    if (pointer == null || image == null || image.lossAcceptedEpoch() < 0 || !keepsHistory()) {
      return log.startOffset();
    }
    long acceptedAt = log.endOfEpoch(image.lossAcceptedEpoch() - 1).endOffset();
    return Math.max(log.startOffset(), Math.min(acceptedAt, pointer.endOffset()));
  }

  /** The first offset of the local log; of an empty one, the offset where it will start over. */
  public OffsetResult startOfReplica() {
    long start = log.startOffset();
    if (pointer != null && start == log.endOffset()) {
      start = Math.max(start, pointer.endOffset());
    }
    start = Math.max(start, missingStart.startAfterCrash());
    return new OffsetResult(ErrorCode.NONE, "", start, -1, -1, startOffset(), -1);
  }

  /** The epoch of the newest record, also if the local log has started over behind it. */
  public int latestEpoch() {
    return pointer != null && log.endOffset() == pointer.endOffset()
        ? Math.max(log.latestEpoch(), pointer.lastEpoch())
        : log.latestEpoch();
  }

  /**
   * The offset below which records may leave the local log. A log that may differ from the uploaded
   * one keeps all, since nothing could be compared afterwards.
   */
  long uploadedEnd() {
    if (pointer == null || isLocalOnly()) {
      return Long.MAX_VALUE;
    }
    if (partition.replication().isTruncating()
        || !(reachesPointer() || log.latestEpoch() == pointer.lastEpoch())) {
      return 0;
    }
    return hasLocalLimits()
        ? Math.max(pointer.startOffset(), attached().visibility.seenEnd())
        : pointer.nextOffset();
  }

  /** The offset below which a compaction may begin now. */
  public long compactionLimit() {
    return uploads != null && uploads.isReplacing() ? 0 : uploadedEnd();
  }

  /**
   * Whether the store may have records behind the pointer, whose offsets must not be given again.
   */
  boolean awaitsTakeover() {
    return clusterAwaitsTakeover && pointer != null;
  }

  /** The reason why nothing is appended while the cluster is behind its store. */
  Optional<String> writeRefusal() {
    return writeRefusal;
  }

  /** Whether the log has the last uploaded record, or begins behind it: only then may it lead. */
  boolean reachesPointer() {
    if (pointer == null) {
      return log.endOffset() >= formerEnd;
    } else if (!pointer.hasRecords()) {
      return log.endOffset() >= pointer.startOffset();
    }
    EpochEnd end = log.endOfEpoch(pointer.lastEpoch());
    return log.startOffset() >= pointer.endOffset()
        || (end.leaderEpoch() == pointer.lastEpoch() && end.endOffset() >= pointer.endOffset());
  }

  long formerEnd() {
    return formerEnd;
  }

  /**
   * Whether a follower with this image may lack the pointer. It would start over without the
   * producers in the store, and later store their retries again.
   */
  boolean mayBeUnknownTo(long imageVersion) {
    return keepsHistory() && imageVersion < pointerSinceVersion;
  }

  /** Whether a follower ends with the last uploaded record, whose epoch a leader's log may lack. */
  boolean endsAtPointer(ReplicaFetch fetch) {
    return pointer != null
        && fetch.fetchOffset() == pointer.endOffset()
        && fetch.lastFetchedEpoch() == pointer.lastEpoch()
        && fetch.fetchOffset() == log.firstOffset();
  }

  /**
   * The offset before which a follower deletes its records. Its leader's local retention is not its
   * own, unless the leader has nothing left to compare the two logs by.
   */
  long startToFollow(ReplicaReply answer) {
    return pointer != null && keepsHistory() && answer.diverging().isEmpty()
        ? Math.min(answer.logStartOffset(), pointer.startOffset())
        : answer.logStartOffset();
  }

  /** The action of a follower in place of the one that its leader's reply asks for; or null. */
  @Nullable FollowerAction insteadOf(ReplicaReply answer, FollowerRole following) {
    return pointer != null && keepsHistory()
        ? attached().bootstrap.insteadOf(answer, following, pointer)
        : null;
  }

  /** Reads from wherever the offset is, as {@link PartitionLog#read} does. */
  ReadOutcome read(long offset, int maxBytes, long limitOffset, boolean isCommitted) {
    TierPointer at = pointer;
    long from = offset;
    if (at != null && keepsHistory()) {
      long localStart = localStart();
      if (offset < startOffset() || offset > log.endOffset()) {
        return new ReadOutcome.OutOfRange(startOffset(), log.endOffset());
      } else if (offset < localStart) {
        RemoteReads.Read read = new RemoteReads.Read(offset, maxBytes, limitOffset, localStart);
        ReadOutcome stored = attached().host.shard().reads().read(at, read, attached().wake);
        if (!(stored instanceof ReadOutcome.Nothing)) {
          return stored;
        } else if (partition.leading() == null) {
          return new ReadOutcome.Pending("this follower does not know of the last upload yet");
        }
        from = localStart; // The offsets between have no records.
      }
    }
    return isCommitted
        ? log.readCommitted(from, maxBytes, limitOffset)
        : log.read(from, maxBytes, limitOffset);
  }

  /** Repeats a pending read when its download ends, or at the next {@link #proceed}. */
  public void afterDownload(Runnable read) {
    attached().waitingReads.add(read);
    partition.changed();
  }

  private void onDownloaded() {
    partition.consumerFetches().wakeAll();
    repeatReads();
  }

  private void repeatReads() {
    List<Runnable> reads = List.copyOf(attached().waitingReads);
    attached().waitingReads.clear();
    reads.forEach(Runnable::run);
  }

  /** About the time of a record that only the store has; -1 if it is not known now. */
  long timeAt(long offset) {
    return attached().host.shard().reads().timeAt(Objects.requireNonNull(pointer), offset);
  }

  /**
   * A search of the store and the local log.
   *
   * @param timestampMs empty for the newest one
   */
  OffsetLookup.Search search(OptionalLong timestampMs, LogTask<Optional<TimestampOffset>> local) {
    long localStart = localStart();
    if (pointer == null || startOffset() >= localStart) {
      return new OffsetLookup.Search(local, false);
    }
    RemoteSearch stored = new RemoteSearch(attached().host.shard().node(), pointer, localStart);
    if (timestampMs.isPresent() && stored.isKnownToEndBefore(timestampMs.getAsLong())) {
      return new OffsetLookup.Search(local, false);
    }
    return new OffsetLookup.Search(
        () -> {
          if (timestampMs.isPresent()) {
            Optional<TimestampOffset> old = stored.byTimestamp(timestampMs.getAsLong());
            return old.isPresent() ? old : local.run();
          }
          Optional<TimestampOffset> recent = local.run();
          long newestMs = recent.map(TimestampOffset::timestampMs).orElse(0L);
          return stored.byNewestTimestamp(newestMs).or(() -> recent);
        },
        true);
  }

  /** Whether local retention has taken records from a search that began with this local start. */
  public boolean mayHaveMissed(Optional<TimestampOffset> found, long localStart) {
    return keepsHistory()
        && log.startOffset() > localStart
        && found.filter(record -> record.offset() < localStart).isEmpty();
  }

  /** Whether the controller must agree before the records below this offset are deleted. */
  boolean needsCommitToStartAt(long offset) {
    return pointer != null && keepsHistory() && offset > pointer.startOffset();
  }

  /** Raises the start of the pointer; only while this replica leads. */
  public void commitStart(long offset, Consumer<ErrorCode> whenAnswered) {
    PartitionUploads current = uploads();
    if (current == null) {
      whenAnswered.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else {
      current.commitStart(offset, whenAnswered);
    }
  }

  /** Tells the leader's next check of the objects the first offset that a queue may need. */
  public void onNeededByQueues(long offset) {
    PartitionUploads current = keepsHistory() ? uploads() : null;
    if (current != null) {
      current.onNeededByQueues(offset);
      partition.changed();
    }
  }

  /**
   * Makes all records due for their upload, and returns the log's end: with acks=1, those above the
   * high watermark are acknowledged too.
   */
  public OffsetResult uploadToEnd() {
    OffsetResult latest = partition.reader().latest(Isolation.UNCOMMITTED);
    if (latest.error() != ErrorCode.NONE) {
      return latest;
    }
    PartitionUploads current = attached == null ? null : uploads();
    if (current != null) {
      current.wantEnd(log.endOffset());
      partition.changed();
    }
    return new OffsetResult(ErrorCode.NONE, "", log.endOffset(), -1, -1, startOffset(), -1);
  }

  /** Raises it soon, and tries again for as long as this replica leads. */
  void wantStart(long offset) {
    Objects.requireNonNull(uploads()).wantStart(offset);
    partition.changed();
  }

  /** The log start offset that there is, or that this leader has decided on. */
  public long wantedStart() {
    PartitionUploads current = keepsHistory() ? uploads() : null;
    return current == null ? startOffset() : current.wantedStart();
  }

  /** The uploads of the present leadership and pointer; null unless this replica leads. */
  private @Nullable PartitionUploads uploads() {
    if (uploads != null && !uploads.isCurrent()) {
      uploads.close();
      uploads = null;
    }
    if (uploads == null && partition.leading() != null) {
      uploads = new PartitionUploads(partition, attached().host, attached().visibility);
    }
    return uploads;
  }

  /**
   * Does what is due; called for an attached partition when it has changed, about once a minute,
   * and once it is closed.
   *
   * @return whether to call again soon
   */
  public boolean proceed() {
    repeatReads();
    boolean isBootstrapping = attached().bootstrap.proceed();
    PartitionUploads current = uploads();
    boolean isLooking = pointer != null && attached().visibility.proceed(pointer);
    return (current != null && current.proceed()) || isBootstrapping || isLooking;
  }

  /** The state of this replica's work with the store; empty unless it is elected or stalled. */
  public Optional<TierStatus.Upload> status() {
    PartitionUploads current = uploads();
    if (current != null) {
      return current.status();
    } else if (partition.isChosen()) {
      return attached().bootstrap.status();
    }
    return attached()
        .visibility
        .problemFrom(log.startOffset())
        .filter(problem -> hasLocalLimits())
        .map(
            problem ->
                new TierStatus.Upload(
                    partition.name(), 0, 0, 0, problem, StoreStall.LOCAL_RETENTION));
  }
}
