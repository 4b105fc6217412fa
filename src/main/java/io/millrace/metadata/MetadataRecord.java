package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.User;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.quota.Quota;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A record of the metadata log: a change that the controller decided. {@link ImageApplier} alone
 * defines its effect on the image.
 */
public sealed interface MetadataRecord {
  /**
   * The cluster was initialized.
   *
   * @param metadataVersion which records its log may contain, from 1
   */
  record ClusterFounded(String clusterId, int metadataVersion) implements MetadataRecord {}

  /** A controller began its term; always the first record of a term. */
  record ControllerElected(NodeId nodeId) implements MetadataRecord {}

  /**
   * A broker registered; its incarnation starts at 1 and grows by one each time. Brokers that only
   * have a node id so far have no endpoint and are fenced. A registration is repeated with other
   * endpoints when its broker names its listeners.
   */
  record BrokerRegistered(BrokerImage broker) implements MetadataRecord {}

  /** A broker was fenced, unfenced, or started or stopped being drained, in this incarnation. */
  record BrokerChanged(NodeId nodeId, long incarnation, boolean fenced, boolean draining)
      implements MetadataRecord {}

  /** A fenced broker was removed from the cluster; it may register again. */
  record BrokerForgotten(NodeId nodeId) implements MetadataRecord {}

  /** The voters of the metadata log changed, or the nodes that may become some; no node is both. */
  record VotersChanged(List<NodeId> voters, List<NodeId> learners) implements MetadataRecord {
    public VotersChanged {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }
  }

  /** The metadata version was raised: all brokers can read the records of this version. */
  record MetadataVersionRaised(int metadataVersion) implements MetadataRecord {}

  /**
   * A topic was created.
   *
   * @param settings only those that are not at their defaults, as users write them
   * @param replicationGrows whether it gets more replicas as brokers join
   * @param createdVersion see {@link io.millrace.model.image.TopicImage#createdVersion}
   */
  record TopicCreated(
      TopicId topicId,
      TopicName name,
      List<PartitionImage> partitions,
      Map<String, String> settings,
      boolean replicationGrows,
      long createdVersion)
      implements MetadataRecord {
    public TopicCreated {
      partitions = List.copyOf(partitions);
      settings = Map.copyOf(settings);
    }

    /** A topic that counts as older than every group, such as a restored one. */
    public TopicCreated(
        TopicId topicId,
        TopicName name,
        List<PartitionImage> partitions,
        Map<String, String> settings,
        boolean replicationGrows) {
      this(topicId, name, partitions, settings, replicationGrows, 0);
    }
  }

  /** A topic was deleted. */
  record TopicDeleted(TopicId topicId) implements MetadataRecord {}

  /** A node of a cluster told how long it would keep things, or its clock was found to be wrong. */
  record RetentionDeclared(NodeId nodeId, NodeRetention retention) implements MetadataRecord {}

  /** The ids of the topics that were deleted last, oldest first; only in snapshots. */
  record DeletedTopicsListed(List<TopicId> topicIds) implements MetadataRecord {
    public DeletedTopicsListed {
      topicIds = List.copyOf(topicIds);
    }
  }

  /**
   * The replicas that a topic is to have changed; the components are those of {@link TopicImage}.
   */
  record TopicReplicationChanged(
      TopicId topicId, int replicationFactor, boolean replicationGrows, boolean placedByHand)
      implements MetadataRecord {}

  /** Settings of a topic changed; an empty text resets one to its default. */
  record TopicSettingsChanged(TopicId topicId, Map<String, String> changes)
      implements MetadataRecord {
    public TopicSettingsChanged {
      changes = Map.copyOf(changes);
    }
  }

