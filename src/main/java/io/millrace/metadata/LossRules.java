package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rules for an operator who lets partitions continue without records that they have lost. */
final class LossRules {
  private final ClusterImage image;
  private final TopicImage topic;
  private final RecoveryRules recovery;
  private final LeaderElection election;
  private final boolean isEachNamed;
  private final PartitionChanges changes = new PartitionChanges();

  private LossRules(
      ClusterImage image, TopicImage topic, RecoveryRules recovery, boolean isEachNamed) {
    this.image = image;
    this.topic = topic;
    this.recovery = recovery;
    this.election = new LeaderElection(image.brokers());
    this.isEachNamed = isEachNamed;
  }

  /**
   * Elects the replicas with the most records. Without named partitions, those are left as they are
   * that only wait for a node, and those that are served have no result.
   */
  static RuleResult<List<PartitionResult>> accept(
      ClusterImage image,
      ControllerCommand.AcceptLoss command,
      RecoveryRules recovery,
      Predicate<PartitionId> isOpen) {
    TopicImage topic = image.topic(command.name()).orElse(null);
    if (topic == null) {
      return new RuleResult.Deny<>(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic '" + command.name() + "'");
    }
    for (int partition : command.partitions()) {
      if (!topic.hasPartition(partition)) {
        return new RuleResult.Deny<>(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            "topic '%s' has no partition %s, only 0 to %s"
                .formatted(topic.name(), partition, topic.partitions().size() - 1));
      }
    }
    boolean isEachNamed = !command.partitions().isEmpty();
    Stream<Integer> numbers =
        isEachNamed
            ? command.partitions().stream().distinct()
            : topic.partitions().stream().map(PartitionImage::partition);
    List<PartitionId> ids = numbers.map(topic::partitionId).filter(isOpen).toList();
    return recovery
        .<List<PartitionResult>>ask(image, ids)
        .orElseGet(
            () -> new LossRules(image, topic, recovery, isEachNamed).decide(ids, command.dryRun()));
  }

  /**
   * Drops the reports on served partitions, whose logs move on. Call this after the last part, so
   * that no part waits for them again.
   */
  static void endRounds(
      ClusterImage image, ControllerCommand.AcceptLoss command, RecoveryRules recovery) {
    TopicImage topic = image.topic(command.name()).orElseThrow();
    Set<Integer> named = Set.copyOf(command.partitions());
    for (PartitionImage partition : topic.partitions()) {
      if (partition.leader().isPresent()
          && (named.isEmpty() || named.contains(partition.partition()))) {
        recovery.endRound(topic.partitionId(partition.partition()));
      }
    }
  }

  private RuleResult<List<PartitionResult>> decide(List<PartitionId> ids, boolean dryRun) {
    List<PartitionResult> results =
        ids.stream()
            .map(this::decide)
            .filter(result -> isEachNamed || result.error() != ErrorCode.ELECTION_NOT_NEEDED)
            .toList();
    List<MetadataRecord> records = new ArrayList<>(changes.records());
    if (results.stream().anyMatch(result -> result.error() == ErrorCode.NONE)) {
      copyingMirror().ifPresent(mirror -> records.add(0, stop(mirror)));
    }
    return new RuleResult.Grant<>(dryRun ? List.of() : records, next -> results);
  }

  private Optional<MirrorImage> copyingMirror() {
    return topic.readOnlyMirror().filter(mirror -> mirror.state() != MirrorState.FAILING_OVER);
  }

  /** A mirror with a hole must not be promoted as if nothing were missing. */
  private MetadataRecord stop(MirrorImage mirror) {
    return new MetadataRecord.MirrorChanged(
        topic.id(),
        mirror.in(
            MirrorState.STOPPED,
            "a loss was accepted here, of records that the source may still have"));
  }

  private PartitionResult decide(PartitionId id) {
    PartitionImage partition = topic.partitions().get(id.partition());
    Map<NodeId, ReplicaPosition> positions = recovery.known(image, id);
    if (partition.leader().isPresent() && !isStuck(partition, positions)) {
      return notNeeded(id, partition.leader().get());
    }
    PartitionDraft draft = recovery.draftForElection(image, topic, partition);
    draft.endLeadership();
    ReplicaComparison comparison = new ReplicaComparison(draft, election, positions);
    comparison.elect();
    if (draft.leader().isPresent() && partition.leader().isEmpty()) {
      changes.add(topic, partition, draft.finished());
      return notNeeded(id, draft.leader().get());
    }
    List<NodeId> away =
        comparison.complete().isEmpty() ? comparison.awaited() : comparison.complete();
    if (draft.leader().isEmpty() && !away.isEmpty() && !isEachNamed) {
      return new PartitionResult(
          id,
          ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
          "It waits for nodes %s, which may have all records. Start them, or name the partition to give their records up."
              .formatted(away));
    }
    if (draft.leader().isEmpty()) {
      comparison.electUncleanly();
    }
    if (draft.leader().isEmpty()) {
      return new PartitionResult(
          id,
          ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
          "All its replicas are offline. Start one of the nodes %s, with an empty disk if need be."
              .formatted(partition.replicas()));
    }
    changes.add(topic, partition, draft.finished());
    return new PartitionResult(
        id, ErrorCode.NONE, comparison.describeLoss(draft.leader().get()) + consequence());
  }

  /** Whether the leader has lost records, and no other replica can take over. */
  private boolean isStuck(PartitionImage partition, Map<NodeId, ReplicaPosition> positions) {
    NodeId leader = partition.leader().orElseThrow();
    return Optional.ofNullable(positions.get(leader)).flatMap(ReplicaPosition::loss).isPresent()
        && partition.replicas().stream()
            .filter(node -> partition.mayLead(node) && election.isActive(node))
            .allMatch(leader::equals);
  }

  private static PartitionResult notNeeded(PartitionId id, NodeId leader) {
    return new PartitionResult(
        id,
        ErrorCode.ELECTION_NOT_NEEDED,
        "Node %s leads, and no loss is known.".formatted(leader));
  }

  private String consequence() {
    if (copyingMirror().isPresent()) {
      return " The mirror stops: delete the topic to copy it again, or fail it over.";
    }
    if (image.tiers().hasPointers(topic)) {
      return TieredTopics.isBackupOnly(topic.settings())
          ? " The topic reads nothing from the object store; 'millrace topic restore' with --before and --as copies it from a backup."
          : " Unless the topic is compacted, uploaded records are still read from the object store.";
    }
    return topic.name().equals(InternalTopics.TRANSACTIONS)
        ? " Transactions whose outcome is among the lost records may be aborted in part, or stay open."
        : "";
  }
}
