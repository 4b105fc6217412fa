package io.millrace.metadata;

import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits.Boundary;
import io.millrace.model.image.TopicSplits.Split;
import java.util.List;
import java.util.Optional;

/**
 * The rules for the two steps of a split. The first fences writers, so it checks all that could
 * refuse the second. A split is never cancelled: a writer relies on a refused batch staying
 * refused.
 */
final class SplitRules {
  private final NodeSettings settings;
  private final TopicRules topics;

  SplitRules(NodeSettings settings, TopicRules topics) {
    this.settings = settings;
    this.topics = topics;
  }

  /** The partitions that a split would add; no records if it has begun already. */
  RuleResult<TopicImage> plan(ClusterImage image, TopicName name, int parents) {
    StreamException unsupported = image.refusal(Feature.SPLITS, "split a topic").orElse(null);
    TopicImage topic = image.topic(name).orElse(null);
    if (unsupported != null) {
      return new Deny<>(unsupported.code(), String.valueOf(unsupported.getMessage()));
    } else if (topic == null) {
      return TopicRules.unknown(name);
    } else if (topic.splits().all().stream().anyMatch(split -> split.parents() == parents)) {
      return new Grant<>(List.of(), state -> topic);
    } else if (topic.partitions().size() != parents) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          "topic '%s' has %s partitions, not %s"
              .formatted(name, topic.partitions().size(), parents));
    }
    SettingValues values = settings.ofTopic(topic);
    Optional<String> obstacle = obstacle(topic, values);
    if (obstacle.isPresent()) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION,
          "topic '%s' cannot be split: %s".formatted(name, obstacle.get()));
    }
    for (PartitionImage partition : topic.partitions()) {
      if (partition.leader().isEmpty()
          || partition.inSyncReplicas().size()
              < TopicSettings.minInSyncReplicas(values, partition.settledReplicas())) {
        return new Deny<>(
            ErrorCode.POLICY_VIOLATION,
            "partition %s of '%s' lacks a leader or in-sync replicas, and a split would pause all writers until it has them; see 'millrace why'"
                .formatted(partition.partition(), name));
      }
    }
    RuleResult<TopicImage> added = topics.addPartitions(image, name, 2 * parents);
    if (added instanceof Deny<TopicImage> denied
        && denied.code() == ErrorCode.INVALID_REPLICATION_FACTOR) {
      return new Deny<>(
          denied.code(),
          "topic '%s' cannot be split now: the replicas of its new partitions need %s nodes, and only %s are available; see 'millrace cluster nodes'"
              .formatted(
                  name,
                  topic.partitions().get(0).targetReplicas().size(),
                  ReplicaPlacement.candidates(image).size()));
    }
    return added;
  }

  /** The promise of a topic that a split would break, with the alternative. */
  static Optional<String> obstacle(TopicImage topic, SettingValues values) {
    String copy = ". Create a topic with more partitions, and copy the records to it";
    if (topic.isInternal() || StateTopics.holdsState(topic.name(), values)) {
      return Optional.of("it holds the server's own state");
    } else if (topic.readOnlyMirror().isPresent()) {
      return Optional.of("a mirror has the partitions of its source. Promote it first");
    } else if (values.get(TopicSettings.PRESENCE_ENABLE)) {
      return Optional.of(
          "each room of a presence topic stays in its partition. Create a topic with more partitions");
    } else if (values.get(TopicSettings.KEY_INDEX_ENABLE)) {
      return Optional.of("with key.index.enable, each key stays in its partition" + copy);
    } else if (values.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT)) {
      return Optional.of("compaction would keep the old value of each key that moves" + copy);
    } else if (values.get(TopicSettings.MESSAGE_ID_WINDOW_MS) > 0) {
      return Optional.of(
          "a new partition would store the retry of a message id again. Stop the writers that use ids, and set message.id.window.ms=0 for the split");
    }
    return Optional.empty();
  }

  /** The first step, for a topic as its {@link #plan} would leave it. */
  static RuleResult<TopicImage> begin(TopicImage planned, int parents) {
    return new Grant<>(
        List.of(new MetadataRecord.TopicSplit(planned.id(), new Split(parents, List.of(), 0))),
        state -> planned);
  }

  /** The second step. If brokers have failed meanwhile, the children begin with fewer replicas. */
  RuleResult<Integer> finish(ClusterImage image, TopicId id, List<Boundary> boundaries) {
    TopicImage topic = image.topic(id).orElse(null);
    int parents = boundaries.size();
    if (topic == null || !topic.splits().isInProgress() || topic.partitions().size() != parents) {
      return new Grant<>(List.of(), state -> 0);
    }
    int replicas =
        Math.min(
            topic.partitions().get(0).targetReplicas().size(),
            ReplicaPlacement.candidates(image).size());
    if (replicas == 0) {
      return new Deny<>(ErrorCode.LEADER_NOT_AVAILABLE, "no broker can take the new partitions");
    }
    return new Grant<>(
        List.of(
            new MetadataRecord.PartitionsAdded(
                id, topics.placement().place(image, topic.partitions(), parents, replicas)),
            new MetadataRecord.TopicSplit(id, new Split(parents, boundaries, image.version() + 1))),
        state -> parents);
  }

  /** A split from a backup, whose image versions mean nothing in this cluster. */
  static RuleResult<Integer> restore(ClusterImage image, TopicId id, List<Boundary> boundaries) {
    TopicImage topic = image.topic(id).orElse(null);
    int parents = boundaries.size();
    if (topic != null
        && topic.splits().all().stream().anyMatch(each -> each.parents() == parents)) {
      return new Grant<>(List.of(), state -> 0);
    } else if (topic == null
        || parents == 0
        || topic.partitions().size() < 2 * parents
        || topic.splits().outdating(parents).isPresent()) {
      return new Deny<>(
          ErrorCode.POLICY_VIOLATION,
          "a topic was deleted or split during its restore; delete it, and repeat the restore");
    }
    return new Grant<>(
        List.of(new MetadataRecord.TopicSplit(id, new Split(parents, boundaries, 0))),
        state -> parents);
  }

  static RuleResult<TopicImage> inProgress(TopicName name) {
    return new Deny<>(
        ErrorCode.POLICY_VIOLATION,
        "topic '%s' is being split; retry once that is finished".formatted(name));
  }
}
