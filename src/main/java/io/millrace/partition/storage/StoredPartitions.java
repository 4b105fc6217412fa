package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.FileInUseException;
import io.millrace.log.LogTask;
import io.millrace.log.LostRecordsException;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.CheckpointFile;
import io.millrace.log.directory.Checkpoints;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.KeptDirectories;
import io.millrace.log.directory.KeptDirectories.Kept;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.PreviousStop;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.segment.ClosedLogs;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.LossAcceptance;
import io.millrace.log.segment.TornSegments;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Folder;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.model.status.StrayDirectory.Reason;
import io.millrace.partition.NameInUseException;
import io.millrace.partition.NodeErasures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions of a data directory over the life of a process: {@link #check} before anything is
 * changed and before the node registers, {@link #inUseBeforeRecovery} in a cluster, {@link
 * DirectoryLogs} while images are applied, {@link #recovered} after the first one, {@link #close}.
 * Every removal of a directory passes through here, and so through {@link RemovalRule}.
 *
 * <p>Threading: safe from any thread; methods that throw IOException block.
 */
public final class StoredPartitions {
  private static final Logger LOG = LoggerFactory.getLogger(StoredPartitions.class);

  private final DataDirectory directory;
  private final Disk disk;
  private final long reserveBytes;
  private final Checkpoints checkpoints;
  private final KeptDirectories kept;
  private final Losses losses;
  private final Disposal disposal;

  /** The way in which each log that is not opened yet was left. */
  private final Map<PartitionId, LastStop> lastStops = new ConcurrentHashMap<>();

  /** The partitions that the shards hold, with the version of the image that opened each. */
  private final Map<PartitionId, Long> assigned = new HashMap<>();

  private final Set<PartitionId> unexamined = ConcurrentHashMap.newKeySet();
  private final Map<PartitionId, ReplicaExit> exits = new ConcurrentHashMap<>();
  private final Map<PartitionId, InterruptedCut> interrupted = new ConcurrentHashMap<>();

  /** The removals of deleted topics' partitions, of which another program had a file open. */
  private final Map<PartitionId, LogTask<?>> refused = new ConcurrentHashMap<>();

  private final Set<PartitionId> unconfirmed = ConcurrentHashMap.newKeySet();
  private boolean hasLostRecords;
  private Set<PartitionId> synced = Set.of();
  private volatile boolean isRecovered;

  private final NodeErasures erasures = new NodeErasures();

  private StoredPartitions(DataDirectory directory, Disk disk, long reserveBytes) {
    this.directory = directory;
    this.disk = directory.disk();
    this.disposal = new Disposal(directory);
    this.reserveBytes = reserveBytes;
    this.checkpoints = directory.checkpoints();
    this.kept = directory.kept();
    this.losses = new Losses(directory, disk);
  }

  /**
   * Compares all partitions with their checkpoints, and changes no log. It ends the replay of the
   * journal.
   *
   * @param reserveBytes the space to hold for a full disk once the logs are recovered
   */
  public static StoredPartitions check(DataDirectory directory, Disk disk, long reserveBytes)
      throws IOException {
    StoredPartitions stored = new StoredPartitions(directory, disk, reserveBytes);
    stored.check();
    return stored;
  }

  private void check() throws IOException {
    LastStop lastStop = directory.previousStop().toLastStop();
    for (PartitionDirectory partition : directory.partitions().values()) {
      // Without a recovery point, a bad batch anywhere would pass for a torn write.
      boolean isUnknown = checkpoints.wasIncomplete() && checkpoints.of(partition.id()).isEmpty();
      lastStops.put(partition.id(), isUnknown ? LastStop.PROCESS_DIED : lastStop);
      try {
        losses.examine(partition, lastStop(partition.id()));
      } catch (IOException e) {
        LOG.warn(
            "cannot check {}, trying again when it is opened: {}", partition.path(), e.toString());
        unexamined.add(partition.id());
      }
    }
    for (PartitionId id : checkpoints.partitions()) {
      if (directory.hasPartition(id)) {
        continue;
      }
      if (kept.waiting(id).isPresent()) {
        checkpoints.forget(id); // The process ended while it moved; it has its checkpoint along.
      } else {
        losses.onMissing(id, lastStop);
      }
    }
    losses.compareWith(directory.replay());
    directory.replay().finish();
    if (losses.areCheckpointsOlder()) {
      LOG.warn(
          "{} is older than the logs: records that were deleted by offset may reappear",
          directory.path().resolve(CheckpointFile.NAME));
    }
    hasLostRecords =
        lastStop == LastStop.MACHINE_DIED
            || checkpoints.wasIncomplete()
            || losses.areCheckpointsOlder()
            || !losses.partitions().isEmpty();
    if (hasLostRecords) {
      findSynced();
    }
  }

  /** A disk that shows any other harm than a power loss proves nothing. */
  private void findSynced() {
    boolean isSound =
        directory.hadMarker() && !checkpoints.wasIncomplete() && losses.partitions().isEmpty();
    for (PartitionId id : checkpoints.synced()) {
      checkpoints.noteSynced(id, isSound && !unexamined.contains(id) && hasIntactEnd(id));
    }
    synced = checkpoints.synced();
  }

  private boolean hasIntactEnd(PartitionId id) {
    PartitionDirectory place = directory.partition(id).orElse(null);
    try {
      return place != null
          && ClosedLogs.isIntactFrom(
              disk, place.path(), directory.checkpointOf(id).recoveryPoint());
    } catch (IOException e) {
      LOG.warn("partition {} may have lost records in the power loss: {}", id, e.toString());
      return false;
    }
  }

  /**
   * The exceptions to {@link #hasLostRecords}: replicas that had synced all that they confirmed.
   */
  public Set<PartitionId> synced() {
    return synced;
  }

  /** Whether the node may lack records that it had acknowledged, and must register as unclean. */
  public boolean hasLostRecords() {
    return hasLostRecords;
  }

  /**
   * Marks the directory as in use before the logs are recovered, because a node of a cluster takes
   * records as soon as one of its logs is open. A process that may have lost records and ends
   * before {@link #recovered} must register as unclean again.
   */
  public void inUseBeforeRecovery() throws IOException {
    if (hasLostRecords && losses.partitions().isEmpty()) {
      directory.markUnclean();
    } else if (directory.previousStop() != PreviousStop.MACHINE_LOST) {
      directory.markRunning(); // Lost files are found again by themselves.
    }
  }

  /**
   * Called once all logs are recovered: removes the partitions that no shard has asked for, and
   * marks the directory as in use.
   */
  public void recovered(ClusterImage image, NodeId self) throws IOException {
    Set<PartitionId> found = new LinkedHashSet<>(directory.partitions().keySet());
    found.addAll(checkpoints.partitions());
    found.addAll(kept.inRepair());
    found.addAll(directory.replay().gaps().keySet());
    for (PartitionId id : found) {
      try {
        removeUnlessAssigned(id, image, self);
      } catch (IOException e) {
        if (!awaitsSpace(id)) {
          LOG.warn(
              "cannot remove partition {}, which this node no longer has: {}", id, e.toString());
        }
      }
    }
    directory.removeDeleted();
    for (Map.Entry<PartitionId, LastStop> unopened : lastStops.entrySet()) {
      if (unopened.getValue() == LastStop.MACHINE_DIED) {
        directory.lacksCommitted(unopened.getKey(), true); // It still needs that recovery.
      }
    }
    directory.markRunning();
    directory.reserve().hold(reserveBytes);
    isRecovered = true;
  }

  private synchronized void removeUnlessAssigned(PartitionId id, ClusterImage image, NodeId self)
      throws IOException {
    if (!assigned.containsKey(id) && !awaitsSpace(id)) {
      remove(id, image, self);
    }
  }

  /** Whether a removal has met a shortage, which was logged; the shard tries it again. */
  private boolean awaitsSpace(PartitionId id) {
    return kept.awaitingSpace().contains(id);
  }

  /**
   * Closes the data directory. A start that did not get as far as {@link #recovered} leaves the
   * need for a recovery to the next one.
   *
   * @param allClosed whether every open log was closed completely and checkpointed
   */
  public void close(boolean allClosed) throws IOException {
    boolean needsRecovery = hasLostRecords || directory.previousStop().needsRecovery();
    // After a clean stop, the checkpoint of a lost log would pass for its exact end.
    if (allClosed
        && (isRecovered || !needsRecovery)
        && !losses.hasUnknownEnd()
        && interrupted.isEmpty()
        && exits.keySet().stream().noneMatch(this::isUnconfirmed)) {
      directory.closeCleanly(Map.of());
    } else {
      directory.close();
    }
  }

  /** Whether the log has records from before a crash that no leader has confirmed or cut since. */
  private boolean isUnconfirmed(PartitionId id) {
    ReplicaExit exit = exits.get(id);
    return exit == null
        ? lastStops.getOrDefault(id, LastStop.CLEAN) != LastStop.CLEAN
        : exit.endAtCrash() > directory.checkpointOf(id).highWatermark();
  }

  /** Whether a closed log may have acknowledged records that its leader lacks. */
  boolean isInDoubt(PartitionId id) {
    ReplicaExit exit = exits.get(id);
    return isUnconfirmed(id)
        || (exit == null ? awaitsSpace(id) : exit.tail().isPending())
        || unconfirmed.contains(id)
        || interrupted.containsKey(id);
  }

  void onUnconfirmed(PartitionId id) {
    unconfirmed.add(id);
  }

  void onInterrupted(PartitionId id, InterruptedCut cut) {
    interrupted.put(id, cut);
    unexamined.add(id);
  }

  /** Removes partitions whose logs are closed, and which this image does not assign here. */
  void remove(Collection<PartitionId> ids, ClusterImage image, NodeId self) throws IOException {
    IOException failure = null;
    for (PartitionId id : ids) {
      try {
        remove(id, image, self);
      } catch (IOException e) {
        if (e instanceof FileInUseException && image.topic(id.topicId()).isEmpty()) {
          refused.put(
              id,
              () -> {
                remove(List.of(id), image, self);
                return id;
              });
        } else if (!(e instanceof TransientDiskException && awaitsSpace(id))) {
          failure = e; // The others may free the space that this one lacks.
        }
      }
    }
    directory.removeDeleted();
    if (failure != null) {
      throw failure;
    }
  }

  boolean hasRefusedRemovals() {
    return !refused.isEmpty();
  }

  /** Repeats the refused removals, up to the first that is refused again. */
  synchronized void retryRemovals() throws IOException {
    for (PartitionId id : List.copyOf(refused.keySet())) {
      LogTask<?> removal = refused.remove(id);
      if (removal != null) {
        removal.run();
      }
      if (refused.containsKey(id)) {
        return;
      }
    }
  }

  private synchronized void remove(PartitionId id, ClusterImage image, NodeId self)
      throws IOException {
    PartitionDirectory partition = directory.partition(id).orElse(null);
    boolean wasAssigned = assigned.remove(id) != null || (awaitsSpace(id) && exits.containsKey(id));
    RemovalRule.Decision decision =
        RemovalRule.decide(image, self, id, wasAssigned, isInDoubt(id), () -> lastEpoch(id));
    if (decision == RemovalRule.Decision.KEEP) {
      return;
    }
    if (decision == RemovalRule.Decision.DELETE) {
      Optional<TopicImage> topic = image.topic(id.topicId());
      topic.ifPresent(living -> disposal.onTopic(id, living));
      Folder reason = topic.isPresent() ? Folder.REPLICA_MOVED : Folder.TOPIC_DELETED;
      disposal.remove(id, reason, isTorn(id));
    } else {
      unconfirmed.remove(id); // After a shortage, its leader is asked again.
      if (partition != null) {
        disposal.setAsideUnassigned(partition, decision, isTorn(id));
      }
      kept.strayRepairs(id, Reason.REPLACED);
    }
    disposal.forget(id);
    checkpoints.forget(id);
    settle(id);
  }

  private boolean isTorn(PartitionId id) {
    return lastStop(id) == LastStop.MACHINE_DIED;
  }

  private void settle(PartitionId id) throws IOException {
    directory.replay().settle(id);
    losses.forget(id);
    kept.endWaitForSpace(id);
    exits.remove(id);
    interrupted.remove(id);
    unconfirmed.remove(id);
    lastStops.remove(id);
    unexamined.remove(id);
    directory.lacksCommitted(id, false);
  }

  /**
   * The directory in which to open the log of a partition that this image assigns here.
   *
   * @throws LostRecordsException if records are gone, and no leader can supply them
   */
  synchronized PartitionDirectory prepare(
      PartitionId id, TopicPartition name, ClusterImage image, NodeId self) throws IOException {
    assigned.put(id, image.version());
    refused.remove(id);
    kept.endWaitForSpace(id);
    disposal.onTopic(id, image.topic(id.topicId()).orElseThrow());
    PartitionImage partition = image.partition(id).orElseThrow();
    boolean isOut = !partition.mayLead(self) && !partition.isLedBy(self);
    boolean isAdded =
        isOut
            && partition.addingReplicas().contains(self)
            && !partition.lastKnownInSync().contains(self);
    InterruptedCut cut = interrupted.get(id);
    if (cut != null) {
      cut.requireSpace(disk, directory.path());
      checkpoints.store(); // The opening may complete the cut, which its checkpoint must precede.
    }
    find(id, name, image, self, !isAdded);
    Optional<String> loss = losses.describe(id, name);
    if (loss.isPresent() && !isAdded && !(isOut && partition.leader().isPresent())) {
      JournalReplay.Gap gap = directory.replay().gaps().get(id);
      if (gap != null && gap.isUnwritten()) {
        throw new IOException(
            gap.what() + "; keep write-journal.*, which has its newest records for the next start");
      }
      throw new LostRecordsException(
          ("%s; %sput the files back and restart, or give the records up with 'millrace topic"
                  + " accept-loss %s --partition %d'")
              .formatted(
                  loss.get(),
                  partition.replicas().size() > 1
                      ? "they are copied once another replica leads; if none has them, "
                      : "",
                  name.topic(),
                  name.partition()),
          losses.of(id).orElseThrow());
    }
    if (loss.isPresent()) {
      copyAnew(id, name, partition, loss.get());
    } else if (cut != null && cut.wasOfDamage() && isOut && partition.leader().isPresent()) {
      copyAnew(
          id,
          name,
          partition,
          "its corrupt part could not be truncated: " + cut.cause().getMessage());
    } else if (isAdded && hasRecords(id)) {
      // Compaction may have removed tombstones for these records while the replica did not count.
      Path former =
          copyAnew(
              id,
              name,
              partition,
              "it is being added, and its files may be those of an earlier assignment");
      if (partition.leader().isPresent() && !partition.leaderUnclean()) {
        // Or each restart during a long copy would keep one more.
        disposal.removeRedundantRepairs(id, former);
      }
    }
    PartitionDirectory place = directory.createPartition(id, name);
    Optional<Long> end = losses.endAfterPowerLoss(id);
    if (end.isPresent()) {
      TornSegments.keep(disk, place.path(), end.get(), disposal.toStray(place, Cut.TORN));
    }
    return place;
  }

  /** Frees the partition's name of another topic, and brings its directory back from stray/. */
  private void find(
      PartitionId id, TopicPartition name, ClusterImage image, NodeId self, boolean mayReturn)
      throws IOException {
    if (directory.whyUnreadable(name).isPresent()) {
      return;
    }
    PartitionDirectory occupant = directory.readPartition(name).orElse(null);
    if (occupant != null && !occupant.id().equals(id)) {
      TopicName owner = image.topic(occupant.id().topicId()).map(TopicImage::name).orElse(null);
      if (owner != null) {
        // Nobody will close that log, so waiting for the name would hold up all metadata.
        throw new IOException(
            "%s is the directory of topic '%s'; if this disk ignores case, delete '%s' and use another name"
                .formatted(occupant.path(), owner, name.topic()));
      }
      Long heldSince = assigned.get(occupant.id());
      if (heldSince != null) {
        throw heldSince > image.version()
            ? new IOException(occupant.path() + " belongs to a newer topic of the same name")
            : new NameInUseException(occupant.path() + " is still open for a deleted topic");
      }
      remove(occupant.id(), image, self);
      occupant = null;
    }
    Kept waiting = occupant == null && mayReturn ? kept.waiting(id).orElse(null) : null;
    if (waiting != null) {
      kept.restore(waiting, name);
      LOG.info("the metadata names {} again, which returns from {}", name, waiting.holder());
      lastStops.put(id, waiting.isTorn() ? LastStop.MACHINE_DIED : LastStop.PROCESS_DIED);
      unexamined.add(id);
    } else if (occupant == null && directory.hasPartition(id)) {
      losses.onMissing(id, lastStop(id)); // It was renamed.
      return;
    }
    if (unexamined.contains(id)) {
      losses.examine(directory.partition(id).orElseThrow(), lastStop(id));
      unexamined.remove(id);
      Optional.ofNullable(directory.replay().gaps().get(id))
          .ifPresent(gap -> losses.onJournalGap(id, gap));
    }
  }

  private int lastEpoch(PartitionId id) throws IOException {
    PartitionDirectory partition = directory.partition(id).orElse(null);
    return partition == null || !disk.exists(partition.path())
        ? -1
        : LogSurvey.of(disk, partition.path()).lastEpoch();
  }

  private boolean hasRecords(PartitionId id) throws IOException {
    PartitionDirectory partition = directory.partition(id).orElse(null);
    return partition != null && LogSurvey.of(disk, partition.path()).endOffset() > 0;
  }

  /**
   * Makes room for a copy from the leader. A directory of an unknown topic, or one from before a
   * forced recovery, is never deleted.
   *
   * @return where the directory is now
   */
  synchronized Path copyAnew(
      PartitionId id, TopicPartition name, PartitionImage partition, String why)
      throws IOException {
    boolean mayBeUnique =
        directory.whyUnreadable(name).isPresent()
            || RecoveryEpochs.separate(lastEpoch(id), partition.leaderEpoch());
    String shelf = mayBeUnique ? KeptDirectories.STRAY : KeptDirectories.REPAIR;
    directory.openKeyIndexes().discard(id); // The leader may have accepted a loss.
    Path former = disposal.setAside(shelf, id, name, Reason.REPLACED, isTorn(id));
    checkpoints.store();
    settle(id);
    LOG.warn(
        "copying the replica again from its leader: topic={} partition={} formerFiles={} cause={}",
        name.topic(),
        name.partition(),
        former,
        why);
    return former;
  }

  /** The way in which the log was left; one that this process had open has lost nothing. */
  LastStop lastStop(PartitionId id) {
    return lastStops.getOrDefault(id, LastStop.PROCESS_DIED);
  }

  /** Called when a log is open, and so recovered. */
  void onOpened(PartitionId id, ReplicaExit exit) throws IOException {
    exits.put(id, exit);
    interrupted.remove(id);
    losses.forget(id);
    if (lastStops.remove(id) == LastStop.MACHINE_DIED) {
      directory.lacksCommitted(id, false);
    }
  }

  /** See {@link PartitionLogs#loss}. */
  Optional<RecordLoss> loss(PartitionId id) {
    return losses.of(id).or(() -> losses.ofFormerCopies(id));
  }

  /** See {@link PartitionLogs#acceptLoss}. */
  void acceptLoss(PartitionId id, TopicPartition name, int leaderEpoch) throws IOException {
    PartitionCheckpoint known = checkpoints.of(id).orElse(PartitionCheckpoint.NONE);
    long end = Math.max(known.recoveryPoint(), loss(id).map(RecordLoss::logEndOffset).orElse(0L));
    kept.strayRepairs(id, Reason.REPLACED);
    PartitionDirectory partition = directory.claimPartition(id, name);
    directory.openKeyIndexes().discard(id);
    new LossAcceptance(disk, partition.path(), disposal.toStray(partition, Cut.ACCEPTED_LOSS))
        .run(known.logStartOffset(), end, leaderEpoch);
    settle(id);
    LOG.warn(
        "loss of records accepted: topic={} partition={} leaderEpoch={}",
        name.topic(),
        name.partition(),
        leaderEpoch);
  }

  Disposal disposal() {
    return disposal;
  }

  DataDirectory directory() {
    return directory;
  }

  Disk disk() {
    return disk;
  }

  /** The progress of the erasures in these partitions. */
  public NodeErasures erasures() {
    return erasures;
  }
}
