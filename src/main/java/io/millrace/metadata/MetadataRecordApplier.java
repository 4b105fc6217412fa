package io.millrace.metadata;

import static io.millrace.metadata.ImageApplier.check;

import io.millrace.metadata.MetadataRecord.AclsAdded;
import io.millrace.metadata.MetadataRecord.AclsDeleted;
import io.millrace.metadata.MetadataRecord.BrokerChanged;
import io.millrace.metadata.MetadataRecord.BrokerForgotten;
import io.millrace.metadata.MetadataRecord.BrokerRegistered;
import io.millrace.metadata.MetadataRecord.BrokerSettingsChanged;
import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.ControllerElected;
import io.millrace.metadata.MetadataRecord.DeletedEpochsNoted;
import io.millrace.metadata.MetadataRecord.DeletedTopicsListed;
import io.millrace.metadata.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.MetadataRecord.GroupSettingsChanged;
import io.millrace.metadata.MetadataRecord.KeyStored;
import io.millrace.metadata.MetadataRecord.LinkChanged;
import io.millrace.metadata.MetadataRecord.LinkDeleted;
import io.millrace.metadata.MetadataRecord.MetadataVersionRaised;
import io.millrace.metadata.MetadataRecord.MirrorChanged;
import io.millrace.metadata.MetadataRecord.PartitionsAdded;
import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.metadata.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.MetadataRecord.QuotasChanged;
import io.millrace.metadata.MetadataRecord.RetentionDeclared;
import io.millrace.metadata.MetadataRecord.SnapshotBegun;
import io.millrace.metadata.MetadataRecord.TierCommitted;
import io.millrace.metadata.MetadataRecord.TierFoldersChanged;
import io.millrace.metadata.MetadataRecord.TierOwnerChanged;
import io.millrace.metadata.MetadataRecord.TierRemoved;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.MetadataRecord.TopicDeleted;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.metadata.MetadataRecord.TopicSettingsChanged;
import io.millrace.metadata.MetadataRecord.UserDeleted;
import io.millrace.metadata.MetadataRecord.UserStored;
import io.millrace.metadata.MetadataRecord.VotersChanged;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.link.MirrorImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The replay of metadata records onto a state, one by one: those of a proposal or of a snapshot.
 */
final class MetadataRecordApplier {
  private ClusterImage cluster;
  private long nextProducerId;
  private BalanceIntent balancing;

  MetadataRecordApplier(MetadataState state) {
    this.cluster = state.cluster();
    this.nextProducerId = state.nextProducerId();
    this.balancing = state.balancing();
  }

  /** Starts a snapshot with the values of its first record. */
  void begin(SnapshotBegun record) {
    nextProducerId = record.nextProducerId();
    record
        .controller()
        .ifPresent(node -> cluster = cluster.withQuorum(cluster.quorum().withController(node)));
  }

  /** The state after all records. */
  MetadataState state(long index, long controllerTerm, long lastProposal) {
    return new MetadataState(
        cluster.withVersion(index), controllerTerm, lastProposal, nextProducerId, balancing);
  }

  /** Applies one record. */
  void apply(MetadataRecord record) {
    switch (record) {
      case ClusterFounded it -> on(it);
      case ControllerElected it -> on(it);
      case BrokerRegistered it -> on(it);
      case BrokerChanged it -> on(it);
      case BrokerForgotten it -> on(it);
      case VotersChanged it -> on(it);
      case MetadataVersionRaised it -> on(it);
      case TopicCreated it -> on(it);
      case TopicDeleted it -> on(it);
      case DeletedTopicsListed it -> on(it);
      case DeletedEpochsNoted it -> on(it);
      case MetadataRecord.BalanceIntentChanged it -> on(it);
      case RetentionDeclared it -> on(it);
      case TopicReplicationChanged it -> on(it);
      case TopicSettingsChanged it -> on(it);
      case GroupSettingsChanged it -> on(it);
      case BrokerSettingsChanged it -> on(it);
      case UserStored it -> on(it);
      case UserDeleted it -> on(it);
      case AclsAdded it -> on(it);
      case AclsDeleted it -> on(it);
      case KeyStored it -> on(it);
      case MetadataRecord.SubjectsDisconnected it -> on(it);
      case MetadataRecord.TopicSplit it -> on(it);
      case QuotasChanged it -> on(it);
      case LinkChanged it -> on(it);
      case LinkDeleted it -> on(it);
      case MetadataRecord.LinkFileBound it -> on(it);
      case MirrorChanged it -> on(it);
      case TierCommitted it -> on(it);
      case TierRemoved it -> on(it);
      case TierOwnerChanged it -> on(it);
      case TierFoldersChanged it -> on(it);
      case EpochsSkipped it -> on(it);
      case PartitionsAdded it -> on(it);
      case PartitionsChanged it -> on(it);
      case ProducerIdsAllocated it -> on(it);
      case SnapshotBegun _ -> check(false, "SnapshotBegun is not the first record of a snapshot");
    }
  }

