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
import io.millrace.metadata.record.EpochsSkipped;
import io.millrace.metadata.record.GroupSettingsChanged;
import io.millrace.metadata.record.KeyStored;
import io.millrace.metadata.record.LinkChanged;
import io.millrace.metadata.record.LinkDeleted;
import io.millrace.metadata.record.LinkFileBound;
import io.millrace.metadata.record.MetadataVersionRaised;
import io.millrace.metadata.record.MirrorChanged;
import io.millrace.metadata.record.PartitionState;
import io.millrace.metadata.record.PartitionsAdded;
import io.millrace.metadata.record.PartitionsChanged;
import io.millrace.metadata.record.ProducerIdsAllocated;
import io.millrace.metadata.record.QuotasChanged;
import io.millrace.metadata.record.RetentionDeclared;
import io.millrace.metadata.record.SnapshotBegun;
import io.millrace.metadata.record.SubjectsDisconnected;
import io.millrace.metadata.record.TierCommitted;
import io.millrace.metadata.record.TierFoldersChanged;
import io.millrace.metadata.record.TierOwnerChanged;
import io.millrace.metadata.record.TierRemoved;
import io.millrace.metadata.record.TopicCreated;
import io.millrace.metadata.record.TopicDeleted;
import io.millrace.metadata.record.TopicReplicationChanged;
import io.millrace.metadata.record.TopicSettingsChanged;
import io.millrace.metadata.record.TopicSplit;
import io.millrace.metadata.record.UserDeleted;
import io.millrace.metadata.record.UserStored;
import io.millrace.metadata.record.VotersChanged;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * The conversion of Avro records to metadata records; throws a runtime exception, such as
 * StreamException, if a value is invalid. It is long because there is a method for each record.
 */
final class RecordDecoding {
  private static final Map<String, Kind<?>> KINDS =
      Stream.of(
              new Kind<>(ClusterFounded::new, RecordDecoding::clusterFounded),
              new Kind<>(ControllerElected::new, RecordDecoding::controllerElected),
              new Kind<>(BrokerRegistered::new, RecordDecoding::brokerRegistered),
              new Kind<>(BrokerChanged::new, RecordDecoding::brokerChanged),
              new Kind<>(BrokerForgotten::new, RecordDecoding::brokerForgotten),
              new Kind<>(VotersChanged::new, RecordDecoding::votersChanged),
              new Kind<>(MetadataVersionRaised::new, RecordDecoding::metadataVersionRaised),
              new Kind<>(TopicCreated::new, RecordDecoding::topicCreated),
              new Kind<>(TopicDeleted::new, RecordDecoding::topicDeleted),
              new Kind<>(RetentionDeclared::new, RecordDecoding::retentionDeclared),
              new Kind<>(DeletedTopicsListed::new, RecordDecoding::deletedTopicsListed),
              new Kind<>(
                  DeletedEpochsNoted::new,
                  record -> new MetadataRecord.DeletedEpochsNoted(record.getNextLeaderEpoch())),
              new Kind<>(BalanceIntentChanged::new, RecordDecoding::balanceIntentChanged),
              new Kind<>(TopicReplicationChanged::new, RecordDecoding::topicReplicationChanged),
              new Kind<>(TopicSettingsChanged::new, RecordDecoding::topicSettingsChanged),
              new Kind<>(GroupSettingsChanged::new, RecordDecoding::groupSettingsChanged),
              new Kind<>(BrokerSettingsChanged::new, RecordDecoding::brokerSettingsChanged),
              new Kind<>(UserStored::new, RecordDecoding::userStored),
              new Kind<>(UserDeleted::new, RecordDecoding::userDeleted),
              new Kind<>(AclsAdded::new, RecordDecoding::aclsAdded),
              new Kind<>(AclsDeleted::new, RecordDecoding::aclsDeleted),
              new Kind<>(KeyStored::new, RecordDecoding::keyStored),
              new Kind<>(SubjectsDisconnected::new, RecordDecoding::subjectsDisconnected),
              new Kind<>(QuotasChanged::new, RecordDecoding::quotasChanged),
              new Kind<>(LinkChanged::new, LinkRecords::linkChanged),
              new Kind<>(
                  LinkDeleted::new, record -> new MetadataRecord.LinkDeleted(record.getName())),
              new Kind<>(
                  LinkFileBound::new,
                  record ->
                      new MetadataRecord.LinkFileBound(record.getFile(), record.getAddresses())),
              new Kind<>(MirrorChanged::new, LinkRecords::mirrorChanged),
              new Kind<>(TierCommitted::new, TierRecords::committed),
              new Kind<>(TierRemoved::new, TierRecords::removed),
              new Kind<>(TierOwnerChanged::new, TierRecords::ownerChanged),
              new Kind<>(TierFoldersChanged::new, TierRecords::foldersChanged),
              new Kind<>(
                  EpochsSkipped::new,
                  record -> new MetadataRecord.EpochsSkipped(record.getCount())),
              new Kind<>(PartitionsAdded::new, RecordDecoding::partitionsAdded),
              new Kind<>(TopicSplit::new, RecordDecoding::topicSplit),
              new Kind<>(PartitionsChanged::new, RecordDecoding::partitionsChanged),
              new Kind<>(ProducerIdsAllocated::new, RecordDecoding::producerIdsAllocated),
              new Kind<>(SnapshotBegun::new, RecordDecoding::snapshotBegun))
          .collect(Collectors.toUnmodifiableMap(kind -> kind.schema().getName(), kind -> kind));

