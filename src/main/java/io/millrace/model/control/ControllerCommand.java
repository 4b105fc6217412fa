package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.link.LinkChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command for the controller. Sending one again after a lost reply is safe: what is done already
 * is answered as done, and a command for an older state is refused.
 */
public sealed interface ControllerCommand {
  /**
   * Allocates a node id for a new data directory; answered by {@link
   * ControllerResult.NodeIdAllocated}.
   */
  record AllocateNodeId(String clusterId, String directoryId, int wanted)
      implements ControllerCommand {}

  /** Registers a broker that starts; answered by {@link ControllerResult.Registered}. */
  record RegisterBroker(String clusterId, BrokerRegistration registration)
      implements ControllerCommand {}

  /**
   * Gives a registration all endpoints of its broker; answered by {@link ControllerResult.Done}.
   */
  record NameListeners(NodeId nodeId, long incarnation, List<BrokerEndpoint> endpoints)
      implements ControllerCommand {
    public NameListeners {
      endpoints = List.copyOf(endpoints);
    }
  }

  /** The heartbeat of a broker; answered by {@link ControllerResult.BrokerHeartbeat}. */
  record BrokerHeartbeat(HeartbeatRequest request) implements ControllerCommand {}

  /**
   * The heartbeat with all its components, once every broker can read it; answered by {@link
   * ControllerResult.BrokerStatus}.
   */
  record BrokerStatus(HeartbeatRequest request) implements ControllerCommand {}