  private void on(ClusterFounded record) {
    check(cluster.metadataVersion() == 0, "the cluster is initialized twice");
    checkVersion(record.metadataVersion());
    cluster =
        cluster.withClusterId(record.clusterId()).withMetadataVersion(record.metadataVersion());
  }

  private void on(ControllerElected record) {
    cluster = cluster.withQuorum(cluster.quorum().withController(record.nodeId()));
  }

  private void on(BrokerRegistered record) {
    BrokerImage broker = record.broker();
    long before = cluster.lastRegistration(broker.id()).map(BrokerImage::incarnation).orElse(0L);
    boolean namesListeners =
        cluster
            .broker(broker.id())
            .filter(known -> !known.equals(broker) && known.at(broker.endpoints()).equals(broker))
            .isPresent();
    check(
        broker.incarnation() > before || namesListeners,
        "broker "
            + broker.id()
            + " registers with incarnation "
            + broker.incarnation()
            + " after "
            + before);
    cluster = cluster.withBroker(broker);
  }

  private void on(BrokerChanged record) {
    BrokerImage before =
        cluster
            .broker(record.nodeId())
            .filter(broker -> broker.incarnation() == record.incarnation())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "metadata log: broker "
                            + record.nodeId()
                            + " has no incarnation "
                            + record.incarnation()));
    cluster = cluster.withBroker(before.marked(record.fenced(), record.draining()));
  }

  private void on(RetentionDeclared record) {
    check(cluster.broker(record.nodeId()).isPresent(), "there is no broker " + record.nodeId());
    cluster = cluster.withRetention(record.nodeId(), record.retention());
  }

  private void on(BrokerForgotten record) {
    check(
        cluster.broker(record.nodeId()).filter(BrokerImage::fenced).isPresent(),
        "broker " + record.nodeId() + " is forgotten, but not fenced");
    cluster = cluster.withoutBroker(record.nodeId());
  }

  private void on(VotersChanged record) {
    check(!record.voters().isEmpty(), "the set of voters is empty");
    check(
        Collections.disjoint(record.voters(), record.learners()),
        "voters " + record.voters() + " and learners " + record.learners() + " share nodes");
    cluster =
        cluster.withQuorum(
            new QuorumImage(
                cluster.controller(), Set.copyOf(record.voters()), Set.copyOf(record.learners())));
  }

  private void on(MetadataVersionRaised record) {
    check(
        record.metadataVersion() > cluster.metadataVersion(),
        "version " + record.metadataVersion() + " follows version " + cluster.metadataVersion());
    checkVersion(record.metadataVersion());
    if (!cluster.supports(Feature.SAFE_OPERATIONS)) {
      // Older snapshots lack them, so each node knows other ones. From here on all must agree.
      cluster = cluster.withDeletedTopics(DeletedTopics.NONE);
    }
    cluster = cluster.withMetadataVersion(record.metadataVersion());
  }

  private void on(TopicCreated record) {
    check(cluster.topic(record.topicId()).isEmpty(), "id " + record.topicId() + " is in use");
    check(
        !cluster.deletedTopics().contains(record.topicId()),
        "id " + record.topicId() + " is that of a deleted topic");
    check(cluster.topic(record.name()).isEmpty(), "topic " + record.name() + " exists");
    check(!record.partitions().isEmpty(), "topic " + record.name() + " has no partitions");
    cluster =
        cluster.withTopic(
            new TopicImage(
                record.topicId(),
                record.name(),
                PartitionRules.checked(record.partitions(), 0),
                TopicSettings.of(record.settings()),
                record.replicationGrows(),
                TopicImage.mostSettledReplicas(record.partitions()),
                false,
                Optional.empty(),
                record.createdVersion()));
  }

  private void on(TopicDeleted record) {
    TopicImage topic = topic(record.topicId());
    cluster = cluster.withTiers(cluster.tiers().without(topic)).withoutTopic(topic.id());
    rememberDeleted(record.topicId());
    if (cluster.supports(Feature.SAFE_REMOVAL)) {
      int last =
          topic.partitions().stream().mapToInt(PartitionImage::leaderEpoch).max().orElseThrow();
      on(new DeletedEpochsNoted(last + 1));
    }
  }

  private void on(MetadataRecord.BalanceIntentChanged record) {
    balancing = record.intent();
  }

  private void on(DeletedEpochsNoted record) {
    cluster =
        cluster.withDeletedTopics(
            cluster.deletedTopics().withEpochsBelow(record.nextLeaderEpoch()));
  }

  private void on(DeletedTopicsListed record) {
    for (TopicId id : record.topicIds()) {
      check(cluster.topic(id).isEmpty(), "topic " + id + " is listed as deleted, but exists");
      rememberDeleted(id);
    }
  }

  private void rememberDeleted(TopicId id) {
    cluster = cluster.withDeletedTopics(cluster.deletedTopics().with(id));
  }

  private void on(TopicReplicationChanged record) {
    TopicImage topic = topic(record.topicId());
    check(
        cluster.supports(Feature.SAFE_OPERATIONS),
        "version " + cluster.metadataVersion() + " has no replication factors");
    check(
        record.replicationFactor() >= 1,
        "topic " + topic.name() + " has replication factor " + record.replicationFactor());
    cluster =
        cluster.withTopic(
            new TopicImage(
                topic.id(),
                topic.name(),
                topic.partitions(),
                topic.settings(),
                record.replicationGrows(),
                record.replicationFactor(),
                record.placedByHand(),
                topic.mirror(),
                topic.createdVersion(),
                topic.splits()));
  }

  private void on(TopicSettingsChanged record) {
    TopicImage topic = topic(record.topicId());
    replace(topic, topic.partitions(), record.changes());
  }

  private void on(GroupSettingsChanged record) {
    GroupImage group = cluster.group(record.groupId());
    cluster =
        cluster.withGroup(new GroupImage(group.groupId(), group.settings().with(record.changes())));
  }

  private void on(BrokerSettingsChanged record) {
    record
        .node()
        .ifPresent(node -> check(cluster.broker(node).isPresent(), "there is no broker " + node));
    cluster =
        cluster.withStoredSettings(cluster.storedSettings().with(record.node(), record.changes()));
  }

  private void on(UserStored record) {
    cluster = cluster.withAccess(cluster.access().withUser(record.user()));
  }

  private void on(UserDeleted record) {
    cluster = cluster.withAccess(cluster.access().withoutUser(record.name()));
  }

  private void on(AclsAdded record) {
    cluster = cluster.withAccess(cluster.access().withAcls(record.acls()));
  }

  private void on(AclsDeleted record) {
    cluster = cluster.withAccess(cluster.access().withoutAcls(record.acls()));
  }

  private void on(KeyStored record) {
    cluster = cluster.withAccess(cluster.access().withKey(record.purpose(), record.key()));
  }

  private void on(MetadataRecord.SubjectsDisconnected record) {
    cluster = cluster.withDisconnects(cluster.disconnects().with(record.disconnects()));
  }

  private void on(QuotasChanged record) {
    cluster = cluster.withQuotas(cluster.quotas().with(record.quotas()));
  }

  private void on(LinkChanged record) {
    cluster = cluster.withLink(record.link().name(), record.link());
  }

  private void on(MetadataRecord.LinkFileBound record) {
    cluster = cluster.withLinkFile(record.file(), record.addresses());
  }

  private void on(LinkDeleted record) {
    check(cluster.mirrorsOf(record.name()).isEmpty(), "link " + record.name() + " has mirrors");
    cluster = cluster.withLink(record.name(), null);
  }

  private void on(MirrorChanged record) {
    MirrorImage mirror = record.mirror();
    check(
        mirror.state().isEnded()
            ? mirror.ending().isPresent()
            : cluster.links().containsKey(mirror.link()),
        "topic " + record.topicId() + " is a mirror without a link or an end");
    cluster = cluster.withTopic(topic(record.topicId()).withMirror(mirror));
  }

  private void on(TierCommitted record) {
    PartitionId id = record.partition();
    check(cluster.partition(id).isPresent(), "there is no partition " + id);
    TierPointer next = record.pointer();
    TierPointer before = cluster.tier(id).orElse(next);
    check(
        next.folder().equals(before.folder())
            && next.round() >= before.round()
            && next.startOffset() >= before.startOffset(),
        "the pointer of " + id + " goes back");
    replace(cluster.tiers().with(id, next));
  }

  private void on(TierRemoved record) {
    replace(cluster.tiers().without(topic(record.topicId())));
  }

  private void on(TierOwnerChanged record) {
    nextProducerId = Math.max(nextProducerId, record.leastProducerId());
    replace(cluster.tiers().withOwner(record.owner()));
  }

  private void on(TierFoldersChanged record) {
    replace(cluster.tiers().withReleased(record.released(), record.forgotten()));
  }

  private void on(PartitionsAdded record) {
    TopicImage topic = topic(record.topicId());
    List<PartitionImage> partitions = new ArrayList<>(topic.partitions());
    partitions.addAll(PartitionRules.checked(record.partitions(), partitions.size()));
    replace(topic, partitions, Map.of());
  }

  private void on(MetadataRecord.TopicSplit record) {
    TopicImage topic = topic(record.topicId());
    TopicSplits.Split split = record.split();
    int count = topic.partitions().size();
    check(
        split.isFinished()
            ? split.boundaries().size() == split.parents() && count >= 2 * split.parents()
            : count == split.parents(),
        "a split of " + split.parents() + " partitions does not fit topic " + topic.name());
    cluster = cluster.withTopic(topic.withSplit(split));
  }

  private void on(EpochsSkipped record) {
    check(record.count() > 0, record.count() + " epochs are skipped");
    for (TopicImage topic : cluster.topics()) {
      List<PartitionImage> partitions =
          topic.partitions().stream().map(each -> each.withEpochsRaisedBy(record.count())).toList();
      replace(topic, partitions, Map.of());
    }
  }

  private void on(PartitionsChanged record) {
    TopicImage topic = topic(record.topicId());
    List<PartitionImage> partitions = new ArrayList<>(topic.partitions());
    for (PartitionImage change : record.changes()) {
      check(
          topic.hasPartition(change.partition()),
          "topic " + topic.name() + " has no partition " + change.partition());
      PartitionImage before = partitions.get(change.partition());
      partitions.set(change.partition(), PartitionRules.changed(before, known(change)));
    }
    replace(topic, partitions, Map.of());
  }

  /**
   * The partition as a record of this metadata version can describe it, so that all readers get the
   * same state.
   */
  private PartitionImage known(PartitionImage decided) {
    PartitionImage change =
        cluster.supports(Feature.SAFE_OPERATIONS) ? decided : decided.withoutLosses();
    return cluster.supports(Feature.ELIGIBLE_LEADERS)
        ? change
        : change.withEligibleLeaderReplicas(List.of());
  }

  private void on(ProducerIdsAllocated record) {
    check(
        record.firstProducerId() == nextProducerId && record.count() > 0,
        "producer ids from " + record.firstProducerId() + " follow those to " + nextProducerId);
    nextProducerId = Math.addExact(nextProducerId, record.count());
  }

  private static void checkVersion(int version) {
    check(version >= 1, "its version is " + version + ", expected at least 1");
    if (version > MetadataState.SUPPORTED_VERSION) {
      throw new LaterVersionException(version);
    }
  }

  private TopicImage topic(TopicId id) {
    return cluster
        .topic(id)
        .orElseThrow(() -> new IllegalStateException("metadata log: there is no topic " + id));
  }

  private void replace(TierImage tiers) {
    check(
        cluster.supports(Feature.TIERED_STORAGE),
        "version " + cluster.metadataVersion() + " has no tiered storage");
    cluster = cluster.withTiers(tiers);
  }

  private void replace(
      TopicImage topic, List<PartitionImage> partitions, Map<String, String> settingChanges) {
    cluster =
        cluster.withTopic(
            new TopicImage(
                topic.id(),
                topic.name(),
                partitions,
                settingChanges.isEmpty() ? topic.settings() : topic.settings().with(settingChanges),
                topic.replicationGrows(),
                cluster.supports(Feature.SAFE_OPERATIONS)
                    ? topic.replicationFactor()
                    : TopicImage.mostSettledReplicas(partitions),
                topic.placedByHand(),
                topic.mirror(),
                topic.createdVersion(),
                topic.splits()));
  }
}
