package io.millrace.metadata;

import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits.Boundary;
import io.millrace.model.image.TopicSplits.Split;
import io.millrace.model.system.ShellCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    TopicImage topic = image.topic(name).orElse(null);
    if (topic == null) {
      return TopicRules.unknown(name);
    } else if (topic.splits().all().stream().anyMatch(split -> split.parents() == parents)) {
      return new Grant<>(List.of(), state -> topic);
    } else if (topic.partitions().size() != parents) {
      return new Deny<>(
          ErrorCode.INVALID_PARTITIONS,
          "topic '%s' has %s partitions, not %s. To double those: %s"
              .formatted(
                  name,
                  topic.partitions().size(),
                  parents,
                  command("topic split --from " + topic.partitions().size(), name)));
    }
    SettingValues values = settings.ofTopic(topic);
    Optional<SplitObstacle> obstacle = SplitObstacle.of(topic, values);
    if (obstacle.isPresent()) {
      return new Deny<>(ErrorCode.POLICY_VIOLATION, obstacle.get().refusal(topic));
    }
    for (PartitionImage partition : topic.partitions()) {
      if (partition.leader().isEmpty()
          || partition.inSyncReplicas().size()
              < TopicSettings.minInSyncReplicas(values, partition.settledReplicas())) {
        return new Deny<>(
            ErrorCode.POLICY_VIOLATION,
            "partition %s of '%s' lacks a leader or in-sync replicas, and a split would pause all writers until it has them. Repair it first: %s"
                .formatted(partition.partition(), name, command("why topic", name)));
      }
    }
    RuleResult<TopicImage> added = topics.addPartitions(image, name, 2 * parents);
    return added instanceof Deny<TopicImage> denied
        ? new Deny<>(denied.code(), explain(denied, image, topic))
        : added;
  }

  /** The reason why the partitions cannot be added, with the command that removes it. */
  private String explain(Deny<TopicImage> denied, ClusterImage image, TopicImage topic) {
    int parents = topic.partitions().size();
    int nodes = ReplicaPlacement.candidates(image).size();
    if (denied.code() == ErrorCode.INVALID_REPLICATION_FACTOR) {
      return "topic '%s' cannot be split now: the replicas of its new partitions need %s nodes, and only %s are available. Start those that 'millrace cluster nodes' shows as down, or keep fewer replicas: %s"
          .formatted(
              topic.name(),
              topic.partitions().get(0).targetReplicas().size(),
              nodes,
              command("topic alter --replication-factor " + nodes, topic.name()));
    }
    String raised =
        Stream.of(
                Map.entry(ServerSettings.MAX_PARTITIONS_PER_TOPIC, 2 * parents),
                Map.entry(ServerSettings.MAX_PARTITIONS, image.partitionCount() + parents))
            .filter(needed -> needed.getValue() > settings.get(needed.getKey()))
            .map(needed -> " " + needed.getKey().name() + "=" + needed.getValue())
            .collect(Collectors.joining());
    return denied.sentence()
        + (raised.isEmpty() ? "" : ". To raise the limit: 'millrace config set" + raised + "'");
  }

  private static String command(String words, TopicName topic) {
    return "'" + ShellCommand.of("millrace " + words, topic.value()) + "'";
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
