package io.millrace.partition.storage;

import io.millrace.log.AtomicFile;
import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.Checkpoints;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentDescription;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.EpochEnd;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecordLoss;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.PartitionLogs;
import io.millrace.workload.Progress;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/**
 * The partition logs of a data directory: opens, removes and checkpoints them for the shards.
 *
 * <p>Threading: safe from any thread; the tasks block.
 */
public final class DirectoryLogs implements PartitionLogs {
  private final StoredPartitions stored;
  private final DataDirectory directory;
  private final NodeId self;
  private final LogLimits limits;
  private final TimeSource time;
  private final RecoverySummary recoveries = new RecoverySummary();
  private final Map<PartitionId, SegmentedLog> open = new ConcurrentHashMap<>();

  /**
   * The logs with damage that is not cut off yet; their checkpoints tell what they had, and stay.
   */
  private final Set<PartitionId> damaged = ConcurrentHashMap.newKeySet();

  private final OpeningWatch watch;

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
  }

  /** The summary of the recoveries of all logs that were opened so far. */
  public RecoverySummary recoveries() {
    return recoveries;
  }

  @Override
  public LogTask<OpenedLog> open(
      PartitionId id, TopicPartition name, SettingValues topicSettings, ClusterImage image) {
    return watch.around(name, () -> open(stored.prepare(id, name, image, self), topicSettings));
  }

  private OpenedLog open(PartitionDirectory place, SettingValues topicSettings) throws IOException {
    PartitionId id = place.id();
    Optional<PartitionCheckpoint> known = directory.checkpoints().of(id);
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
                known.map(PartitionCheckpoint::logStartOffset).orElse(0L)));
    long tookNanos = time.monotonicNanos() - began;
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
    stored.onOpened(id);
    long highWatermark = known.map(PartitionCheckpoint::highWatermark).orElse(0L);
    return new OpenedLog(log, Math.min(highWatermark, log.endOffset()));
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
      ids.forEach(open::remove);
      ids.forEach(damaged::remove);
      stored.remove(ids, image, self);
      return ids;
    };
  }

  @Override
  public Optional<RecordLoss> loss(PartitionId id) {
    return stored.loss(id);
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
  public LogTask<?> endRepair(PartitionId id, boolean isLeaderUnclean) {
    SegmentedLog log = Objects.requireNonNull(open.get(id), "the log is not open");
    IntFunction<EpochEnd> endOfEpoch = log.epochEnds();
    return () -> {
      boolean hasAll = !isLeaderUnclean;
      for (Kept former : directory.kept().repairsOf(id)) {
        hasAll = hasAll && hasCommitted(endOfEpoch, former);
      }
      if (hasAll) {
        directory.kept().deleteRepairs(id);
      } else {
        directory.kept().strayRepairs(id);
      }
      return id;
    };
  }

  /** A log has the same records as a former one as far as their leader epochs agree (KIP-101). */
  private boolean hasCommitted(IntFunction<EpochEnd> endOfEpoch, Kept former) throws IOException {
    if (former.path().isEmpty()) {
      return true;
    }
    LogSurvey survey = LogSurvey.of(stored.disk(), former.path().get());
    long committed =
        former.checkpoint().map(PartitionCheckpoint::highWatermark).orElse(Long.MAX_VALUE);
    return survey.lastEpoch() < 0
        || endOfEpoch.apply(survey.lastEpoch()).endOffset()
            >= Math.min(committed, survey.endOffset());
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
      keepNextCut(id, cut, highWatermark);
      if (isDamaged) {
        truncation.run();
      }
      damaged.remove(id);
      checkpoint(Map.of(id, after)).run();
      return isDamaged ? id : truncation.run();
    };
  }

  private void keepNextCut(PartitionId id, Cut cut, long highWatermark) throws IOException {
    SegmentedLog log = open.get(id);
    PartitionDirectory place = directory.partition(id).orElse(null);
    if (log == null || place == null) {
      throw new IOException("the log of partition " + id + " is not open");
    }
    PartitionCheckpoint last = directory.checkpointOf(id);
    PartitionCheckpoint known =
        new PartitionCheckpoint(
            last.recoveryPoint(),
            Math.max(last.highWatermark(), highWatermark),
            last.logStartOffset());
    String shelf = cut == Cut.DAMAGED ? KeptDirectories.REPAIR : KeptDirectories.STRAY;
    log.keepNextCut(
        cut == Cut.DIVERGED ? null : from -> stored.createForCut(shelf, place, known, from));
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
      directory.lacksCommitted(id, isSo);
      return id;
    };
  }

  @Override
  public LogTask<?> checkpoint(Map<PartitionId, Progress> changed) {
    return () -> {
      Map<PartitionId, PartitionCheckpoint> checkpoints = new HashMap<>();
      changed.forEach(
          (id, progress) ->
              checkpoints.put(
                  id,
                  new PartitionCheckpoint(
                      progress.durableEndOffset(),
                      progress.highWatermark(),
                      progress.logStartOffset())));
      checkpoints.keySet().removeIf(damaged::contains);
      directory.checkpoint(checkpoints);
      return checkpoints;
    };
  }
}