  /** One kind of records: an empty one to read into, and the conversion of it. */
  private record Kind<T extends SpecificRecordBase>(
      Supplier<T> empty, Function<T, MetadataRecord> conversion) {
    Schema schema() {
      return empty.get().getSchema();
    }

    MetadataRecord read(FieldReader fields) throws IOException {
      T record = empty.get();
      fields.readInto(record);
      return conversion.apply(record);
    }
  }

  /** Reads the fields of a record. */
  @FunctionalInterface
  interface FieldReader {
    void readInto(SpecificRecordBase record) throws IOException;
  }

  private RecordDecoding() {}

  /** The schemas of all kinds of records. */
  static List<Schema> schemas() {
    return KINDS.values().stream().<Schema>map(Kind::schema).toList();
  }

  /** Reads a record of the kind with this schema name. */
  static MetadataRecord read(String name, FieldReader fields) throws IOException {
    return Objects.requireNonNull(KINDS.get(name), name).read(fields);
  }

  private static MetadataRecord clusterFounded(ClusterFounded record) {
    return new MetadataRecord.ClusterFounded(record.getClusterId(), record.getMetadataVersion());
  }

  private static MetadataRecord controllerElected(ControllerElected record) {
    return new MetadataRecord.ControllerElected(new NodeId(record.getNodeId()));
  }

  private static MetadataRecord brokerRegistered(BrokerRegistered record) {
    return new MetadataRecord.BrokerRegistered(
        new BrokerImage(
            new NodeId(record.getNodeId()),
            record.getDirectoryId(),
            record.getIncarnation(),
            record.getFenced(),
            record.getDraining(),
            Optional.ofNullable(record.getRack()),
            record.getEndpoints().stream()
                .map(at -> BrokerEndpoint.labelled(at.getListener(), at.getHost(), at.getPort()))
                .toList(),
            record.getSupportedVersion(),
            new ProcessIncarnation(record.getStart(), record.getLifeId())));
  }

  private static MetadataRecord retentionDeclared(RetentionDeclared record) {
    return new MetadataRecord.RetentionDeclared(
        new NodeId(record.getNodeId()),
        new NodeRetention(record.getSettings(), record.getClockAhead()));
  }

  private static MetadataRecord brokerSettingsChanged(BrokerSettingsChanged record) {
    return new MetadataRecord.BrokerSettingsChanged(
        Optional.of(record.getNodeId()).filter(id -> id != -1).map(NodeId::new),
        record.getChanges());
  }

  private static MetadataRecord brokerChanged(BrokerChanged record) {
    return new MetadataRecord.BrokerChanged(
        new NodeId(record.getNodeId()),
        record.getIncarnation(),
        record.getFenced(),
        record.getDraining());
  }

