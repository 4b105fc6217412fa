package io.millrace.partition.storage;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.Trash;
import io.millrace.log.directory.TrashEntry;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.log.segment.CutRecords;
import io.millrace.log.segment.Departure;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.log.segment.LogSurvey;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.Removal;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Folder;
import io.millrace.model.Removal.Trim;
import io.millrace.model.RemovalListener.Fate;
import io.millrace.model.RemovalListener.Records;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.StrayDirectory.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one exit of a node's records: it decides by the {@link Removal} where segments and
 * directories go, and reports each removal. Records that may be the only copy of acknowledged ones
 * go to {@code stray/} or {@code repair/}, and their removal fails if that does. All others go to
 * the trash, and are deleted if it does not take them.
 *
 * <p>Threading: safe from any thread, with one removal at a time for each partition; methods that
 * throw IOException block.
 */
final class Disposal {
  private static final Logger LOG = LoggerFactory.getLogger(Disposal.class);

  /** A partition keeps its newest unconfirmed tail in stray/, and the largest so many before it. */
  private static final int EARLIER_UNCONFIRMED = 4;

  private final DataDirectory directory;
  private final Disk disk;
  private final KeptDirectories kept;
  private final Trash trash;
  private final UnconfirmedFolders unconfirmed;
  private final Map<PartitionId, TrashEntry.Topic> topics = new ConcurrentHashMap<>();
  private final Map<PartitionId, Integer> leaderEpochs = new ConcurrentHashMap<>();
  private final AtomicBoolean hasMeasuredAll = new AtomicBoolean();

  Disposal(DataDirectory directory) {
    this.directory = directory;
    this.disk = directory.disk();
    this.kept = directory.kept();
    this.trash = directory.trash();
    this.unconfirmed = new UnconfirmedFolders(directory, this);
  }

  UnconfirmedFolders unconfirmed() {
    return unconfirmed;
  }

  /** Notes the topic of a replica, which the metadata no longer has when it is deleted. */
  void onTopic(PartitionId id, TopicImage image) {
    TrashEntry.Topic topic = TrashEntry.Topic.of(image);
    topics.put(id, topic);
    leaderEpochs.put(id, image.partitions().get(id.partition()).leaderEpoch());
    trash.onTopic(id.topicId(), topic);
  }

  /** Called when the node no longer has the replica. */
  void forget(PartitionId id) {
    topics.remove(id);
    leaderEpochs.remove(id);
    trash.onLogSize(id, 0);
  }

  /** Whether a log that ends in this epoch must be compared with the leader's before it goes. */
  boolean mayBeForgotten(PartitionId id, int lastEpoch) {
    return RecoveryEpochs.mayBeForgotten(lastEpoch, leaderEpochs.getOrDefault(id, 0));
  }

  void maintainTrash() throws IOException {
    trash.maintain(
        () -> Stream.concat(topics.keySet().stream(), directory.partitions().keySet().stream()));
  }

  /**
   * Disposes of the segments that leave an open log.
   *
   * @param known the log's checkpoint before a cut
   */
  void dispose(
      PartitionDirectory place, Removal reason, Departure departure, PartitionCheckpoint known)
      throws IOException {
    long size = departure.sizeBytes();
    long end = departure.endOffset();
    if (reason == Cut.DAMAGED) {
      // A log that was opened with damage in its last segment does not know what follows it.
      end = Math.max(end, read(place, reason, known, false).origin().endOffset());
    }
    Records records =
        new Records(place.id(), place.name(), reason, departure.fromOffset(), end, size);
    Fate fate = reason instanceof Cut cut ? placeOf(cut) : Fate.TRASH;
    // Also without records, the checkpoint in repair/ tells what a damaged replica had.
    if (size == 0 && fate != Fate.REPAIR) {
      if (reason instanceof Trim) {
        trash.report(records, Fate.HIDDEN);
      }
      return;
    }
    trash.onLogSize(place.id(), departure.remainingBytes() + size);
    trash.onLogSize(place.id(), departure.remainingBytes());
    if (reason instanceof Cut) {
      sync(departure.pieces());
    }
    if (fate == Fate.TRASH) {
      report(records, trash.keep(originOf(records, departure, known), departure.pieces()));
      return;
    }
    if (reason == Cut.UNCONFIRMED) {
      removeUnconfirmed(place.id(), EARLIER_UNCONFIRMED);
    }
    Path path = createForCut(fate, records, known);
    try {
      for (Piece piece : departure.pieces()) {
        if (piece.isTail()) {
          piece.copyTo(disk, path);
        } else {
          AtomicFile.moveOrCopy(disk, piece.file(), piece.in(path));
        }
      }
    } catch (TransientDiskException e) {
      if (kept.abandonCut(place.id(), path)) {
        reportKept(records, fate, path);
      }
      throw e;
    }
    reportKept(records, fate, path);
  }

