package io.millrace.metadata.codec;

import io.millrace.metadata.BalanceIntent;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.record.AclState;
import io.millrace.metadata.record.AclsAdded;
import io.millrace.metadata.record.AclsDeleted;
import io.millrace.metadata.record.BalanceIntentChanged;
import io.millrace.metadata.record.BrokerChanged;
import io.millrace.metadata.record.BrokerForgotten;
import io.millrace.metadata.record.BrokerRegistered;
import io.millrace.metadata.record.BrokerSettingsChanged;
import io.millrace.metadata.record.ClusterFounded;
import io.millrace.metadata.record.ControllerElected;
import io.millrace.metadata.record.DeletedEpochsNoted;
import io.millrace.metadata.record.DeletedTopicsListed;
import io.millrace.metadata.record.DisconnectState;
import io.millrace.metadata.record.EndpointState;
import io.millrace.metadata.record.EpochsSkipped;
import io.millrace.metadata.record.GroupSettingsChanged;
import io.millrace.metadata.record.KeyStored;
import io.millrace.metadata.record.LinkDeleted;
import io.millrace.metadata.record.LinkFileBound;
import io.millrace.metadata.record.MetadataVersionRaised;
import io.millrace.metadata.record.PartitionChange;
import io.millrace.metadata.record.PartitionState;
import io.millrace.metadata.record.PartitionsAdded;
import io.millrace.metadata.record.PartitionsChanged;
import io.millrace.metadata.record.ProducerIdsAllocated;
import io.millrace.metadata.record.QuotaState;
import io.millrace.metadata.record.QuotasChanged;
import io.millrace.metadata.record.RetentionDeclared;
import io.millrace.metadata.record.SnapshotBegun;
import io.millrace.metadata.record.SplitBoundary;
import io.millrace.metadata.record.SubjectsDisconnected;
import io.millrace.metadata.record.TierFoldersChanged;
import io.millrace.metadata.record.TierRemoved;
import io.millrace.metadata.record.TopicCreated;
import io.millrace.metadata.record.TopicDeleted;
import io.millrace.metadata.record.TopicReplicationChanged;
import io.millrace.metadata.record.TopicSettingsChanged;
import io.millrace.metadata.record.TopicSplit;
import io.millrace.metadata.record.UserDeleted;
import io.millrace.metadata.record.UserStored;
import io.millrace.metadata.record.VerifierState;
import io.millrace.metadata.record.VotersChanged;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.access.Acl;
import io.millrace.model.access.User;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.avro.specific.SpecificRecordBase;

/** The conversion of metadata records to Avro records. */
final class RecordEncoding {
  private static final int NO_NODE = -1;

  private RecordEncoding() {}

  static SpecificRecordBase encode(MetadataRecord record) {
    return switch (record) {
      case MetadataRecord.ClusterFounded it -> convert(it);
      case MetadataRecord.ControllerElected it -> convert(it);
      case MetadataRecord.BrokerRegistered it -> convert(it);
      case MetadataRecord.BrokerChanged it -> convert(it);
      case MetadataRecord.BrokerForgotten it -> convert(it);
      case MetadataRecord.VotersChanged it -> convert(it);
      case MetadataRecord.MetadataVersionRaised it -> convert(it);
      case MetadataRecord.TopicCreated it -> convert(it);
      case MetadataRecord.TopicDeleted it -> convert(it);
      case MetadataRecord.DeletedTopicsListed it -> convert(it);
      case MetadataRecord.DeletedEpochsNoted it -> convert(it);
      case MetadataRecord.BalanceIntentChanged it -> convert(it);
      case MetadataRecord.RetentionDeclared it -> convert(it);
      case MetadataRecord.TopicReplicationChanged it -> convert(it);
      case MetadataRecord.TopicSettingsChanged it -> convert(it);
      case MetadataRecord.GroupSettingsChanged it -> convert(it);
      case MetadataRecord.BrokerSettingsChanged it -> convert(it);
      case MetadataRecord.UserStored it -> convert(it);
      case MetadataRecord.UserDeleted it -> convert(it);
      case MetadataRecord.AclsAdded it -> convert(it);
      case MetadataRecord.AclsDeleted it -> convert(it);
      case MetadataRecord.KeyStored it -> convert(it);
      case MetadataRecord.SubjectsDisconnected it -> convert(it);
      case MetadataRecord.TopicSplit it -> convert(it);
      case MetadataRecord.QuotasChanged it -> convert(it);
      case MetadataRecord.LinkChanged it -> convert(it);
      case MetadataRecord.LinkDeleted it -> convert(it);
      case MetadataRecord.LinkFileBound it -> convert(it);
      case MetadataRecord.MirrorChanged it -> convert(it);
      case MetadataRecord.TierCommitted it -> convert(it);
      case MetadataRecord.TierRemoved it -> convert(it);
      case MetadataRecord.TierOwnerChanged it -> convert(it);
      case MetadataRecord.TierFoldersChanged it -> convert(it);
      case MetadataRecord.EpochsSkipped it -> convert(it);
      case MetadataRecord.PartitionsAdded it -> convert(it);
      case MetadataRecord.PartitionsChanged it -> convert(it);
      case MetadataRecord.ProducerIdsAllocated it -> convert(it);
      case MetadataRecord.SnapshotBegun it -> convert(it);
    };
  }

