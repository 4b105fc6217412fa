package io.millrace.model.control;

import io.millrace.model.ByteRates;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.control.ControllerResult.Done;
import io.millrace.model.control.ControllerResult.NodeIdAllocated;
import io.millrace.model.control.ControllerResult.PartitionsDone;
import io.millrace.model.control.ControllerResult.ProducerIdsAllocated;
import io.millrace.model.control.ControllerResult.Registered;
import io.millrace.model.control.ControllerResult.TopicChanged;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.link.LinkChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command for the controller. Sending one again after a lost reply is safe: what is done already
 * is answered as done, and a command for an older state is refused.
 *
 * @param <R> the type of its result
 */
public sealed interface ControllerCommand<R extends ControllerResult> {
  /** Gives the controller's answer to this command its type back, which the bus does not keep. */
  @SuppressWarnings("unchecked") // the controller's table pairs each command with its result
  default R resultOf(ControllerResult answer) {
    return (R) answer;
  }

  /** Allocates a node id for a new data directory. */
  record AllocateNodeId(String clusterId, String directoryId, int wanted)
      implements ControllerCommand<NodeIdAllocated> {}

  /** Registers a broker that starts. */
  record RegisterBroker(String clusterId, BrokerRegistration registration)
      implements ControllerCommand<Registered> {}

  /** The {@link RegisterBroker} that also carries the synced replicas to another node. */
  record RegisterSyncedBroker(String clusterId, BrokerRegistration registration)
      implements ControllerCommand<Registered> {}

  /** Gives a registration all endpoints of its broker. */
  record NameListeners(NodeId nodeId, long incarnation, List<BrokerEndpoint> endpoints)
      implements ControllerCommand<Done> {
    public NameListeners {
      endpoints = List.copyOf(endpoints);
    }
  }

  /** The heartbeat of a broker. */
  record BrokerHeartbeat(HeartbeatRequest request)
      implements ControllerCommand<ControllerResult.BrokerHeartbeat> {}

  /** The {@link BrokerStatus} whose positions have their log start offsets. */
  record BrokerPositions(HeartbeatRequest request)
      implements ControllerCommand<ControllerResult.BrokerStatus> {}

  /** The heartbeat with all its components, once every broker can read it. */
  record BrokerStatus(HeartbeatRequest request)
      implements ControllerCommand<ControllerResult.BrokerStatus> {}