  private static Fate placeOf(Cut cut) {
    return switch (cut) {
      case DIVERGED, LEFT_BEHIND, TORN -> Fate.TRASH;
      case UNCONFIRMED, UNCLEAN, LOST_BY_LEADER, LOST_BY_STORE, ACCEPTED_LOSS -> Fate.STRAY;
      case DAMAGED -> Fate.REPAIR;
    };
  }

  /** No flush of the log will reach the segments that move. */
  private void sync(List<Piece> pieces) throws IOException {
    for (Piece piece : pieces) {
      if (!piece.isTail()) {
        try (DiskFile file = disk.open(piece.file(), true)) {
          file.sync();
        }
      }
    }
  }

  /** The checkpoint begins with the first segment, or an export would hide what was removed. */
  private Origin originOf(Records records, Departure departure, PartitionCheckpoint known) {
    List<Piece> pieces = departure.pieces();
    boolean isTrim = records.reason() instanceof Trim;
    long from = pieces.stream().mapToLong(Piece::baseOffset).min().orElseThrow();
    long end = isTrim ? pieces.get(pieces.size() - 1).nextOffset() : departure.endOffset();
    long committed = isTrim ? end : Math.max(from, Math.min(end, known.highWatermark()));
    return new Origin(
        records.id(),
        records.name(),
        records.reason(),
        topics.getOrDefault(records.id(), TrashEntry.Topic.UNKNOWN),
        isTrim ? departure.fromOffset() : known.logStartOffset(),
        end,
        departure.lastEpoch(),
        new PartitionCheckpoint(end, committed, from),
        records.reason() == Cut.TORN);
  }

  private void report(Records records, boolean isInTrash) {
    trash.report(records, isInTrash ? Fate.TRASH : Fate.DELETED);
    if (isInTrash) {
      trash.enforceLimits();
    }
  }

  /** The place in {@code stray/} for the segments that are cut out of a closed log. */
  CutRecords toStray(PartitionDirectory place, Cut reason) {
    PartitionCheckpoint known = directory.checkpointOf(place.id());
    return (from, end, size) -> {
      Records records = new Records(place.id(), place.name(), reason, from, end, size);
      Path path = createForCut(Fate.STRAY, records, known);
      reportKept(records, Fate.STRAY, path);
      return path;
    };
  }

  private Path createForCut(Fate shelf, Records records, PartitionCheckpoint known)
      throws IOException {
    long from = records.fromOffset();
    Reason inStray = records.reason() == Cut.UNCONFIRMED ? Reason.UNCONFIRMED : Reason.CUT;
    return kept.createForCut(
        shelf == Fate.STRAY ? KeptDirectories.STRAY : KeptDirectories.REPAIR,
        records.id(),
        records.name(),
        shelf == Fate.STRAY ? inStray : Reason.REPLACED,
        new PartitionCheckpoint(known.recoveryPoint(), known.highWatermark(), from));
  }

  private void reportKept(Records records, Fate shelf, Path path) {
    LOG.warn(
        "keeping the records of {} from offset {} on in {}: they may have been acknowledged;"
            + " reason={}",
        records.name(),
        records.fromOffset(),
        path,
        records.reason().label());
    trash.report(records, shelf);
  }

