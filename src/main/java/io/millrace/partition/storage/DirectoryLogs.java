package io.millrace.partition.storage;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.log.WriteAheadLog;
import io.millrace.log.directory.Checkpoints;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.TrashErasure;
import io.millrace.log.segment.BatchLookup;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentDescription;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.model.status.StrayDirectory;
import io.millrace.partition.NodeErasures;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.RetainedRange;
import io.millrace.record.Erasure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition logs of a data directory: opens, removes and checkpoints them for the shards.
 *
 * <p>Threading: safe from any thread; the tasks block.
 */
public final class DirectoryLogs implements PartitionLogs {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryLogs.class);

  private final StoredPartitions stored;
  private final DataDirectory directory;
  private final NodeId self;
  private final LogLimits limits;
  private final TimeSource time;
  private final RecoverySummary recoveries = new RecoverySummary();
  private final Map<PartitionId, SegmentedLog> open = new ConcurrentHashMap<>();
  private final Map<PartitionId, ReplicaExit> exits = new ConcurrentHashMap<>();

  /**
   * The logs with damage that is not cut off yet; their checkpoints tell what they had, and stay.
   */
  private final Set<PartitionId> damaged = ConcurrentHashMap.newKeySet();

  /** The number of the last lowering of each log's start. Its monitor guards it and the count. */
  private final Map<PartitionId, Long> lowered = new HashMap<>();

  private final AtomicLong lowerings = new AtomicLong();
  private final OpeningWatch watch;

  private final Object purging = new Object();
  private long journalPurgedNanos;

  /** The observer of the opening of logs, which may take long. */
  public interface OpeningWatch {
    LogTask<OpenedLog> around(TopicPartition name, LogTask<OpenedLog> opening);
  }

  public DirectoryLogs(StoredPartitions stored, NodeId self, LogLimits limits, TimeSource time) {
    this(stored, self, limits, time, (name, opening) -> opening);
  }

  public DirectoryLogs(
      StoredPartitions stored, NodeId self, LogLimits limits, TimeSource time, OpeningWatch watch) {
    this.stored = stored;
    this.directory = stored.directory();
    this.self = self;
    this.limits = limits;
    this.time = time;
    this.watch = watch;

    this.journalPurgedNanos = time.monotonicNanos();
  }

  /** The summary of the recoveries of all logs that were opened so far. */
  public RecoverySummary recoveries() {
    return recoveries;
  }

  @Override
  public LogTask<OpenedLog> open(
      PartitionId id, TopicPartition name, SettingValues topicSettings, ClusterImage image) {
    return watch.around(
        name, () -> open(stored.prepare(id, name, image, self), topicSettings, image));
  }

  private OpenedLog open(PartitionDirectory place, SettingValues topicSettings, ClusterImage image)
      throws IOException {
    PartitionId id = place.id();
    Optional<PartitionCheckpoint> known = directory.checkpoints().of(id);
    PartitionImage partition = image.partition(id).orElseThrow();
    ReplicaExit exit =
        new ReplicaExit(
            stored.disposal(), place, directory.checkpointOf(id), partition.leaderUnclean());
    long began = time.monotonicNanos();
    SegmentedLog log =
        SegmentedLog.open(
            new OpenRequest(
                stored.disk(),
                place.path(),
                place.name(),
                id.topicId(),
                topicSettings,
                limits,
                time,
                stored.lastStop(id),
                known.map(PartitionCheckpoint::recoveryPoint).orElse(0L),
                known.map(PartitionCheckpoint::logStartOffset).orElse(0L),
                exit));
    long tookNanos = time.monotonicNanos() - began;
    if (image.brokers().size() > 1 || partition.replicas().size() > 1) {
      readTail(exit, log);
    }
    log.recovered()
        .ifPresent(
            found -> recoveries.add(place.name(), found, log.damage().isPresent(), tookNanos));
    if (log.damage().isPresent()) {
      damaged.add(id);
      noteEndBehindDamage(place, log);
    } else {
      damaged.remove(id);
    }
    open.put(id, log);
    exit.onOpened(
        stored.lastStop(id), log.endOffset(), directory.checkpoints().takeUnacknowledgedTail(id));
    exits.put(id, exit);
    onSize(id, log.sizeBytes());
    stored.onOpened(id, exit);
    long highWatermark = known.map(PartitionCheckpoint::highWatermark).orElse(0L);
    return new OpenedLog(log, Math.min(highWatermark, log.endOffset()), exit.tail());
  }

  private void readTail(ReplicaExit exit, SegmentedLog opened) throws IOException {
    try {
      exit.readTail(stored.disk(), opened);
    } catch (IOException e) {
      opened.close().run();
      throw e;
    }
  }

  /** Above the recovery point, damage would pass for a torn write after the next power loss. */
  private void noteEndBehindDamage(PartitionDirectory place, SegmentedLog log) throws IOException {
    List<SegmentDescription> segments = log.segments();
    SegmentDescription last = segments.get(segments.size() - 1);
    long end = log.endOffset();
    if (AtomicFile.sizeBytes(stored.disk(), last.log()) > last.sizeBytes()) {
      end = Math.max(end + 1, LogSurvey.of(stored.disk(), place.path()).endOffset());
    }
    PartitionCheckpoint known = directory.checkpointOf(place.id());
    if (end > known.recoveryPoint()) {
      directory
          .checkpoints()
          .note(place.id(), new PartitionCheckpoint(end, known.highWatermark(), log.startOffset()));
    }
  }

  @Override
  public LogTask<?> remove(Collection<PartitionId> ids, ClusterImage image) {
    return () -> {
      for (PartitionId id : ids) {
        SegmentedLog closed = open.remove(id);
        if (closed != null) {
          directory.checkpoints().noteStart(id, closed.startOffset()); // It goes along.
        }
      }
      ids.forEach(exits::remove);
      synchronized (lowered) {
        ids.forEach(lowered::remove);
      }
      ids.forEach(damaged::remove);
      stored.remove(ids, image, self);
      return ids;
    };
  }

  @Override
  public Optional<EpochEnd> endToConfirm(PartitionId id) {
    PartitionDirectory place = directory.partition(id).orElse(null);
    try {
      if (place == null || stored.isInDoubt(id) || !stored.disk().exists(place.path())) {
        return Optional.empty();
      }
      LogSurvey survey = LogSurvey.of(stored.disk(), place.path());
      return Optional.of(new EpochEnd(survey.lastEpoch(), survey.endOffset()))
          .filter(end -> end.leaderEpoch() >= 0);
    } catch (IOException e) {
      LOG.warn("cannot compare partition {} with its leader, keeping it: {}", id, e.toString());
      onUnconfirmed(id);
      return Optional.empty();
    }
  }

  @Override
  public void onUnconfirmed(PartitionId id) {
    stored.onUnconfirmed(id);
  }

  @Override
  public Set<PartitionId> awaitingSpace() {
    return directory.kept().awaitingSpace();
  }

  @Override
  public Optional<NodeErasures> erasures() {
    return Optional.of(stored.erasures());
  }

  @Override
  public LogTask<?> eraseCopies(PartitionId id, List<Erasure> erased, long durableNanos) {
    return () -> {
      new TrashErasure(directory, limits.decompressionBytes()).erase(id, erased);
      // One purge serves all partitions whose markers were durable before it began.
      synchronized (purging) {
        if (journalPurgedNanos - durableNanos <= 0) {
          long beganNanos = time.monotonicNanos();
          directory.purge(entry -> false);
          journalPurgedNanos = beganNanos;
        }
      }
      return id;
    };
  }

  @Override
  public Optional<WriteAheadLog> writeAheadLog() {
    return directory.writeAheadLog();
  }

  @Override
  public Optional<KeyHistoryFolder> keyHistory() {
    return Optional.of(directory.keyHistory());
  }

  @Override
  public void onTopic(PartitionId id, TopicImage topic) {
    stored.disposal().onTopic(id, topic);
  }

  @Override
  public void onSize(PartitionId id, long sizeBytes) {
    directory.trash().onLogSize(id, sizeBytes);
  }

  @Override
  public boolean isNearlyFull() {
    Disk.Space space = directory.disk().space(directory.path());
    return space.usableBytes() <= space.totalBytes() / 10;
  }

  @Override
  public Optional<LogTask<Boolean>> maintainTrash() {
    LogTask<Boolean> task =
        () -> {
          try {
            if (directory.trash().needsMaintenance()) {
              stored.disposal().maintainTrash();
            }
            if (stored.hasRefusedRemovals()) {
              stored.retryRemovals();
            }
          } finally {
            directory.eraseVoidEntries();
          }
          return true;
        };
    return directory.trash().needsMaintenance()
            || directory.isErasureDue()
            || stored.hasRefusedRemovals()
        ? Optional.of(task)
        : Optional.empty();
  }

  @Override
  public Optional<RecordLoss> loss(PartitionId id) {
    return stored.loss(id);
  }

  @Override
  public LogTask<?> copyAnew(
      PartitionId id, TopicPartition name, PartitionImage partition, String why) {
    return () -> {
      stored.copyAnew(id, name, partition, why);
      return id;
    };
  }

  @Override
  public LogTask<?> acceptLoss(PartitionId id, TopicPartition name, int leaderEpoch) {
    return () -> {
      stored.acceptLoss(id, name, leaderEpoch);
      return id;
    };
  }

  @Override
  public Set<PartitionId> inRepair() {
    return directory.kept().inRepair();
  }

  @Override
  public LogTask<?> endRepair(PartitionId id, boolean isLeaderUnclean, long neededFromOffset) {
    SegmentedLog log = Objects.requireNonNull(open.get(id), "the log is not open");
    IntFunction<EpochEnd> endOfEpoch = log.epochEnds();
    long startOffset = log.startOffset();
    return () -> {
      boolean hasAll = !isLeaderUnclean;
      for (Kept former : directory.kept().repairsOf(id)) {
        hasAll = hasAll && hasRecordsOf(former, neededFromOffset, startOffset, endOfEpoch);
      }
      if (hasAll) {
        stored.disposal().removeRepairs(id);
      } else {
        directory.kept().strayRepairs(id, StrayDirectory.Reason.REPLACED);
      }
      return id;
    };
  }

  /**
   * A log has the same records as a former one from its own start on, as far as their leader epochs
   * agree (KIP-101), unless its last batch shows that an epoch was used twice. The former high
   * watermark excuses nothing, since its checkpoint lags.
   */
  private boolean hasRecordsOf(
      Kept former, long neededFromOffset, long startOffset, IntFunction<EpochEnd> endOfEpoch)
      throws IOException {
    if (former.path().isEmpty()) {
      return true;
    }
    LogSurvey survey = LogSurvey.of(stored.disk(), former.path().get());
    long from = Math.max(neededFromOffset, survey.firstOffset());
    EpochEnd shared = endOfEpoch.apply(survey.lastEpoch());
    boolean reachesEnd = shared.endOffset() >= survey.endOffset();
    if (stored.disposal().mayBeForgotten(former.id(), survey.lastEpoch())
        && !(reachesEnd && shared.leaderEpoch() == survey.lastEpoch())) {
      return false; // What the partition no longer needs may have been other records.
    }
    if (survey.lastEpoch() < 0 || from >= survey.endOffset()) {
      return true;
    }
    Path present = directory.partition(former.id()).orElseThrow().path();
    return startOffset <= from
        && reachesEnd
        && !BatchLookup.differ(stored.disk(), former.path().get(), present, survey.endOffset() - 1);
  }

  /**
   * The checkpoint comes first, or a crash would make the cut records look lost. Damage goes first
   * instead: above the recovery point it would pass for a torn write, and all behind it be deleted.
   */
  @Override
  public LogTask<?> truncating(
      PartitionId id, Cut cut, long highWatermark, Progress after, LogTask<?> truncation) {
    boolean isDamaged = cut == Cut.DAMAGED;
    if (isDamaged) {
      damaged.add(id);
    }
    return () -> {
      ReplicaExit exit = exits.get(id);
      if (exit == null) {
        throw new IOException("the log of partition " + id + " is not open");
      }
      exit.beforeCut(directory.checkpointOf(id), highWatermark);
      if (isDamaged) {
        truncation.run();
      }
      damaged.remove(id);
      checkpoint(Map.of(id, after)).run();
      if (!isDamaged) {
        truncation.run();
      }
      SegmentedLog log = open.get(id);
      if (log != null && exit.tail().isPending()) {
        exit.readTail(stored.disk(), log);
      }
      return id;
    };
  }

  @Override
  public void onCutInterrupted(PartitionId id, Cut cut, TransientDiskException cause) {
    long copiedBytes = Objects.requireNonNull(exits.get(id), "the log is not open").uncopiedBytes();
    stored.onInterrupted(id, new InterruptedCut(cause, cut == Cut.DAMAGED, copiedBytes));
  }

  @Override
  public LogTask<?> deletingBefore(PartitionId id, long firstOffset, LogTask<?> deletion) {
    Checkpoints checkpoints = directory.checkpoints();
    checkpoints.noteStart(
        id, firstOffset); // At once, so that one write serves a round of retention.
    return () -> {
      try {
        checkpoints.storeStarts();
      } catch (TransientDiskException e) {
        // Deleting is what frees space. A crash in between only makes the segments look lost.
        deletion.run();
        checkpoints.storeStarts();
        return id;
      }
      deletion.run();
      return id;
    };
  }

  @Override
  public LogTask<?> lacksCommitted(PartitionId id, boolean isSo) {
    return () -> {
      if (isSo && mayBeMarkedSynced(id)) {
        noteSynced(id, false);
        directory.checkpoints().store();
      }
      directory.lacksCommitted(id, isSo);
      return id;
    };
  }

  @Override
  public LogTask<?> lowerStart(PartitionId id, long startOffset) {
    synchronized (lowered) {
      lowered.put(id, lowerings.incrementAndGet());
      directory.checkpoints().lowerStart(id, startOffset);
    }
    return () -> {
      directory.checkpoints().storeStarts();
      return id;
    };
  }

  @Override
  public LogTask<?> checkpoint(Map<PartitionId, Progress> changed) {
    long known = lowerings.get();
    return () -> {
      changed.forEach((id, progress) -> note(id, progress, known));
      directory.checkpoint(Map.of());
      return changed;
    };
  }

  /** A start from before a lowering must not raise the checkpoint again. */
  private void note(PartitionId id, Progress progress, long knownLowerings) {
    synchronized (lowered) {
      long start = lowered.getOrDefault(id, 0L) > knownLowerings ? 0 : progress.logStartOffset();
      if (!damaged.contains(id)) {
        directory
            .checkpoints()
            .note(
                id,
                new PartitionCheckpoint(
                    progress.durableEndOffset(), progress.highWatermark(), start));
      }
    }
  }

  @Override
  public boolean noteSynced(PartitionId id, boolean isSo) {
    return directory.checkpoints().noteSynced(id, isSo);
  }

  @Override
  public boolean mayBeMarkedSynced(PartitionId id) {
    return directory.checkpoints().mayBeMarkedSynced(id);
  }

  @Override
  public void noteUnacknowledgedTail(PartitionId id) {
    directory.checkpoints().noteUnacknowledgedTail(id);
  }

  @Override
  public boolean hasUnconfirmed(PartitionId id) {
    return !directory.kept().knownUnconfirmed(id).isEmpty();
  }

  @Override
  public Optional<LogTask<?>> expireUnconfirmed(PartitionId id, RetainedRange retained) {
    return stored.disposal().unconfirmed().next(id, retained);
  }
}
