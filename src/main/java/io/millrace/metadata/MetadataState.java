package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.AclsAdded;
import io.millrace.metadata.MetadataRecord.BrokerForgotten;
import io.millrace.metadata.MetadataRecord.BrokerRegistered;
import io.millrace.metadata.MetadataRecord.BrokerSettingsChanged;
import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.DeletedEpochsNoted;
import io.millrace.metadata.MetadataRecord.DeletedTopicsListed;
import io.millrace.metadata.MetadataRecord.GroupSettingsChanged;
import io.millrace.metadata.MetadataRecord.KeyStored;
import io.millrace.metadata.MetadataRecord.LinkChanged;
import io.millrace.metadata.MetadataRecord.MirrorChanged;
import io.millrace.metadata.MetadataRecord.QuotasChanged;
import io.millrace.metadata.MetadataRecord.RetentionDeclared;
import io.millrace.metadata.MetadataRecord.SnapshotBegun;
import io.millrace.metadata.MetadataRecord.TierCommitted;
import io.millrace.metadata.MetadataRecord.TierFoldersChanged;
import io.millrace.metadata.MetadataRecord.TierOwnerChanged;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.metadata.MetadataRecord.UserStored;
import io.millrace.metadata.MetadataRecord.VotersChanged;
import io.millrace.model.Feature;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.StoredSettings;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The complete state of the metadata log up to one index: the cluster image, which the whole node
 * sees, and the state that only the controller needs.
 *
 * @param cluster the image; its version is the index
 * @param controllerTerm the current term, which proposals must have; 0 before the first
 * @param lastProposal the number of the last accepted proposal
 * @param nextProducerId the first producer id that was never allocated
 * @param balancing the unfinished balancing
 */
public record MetadataState(
    ClusterImage cluster,
    long controllerTerm,
    long lastProposal,
    long nextProducerId,
    BalanceIntent balancing) {
  /** The latest metadata version that this build supports; a log of a later one is refused. */
  public static final int SUPPORTED_VERSION = Feature.latestVersion();

  /** A state without unfinished balancing. */
  public MetadataState(
      ClusterImage cluster, long controllerTerm, long lastProposal, long nextProducerId) {
    this(cluster, controllerTerm, lastProposal, nextProducerId, BalanceIntent.NONE);
  }

  /** The version of the records that the log may contain, 0 before the cluster is created. */
  public int metadataVersion() {
    return cluster.metadataVersion();
  }

  /** The version whose schemas new records are written with. */
  public int writtenVersion() {
    return isInitialized() ? metadataVersion() : SUPPORTED_VERSION;
  }

  /** The state of an empty log. */
  public static MetadataState empty() {
    return new MetadataState(ClusterImage.empty(), 0, 0, 0);
  }

  /** The index of the last entry that this state includes, 0 for none. */
  public long index() {
    return cluster.version();
  }

  public boolean isInitialized() {
    return metadataVersion() > 0;
  }

  /** The records of a snapshot, from which {@link ImageApplier#restore} rebuilds this state. */
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        new SnapshotBegun(controllerTerm, lastProposal, nextProducerId, cluster.controller()));
    if (isInitialized()) {
      records.add(new ClusterFounded(cluster.clusterId(), metadataVersion()));
    }
    if (!cluster.voters().isEmpty()) {
      records.add(
          new VotersChanged(List.copyOf(cluster.voters()), List.copyOf(cluster.learners())));
    }
    cluster.brokers().forEach(broker -> records.add(new BrokerRegistered(broker)));
    cluster
        .retention()
        .forEach((node, declared) -> records.add(new RetentionDeclared(node, declared)));
    for (BrokerImage forgotten : cluster.forgottenBrokers()) {
      records.add(new BrokerRegistered(forgotten));
      records.add(new BrokerForgotten(forgotten.id()));
    }
    cluster
        .linkFiles()
        .forEach(
            (file, addresses) -> records.add(new MetadataRecord.LinkFileBound(file, addresses)));
    cluster.links().values().forEach(link -> records.add(new LinkChanged(link)));
    cluster.topics().forEach(topic -> addRecords(topic, records));
    addRecords(cluster.tiers(), records);
    if (cluster.supports(Feature.SAFE_OPERATIONS) && !cluster.deletedTopics().ids().isEmpty()) {
      records.add(new DeletedTopicsListed(List.copyOf(cluster.deletedTopics().ids())));
    }
    if (cluster.deletedTopics().nextLeaderEpoch() > 0) {
      records.add(new DeletedEpochsNoted(cluster.deletedTopics().nextLeaderEpoch()));
    }
    cluster
        .groups()
        .forEach(
            group ->
                records.add(new GroupSettingsChanged(group.groupId(), group.settings().given())));
    StoredSettings stored = cluster.storedSettings();
    if (!stored.ofCluster().isEmpty()) {
      records.add(new BrokerSettingsChanged(Optional.empty(), stored.ofCluster()));
    }
    stored
        .ofNodes()
        .forEach(
            (node, values) -> records.add(new BrokerSettingsChanged(Optional.of(node), values)));
    cluster.access().users().forEach(user -> records.add(new UserStored(user)));
    if (!cluster.access().acls().isEmpty()) {
      records.add(new AclsAdded(List.copyOf(cluster.access().acls())));
    }
    for (KeyPurpose purpose : KeyPurpose.values()) {
      List<ClusterKey> newestFirst = cluster.access().keys(purpose);
      for (int i = newestFirst.size() - 1; i >= 0; i--) {
        records.add(new KeyStored(purpose, newestFirst.get(i)));
      }
    }
    List<Disconnect> disconnects = cluster.disconnects().all();
    if (!disconnects.isEmpty()) {
      records.add(new MetadataRecord.SubjectsDisconnected(disconnects));
    }
    if (!cluster.quotas().isEmpty()) {
      records.add(new QuotasChanged(cluster.quotas().quotas()));
    }
    if (balancing.isPending()) {
      records.add(new MetadataRecord.BalanceIntentChanged(balancing));
    }
    return records;
  }

  private static void addRecords(TierImage tiers, List<MetadataRecord> records) {
    if (!tiers.owner().isUnclaimed()) {
      records.add(new TierOwnerChanged(tiers.owner(), 0));
    }
    tiers.pointers().forEach((id, pointer) -> records.add(new TierCommitted(id, pointer)));
    if (!tiers.releasedFolders().isEmpty()) {
      records.add(new TierFoldersChanged(List.copyOf(tiers.releasedFolders()), List.of()));
    }
  }

  private void addRecords(TopicImage topic, List<MetadataRecord> records) {
    records.add(
        new TopicCreated(
            topic.id(),
            topic.name(),
            topic.partitions(),
            topic.settings().given(),
            topic.replicationGrows(),
            topic.createdVersion()));
    if (cluster.supports(Feature.SAFE_OPERATIONS)) {
      records.add(
          new TopicReplicationChanged(
              topic.id(),
              topic.replicationFactor(),
              topic.replicationGrows(),
              topic.placedByHand()));
    }
    topic
        .splits()
        .all()
        .forEach(split -> records.add(new MetadataRecord.TopicSplit(topic.id(), split)));
    topic.mirror().ifPresent(mirror -> records.add(new MirrorChanged(topic.id(), mirror)));
  }
}
