package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.TierCommitted;
import io.millrace.metadata.MetadataRecord.TierFoldersChanged;
import io.millrace.metadata.MetadataRecord.TierOwnerChanged;
import io.millrace.metadata.MetadataRecord.TopicSettingsChanged;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for pointers into the object store and for its owner. They are the only fencing of
 * uploads: a pointer moves only for the current leader epoch, and by one round at a time, unless it
 * catches up with the store after {@code cluster recover}.
 */
final class TierRules {
  private final NodeSettings settings;
  private final TopicRules topics;

  TierRules(NodeSettings settings, TopicRules topics) {
    this.settings = settings;
    this.topics = topics;
  }

  RuleResult<List<PartitionResult>> commit(MetadataState state, List<TierCommit> commits) {
    RecordDraft draft = new RecordDraft(state);
    List<PartitionResult> results = new ArrayList<>();
    for (TierCommit commit : commits) {
      PartitionId id = commit.partition();
      try {
        TierPointer next = decide(draft, commit);
        if (!draft.image().tier(id).equals(Optional.of(next))) {
          draft.add(new TierCommitted(id, next));
        }
        results.add(PartitionResult.done(id));
      } catch (StreamException e) {
        results.add(new PartitionResult(id, e.code(), String.valueOf(e.getMessage())));
      }
    }
    return new RuleResult.Grant<>(draft.granted().records(), next -> results);
  }

  private TierPointer decide(RecordDraft draft, TierCommit commit) {
    ClusterImage image = draft.image();
    PartitionId id = commit.partition();
    int epoch =
        image
            .partition(id)
            .orElseThrow(
                () ->
                    new StreamException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + id))
            .leaderEpoch();
    if (epoch != commit.leaderEpoch()) {
      throw new StreamException(
          ErrorCode.FENCED_LEADER_EPOCH,
          "the leader epoch is %s, not %s".formatted(epoch, commit.leaderEpoch()));
    }
    TopicImage topic = image.topic(id.topicId()).orElseThrow();
    TierPointer next = commit.next();
    TierPointer now = image.tier(id).orElse(null);
    if (next.equals(TierPointer.request(next.startOffset()))) {
      return now == null ? first(draft, topic, id.partition(), next.startOffset()) : now;
    } else if (now == null || !now.folder().equals(next.folder())) {
      throw outdated(next);
    } else if (next.round() == now.round() && next.manifest().equals(now.manifest())) {
      return now.startingAtLeast(next.startOffset());
    } else if (next.round() <= now.round()
        || (next.round() > now.round() + 1 && !image.awaitsStoreTakeover())) {
      throw outdated(next);
    }
    requireOwner(image);
    if (next.manifest().isEmpty()
        || (next.endOffset() < now.endOffset()
            && !TieredTopics.isCompacted(settings.ofTopic(topic)))) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "%s cannot follow %s: a round needs a manifest, and the end must not fall"
              .formatted(next, now));
    }
    return next.startingAtLeast(now.startOffset());
  }

  private TierPointer first(RecordDraft draft, TopicImage topic, int partition, long startOffset) {
    SettingValues inForce = settings.ofTopic(topic);
    if (!inForce.get(TopicSettings.REMOTE_STORAGE_ENABLE)) {
      throw refused("topic '" + topic.name() + "' is not tiered");
    }
    int owner = requireOwner(draft.image());
    Map<String, String> pinned = TierSettingRules.pinned(topic.settings(), inForce);
    if (!pinned.isEmpty()) {
      draft.add(new TopicSettingsChanged(topic.id(), pinned));
    }
    String folder =
        "%s%s-%s-%s-%s-%s"
            .formatted(
                TierPointer.FOLDERS,
                owner,
                draft.state().index() + 1,
                TierPointer.inFolder(topic.name()),
                partition,
                topic.id());
    return new TierPointer(folder, 0, "", startOffset, startOffset, -1, 0);
  }

  private static int requireOwner(ClusterImage image) {
    return image
        .tierOwner()
        .orElseThrow(() -> refused("this cluster does not own the object store"));
  }

  RuleResult<Integer> change(MetadataState state, TierChange change) {
    if (!state.isInitialized()) {
      return BrokerRules.notInitialized();
    }
    RecordDraft draft = new RecordDraft(state);
    try {
      switch (change) {
        case TierChange.SetOwner set -> setOwner(draft, set.number());
        case TierChange.Suspend _ -> suspend(draft);
        case TierChange.BeginBackup begin -> beginBackup(draft, begin.index());
        case TierChange.ForgetFolders forget -> forget(draft, forget.folders());
        default -> new RestoreRules(draft, topics).change(change);
      }
    } catch (StreamException e) {
      return new RuleResult.Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    return draft.granted();
  }

  private static void setOwner(RecordDraft draft, int number) {
    TierOwner now = draft.image().tiers().owner();
    String clusterId = draft.image().clusterId();
    if (number >= 0 && number == now.number()) {
      changeOwner(draft, now.with(false, now.backupIndex()));
    } else if (number > now.number() && !now.isReadOnly() && !now.isRestoring()) {
      changeOwner(draft, new TierOwner(number, now.restoredFrom(), now.isRestoring(), clusterId));
    } else {
      throw refused(
          "this cluster cannot become owner %s of the object store: it %s"
              .formatted(number, now.isReadOnly() ? "only reads it" : "is owner " + now.number()));
    }
  }

  private static void suspend(RecordDraft draft) {
    TierOwner now = draft.image().tiers().owner();
    changeOwner(draft, now.with(now.number() != TierOwner.NO_NUMBER, now.backupIndex()));
  }

  static RuleResult<Integer> awaitStore(MetadataState state) {
    RecordDraft draft = new RecordDraft(state);
    suspend(draft);
    TierOwner now = draft.image().tiers().owner();
    if (now.isSuspended()) {
      changeOwner(draft, now.behind());
    }
    return draft.granted();
  }

  private static void beginBackup(RecordDraft draft, long index) {
    requireOwner(draft.image());
    TierOwner now = draft.image().tiers().owner();
    if (index <= now.backupIndex() || index > draft.state().index()) {
      throw refused("catalog %s cannot follow catalog %s".formatted(index, now.backupIndex()));
    }
    changeOwner(draft, now.with(false, index));
  }

  private static void changeOwner(RecordDraft draft, TierOwner next) {
    if (!next.equals(draft.image().tiers().owner())) {
      draft.add(new TierOwnerChanged(next, 0));
    }
  }

  private static void forget(RecordDraft draft, List<String> folders) {
    List<String> known =
        folders.stream().filter(draft.image().tiers().releasedFolders()::contains).toList();
    if (!known.isEmpty()) {
      draft.add(new TierFoldersChanged(List.of(), known));
    }
  }

  private static StreamException outdated(TierPointer next) {
    return new StreamException(
        ErrorCode.INVALID_UPDATE_VERSION, next + " does not follow the partition's pointer");
  }

  static StreamException refused(String sentence) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, sentence);
  }
}
