package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;
import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;
import static io.millrace.diagnosis.Sentences.sentence;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.StoreStatus.Upload;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.status.StoreStall;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The rules that find what is wrong with a node's object store, its uploads and the backup. */
public final class StoreProblems implements ProblemSource {
  private static final int SHOWN = 5;

  private final NodeId self;
  private final SettingValues settings;
  private final Supplier<StoreStatus> statuses;
  private final Function<ClusterImage, OptionalLong> foreignBackupMs;
  private final TimeSource time;

  public StoreProblems(
      NodeId self,
      SettingValues settings,
      Supplier<StoreStatus> statuses,
      Function<ClusterImage, OptionalLong> foreignBackupMs,
      TimeSource time) {
    this.self = self;
    this.settings = settings;
    this.statuses = statuses;
    this.foreignBackupMs = foreignBackupMs;
    this.time = time;
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    StoreStatus status = statuses.get();
    List<Problem> problems = new ArrayList<>();
    status.failure().ifPresent(failure -> problems.add(failing(failure, status)));
    Optional<Problem> wrongStore =
        status
            .backup()
            .filter(BackupStatus::isRefused)
            .map(backup -> refused(backup, status, image));
    status.uploads().stream()
        .filter(upload -> upload.stall() != StoreStall.NONE)
        .forEach(upload -> problems.add(stalled(upload, wrongStore, image)));
    if (!status.late().isEmpty()) {
      problems.add(late(status, image));
    }
    if (!status.damaged().isEmpty()) {
      problems.add(damaged(status.damaged()));
    }
    status.backup().ifPresent(backup -> addOfBackup(backup, status, image, problems));
    if (image.controller().equals(Optional.of(self))) {
      withoutBackup(status, image).ifPresent(problems::add);
      problems.addAll(UnusedLocalRetention.of(image, settings));
    }
    return problems;
  }

  private Problem failing(StoreStatus.Failure failure, StoreStatus status) {
    return problem(
            Kind.STORE_FAILS,
            status.uploads(),
            "Requests from node %s to the object store are failing.".formatted(self),
            failure.cause(),
            List.of(),
            "Fix the object store or the node's remote.storage settings. Requests are retried"
                + " until then. Writes and local reads continue, so the disks fill up.")
        .since(failure.sinceMs());
  }

  /**
   * @param wrongStore gives the cause and the advice, since no records should be given up for it
   */
  private Problem stalled(Upload upload, Optional<Problem> wrongStore, ClusterImage image) {
    String name = nameOf(upload.partition());
    String text;
    String todo;
    switch (upload.stall()) {
      case LEADING -> {
        text = "is offline: node %s must first read from the object store.";
        todo =
            "Fix the object store, or restore the object. To continue without this topic's"
                + " remote data, set remote.log.delete.on.disable=true and"
                + " remote.storage.enable=false.";
      }
      case UPLOADS -> {
        text = "is not uploaded: node %s cannot read the list of its objects.";
        todo =
            "Restore the object, and check that all nodes use the same object store."
                + " Alternatively, discard the records that exist only there: after 'millrace"
                + " topic delete-records' up to that offset, the rest is uploaded again.";
      }
      case HISTORY -> {
        text = "has lost records in the object store, as detected by node %s.";
        todo =
            "A leader that still has the records uploads them again. Otherwise restore the"
                + " object from the bucket's versions, its archive or a copy, or move leadership"
                + " to a replica that has the records. To discard them and all older records, run"
                + " 'millrace topic delete-records'.";
      }
      default -> {
        text = "keeps its segments on node %s, which cannot find its leader's uploads.";
        todo =
            "All nodes must use the same object store, not copies of it. If the object is lost,"
                + " restore it, or make this node the leader so that it uploads the object again.";
      }
    }
    if (image
        .topic(upload.partition().topic())
        .filter(topic -> TieredTopics.isBackupOnly(topic.settings()))
        .isPresent()) {
      todo = adviceForWholeLog(upload.stall());
    }
    return new Problem(
        upload.stall() == StoreStall.LEADING ? Kind.NO_LEADER : Kind.OBJECT_NEEDED,
        List.of("partition " + name, "topic " + upload.partition().topic(), "node " + self),
        Problem.SINCE_SEEN,
        "Partition %s %s".formatted(name, text.formatted(self)),
        wrongStore.map(Problem::cause).orElse(sentence(upload.problem())),
        List.of(),
        wrongStore.map(Problem::todo).orElse(todo),
        "",
        List.of(Resource.CLUSTER));
  }