  /** Settings of one group changed; an empty text takes one back to the broker's. */
  record GroupSettingsChanged(String groupId, Map<String, String> changes)
      implements MetadataRecord {
    public GroupSettingsChanged {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Broker settings changed; an empty text removes a value.
   *
   * @param node empty for the cluster
   */
  record BrokerSettingsChanged(Optional<NodeId> node, Map<String, String> changes)
      implements MetadataRecord {
    public BrokerSettingsChanged {
      changes = Map.copyOf(changes);
    }
  }

  /** A user was added, or changed as a whole. */
  record UserStored(User user) implements MetadataRecord {}

  /** A user was deleted. */
  record UserDeleted(String name) implements MetadataRecord {}

  /** ACLs were added. */
  record AclsAdded(List<Acl> acls) implements MetadataRecord {
    public AclsAdded {
      acls = List.copyOf(acls);
    }
  }

  /** ACLs were deleted. */
  record AclsDeleted(List<Acl> acls) implements MetadataRecord {
    public AclsDeleted {
      acls = List.copyOf(acls);
    }
  }

  /** The cluster got a random key, which replaces the last one of its purpose. */
  record KeyStored(KeyPurpose purpose, ClusterKey key) implements MetadataRecord {}

  /** Subjects were disconnected, which ends their earlier tickets. */
  record SubjectsDisconnected(List<Disconnect> disconnects) implements MetadataRecord {
    public SubjectsDisconnected {
      disconnects = List.copyOf(disconnects);
    }
  }

  /** Quotas of clients were set; a value of 0 removed one. */
  record QuotasChanged(List<Quota> quotas) implements MetadataRecord {
    public QuotasChanged {
      quotas = List.copyOf(quotas);
    }
  }

  /** A link was created, or changed as a whole. */
  record LinkChanged(LinkImage link) implements MetadataRecord {}

  /** A rebalance or a growth has begun, changed or ended. */
  record BalanceIntentChanged(BalanceIntent intent) implements MetadataRecord {}

  /** The first leader epoch above those of all deleted topics, in a snapshot. */
  record DeletedEpochsNoted(int nextLeaderEpoch) implements MetadataRecord {}

  /** All partitions left out so many leader epochs and partition epochs. */
  record EpochsSkipped(int count) implements MetadataRecord {}

  /** A link's client file was first used, with these addresses. */
  record LinkFileBound(String file, List<String> addresses) implements MetadataRecord {
    public LinkFileBound {
      addresses = List.copyOf(addresses);
    }
  }

  /** A link was deleted; no topic names it any more. */
  record LinkDeleted(String name) implements MetadataRecord {}

  /** A topic became a mirror, or its origin changed as a whole. */
  record MirrorChanged(TopicId topicId, MirrorImage mirror) implements MetadataRecord {}

  /** A partition got its first or another pointer into the object store. */
  record TierCommitted(PartitionId partition, TierPointer pointer) implements MetadataRecord {}

  /** A topic is no longer tiered: its pointers went, and their folders were released. */
  record TierRemoved(TopicId topicId) implements MetadataRecord {}

  /**
   * The cluster's right to the object store changed.
   *
   * @param leastProducerId no id below this one is allocated any more
   */
  record TierOwnerChanged(TierOwner owner, long leastProducerId) implements MetadataRecord {}

  /** Folders of the object store were released; others were swept, or are in use again. */
  record TierFoldersChanged(List<String> released, List<String> forgotten)
      implements MetadataRecord {
    public TierFoldersChanged {
      released = List.copyOf(released);
      forgotten = List.copyOf(forgotten);
    }
  }

  /** Partitions were added to a topic, numbered on from the existing ones. */
  record PartitionsAdded(TopicId topicId, List<PartitionImage> partitions)
      implements MetadataRecord {
    public PartitionsAdded {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Some partitions of one topic changed.
   *
   * @param changes the new state of each partition. One without replicas keeps its present ones: so
   *     the first version of this record wrote it
   */
  record PartitionsChanged(TopicId topicId, List<PartitionImage> changes)
      implements MetadataRecord {
    public PartitionsChanged {
      changes = List.copyOf(changes);
    }
  }

  /** A block of producer ids was allocated to a broker: {@code count} ids from the first one. */
  record ProducerIdsAllocated(NodeId nodeId, long firstProducerId, int count)
      implements MetadataRecord {}

  /** The first record of a snapshot, with the values that the other records do not contain. */
  record SnapshotBegun(
      long controllerTerm, long lastProposal, long nextProducerId, Optional<NodeId> controller)
      implements MetadataRecord {}

  /** A split of a topic has begun or is finished. The children are added before the latter. */
  record TopicSplit(TopicId topicId, TopicSplits.Split split) implements MetadataRecord {}
}