  private static SpecificRecordBase convert(MetadataRecord.ClusterFounded record) {
    return new ClusterFounded(record.clusterId(), record.metadataVersion());
  }

  private static SpecificRecordBase convert(MetadataRecord.ControllerElected record) {
    return new ControllerElected(record.nodeId().value());
  }

  private static SpecificRecordBase convert(MetadataRecord.BrokerRegistered record) {
    BrokerImage broker = record.broker();
    return new BrokerRegistered(
        broker.id().value(),
        broker.incarnation(),
        broker.fenced(),
        broker.directoryId(),
        broker.draining(),
        broker.rack().orElse(null),
        broker.endpoints().stream()
            .map(at -> new EndpointState(at.label(), at.host(), at.port()))
            .toList(),
        broker.supportedVersion(),
        broker.life().start(),
        broker.life().id());
  }

  private static SpecificRecordBase convert(MetadataRecord.BrokerChanged record) {
    return new BrokerChanged(
        record.nodeId().value(), record.incarnation(), record.fenced(), record.draining());
  }

  private static SpecificRecordBase convert(MetadataRecord.BrokerForgotten record) {
    return new BrokerForgotten(record.nodeId().value());
  }

  private static SpecificRecordBase convert(MetadataRecord.VotersChanged record) {
    return new VotersChanged(numbers(record.voters()), numbers(record.learners()));
  }

  private static SpecificRecordBase convert(MetadataRecord.MetadataVersionRaised record) {
    return new MetadataVersionRaised(record.metadataVersion());
  }

  private static SpecificRecordBase convert(MetadataRecord.TopicCreated record) {
    return new TopicCreated(
        record.topicId().toString(),
        record.name().value(),
        states(record.partitions()),
        record.settings(),
        record.replicationGrows(),
        record.createdVersion());
  }

  private static SpecificRecordBase convert(MetadataRecord.TopicDeleted record) {
    return new TopicDeleted(record.topicId().toString());
  }

  private static SpecificRecordBase convert(MetadataRecord.RetentionDeclared record) {
    return new RetentionDeclared(
        record.nodeId().value(), record.retention().settings(), record.retention().clockAhead());
  }

  private static SpecificRecordBase convert(MetadataRecord.BrokerSettingsChanged record) {
    return new BrokerSettingsChanged(record.node().map(NodeId::value).orElse(-1), record.changes());
  }

  private static SpecificRecordBase convert(MetadataRecord.DeletedTopicsListed record) {
    return new DeletedTopicsListed(record.topicIds().stream().map(TopicId::toString).toList());
  }

  private static SpecificRecordBase convert(MetadataRecord.TopicReplicationChanged record) {
    return new TopicReplicationChanged(
        record.topicId().toString(),
        record.replicationFactor(),
        record.replicationGrows(),
        record.placedByHand());
  }

  private static SpecificRecordBase convert(MetadataRecord.TopicSettingsChanged record) {
    return new TopicSettingsChanged(record.topicId().toString(), record.changes());
  }

  private static SpecificRecordBase convert(MetadataRecord.GroupSettingsChanged record) {
    return new GroupSettingsChanged(record.groupId(), record.changes());
  }

  private static SpecificRecordBase convert(MetadataRecord.UserStored record) {
    User user = record.user();
    return new UserStored(
        user.name(),
        user.admin(),
        user.verifiers().stream()
            .map(
                verifier ->
                    new VerifierState(
                        verifier.mechanism().name(),
                        ByteBuffer.wrap(verifier.salt().array()),
                        verifier.iterations(),
                        ByteBuffer.wrap(verifier.storedKey().array()),
                        ByteBuffer.wrap(verifier.serverKey().array())))
            .toList());
  }

  private static SpecificRecordBase convert(MetadataRecord.UserDeleted record) {
    return new UserDeleted(record.name());
  }

  private static SpecificRecordBase convert(MetadataRecord.AclsAdded record) {
    return new AclsAdded(aclStates(record.acls()));
  }

  private static SpecificRecordBase convert(MetadataRecord.AclsDeleted record) {
    return new AclsDeleted(aclStates(record.acls()));
  }

  private static SpecificRecordBase convert(MetadataRecord.QuotasChanged record) {
    return new QuotasChanged(
        record.quotas().stream()
            .map(
                quota ->
                    new QuotaState(
                        quota.entity().user().orElse(null),
                        quota.entity().clientId().orElse(null),
                        quota.entity().address().orElse(null),
                        quota.key().name(),
                        quota.value()))
            .toList());
  }

  private static List<AclState> aclStates(List<Acl> acls) {
    return acls.stream()
        .map(
            acl ->
                new AclState(
                    acl.pattern().type().name(),
                    acl.pattern().patternType().name(),
                    acl.pattern().name(),
                    acl.principal().name(),
                    acl.host(),
                    acl.operation().name(),
                    acl.permission().name()))
        .toList();
  }