  /**
   * Moves the directory of a closed log to a shelf of {@link KeptDirectories}; returns its path.
   */
  Path setAside(String shelf, PartitionId id, TopicPartition name, Reason reason, boolean isTorn)
      throws IOException {
    PartitionCheckpoint known = directory.checkpointOf(id);
    Path path = kept.setAside(shelf, id, name, reason, isTorn).resolve(name.toString());
    trash.onLogSize(id, 0);
    Folder why =
        switch (reason) {
          case UNKNOWN -> Folder.UNASSIGNED;
          case UNCONFIRMED -> Folder.REPLICA_MOVED;
          case CUT, REPLACED -> Folder.REPLACED;
        };
    trash.report(
        read(new PartitionDirectory(id, name, path), why, known, isTorn).records(),
        shelf.equals(KeptDirectories.STRAY) ? Fate.STRAY : Fate.REPAIR);
    return path;
  }

  /**
   * Moves the directory of a closed log that is not assigned here to {@code stray/}. After a
   * shortage it {@link KeptDirectories#awaitingSpace awaits space} for that.
   */
  void setAsideUnassigned(PartitionDirectory place, RemovalRule.Decision decision, boolean isTorn)
      throws IOException {
    Reason reason =
        switch (decision) {
          case STRAY -> Reason.UNKNOWN;
          case UNCONFIRMED -> Reason.UNCONFIRMED;
          default -> Reason.REPLACED;
        };
    try {
      Path path = setAside(KeptDirectories.STRAY, place.id(), place.name(), reason, isTorn);
      LOG.warn(
          "setting a directory aside that the metadata does not assign to this node: {}", path);
    } catch (TransientDiskException e) {
      if (kept.awaitSpace(place.id(), reason)) {
        LOG.warn(
            "cannot move {} to stray/ yet, keeping it in place: {}", place.path(), e.toString());
      }
      throw e;
    }
  }

  /** Removes a closed log for good. Its former files go only with a deleted topic. */
  void remove(PartitionId id, Folder reason, boolean isTorn) throws IOException {
    PartitionDirectory place = directory.partition(id).orElse(null);
    if (place == null) {
      directory.deletePartition(id);
    } else {
      if (!hasMeasuredAll.getAndSet(true)) {
        directory.partitions().values().forEach(this::measure);
      }
      Content content = read(place, reason, directory.checkpointOf(id), isTorn);
      trash.onLogSize(id, content.records().sizeBytes());
      trash.onLogSize(id, 0);
      boolean isInTrash =
          isWanted(content)
              && directory.handOverPartition(
                  id, () -> trash.keep(content.origin(), place.path(), content.segmentSizes()));
      directory.deletePartition(id);
      report(content.records(), isInTrash);
    }
    if (reason == Folder.TOPIC_DELETED) {
      removeRepairs(id);
      removeUnconfirmed(id, 0);
    } else {
      strayRepairs(id);
    }
  }

  /**
   * The peak must include the logs that are never opened, since they went while the node was down.
   */
  private void measure(PartitionDirectory place) {
    try {
      if (!trash.hasLogSize(place.id())) {
        trash.onLogSize(place.id(), sum(LogSurvey.segmentSizes(disk, place.path())));
      }
    } catch (IOException e) {
      LOG.warn("the trash does not count the size of {}: {}", place.path(), e.toString());
    }
  }