  /** No record of a topic that keeps its whole log has to be given up for the store's sake. */
  private static String adviceForWholeLog(StoreStall stall) {
    return stall == StoreStall.LEADING
        ? "Fix the object store, or restore the object. Keep tiered storage enabled: the store may"
            + " have the only copy of these records."
        : "The leader has all records, and uploads them again. Check that it can write to the"
            + " object store, and that remote.log.copy.disable is not set.";
  }

  private Problem late(StoreStatus status, ClusterImage image) {
    List<Upload> late = status.late();
    Optional<String> failure =
        late.stream().map(Upload::problem).filter(problem -> !problem.isEmpty()).findFirst();
    String disk =
        status.diskFullInMs().stream()
            .mapToObj(ms -> ", and its disk will be full in about " + duration(ms))
            .collect(Collectors.joining());
    return problem(
        Kind.UPLOADS_LATE,
        late,
        "Node %s has not uploaded %s of %s for up to %s%s."
            .formatted(
                self,
                bytes(late.stream().mapToLong(Upload::lagBytes).sum()),
                count(late.size(), "partition"),
                duration(late.get(0).lagMs()),
                disk),
        image.tierOwner().isEmpty()
            ? "this cluster does not own the store, or only reads it"
            : failure.orElse(
                "no request has failed, so a transaction is open or uploads are slower than writes"),
        late.stream()
            .limit(SHOWN)
            .map(
                each ->
                    new Evidence(
                        nameOf(each.partition()),
                        bytes(each.lagBytes()) + ", " + duration(each.lagMs())))
            .toList(),
        "These records are not backed up, and stay on the disks of all replicas. Check the"
            + " object store, open transactions and "
            + RemoteSettings.COPY_MAX_BYTES_PER_SECOND
            + ".");
  }

  private Problem damaged(List<String> damaged) {
    return problem(
        Kind.OBJECTS_DAMAGED,
        List.of(),
        "Node %s cannot read remote data in %s.".formatted(self, count(damaged.size(), "place")),
        damaged.get(0),
        damaged.stream().skip(1).limit(SHOWN).map(each -> new Evidence("also", each)).toList(),
        "Restore the objects from the bucket's versions or a copy, or move consumers past them."
            + " Lifecycle rules must not delete or archive the current versions of objects.");
  }

  private void addOfBackup(
      BackupStatus backup, StoreStatus status, ClusterImage image, List<Problem> problems) {
    long ageMs = backup.ageMs(time.wallClockMs());
    if (backup.isRefused()) {
      problems.add(refused(backup, status, image));
    } else if (ageMs
        > RemoteSettings.lateAfterMs(settings) + settings.get(RemoteSettings.UPLOAD_INTERVAL_MS)) {
      problems.add(old(backup, ageMs));
    } else if (!backup.late().isEmpty()) {
      problems.add(incomplete(backup.late()));
    }
    if (!backup.isRefused() && !backup.sweepProblem().isEmpty()) {
      problems.add(
          problem(
              Kind.SWEEP_FAILS,
              List.of(),
              "Unused objects are not being deleted from the object store.",
              backup.sweepProblem(),
              List.of(),
              "No data is lost. Check that the credentials have permission to list, read and"
                  + " delete objects."));
    }
    if (!backup.unnamed().isEmpty()) {
      problems.add(unnamed(backup.unnamed()));
    }
  }

  private Problem refused(BackupStatus backup, StoreStatus status, ClusterImage image) {
    String text = "This cluster is not uploading segments or writing backups.";
    String todo =
        "Mount the store, or correct remote.storage.url; each cluster needs its own prefix. If"
            + " the store is permanently lost, start all nodes with an empty one, and run"
            + " 'millrace cluster claim-store'. With --force, that command reclaims a store that"
            + " this cluster has owned. To continue from the store's backup instead, run"
            + " 'millrace cluster restore' on empty nodes.";
    if (image.awaitsStoreTakeover()) {
      text = "The tiered topics of this recovered cluster are waiting for their object store.";
    } else if (image.tiers().owner().isBehind()) {
      text = "This cluster rejects writes to tiered topics, and writes no backups.";
      todo =
          "Start with the newest data directories if they exist. Otherwise stop all nodes, and"
              + " run 'millrace cluster recover --force' on one: it then adopts the store's newer"
              + " records. To continue without those, start all nodes with an empty store, and"
              + " run 'millrace cluster claim-store'.";
    }
    return problem(
        Kind.STORE_NOT_OWNED,
        status.uploads(),
        text,
        backup.problem(),
        List.of(new Evidence(RemoteSettings.STORAGE_URL.name(), RemoteSettings.urlOf(settings))),
        todo);
  }

