package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand.AdoptTopic;
import io.millrace.model.control.ControllerCommand.AdoptedLog;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules for creating a topic whose logs wait on the nodes. Each log's node is the only replica
 * at first, since an empty one in sync could become the leader. {@link Balancer} adds the others.
 */
final class AdoptionRules {
  private AdoptionRules() {}

  /** Creates the topic; a repetition changes nothing. The result is the number of records. */
  static RuleResult<Integer> adopt(MetadataState state, TopicRules topics, AdoptTopic wanted) {
    RecordDraft draft = new RecordDraft(state);
    try {
      if (state.cluster().deletedTopics().contains(wanted.id())) {
        throw new StreamException(
            ErrorCode.POLICY_VIOLATION,
            "topic '" + wanted.name() + "' was deleted during the restore");
      }
      if (state.cluster().topic(wanted.id()).isEmpty()) {
        create(draft, topics, wanted);
      }
    } catch (StreamException e) {
      return new RuleResult.Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    return draft.granted();
  }

  private static void create(RecordDraft draft, TopicRules topics, AdoptTopic wanted) {
    ClusterImage image = draft.image();
    int brokers = Math.max(1, ReplicaPlacement.candidates(image).size());
    int placed = Math.min(wanted.replicationFactor(), brokers);
    TopicImage checked =
        new RecordDraft(draft.state())
            .add(
                topics.create(
                    draft.state(), wanted.name(), wanted.partitions(), placed, wanted.settings()));
    List<PartitionImage> partitions = new ArrayList<>(checked.partitions());
    int least = image.deletedTopics().nextLeaderEpoch();
    partitions.replaceAll(
        each ->
            new PartitionImage(
                each.partition(), each.leader(), least, 0, each.replicas(), each.inSyncReplicas()));
    for (AdoptedLog log : wanted.logs()) {
      if (image.broker(log.nodeId()).map(BrokerImage::fenced).orElse(true)) {
        throw new StreamException(
            ErrorCode.LEADER_NOT_AVAILABLE,
            "node %s, which has the records of partition %s, is down; repeat the restore"
                .formatted(log.nodeId(), log.partition()));
      }
      List<NodeId> only = List.of(log.nodeId());
      int epoch = Math.max(log.leaderEpoch(), least);
      partitions.set(
          log.partition(),
          new PartitionImage(log.partition(), Optional.of(log.nodeId()), epoch, 0, only, only));
    }
    boolean grows = checked.replicationGrows();
    draft.add(
        new MetadataRecord.TopicCreated(
            wanted.id(), wanted.name(), partitions, checked.settings().given(), grows));
    if (!image.voters().isEmpty()) {
      int factor = Math.max(wanted.replicationFactor(), checked.replicationFactor());
      draft.add(new MetadataRecord.TopicReplicationChanged(wanted.id(), factor, grows, false));
    }
  }
}