  /**
   * Changes the in-sync replicas of partitions, at the request of their leader; answered by {@link
   * ControllerResult.PartitionsDone}.
   */
  record AlterPartition(NodeId nodeId, long incarnation, List<IsrChange> changes)
      implements ControllerCommand {
    public AlterPartition {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Reports intact replicas of a node, so that moves may remove the others; answered by {@link
   * ControllerResult.Done}, with the number of moves that this completes.
   */
  record ConfirmReplicas(NodeId nodeId, List<VerifiedReplica> replicas)
      implements ControllerCommand {
    public ConfirmReplicas {
      replicas = List.copyOf(replicas);
    }
  }

  /** Answered by {@link ControllerResult.ProducerIdsAllocated}. */
  record AllocateProducerIds(NodeId nodeId) implements ControllerCommand {}

  /**
   * Answered by {@link ControllerResult.TopicChanged}.
   *
   * @param partitions may be {@link #DEFAULT}
   * @param replicationFactor may be {@link #DEFAULT}
   */
  record CreateTopic(
      TopicName name,
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      boolean validateOnly)
      implements ControllerCommand {
    /** Stands for the number that the controller's settings name. */
    public static final int DEFAULT = -1;

    public CreateTopic {
      settings = Map.copyOf(settings);
    }
  }

  /** Answered by {@link ControllerResult.Done}. */
  record DeleteTopic(TopicName name) implements ControllerCommand {}

  /**
   * Answered by {@link ControllerResult.TopicChanged}; an empty value resets a setting to its
   * default.
   */
  record AlterTopic(TopicName name, Map<String, String> changes) implements ControllerCommand {
    public AlterTopic {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Answered by {@link ControllerResult.Done}; an empty text is the broker's value.
   *
   * @param changes see {@link io.millrace.model.config.OwnGroupSettings}
   */
  record AlterGroup(String groupId, Map<String, String> changes) implements ControllerCommand {
    public AlterGroup {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Changes broker settings; an empty text removes a value. Answered by {@link
   * ControllerResult.Done}, with the number of values that change.
   *
   * @param node empty for the cluster
   */
  record AlterBrokerSettings(
      Optional<NodeId> node, Map<String, String> changes, boolean validateOnly)
      implements ControllerCommand {
    public AlterBrokerSettings {
      changes = Map.copyOf(changes);
    }

    /** The text of the audit log. */
    @Override
    public String toString() {
      return "AlterBrokerSettings[node=%s, changes=%s, validateOnly=%s]"
          .formatted(node.map(NodeId::toString).orElse("all"), changes, validateOnly);
    }
  }

  /** Changes users, ACLs or quotas; answered by {@link ControllerResult.Done}. */
  record ChangeAccess(AccessChange change) implements ControllerCommand {}

  /** Changes a link to another cluster; answered by {@link ControllerResult.Done}. */
  record ChangeLink(String name, LinkChange change) implements ControllerCommand {}

  /**
   * Begins a promotion on its {@link io.millrace.model.link.PromotionTerms}; no topics stand for
   * all.
   */
  record PromoteLink(String name, List<TopicName> topics, long deadlineMs, List<String> accepted)
      implements ControllerCommand {}

  /**
   * Moves pointers into the object store, one after the other; answered by {@link
   * ControllerResult.PartitionsDone}, in the same order.
   */
  record CommitTier(List<TierCommit> commits) implements ControllerCommand {
    public CommitTier {
      commits = List.copyOf(commits);
    }
  }

  /** Answered by {@link ControllerResult.Done}. */
  record ChangeTier(TierChange change) implements ControllerCommand {}

  /**
   * Creates a topic whose logs wait on the nodes; answered by {@link ControllerResult.Done}.
   *
   * @param replicationFactor -1 for the default
   * @param logs the other partitions begin empty
   */
  record AdoptTopic(
      TopicId id,
      TopicName name,
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      List<AdoptedLog> logs)
      implements ControllerCommand {
    public AdoptTopic {
      settings = Map.copyOf(settings);
      logs = List.copyOf(logs);
    }
  }

  /**
   * A log that waits on a node.
   *
   * @param leaderEpoch the partition's first, above those of its records
   */
  record AdoptedLog(int partition, NodeId nodeId, int leaderEpoch) {}

  /**
   * Stops uploads, and writes to tiered topics, until {@link TierChange.SetOwner}. Answered by
   * {@link ControllerResult.Done}.
   */
  record AwaitStore() implements ControllerCommand {}

  /** Answered by {@link ControllerResult.TopicChanged}. */
  record CreatePartitions(TopicName name, int totalPartitions) implements ControllerCommand {}

  /**
   * Moves partitions to these replicas, or, where none are given, cancels the reassignment;
   * answered by {@link ControllerResult.PartitionsDone}.
   */
  record ReassignPartitions(Map<PartitionId, Optional<List<NodeId>>> targets)
      implements ControllerCommand {
    public ReassignPartitions {
      targets = Map.copyOf(targets);
    }
  }

  /**
   * Starts or stops draining a broker: moving its replicas to other brokers; answered by {@link
   * ControllerResult.Done}.
   */
  record DrainBroker(NodeId nodeId, boolean draining) implements ControllerCommand {}

  /** Removes a stopped broker from the cluster; answered by {@link ControllerResult.Done}. */
  record ForgetBroker(NodeId nodeId) implements ControllerCommand {}

  /** Answered by {@link ControllerResult.Done}; replicas are added and removed afterwards. */
  record AlterReplicationFactor(TopicName name, int replicationFactor)
      implements ControllerCommand {}

  /**
   * Spreads replicas and leaders evenly over the brokers; answered by {@link
   * ControllerResult.Done}.
   */
  record Rebalance() implements ControllerCommand {}

  /**
   * Elects the preferred replicas as leaders or, if unclean, any replica where there is no leader;
   * answered by {@link ControllerResult.PartitionsDone}.
   *
   * @param partitions empty for all
   */
  record ElectLeaders(List<PartitionId> partitions, boolean unclean) implements ControllerCommand {
    public ElectLeaders {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Lets partitions continue without the records that they have lost; answered by {@link
   * ControllerResult.PartitionsDone}, whose reasons say what is lost.
   *
   * @param partitions empty for all that have lost records
   * @param dryRun whether only to tell
   */
  record AcceptLoss(TopicName name, List<Integer> partitions, boolean dryRun)
      implements ControllerCommand {
    public AcceptLoss {
      partitions = List.copyOf(partitions);
    }
  }
}
