package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.directory.Checkpoints;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.OpenRequest;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.status.RecordLoss;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The comparison of partitions' files with their checkpoints, and the losses that it found. It
 * changes no file, and never lowers a checkpoint, so every later start finds a loss again until the
 * files are back or the loss is {@link #forget settled}.
 *
 * <p>Threading: safe from any thread; methods that throw IOException block.
 */
final class Losses {
  /**
   * The loss of one replica.
   *
   * @param what the first finding; empty if the directory is gone, whose name is not known then
   */
  private record Loss(RecordLoss records, Optional<String> what) {}

  private final DataDirectory directory;
  private final Disk disk;
  private final Map<PartitionId, Loss> found = new ConcurrentHashMap<>();
  private final Map<PartitionId, Long> endsAfterPowerLoss = new ConcurrentHashMap<>();
  private final Map<PartitionId, Long> ends = new ConcurrentHashMap<>();
  private volatile boolean areCheckpointsOlder;

  Losses(DataDirectory directory, Disk disk) {
    this.directory = directory;
    this.disk = disk;
  }

  /** Compares a directory with its checkpoint. */
  void examine(PartitionDirectory partition, LastStop lastStop) throws IOException {
    PartitionId id = partition.id();
    Checkpoints checkpoints = directory.checkpoints();
    Optional<PartitionCheckpoint> entry = checkpoints.of(id);
    PartitionCheckpoint known = entry.orElse(PartitionCheckpoint.NONE);
    // Complete checkpoints lack only a partition that is new, and so has deleted nothing.
    boolean isStartKnown = entry.isPresent() || !checkpoints.wasIncomplete();
    OptionalLong inEpochs = isStartKnown ? OptionalLong.empty() : lostStart(partition);
    boolean isStartExact = inEpochs.isPresent() || (isStartKnown && directory.areLogStartsExact());
    long knownStart = inEpochs.orElse(known.logStartOffset());
    LogSurvey survey =
        LogSurvey.of(
            disk,
            partition.path(),
            lastStop,
            entry.isPresent() ? known.recoveryPoint() : OpenRequest.UNKNOWN_OFFSET,
            knownStart,
            isStartExact);
    List<LogSurvey.Gap> gaps = survey.gaps();
    if (lastStop == LastStop.CLEAN
        && survey.endOffset() > Math.max(known.recoveryPoint(), known.logStartOffset())) {
      areCheckpointsOlder = true;
    }
    if (entry.isPresent() && (gaps.isEmpty() || gaps.get(0).fromOffset() >= survey.firstOffset())) {
      checkpoints.noteStart(id, survey.firstOffset()); // From now on it is exact.
    }
    if (gaps.isEmpty()) {
      found.remove(id);
      ends.put(id, survey.endOffset());
      if (lastStop == LastStop.MACHINE_DIED && survey.endOffset() >= 0) {
        endsAfterPowerLoss.put(id, survey.endOffset());
      }
      return;
    }
    long to = gaps.get(gaps.size() - 1).toOffsetExclusive();
    long end = Math.max(Math.max(to, survey.endOffset()), known.recoveryPoint());
    boolean isExact = lastStop == LastStop.CLEAN && end == known.recoveryPoint();
    RecordLoss records =
        new RecordLoss(gaps.get(0).fromOffset(), to, end, known.highWatermark(), isExact);
    found.put(id, new Loss(records, Optional.of(gaps.get(0).what())));
    if (lastStop != LastStop.MACHINE_DIED) {
      // Above the recovery point, a gap would pass for a torn write after the next power loss.
      long start =
          entry.isPresent() || isStartExact ? knownStart : Math.max(0, survey.firstOffset());
      checkpoints.note(id, new PartitionCheckpoint(end, known.highWatermark(), start));
    }
  }

  /**
   * The start of a log without a checkpoint, if its leader epochs begin before its first segment:
   * they follow retention with the next flush. A later start proves nothing, since epochs that an
   * earlier release rebuilt leave a damaged segment out.
   */
  private OptionalLong lostStart(PartitionDirectory partition) throws IOException {
    long first = LogSurvey.of(disk, partition.path()).firstOffset();
    return LogSurvey.firstInEpochs(disk, partition.path()).stream()
        .filter(start -> start < first)
        .findFirst();
  }

  /** Notes that a partition has no directory, which is a loss unless it never had records. */
  void onMissing(PartitionId id, LastStop lastStop) {
    PartitionCheckpoint known = directory.checkpoints().of(id).orElse(null);
    boolean isClean = lastStop == LastStop.CLEAN;
    if (known != null && (!isClean || known.recoveryPoint() > known.logStartOffset())) {
      long end = Math.max(known.recoveryPoint(), known.logStartOffset());
      RecordLoss records =
          new RecordLoss(known.logStartOffset(), end, end, known.highWatermark(), isClean);
      found.putIfAbsent(id, new Loss(records, Optional.empty()));
    }
  }

  /** Combines the findings of the journal's replay with those in the logs. */
  void compareWith(JournalReplay replay) {
    found.forEach(
        (id, loss) ->
            loss.what()
                .ifPresent(what -> replay.onRecordsMissing(id, what, loss.records().toOffset())));
    replay.gaps().forEach(this::onJournalGap);
  }

  /** Adds that the journal could not complete a partition to what its files have shown. */
  void onJournalGap(PartitionId id, JournalReplay.Gap gap) {
    PartitionCheckpoint known = directory.checkpointOf(id);
    long logEnd = Math.max(ends.getOrDefault(id, 0L), known.recoveryPoint());
    long from = of(id).map(RecordLoss::fromOffset).orElse(logEnd);
    long end = Math.max(gap.endOffset(), of(id).map(RecordLoss::logEndOffset).orElse(logEnd));
    found.put(
        id,
        new Loss(
            new RecordLoss(from, end, end, known.highWatermark(), false),
            Optional.of(gap.what()).filter(what -> directory.hasPartition(id))));
  }

  Set<PartitionId> partitions() {
    return Set.copyOf(found.keySet());
  }

  /** Whether a log is longer than its checkpoint of a clean stop. */
  boolean areCheckpointsOlder() {
    return areCheckpointsOlder;
  }

  /** Whether a replica has lost records, and nobody knows where they ended. */
  boolean hasUnknownEnd() {
    return found.values().stream().anyMatch(loss -> !loss.records().isEndExact());
  }

  Optional<RecordLoss> of(PartitionId id) {
    return Optional.ofNullable(found.get(id)).map(Loss::records);
  }

  /** The records that a replica had before it began to be copied again. */
  Optional<RecordLoss> ofFormerCopies(PartitionId id) {
    return directory.kept().repairsOf(id).stream()
        .flatMap(former -> former.checkpoint().stream())
        .max(Comparator.comparingLong(PartitionCheckpoint::highWatermark))
        .map(Losses::asLoss);
  }

  private static RecordLoss asLoss(PartitionCheckpoint former) {
    long end = Math.max(former.recoveryPoint(), former.highWatermark());
    return new RecordLoss(
        Math.min(former.logStartOffset(), end), end, end, former.highWatermark(), false);
  }

  /** The finding about a partition, with the names of its files; empty if it has lost nothing. */
  Optional<String> describe(PartitionId id, TopicPartition name) {
    return Optional.ofNullable(found.get(id))
        .map(loss -> loss.what().orElseGet(() -> missing(name)) + ": " + offsets(loss.records()));
  }

  private String missing(TopicPartition name) {
    return directory
        .whyUnreadable(name)
        .orElse(directory.path().resolve(name.toString()) + " is missing");
  }

  private static String offsets(RecordLoss loss) {
    return loss.fromOffset() < loss.toOffset()
        ? "records from offset %d to %d are affected"
            .formatted(loss.fromOffset(), loss.toOffset() - 1)
        : "it may have had records from offset %d on".formatted(loss.fromOffset());
  }

  /** Where a log that is not recovered from a power loss yet has its first gap, or its end. */
  Optional<Long> endAfterPowerLoss(PartitionId id) {
    return Optional.ofNullable(endsAfterPowerLoss.get(id));
  }

  /** Forgets all findings, which are settled or concern a log that is open now. */
  void forget(PartitionId id) {
    ends.remove(id);
    endsAfterPowerLoss.remove(id);
    found.remove(id);
  }
}