  private static MetadataRecord brokerForgotten(BrokerForgotten record) {
    return new MetadataRecord.BrokerForgotten(new NodeId(record.getNodeId()));
  }

  private static MetadataRecord balanceIntentChanged(BalanceIntentChanged record) {
    return new MetadataRecord.BalanceIntentChanged(
        new BalanceIntent(
            record.getRequested(), nodes(record.getGrowing()), record.getWasEnabled()));
  }

  private static MetadataRecord votersChanged(VotersChanged record) {
    return new MetadataRecord.VotersChanged(nodes(record.getVoters()), nodes(record.getLearners()));
  }

  private static MetadataRecord metadataVersionRaised(MetadataVersionRaised record) {
    return new MetadataRecord.MetadataVersionRaised(record.getMetadataVersion());
  }

  private static MetadataRecord topicCreated(TopicCreated record) {
    return new MetadataRecord.TopicCreated(
        TopicId.parse(record.getTopicId()),
        new TopicName(record.getName()),
        partitions(0, record.getPartitions()),
        record.getSettings(),
        record.getReplicationGrows(),
        record.getCreatedVersion());
  }

  private static MetadataRecord topicDeleted(TopicDeleted record) {
    return new MetadataRecord.TopicDeleted(TopicId.parse(record.getTopicId()));
  }

  private static MetadataRecord deletedTopicsListed(DeletedTopicsListed record) {
    return new MetadataRecord.DeletedTopicsListed(
        record.getTopicIds().stream().map(TopicId::parse).toList());
  }

  private static MetadataRecord topicReplicationChanged(TopicReplicationChanged record) {
    return new MetadataRecord.TopicReplicationChanged(
        TopicId.parse(record.getTopicId()),
        record.getReplicationFactor(),
        record.getReplicationGrows(),
        record.getPlacedByHand());
  }

  private static MetadataRecord topicSettingsChanged(TopicSettingsChanged record) {
    return new MetadataRecord.TopicSettingsChanged(
        TopicId.parse(record.getTopicId()), record.getChanges());
  }

  private static MetadataRecord groupSettingsChanged(GroupSettingsChanged record) {
    return new MetadataRecord.GroupSettingsChanged(record.getGroupId(), record.getChanges());
  }

  private static MetadataRecord userStored(UserStored record) {
    return new MetadataRecord.UserStored(
        new User(
            record.getName(),
            record.getAdmin(),
            record.getVerifiers().stream()
                .map(
                    verifier ->
                        new ScramVerifier(
                            ScramMechanism.valueOf(verifier.getMechanism()),
                            OpaqueBytes.copyOf(verifier.getSalt()),
                            verifier.getIterations(),
                            OpaqueBytes.copyOf(verifier.getStoredKey()),
                            OpaqueBytes.copyOf(verifier.getServerKey())))
                .toList()));
  }

  private static MetadataRecord userDeleted(UserDeleted record) {
    return new MetadataRecord.UserDeleted(record.getName());
  }

  private static MetadataRecord aclsAdded(AclsAdded record) {
    return new MetadataRecord.AclsAdded(acls(record.getAcls()));
  }

  private static MetadataRecord aclsDeleted(AclsDeleted record) {
    return new MetadataRecord.AclsDeleted(acls(record.getAcls()));
  }

  private static List<Acl> acls(List<AclState> states) {
    return states.stream()
        .map(
            state ->
                new Acl(
                    new ResourcePattern(
                        ResourceType.valueOf(state.getResourceType()),
                        PatternType.valueOf(state.getPatternType()),
                        state.getResourceName()),
                    new Principal(state.getPrincipal()),
                    state.getHost(),
                    Operation.valueOf(state.getOperation()),
                    Permission.valueOf(state.getPermission())))
        .toList();
  }

  private static MetadataRecord subjectsDisconnected(SubjectsDisconnected record) {
    return new MetadataRecord.SubjectsDisconnected(
        record.getDisconnects().stream()
            .map(each -> new Disconnect(each.getIssuer(), each.getSubject(), each.getTimeMs()))
            .toList());
  }

