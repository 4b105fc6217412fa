package io.millrace.verticle.restore;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.backup.OwnedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The restore of a deleted topic, or of one that {@code cluster recover} has lost, from the newest
 * catalog that has it. Its folders count as released until the last step, by which a repetition
 * knows that there is still work.
 *
 * <p>Threading: the restore's thread.
 */
final class TopicRestore {
  private final Restore restore;
  private final BlockingCalls calls;
  private final NodeCalls nodes;
  private final ObjectStore store;
  private final Path scratch;

  TopicRestore(
      Restore restore,
      BlockingCalls calls,
      NodeCalls nodes,
      ObjectStore store,
      SettingValues settings) {
    this.restore = restore;
    this.calls = calls;
    this.nodes = nodes;
    this.store = store;
    this.scratch = Path.of(settings.get(ServerSettings.DATA_DIR));
  }

  /**
   * @param beforeMs chooses an earlier backup, also of a topic that exists
   * @throws StreamException NOT_FOUND, before anything is changed, if no backup has the topic
   */
  RestoreReport run(TopicName deleted, TopicName name, OptionalLong beforeMs) throws IOException {
    ClusterImage image = calls.image();
    Set<String> released = image.tiers().releasedFolders();
    Optional<TopicImage> begun = image.topic(name);
    if (name.isInternal() || name.equals(InternalTopics.SCHEMAS)) {
      throw new StreamException(
          ErrorCode.INVALID_TOPIC, "'" + name + "' is the name of an internal topic");
    } else if (image.tiers().owner().isRestoring()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the restore of this cluster is unfinished; repeat 'cluster restore' first");
    } else if (begun.isPresent() && !isUnfinished(image, begun.get())) {
      throw new StreamException(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '%s' exists; restore under another name, with --as".formatted(name));
    } else if (beforeMs.isPresent()) {
      return new EarlierTopicRestore(restore, calls, nodes, store, scratch)
          .run(deleted, name, beforeMs.getAsLong());
    }
    int owner = image.tierOwner().orElse(0);
    Set<String> used =
        image.tiers().pointers().values().stream()
            .map(TierPointer::folder)
            .collect(Collectors.toSet());
    List<Catalog.Id> ids = released.isEmpty() && owner <= 1 ? List.of() : Catalogs.list(store);
    for (Catalog.Id id : ids) {
      Catalog whole = Catalogs.read(store, id);
      TopicImage old = whole.image().topic(deleted).orElse(null);
      if (old == null || begun.map(TopicImage::id).equals(Optional.of(old.id()))) {
        continue;
      }
      Catalog catalog =
          withOnly(
              whole,
              old,
              folder ->
                  released.contains(folder) || (id.owner() < owner && !used.contains(folder)));
      List<String> folders = Restore.folders(catalog, old);
      if (!folders.isEmpty()) {
        Restore.inParts(folders.stream().filter(folder -> !released.contains(folder)).toList())
            .forEach(part -> calls.change(new TierChange.ReleaseFolders(part)));
        ObjectStore owned = new OwnedStore(store, () -> calls.image().tiers().owner());
        new BackupErasures(restore, image, owned, catalog, old)
            .survey(nodes)
            .restoreAs(name, catalog, old.settings());
        if (folders.size() < Restore.folders(whole, old).size()) {
          restore.warn("topics with empty partitions, whose records another topic has", name);
        }
        if (!Restore.hasRecords(catalog, old)) {
          restore.warn(
              "topics that are empty, as in their last backup; --before TIME chooses an earlier one",
              name);
        }
        restore.positions(catalog);
        Restore.inParts(folders).forEach(part -> calls.change(new TierChange.ForgetFolders(part)));
        return restore.report(catalog, 0);
      }
    }
    throw new StreamException(
        ErrorCode.NOT_FOUND,
        "no backup has records of a deleted topic '%s'; backups have those of topics with %s=true, for %s. For records that were deleted from a topic, add --before TIME"
            .formatted(
                deleted, TopicSettings.REMOTE_STORAGE_ENABLE, RemoteSettings.BACKUP_RETENTION_MS));
  }

  /** A copy in which the topic's other partitions have no upload. */
  private static Catalog withOnly(Catalog catalog, TopicImage topic, Predicate<String> isFree) {
    TierImage tiers = catalog.image().tiers();
    for (int number = 0; number < topic.partitions().size(); number++) {
      PartitionId id = topic.partitionId(number);
      if (Restore.uploaded(catalog, id)
          .map(TierPointer::folder)
          .filter(isFree.negate())
          .isPresent()) {
        tiers = tiers.with(id, TierPointer.request(0));
      }
    }
    return catalog.withTiers(tiers);
  }

  private static boolean isUnfinished(ClusterImage image, TopicImage topic) {
    return topic.partitions().stream()
        .flatMap(each -> image.tier(topic.partitionId(each.partition())).stream())
        .anyMatch(pointer -> image.tiers().releasedFolders().contains(pointer.folder()));
  }
}
