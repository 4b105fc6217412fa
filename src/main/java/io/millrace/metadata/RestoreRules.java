package io.millrace.metadata;

import static io.millrace.metadata.TierRules.refused;

import io.millrace.metadata.MetadataRecord.PartitionsAdded;
import io.millrace.metadata.MetadataRecord.TierCommitted;
import io.millrace.metadata.MetadataRecord.TierFoldersChanged;
import io.millrace.metadata.MetadataRecord.TierOwnerChanged;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierChange.BeginRestore;
import io.millrace.model.control.TierChange.RestorePartitions;
import io.millrace.model.control.TierChange.RestoredPartition;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rules by which a backup's topics return; refusals are thrown. Every step may be repeated.
 *
 * <p>Invariant: no two partitions have the same folder.
 */
final class RestoreRules {
  private final RecordDraft draft;
  private final TopicRules topics;

  RestoreRules(RecordDraft draft, TopicRules topics) {
    this.draft = draft;
    this.topics = topics;
  }

  void change(TierChange change) {
    TierOwner now = draft.image().tiers().owner();
    if (change instanceof BeginRestore begin) {
      begin(now, begin);
    } else if (change instanceof RestorePartitions partitions) {
      restore(partitions);
    } else if (change instanceof TierChange.ReleaseFolders release) {
      if (!now.isRestoring() && draft.image().tierOwner().isEmpty()) {
        throw refused("this cluster is not being restored, and does not own the object store");
      }
      draft.add(new TierFoldersChanged(release.folders(), List.of()));
    } else if (now.isRestoring()) {
      draft.add(
          new TierOwnerChanged(
              new TierOwner(now.number(), now.restoredFrom(), false, now.claimedAs()), 0));
    }
  }

  private void begin(TierOwner now, BeginRestore begin) {
    TierOwner next =
        new TierOwner(begin.number(), begin.catalog(), true, draft.image().clusterId());
    if (!(now.isRestoring()
        && now.number() == next.number()
        && now.restoredFrom().equals(next.restoredFrom()))) {
      TierOwner.requireRestorable(draft.image());
      draft.add(new TierOwnerChanged(next.behind(), begin.leastProducerId()));
    }
  }

  private void restore(RestorePartitions wanted) {
    TopicImage topic = draft.image().topic(wanted.name()).orElse(null);
    int present = topic == null ? 0 : topic.partitions().size();
    if (topic != null && present > wanted.first() && isRestored(topic, wanted)) {
      return;
    } else if (present != wanted.first()) {
      throw new StreamException(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '%s' was created or changed during the restore; stop the clients, delete it, and repeat the restore"
              .formatted(wanted.name()));
    }
    requireFree(wanted);
    TopicId id = topic == null ? create(wanted) : extend(topic, wanted);
    for (int i = 0; i < wanted.partitions().size(); i++) {
      PartitionId partition = new PartitionId(id, wanted.first() + i);
      wanted
          .partitions()
          .get(i)
          .pointer()
          .ifPresent(pointer -> draft.add(new TierCommitted(partition, pointer)));
    }
  }

  /** A topic that a client has created has low epochs, and one of another restore other folders. */
  private boolean isRestored(TopicImage topic, RestorePartitions wanted) {
    for (int i = 0; i < wanted.partitions().size(); i++) {
      int number = wanted.first() + i;
      RestoredPartition partition = wanted.partitions().get(i);
      Optional<String> folder = partition.pointer().map(TierPointer::folder);
      if (!topic.hasPartition(number)
          || topic.partitions().get(number).leaderEpoch() < partition.leaderEpoch()
          || (folder.isPresent()
              && !folder.equals(
                  draft.image().tier(topic.partitionId(number)).map(TierPointer::folder)))) {
        return false;
      }
    }
    return true;
  }

  private void requireFree(RestorePartitions wanted) {
    TierImage tiers = draft.image().tiers();
    if (tiers.owner().isRestoring()) {
      return;
    }
    Set<String> folders =
        wanted.partitions().stream()
            .flatMap(each -> each.pointer().stream())
            .map(TierPointer::folder)
            .collect(Collectors.toSet());
    if (!tiers.releasedFolders().containsAll(folders)) {
      throw refused(
          "the records of the deleted topic have left the object store, or are restored already");
    }
    tiers
        .pointers()
        .forEach(
            (id, pointer) -> {
              if (folders.contains(pointer.folder())) {
                throw refused(
                    "these records are being restored as topic '%s'; repeat that restore, or delete that topic"
                        .formatted(draft.image().topic(id.topicId()).orElseThrow().name()));
              }
            });
  }

  /** The settings stay as they were: a refusal of them could not be mended. */
  private TopicId create(RestorePartitions wanted) {
    int factor = wanted.replicationFactor();
    int placed = Math.min(factor, Math.max(1, ReplicaPlacement.candidates(draft.image()).size()));
    TopicImage checked =
        new RecordDraft(draft.state())
            .add(
                topics.create(
                    draft.state(), wanted.name(), wanted.partitionCount(), placed, Map.of()));
    draft.add(
        new TopicCreated(
            checked.id(),
            checked.name(),
            withEpochs(checked.partitions(), wanted),
            TopicSettings.of(wanted.settings()).given(),
            checked.replicationGrows()));
    // A cluster adds the missing replicas as nodes join, and reports them until then.
    if (placed < factor && !draft.image().voters().isEmpty()) {
      draft.add(new TopicReplicationChanged(checked.id(), factor, false, false));
    }
    return checked.id();
  }

  private TopicId extend(TopicImage topic, RestorePartitions wanted) {
    int factor =
        Math.min(topic.replicationFactor(), ReplicaPlacement.candidates(draft.image()).size());
    if (factor == 0) {
      throw new StreamException(ErrorCode.LEADER_NOT_AVAILABLE);
    }
    List<PartitionImage> placed =
        topics
            .placement()
            .place(draft.image(), topic.partitions(), wanted.partitions().size(), factor);
    draft.add(new PartitionsAdded(topic.id(), withEpochs(placed, wanted)));
    return topic.id();
  }

  private List<PartitionImage> withEpochs(List<PartitionImage> placed, RestorePartitions wanted) {
    List<PartitionImage> partitions = new ArrayList<>();
    for (RestoredPartition restored : wanted.partitions()) {
      PartitionImage next = placed.get(partitions.size());
      partitions.add(
          new PartitionImage(
              next.partition(),
              next.leader(),
              Math.max(restored.leaderEpoch(), draft.image().deletedTopics().nextLeaderEpoch()),
              0,
              next.replicas(),
              next.inSyncReplicas()));
    }
    return partitions;
  }
}