  /** The reason why there is no backup, where a store or a tiered topic suggests that there is. */
  private Optional<Problem> withoutBackup(StoreStatus status, ClusterImage image) {
    TierOwner owner = image.tiers().owner();
    boolean hasUrl = !settings.get(RemoteSettings.STORAGE_URL).isEmpty();
    if (owner.isRestoring()) {
      return Optional.of(
          problem(
              Kind.RESTORE_UNFINISHED,
              status.uploads(),
              owner.isBehind() ? "This cluster rejects writes." : "This cluster writes no backups.",
              "its restore has not finished",
              List.of(new Evidence("backup", owner.restoredFrom())),
              "Wait for 'millrace cluster restore', or repeat the command if it has failed."));
    } else if (owner.isReadOnly()) {
      return noBackup(
          "it was restored with --read-only", "Use it only for reads or disaster recovery drills.");
    } else if (hasUrl && status.backup().isEmpty()) {
      OptionalLong foundMs = foreignBackupMs.apply(image);
      if (foundMs.isPresent()) {
        return Optional.of(
            problem(
                Kind.UNRESTORED_BACKUP,
                List.of(),
                "The object store has a backup of %s, which is not restored."
                    .formatted(Instant.ofEpochSecond(foundMs.getAsLong() / 1_000)),
                "another cluster has written it, or this one before it lost its disks",
                List.of(),
                "To continue from it, run 'millrace cluster restore' before any topic is created. For a new cluster, choose another remote.storage.url."));
      }
      return noBackup(
          "no topic is tiered, so nothing is written to the object store",
          "Set remote.storage.enable=true for the topics that a restore must bring back. If the store has the backup of a lost cluster, run 'millrace cluster restore' first.");
    } else if (!hasUrl
        && status.backup().isPresent()
        && !RemoteSettings.urlOf(settings).isEmpty()) {
      return noBackup(
          "its object store is inside the data directory, and would be lost with it",
          "Stop the node, copy %s to another disk or a bucket, and set remote.storage.url to that."
              .formatted(RemoteSettings.urlOf(settings)));
    }
    return Optional.empty();
  }

  private Optional<Problem> noBackup(String cause, String todo) {
    return Optional.of(
        problem(Kind.NO_BACKUP, List.of(), "This cluster has no backup.", cause, List.of(), todo));
  }

  private Problem old(BackupStatus backup, long ageMs) {
    return problem(
        Kind.BACKUP_OLD,
        List.of(),
        (backup.lastMs().isPresent()
                ? "The newest backup is %s old."
                : "No backup was written for at least %s.")
            .formatted(duration(ageMs)),
        backup.problem().isEmpty()
            ? "the next one is waiting for uploads or for the store"
            : backup.problem(),
        List.of(),
        "A restore now would lose all changes since then. The controller keeps retrying.");
  }

  private Problem incomplete(List<TopicPartition> late) {
    return problem(
        Kind.BACKUP_OLD,
        List.of(),
        "The newest backup is missing recent records of %s."
            .formatted(count(late.size(), "partition")),
        "they had no leader, or their uploads were lagging",
        late.stream().limit(SHOWN).map(each -> new Evidence("partition", nameOf(each))).toList(),
        "After a restore, applications may skip the work that wrote those records. Run 'millrace"
            + " why partition' for each of these partitions.");
  }

  private Problem unnamed(List<String> folders) {
    return problem(
        Kind.UNNAMED_FOLDERS,
        List.of(),
        "The object store has at least %s that no topic refers to."
            .formatted(count(folders.size(), "folder")),
        "their topics do not exist and are not known to be deleted, such as topics created"
            + " shortly before a restore or unknown to a recovered node",
        folders.stream().limit(SHOWN).map(folder -> new Evidence("folder", folder)).toList(),
        "They may be the only copy. While a backup contains their topic, 'millrace topic"
            + " restore' restores it. If you do not need them, delete them from the store: they"
            + " are never deleted automatically.");
  }

  /** A problem of this node, which also answers for the topics and partitions of these uploads. */
  private Problem problem(
      Kind kind,
      List<Upload> about,
      String text,
      String cause,
      List<Evidence> evidence,
      String todo) {
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + self));
    for (Upload upload : about) {
      subjects.add("topic " + upload.partition().topic());
      subjects.add("partition " + nameOf(upload.partition()));
    }
    return new Problem(
        kind,
        List.copyOf(subjects),
        Problem.SINCE_SEEN,
        text,
        sentence(cause),
        evidence,
        todo,
        "",
        List.of(Resource.CLUSTER));
  }

  private static String nameOf(TopicPartition partition) {
    return partition.topic() + " " + partition.partition();
  }
}