  private static long sum(Map<Long, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Removes the former files of a replica, which it no longer needs. */
  void removeRepairs(PartitionId id) throws IOException {
    for (Kept former : kept.repairsOf(id)) {
      removeRepair(former);
    }
  }

  /**
   * Compares a log that was just set aside with the replica's earlier files, and removes what the
   * other one has too.
   *
   * @param wholeLog a directory that has lost no files
   */
  void removeRedundantRepairs(PartitionId id, Path wholeLog) throws IOException {
    List<Kept> earlier = new ArrayList<>(kept.repairsOf(id));
    Kept last =
        earlier.stream().filter(each -> wholeLog.startsWith(each.holder())).findAny().orElse(null);
    if (last == null) {
      return; // It is in stray/.
    }
    earlier.remove(last);
    FormerCopy newest = FormerCopy.of(disk, last);
    boolean isNeeded = false;
    boolean isCovered = false;
    for (Kept former : earlier) {
      FormerCopy copy = FormerCopy.of(disk, former);
      if (copy.isReplacedBy(disk, newest, mayBeForgotten(id, copy.survey().lastEpoch()))) {
        removeRepair(former);
        isNeeded = true;
      } else {
        isCovered |= newest.isWithin(disk, copy);
      }
    }
    if (isCovered && !isNeeded) {
      removeRepair(last);
    }
  }

  /** Keeps the former files of a copy that is called off, since nobody has compared them. */
  private void strayRepairs(PartitionId id) throws IOException {
    boolean mayBeUnique = false;
    for (Kept former : kept.repairsOf(id)) {
      mayBeUnique |= mayBeForgotten(id, FormerCopy.of(disk, former).survey().lastEpoch());
    }
    kept.strayRepairs(id, mayBeUnique ? Reason.REPLACED : Reason.UNCONFIRMED);
  }

  private void removeRepair(Kept former) throws IOException {
    offerToTrash(former, Folder.REPLACED);
    kept.deleteRepair(former);
  }

  private void removeUnconfirmed(PartitionId id, int staying) throws IOException {
    for (Kept tail : kept.unconfirmed(id).stream().skip(staying).toList()) {
      removeUnconfirmed(tail);
    }
  }

  void removeUnconfirmed(Kept tail) throws IOException {
    unconfirmed.forget(tail);
    offerToTrash(tail, Cut.UNCONFIRMED);
    kept.deleteStray(tail);
  }

  private void offerToTrash(Kept former, Removal reason) throws IOException {
    Path path = former.path().orElse(null);
    if (path != null) {
      TopicPartition name =
          PartitionDirectory.parseName(path.getFileName().toString()).orElseThrow();
      Content content =
          read(
              new PartitionDirectory(former.id(), name, path),
              reason,
              former.checkpoint().orElse(PartitionCheckpoint.NONE),
              former.isTorn());
      report(
          content.records(),
          isWanted(content) && trash.keep(content.origin(), path, content.segmentSizes()));
    }
  }

  private boolean isWanted(Content content) {
    return !content.segmentSizes().isEmpty() && trash.keepMs(content.origin()) > 0;
  }

  /** The records in the directory of a closed log. */
  private record Content(Origin origin, Map<Long, Long> segmentSizes) {
    Records records() {
      return new Records(
          origin.id(),
          origin.name(),
          origin.reason(),
          origin.checkpoint().logStartOffset(),
          origin.endOffset(),
          sum(segmentSizes));
    }
  }

  /** A directory that cannot be read is described by its checkpoint, so that it can still go. */
  private Content read(
      PartitionDirectory place, Removal reason, PartitionCheckpoint known, boolean isTorn) {
    Map<Long, Long> sizes = Map.of();
    PartitionCheckpoint ofFiles = known;
    long end = -1;
    int lastEpoch = -1;
    try {
      sizes = LogSurvey.segmentSizes(disk, place.path());
      LogSurvey survey = LogSurvey.of(disk, place.path());
      end = survey.endOffset();
      ofFiles = known.covering(survey.firstOffset(), end);
      lastEpoch = survey.lastEpoch();
    } catch (IOException e) {
      LOG.warn("cannot read {}, which is being removed: {}", place.path(), e.toString());
    }
    return new Content(
        new Origin(
            place.id(),
            place.name(),
            reason,
            topics.getOrDefault(place.id(), TrashEntry.Topic.UNKNOWN),
            known.logStartOffset(),
            Math.max(end, Math.max(ofFiles.logStartOffset(), ofFiles.recoveryPoint())),
            lastEpoch,
            ofFiles,
            isTorn),
        sizes);
  }
}