  private static SpecificRecordBase convert(MetadataRecord.SubjectsDisconnected record) {
    return new SubjectsDisconnected(
        record.disconnects().stream()
            .map(each -> new DisconnectState(each.issuer(), each.subject(), each.timeMs()))
            .toList());
  }

  private static SpecificRecordBase convert(MetadataRecord.KeyStored record) {
    return new KeyStored(
        record.purpose().name(),
        ByteBuffer.wrap(record.key().value().array()),
        record.key().previousUntilMs());
  }

  private static SpecificRecordBase convert(MetadataRecord.LinkChanged record) {
    return LinkRecords.encode(record.link());
  }

  private static SpecificRecordBase convert(MetadataRecord.LinkFileBound record) {
    return new LinkFileBound(record.file(), record.addresses());
  }

  private static SpecificRecordBase convert(MetadataRecord.LinkDeleted record) {
    return new LinkDeleted(record.name());
  }

  private static SpecificRecordBase convert(MetadataRecord.MirrorChanged record) {
    return LinkRecords.encode(record.topicId(), record.mirror());
  }

  private static SpecificRecordBase convert(MetadataRecord.TierCommitted record) {
    return TierRecords.encode(record.partition(), record.pointer());
  }

  private static SpecificRecordBase convert(MetadataRecord.TierRemoved record) {
    return new TierRemoved(record.topicId().toString());
  }

  private static SpecificRecordBase convert(MetadataRecord.TierOwnerChanged record) {
    return TierRecords.encode(record.owner(), record.leastProducerId());
  }

  private static SpecificRecordBase convert(MetadataRecord.TierFoldersChanged record) {
    return new TierFoldersChanged(record.released(), record.forgotten());
  }

  private static SpecificRecordBase convert(MetadataRecord.EpochsSkipped record) {
    return new EpochsSkipped(record.count());
  }

  private static SpecificRecordBase convert(MetadataRecord.DeletedEpochsNoted record) {
    return new DeletedEpochsNoted(record.nextLeaderEpoch());
  }

  private static SpecificRecordBase convert(MetadataRecord.BalanceIntentChanged record) {
    BalanceIntent intent = record.intent();
    return new BalanceIntentChanged(
        intent.isRequested(), numbers(intent.growing()), intent.wasEnabled());
  }

  private static SpecificRecordBase convert(MetadataRecord.PartitionsAdded record) {
    int first = record.partitions().isEmpty() ? 0 : record.partitions().get(0).partition();
    return new PartitionsAdded(record.topicId().toString(), first, states(record.partitions()));
  }

  private static SpecificRecordBase convert(MetadataRecord.TopicSplit record) {
    return new TopicSplit(
        record.topicId().toString(),
        record.split().parents(),
        record.split().boundaries().stream()
            .map(each -> new SplitBoundary(each.partition(), each.offset(), each.leaderEpoch()))
            .toList(),
        record.split().finishedVersion());
  }

  private static SpecificRecordBase convert(MetadataRecord.PartitionsChanged record) {
    return new PartitionsChanged(
        record.topicId().toString(),
        record.changes().stream()
            .map(
                change ->
                    new PartitionChange(
                        change.partition(),
                        number(change.leader()),
                        change.leaderEpoch(),
                        change.partitionEpoch(),
                        numbers(change.inSyncReplicas()),
                        numbers(change.replicas()),
                        numbers(change.addingReplicas()),
                        numbers(change.removingReplicas()),
                        numbers(change.lastKnownInSync()),
                        change.leaderUnclean(),
                        numbers(change.eligibleLeaderReplicas()),
                        numbers(change.replacedReplicas()),
                        change.lossAcceptedEpoch(),
                        change.leaderStartOffset(),
                        number(change.nextLeader())))
            .toList());
  }

  private static SpecificRecordBase convert(MetadataRecord.ProducerIdsAllocated record) {
    return new ProducerIdsAllocated(
        record.nodeId().value(), record.firstProducerId(), record.count());
  }

  private static SpecificRecordBase convert(MetadataRecord.SnapshotBegun record) {
    return new SnapshotBegun(
        record.controllerTerm(),
        record.lastProposal(),
        record.nextProducerId(),
        number(record.controller()));
  }

  private static List<PartitionState> states(List<PartitionImage> partitions) {
    return partitions.stream()
        .map(
            partition ->
                new PartitionState(
                    number(partition.leader()),
                    partition.leaderEpoch(),
                    partition.partitionEpoch(),
                    numbers(partition.replicas()),
                    numbers(partition.inSyncReplicas()),
                    numbers(partition.addingReplicas()),
                    numbers(partition.removingReplicas()),
                    numbers(partition.lastKnownInSync()),
                    partition.leaderUnclean(),
                    numbers(partition.eligibleLeaderReplicas()),
                    numbers(partition.replacedReplicas()),
                    partition.lossAcceptedEpoch(),
                    partition.leaderStartOffset(),
                    number(partition.nextLeader())))
        .toList();
  }

  private static int number(Optional<NodeId> node) {
    return node.map(NodeId::value).orElse(NO_NODE);
  }

  private static List<Integer> numbers(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