  private static MetadataRecord keyStored(KeyStored record) {
    return new MetadataRecord.KeyStored(
        KeyPurpose.valueOf(record.getPurpose()),
        new ClusterKey(OpaqueBytes.copyOf(record.getKey()), record.getPreviousUntilMs()));
  }

  private static MetadataRecord quotasChanged(QuotasChanged record) {
    return new MetadataRecord.QuotasChanged(
        record.getQuotas().stream()
            .map(
                state ->
                    new Quota(
                        new QuotaEntity(
                            Optional.ofNullable(state.getUser()),
                            Optional.ofNullable(state.getClientId()),
                            Optional.ofNullable(state.getAddress())),
                        QuotaKey.valueOf(state.getKey()),
                        state.getValue()))
            .toList());
  }

  private static MetadataRecord partitionsAdded(PartitionsAdded record) {
    return new MetadataRecord.PartitionsAdded(
        TopicId.parse(record.getTopicId()),
        partitions(record.getFirstPartition(), record.getPartitions()));
  }

  private static MetadataRecord topicSplit(TopicSplit record) {
    List<TopicSplits.Boundary> boundaries =
        record.getBoundaries().stream()
            .map(
                each ->
                    new TopicSplits.Boundary(
                        each.getPartition(), each.getOffset(), each.getLeaderEpoch()))
            .toList();
    return new MetadataRecord.TopicSplit(
        TopicId.parse(record.getTopicId()),
        new TopicSplits.Split(record.getParents(), boundaries, record.getFinishedVersion()));
  }

  private static MetadataRecord partitionsChanged(PartitionsChanged record) {
    return new MetadataRecord.PartitionsChanged(
        TopicId.parse(record.getTopicId()),
        record.getChanges().stream()
            .map(
                change ->
                    new PartitionImage(
                        change.getPartition(),
                        node(change.getLeader()),
                        change.getLeaderEpoch(),
                        change.getPartitionEpoch(),
                        nodes(change.getReplicas()),
                        nodes(change.getInSyncReplicas()),
                        nodes(change.getAddingReplicas()),
                        nodes(change.getRemovingReplicas()),
                        nodes(change.getLastKnownInSync()),
                        change.getLeaderUnclean(),
                        nodes(change.getEligibleLeaderReplicas()),
                        nodes(change.getReplacedReplicas()),
                        change.getLossAcceptedEpoch(),
                        change.getLeaderStartOffset(),
                        node(change.getNextLeader())))
            .toList());
  }

  private static MetadataRecord producerIdsAllocated(ProducerIdsAllocated record) {
    return new MetadataRecord.ProducerIdsAllocated(
        new NodeId(record.getNodeId()), record.getFirstProducerId(), record.getCount());
  }

  private static MetadataRecord snapshotBegun(SnapshotBegun record) {
    return new MetadataRecord.SnapshotBegun(
        record.getControllerTerm(),
        record.getLastProposal(),
        record.getNextProducerId(),
        node(record.getController()));
  }

  private static List<PartitionImage> partitions(int first, List<PartitionState> states) {
    List<PartitionImage> partitions = new ArrayList<>(states.size());
    for (PartitionState state : states) {
      partitions.add(
          new PartitionImage(
              Math.addExact(first, partitions.size()),
              node(state.getLeader()),
              state.getLeaderEpoch(),
              state.getPartitionEpoch(),
              nodes(state.getReplicas()),
              nodes(state.getInSyncReplicas()),
              nodes(state.getAddingReplicas()),
              nodes(state.getRemovingReplicas()),
              nodes(state.getLastKnownInSync()),
              state.getLeaderUnclean(),
              nodes(state.getEligibleLeaderReplicas()),
              nodes(state.getReplacedReplicas()),
              state.getLossAcceptedEpoch(),
              state.getLeaderStartOffset(),
              node(state.getNextLeader())));
    }
    return partitions;
  }

  private static Optional<NodeId> node(int number) {
    return number == -1 ? Optional.empty() : Optional.of(new NodeId(number));
  }

  private static List<NodeId> nodes(List<Integer> numbers) {
    return numbers.stream().map(NodeId::new).toList();
  }
}
