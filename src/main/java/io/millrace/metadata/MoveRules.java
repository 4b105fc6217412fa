package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The rules that begin and complete moves of replicas, and the records that they write. */
final class MoveRules {
  private MoveRules() {}

  /** The periodic moves; the result is the number of partitions that change. */
  static Grant<Integer> maintain(ClusterImage image, MoveSchedule schedule) {
    LeaderElection election = new LeaderElection(image.brokers());
    // An election or a setting can complete a move without a change of the in-sync replicas.
    PartitionChanges completed =
        PartitionChanges.nextPart(
            image,
            PartitionImage::isMoving,
            (topic, draft) -> Reassignment.completeIfDone(draft, election));
    return completed.count() > 0
        ? new Grant<>(completed.records(), done -> completed.count())
        : begin(image, ReplicationFactorRules.fit(image), schedule.next(image));
  }

  /** Completes the moves that waited for these replicas; reports of other epochs are ignored. */
  static Grant<Integer> confirm(ClusterImage image, NodeId node, List<VerifiedReplica> replicas) {
    LeaderElection election = new LeaderElection(image.brokers());
    PartitionChanges changes = new PartitionChanges();
    for (VerifiedReplica replica : replicas.stream().distinct().toList()) {
      if (changes.exceedPart()) {
        break;
      }
      PartitionImage partition = image.partition(replica.partition()).orElse(null);
      if (partition != null
          && partition.partitionEpoch() == replica.partitionEpoch()
          && partition.awaitsVerificationBy(node)) {
        TopicImage topic = image.topic(replica.partition().topicId()).orElseThrow();
        PartitionDraft draft = new PartitionDraft(image, topic, partition);
        Reassignment.completeVerified(draft, election);
        changes.add(topic, partition, draft.finished());
      }
    }
    return new Grant<>(changes.records(), done -> changes.count());
  }

  /** The moves that an operator asks for, which include the topics that were placed by hand. */
  static Grant<Integer> rebalance(
      ClusterImage image, Function<ClusterImage, List<Balancer.Move>> plan) {
    List<MetadataRecord> records =
        image.topics().stream()
            .filter(TopicImage::placedByHand)
            .<MetadataRecord>map(
                topic ->
                    new TopicReplicationChanged(
                        topic.id(), topic.replicationFactor(), topic.replicationGrows(), false))
            .toList();
    ClusterImage freed = withoutManualPlacement(image);
    return begin(freed, records, plan.apply(freed));
  }

  static ClusterImage withoutManualPlacement(ClusterImage image) {
    ClusterImage freed = image;
    for (TopicImage topic : image.topics()) {
      if (topic.placedByHand()) {
        freed = freed.withTopic(placed(topic, topic.partitions(), false));
      }
    }
    return freed;
  }

  static TopicImage placed(TopicImage topic, List<PartitionImage> partitions, boolean byHand) {
    return new TopicImage(
        topic.id(),
        topic.name(),
        partitions,
        topic.settings(),
        topic.replicationGrows(),
        topic.replicationFactor(),
        byHand,
        topic.mirror(),
        topic.createdVersion(),
        topic.splits());
  }

  private static Grant<Integer> begin(
      ClusterImage image, List<MetadataRecord> first, List<Balancer.Move> moves) {
    LeaderElection election = new LeaderElection(image.brokers());
    PartitionChanges changes = new PartitionChanges();
    for (Balancer.Move move : moves) {
      PartitionDraft draft = new PartitionDraft(image, move.topic(), move.partition());
      Reassignment.begin(draft, move.target(), election);
      changes.add(move.topic(), move.partition(), draft.finished());
    }
    List<MetadataRecord> records = new ArrayList<>(first);
    records.addAll(changes.records());
    return new Grant<>(records, done -> changes.count());
  }

  /** An operator's reassignments, of which the topics take note. */
  static RuleResult<List<PartitionResult>> reassign(
      MetadataState state, Map<PartitionId, Optional<List<NodeId>>> targets) {
    ClusterImage image = state.cluster();
    RuleResult<List<PartitionResult>> result = PartitionRequestRules.reassign(image, targets);
    if (!(result instanceof Grant<List<PartitionResult>> moves)) {
      return result;
    }
    Map<PartitionId, List<NodeId>> newTargets = new HashMap<>();
    for (MetadataRecord record : moves.records()) {
      if (record instanceof PartitionsChanged changed) {
        changed
            .changes()
            .forEach(
                now ->
                    newTargets.put(
                        new PartitionId(changed.topicId(), now.partition()), now.targetReplicas()));
      }
    }
    Map<TopicId, Boolean> isPlacing = new LinkedHashMap<>();
    for (PartitionResult each : moves.result().apply(state)) {
      if (each.error() == ErrorCode.NONE) {
        boolean hasTarget = targets.getOrDefault(each.partition(), Optional.empty()).isPresent();
        isPlacing.merge(each.partition().topicId(), hasTarget, Boolean::logicalOr);
      }
    }
    List<MetadataRecord> records = new ArrayList<>();
    isPlacing.forEach(
        (id, placing) ->
            ReplicationFactorRules.reassigned(image.topic(id).orElseThrow(), newTargets, placing)
                .ifPresent(records::add));
    // Last, so that the balancer undoes no move between two parts.
    records.addAll(moves.records());
    return new Grant<>(records, moves.result());
  }
}
