package io.millrace.verticle.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.tier.FolderCopy;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.backup.OwnedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The restore of a topic as the last backup before some time has it. It copies the objects, so the
 * topic may still exist, and another time can be tried afterwards. The new folders count as
 * released until the last step, so that an abandoned copy is swept.
 *
 * <p>Threading: the restore's thread.
 */
final class EarlierTopicRestore {
  /** The retention of the backup may be the very one that has deleted the records. */
  private static final Map<String, String> UNLIMITED =
      Map.of(TopicSettings.RETENTION_MS.name(), "-1", TopicSettings.RETENTION_BYTES.name(), "-1");

  /** The source of the catalogs' contents. */
  interface CatalogReader {
    Catalog read(Catalog.Id id) throws IOException;
  }

  private final Restore restore;
  private final BlockingCalls calls;
  private final NodeCalls nodes;
  private final ObjectStore store;
  private final Path scratch;

  EarlierTopicRestore(
      Restore restore, BlockingCalls calls, NodeCalls nodes, ObjectStore store, Path scratch) {
    this.restore = restore;
    this.calls = calls;
    this.nodes = nodes;
    this.store = new OwnedStore(store, () -> calls.image().tiers().owner());
    this.scratch = scratch;
  }

  /**
   * @param name of no topic, or of one whose restore is unfinished
   */
  RestoreReport run(TopicName source, TopicName name, long beforeMs) throws IOException {
    ClusterImage image = calls.image();
    List<Catalog.Id> ids = image.tiers().owner().isUnclaimed() ? List.of() : Catalogs.list(store);
    Catalog chosen = choose(ids, id -> Catalogs.read(store, id), source, beforeMs);
    TopicImage old = chosen.image().topic(source).orElseThrow();
    String prefix = folderPrefix(calls.image(), name, chosen.id().name() + old.id() + name);
    TierImage tiers = chosen.image().tiers();
    List<FolderCopy> copies = new ArrayList<>();
    for (int number = 0; number < old.partitions().size(); number++) {
      PartitionId id = old.partitionId(number);
      Optional<TierPointer> pointer = Restore.uploaded(chosen, id);
      if (pointer.isPresent()) {
        FolderCopy copy = new FolderCopy(store, pointer.get(), prefix + number, scratch);
        copies.add(copy);
        tiers = tiers.with(id, copy.pointer());
      }
    }
    Catalog catalog = chosen.withTiers(tiers);
    List<List<String>> folders = Restore.inParts(Restore.folders(catalog, old));
    if (image.topic(name).isEmpty()) {
      folders.forEach(part -> calls.change(new TierChange.ReleaseFolders(part)));
      copy(copies, ids.get(0));
    }
    new BackupErasures(restore, calls.image(), store, chosen, old)
        .survey(nodes)
        .restoreAs(name, catalog, old.settings().with(UNLIMITED));
    restore.warn("topics that keep their records until you set a retention", name);

    restore.warnOfLateUploads(catalog);
    // The groups of a topic that exists go on reading that one.
    if (image.topic(old.id()).isEmpty()) {
      restore.positions(catalog);
    }
    folders.forEach(part -> calls.change(new TierChange.ForgetFolders(part)));
    return restore.report(catalog, 0);
  }

  /** The last backup with records of the last topic that had the name before this time. */
  static Catalog choose(
      List<Catalog.Id> newestFirst, CatalogReader catalogs, TopicName source, long beforeMs)
      throws IOException {
    TopicImage meant = null;
    for (Catalog.Id id : newestFirst) {
      if (id.timeMs() < beforeMs) {
        Catalog catalog = catalogs.read(id);
        TopicImage topic = catalog.image().topic(source).orElse(null);
        if (topic == null) {
          continue;
        } else if (meant != null && !meant.id().equals(topic.id())) {
          throw new StreamException(
              ErrorCode.NOT_FOUND,
              "no backup from before %s has records of the topic that was then named '%s'; --before %s chooses an earlier topic of that name"
                  .formatted(
                      Instant.ofEpochMilli(beforeMs),
                      source,
                      Instant.ofEpochMilli(id.timeMs() + 1)));
        } else if (Restore.hasRecords(catalog, topic)) {
          return catalog;
        }
        meant = topic;
      }
    }
    throw new StreamException(
        ErrorCode.NOT_FOUND,
        "no backup from before %s has records of topic '%s'; %s"
            .formatted(
                Instant.ofEpochMilli(beforeMs),
                source,
                newestFirst.isEmpty()
                    ? "this cluster has no backups"
                    : "the oldest backup is of "
                        + Instant.ofEpochMilli(newestFirst.get(newestFirst.size() - 1).timeMs())));
  }

  /**
   * The name of the new folders, up to the partition's number.
   *
   * @param request the same for a repetition, which finds the folders of its topic by that
   */
  private static String folderPrefix(ClusterImage image, TopicName name, String request) {
    String mark = "-copy-" + UUID.nameUUIDFromBytes(request.getBytes(UTF_8)) + "-";
    int owner =
        image
            .tierOwner()
            .orElseThrow(
                () ->
                    new StreamException(
                        ErrorCode.POLICY_VIOLATION,
                        "restoring from an earlier backup copies objects, and this cluster does not own the object store"));
    TopicImage begun = image.topic(name).orElse(null);
    if (begun == null) {
      return TierPointer.FOLDERS + owner + "-" + (image.version() + 1) + mark;
    }
    return begun.partitions().stream()
        .flatMap(each -> image.tier(begun.partitionId(each.partition())).stream())
        .map(TierPointer::folder)
        .filter(folder -> folder.contains(mark))
        .map(folder -> folder.substring(0, folder.lastIndexOf('-') + 1))
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "topic '%s' is being restored from another backup; repeat that restore, or delete the topic"
                        .formatted(name)));
  }

  /**
   * @param older a catalog from before the new folders, which a sweep deletes before it touches
   *     them
   */
  private void copy(List<FolderCopy> copies, Catalog.Id older) throws IOException {
    for (FolderCopy copy : copies) {
      copy.run();
    }
    if (!Catalogs.list(store).contains(older)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the backup has expired while its objects were copied; raise "
              + RemoteSettings.BACKUP_RETENTION_MS);
    }
  }
}