  /** Changes the in-sync replicas of partitions, at the request of their leader. */
  record AlterPartition(NodeId nodeId, long incarnation, List<IsrChange> changes)
      implements ControllerCommand<PartitionsDone> {
    public AlterPartition {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Reports intact replicas of a node, so that moves may remove the others; answered with the
   * number of moves that this completes.
   */
  record ConfirmReplicas(NodeId nodeId, List<VerifiedReplica> replicas)
      implements ControllerCommand<Done> {
    public ConfirmReplicas {
      replicas = List.copyOf(replicas);
    }
  }

  /** Allocates a block of producer ids. */
  record AllocateProducerIds(NodeId nodeId) implements ControllerCommand<ProducerIdsAllocated> {}

  /**
   * Creates a topic.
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
      implements ControllerCommand<TopicChanged> {
    /** Stands for the number that the controller's settings name. */
    public static final int DEFAULT = -1;

    public CreateTopic {
      settings = Map.copyOf(settings);
    }
  }

  /** Deletes a topic. */
  record DeleteTopic(TopicName name) implements ControllerCommand<Done> {}

  /** Changes settings of a topic; an empty value resets a setting to its default. */
  record AlterTopic(TopicName name, Map<String, String> changes)
      implements ControllerCommand<TopicChanged> {
    public AlterTopic {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Changes settings of a group; an empty text is the broker's value.
   *
   * @param changes see {@link io.millrace.model.config.OwnGroupSettings}
   */
  record AlterGroup(String groupId, Map<String, String> changes)
      implements ControllerCommand<Done> {
    public AlterGroup {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Changes broker settings; an empty text removes a value. Answered with the number of values that
   * change.
   *
   * @param node empty for the cluster
   */
  record AlterBrokerSettings(
      Optional<NodeId> node, Map<String, String> changes, boolean validateOnly)
      implements ControllerCommand<Done> {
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

  /** Changes users, ACLs or quotas. */
  record ChangeAccess(AccessChange change) implements ControllerCommand<Done> {}

  /** Stores a {@link io.millrace.model.image.Disconnects.Disconnect}. */
  record StoreDisconnect(String issuer, String subject, long timeMs)
      implements ControllerCommand<Done> {}

  /** Changes a link to another cluster. */
  record ChangeLink(String name, LinkChange change) implements ControllerCommand<Done> {}

  /**
   * Begins a promotion on its {@link io.millrace.model.link.PromotionTerms}; no topics stand for
   * all.
   */
  record PromoteLink(String name, List<TopicName> topics, long deadlineMs, List<String> accepted)
      implements ControllerCommand<Done> {}

  /** Moves pointers into the object store, one after the other; answered in the same order. */
  record CommitTier(List<TierCommit> commits) implements ControllerCommand<PartitionsDone> {
    public CommitTier {
      commits = List.copyOf(commits);
    }
  }

  /** Changes what the metadata says of the object store. */
  record ChangeTier(TierChange change) implements ControllerCommand<Done> {}

  /**
   * Creates a topic whose logs wait on the nodes.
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
      implements ControllerCommand<Done> {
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

  /** Stops uploads, and writes to tiered topics, until {@link TierChange.SetOwner}. */
  record AwaitStore() implements ControllerCommand<Done> {}

  /** Adds partitions to a topic. */
  record CreatePartitions(TopicName name, int totalPartitions)
      implements ControllerCommand<TopicChanged> {}

  /** Moves partitions to these replicas, or, where none are given, cancels the reassignment. */
  record ReassignPartitions(Map<PartitionId, Optional<List<NodeId>>> targets)
      implements ControllerCommand<PartitionsDone> {
    public ReassignPartitions {
      targets = Map.copyOf(targets);
    }
  }

  /** Starts or stops draining a broker: moving its replicas to other brokers. */
  record DrainBroker(NodeId nodeId, boolean draining) implements ControllerCommand<Done> {}

  /** Removes a stopped broker from the cluster. */
  record ForgetBroker(NodeId nodeId) implements ControllerCommand<Done> {}

  /** Changes a replication factor; replicas are added and removed afterwards. */
  record AlterReplicationFactor(TopicName name, int replicationFactor)
      implements ControllerCommand<Done> {}

  /** Spreads replicas and leaders evenly over the brokers. */
  record Rebalance() implements ControllerCommand<Done> {}

  /** A broker's periodic report of its disk use. */
  record ReportDisk(DiskReport report) implements ControllerCommand<Done> {}

  /**
   * The {@link ReportDisk} of a broker that has traffic.
   *
   * @param rates since its last report, of at most {@link DiskReport#MAX_REPLICAS} partitions
   */
  record ReportTraffic(DiskReport report, Map<PartitionId, ByteRates> rates)
      implements ControllerCommand<Done> {
    public ReportTraffic {
      rates = Map.copyOf(rates);
    }
  }

  /** The question about the traffic before and after the moves of a {@link PlanMoves}. */
  record PlanTraffic(MovePlan.Action action, Optional<NodeId> node)
      implements ControllerCommand<ControllerResult.TrafficPlanned> {}

  /**
   * A question about planned moves, which changes nothing.
   *
   * @param node the broker of a drain
   */
  record PlanMoves(MovePlan.Action action, Optional<NodeId> node)
      implements ControllerCommand<ControllerResult.MovesPlanned> {}

  /**
   * Elects the preferred replicas as leaders or, if unclean, any replica where there is no leader.
   *
   * @param partitions empty for all
   */
  record ElectLeaders(List<PartitionId> partitions, boolean unclean)
      implements ControllerCommand<PartitionsDone> {
    public ElectLeaders {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Lets partitions continue without the records that they have lost; the reasons of the results
   * say what is lost.
   *
   * @param partitions empty for all that have lost records
   * @param dryRun whether only to tell
   */
  record AcceptLoss(TopicName name, List<Integer> partitions, boolean dryRun)
      implements ControllerCommand<PartitionsDone> {
    public AcceptLoss {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Begins to double the partitions of a topic, unless a split of that count has begun before. The
   * result has the partitions as they would be placed now.
   *
   * @param parents the partition count that the caller has seen
   */
  record BeginSplit(TopicName name, int parents, boolean validateOnly)
      implements ControllerCommand<ControllerResult.TopicChanged> {}

  /** Stores a finished split of a restored topic, which has its children, unless that is done. */
  record RestoreSplit(TopicId id, List<TopicSplits.Boundary> boundaries)
      implements ControllerCommand<Done> {}

  /** Stores the boundaries of a split and adds its children, unless that is done. */
  record FinishSplit(TopicId id, List<TopicSplits.Boundary> boundaries)
      implements ControllerCommand<Done> {}
}
