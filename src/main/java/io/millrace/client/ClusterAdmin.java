package io.millrace.client;

import io.millrace.model.BackupProgress;
import io.millrace.model.ByteRates;
import io.millrace.model.ClusterOutline;
import io.millrace.model.LossReport;
import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.RemovalReport;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.AcceptLoss;
import io.millrace.protocol.stream.message.AlterReplicationFactor;
import io.millrace.protocol.stream.message.BackupDescribed;
import io.millrace.protocol.stream.message.BackupRequested;
import io.millrace.protocol.stream.message.CheckNodeStop;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ClientsCounted;
import io.millrace.protocol.stream.message.CountClients;
import io.millrace.protocol.stream.message.DescribeBackup;
import io.millrace.protocol.stream.message.DescribeMetadataVersion;
import io.millrace.protocol.stream.message.DescribeMoves;
import io.millrace.protocol.stream.message.DescribeOutline;
import io.millrace.protocol.stream.message.DescribeTraffic;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.LossAccepted;
import io.millrace.protocol.stream.message.MetadataVersionDescribed;
import io.millrace.protocol.stream.message.MoveDescription;
import io.millrace.protocol.stream.message.MovesDescribed;
import io.millrace.protocol.stream.message.MovesPlanned;
import io.millrace.protocol.stream.message.NodeRemovalDescribed;
import io.millrace.protocol.stream.message.NodeStopChecked;
import io.millrace.protocol.stream.message.OutlineDescribed;
import io.millrace.protocol.stream.message.PlanMoves;
import io.millrace.protocol.stream.message.PlanTraffic;
import io.millrace.protocol.stream.message.PlannedNode;
import io.millrace.protocol.stream.message.RecordsRestored;
import io.millrace.protocol.stream.message.RemoveNode;
import io.millrace.protocol.stream.message.RequestBackup;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.millrace.protocol.stream.message.Restored;
import io.millrace.protocol.stream.message.RestoredRange;
import io.millrace.protocol.stream.message.StoreClaimed;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TrafficDescribed;
import io.millrace.protocol.stream.message.TrafficEntry;
import io.millrace.protocol.stream.message.TrafficPlanned;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The requests of an {@link Admin} that change which nodes hold the data, or restore it.
 *
 * <p>Threading: as the admin client.
 */
public final class ClusterAdmin {
  private final AdminRequests requests;

  ClusterAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /**
   * Loads the newest backup of the object store into this cluster, which must be empty. The broker
   * goes on after {@code request.timeout.ms}. A restore that has failed continues when it is
   * repeated.
   *
   * @param readOnly whether the store stays as it is; otherwise this cluster takes it over
   * @return fails with NOT_FOUND if there is no backup, POLICY_VIOLATION if the cluster is not
   *     empty or the store's owner still runs, or NON_EMPTY_GROUP if a group of the backup has
   *     members that subscribe to the restored topics
   */
  public Future<RestoreReport> restore(boolean readOnly) {
    return requests.ask(
        id -> new RestoreCluster(id, readOnly), false, Restored.class, ClusterAdmin::report);
  }

  /** Does what {@code restore(false)} does, even if the store's owner still runs. */
  public Future<RestoreReport> forceRestore() {
    return requests.ask(id -> new ForceRestore(id), false, Restored.class, ClusterAdmin::report);
  }

  /**
   * Makes this cluster the owner of an empty object store, in place of one that is lost.
   *
   * @param force whether it also takes back a store that it has owned before
   * @return its number among the store's owners; fails with POLICY_VIOLATION if it may not have the
   *     store
   */
  public Future<Integer> claimStore(boolean force) {
    return requests.ask(
        id -> new ClaimStore(id, force), false, StoreClaimed.class, StoreClaimed::getOwner);
  }

  /**
   * Brings a deleted topic back, like {@link #restoreTopic(RestoreRequest)} without a time and a
   * source. The time of the backup is -1 if the records came from the trash.
   *
   * @param name the name that it gets
   * @return fails with NOT_FOUND, TOPIC_ALREADY_EXISTS or NON_EMPTY_GROUP
   */
  public Future<RestoreReport> restoreTopic(TopicName deleted, TopicName name) {
    return requests.ask(
        id -> new RestoreTopic(id, deleted.value(), name.value()),
        false,
        Restored.class,
        ClusterAdmin::report);
  }

  /**
   * Brings a deleted topic back, or the deleted records of a topic into a new one. All records keep
   * their offsets. The broker goes on after {@code request.timeout.ms}. A restore that has failed
   * can be repeated.
   *
   * @return fails with NOT_FOUND, TOPIC_ALREADY_EXISTS, POLICY_VIOLATION or NON_EMPTY_GROUP
   */
  public Future<TopicRestoreReport> restoreTopic(RestoreRequest request) {
    return requests.ask(
        id ->
            new RestoreRecords(
                id,
                request.topic().value(),
                request.name().value(),
                request.beforeMs().orElse(-1),
                request.source().toString()),
        false,
        RecordsRestored.class,
        reply ->
            new TopicRestoreReport(
                RestoreSource.parse(reply.getSource()),
                reply.getBackupMs(),
                reply.getGroups(),
                reply.getPartitions().stream().map(ClusterAdmin::restored).toList(),
                reply.getWarnings()));
  }

  private static TopicRestoreReport.Partition restored(RestoredRange range) {
    return new TopicRestoreReport.Partition(
        range.getPartition(), range.getNodeId(), range.getStartOffset(), range.getEndOffset());
  }

  private static RestoreReport report(Restored reply) {
    return new RestoreReport(
        reply.getBackupMs(),
        reply.getTopics(),
        reply.getGroups(),
        reply.getUsers(),
        reply.getWarnings());
  }

  /**
   * Drains a node as {@link Admin#drainNode} does, and tells the consequences.
   *
   * @param dryRun only tells, and changes nothing
   * @return fails with BROKER_NOT_FOUND, or with POLICY_VIOLATION if no other node or no majority
   *     of the voters would run
   */
  public Future<RemovalReport> drain(int nodeId, boolean dryRun) {
    return remove(nodeId, false, dryRun);
  }

  /**
   * Removes a stopped node from the cluster; its replicas and its vote pass to others.
   *
   * @param dryRun only tells, and changes nothing
   * @return fails as {@link #drain} does, and with POLICY_VIOLATION if the node runs or may hold
   *     the last copy of a partition
   */
  public Future<RemovalReport> forget(int nodeId, boolean dryRun) {
    return remove(nodeId, true, dryRun);
  }

  private Future<RemovalReport> remove(int nodeId, boolean forget, boolean dryRun) {
    return requests.ask(
        id -> new RemoveNode(id, nodeId, forget, dryRun),
        true,
        NodeRemovalDescribed.class,
        reply ->
            new RemovalReport(
                reply.getReplicas(),
                reply.getVoters(),
                reply.getReducedTopics(),
                reply.getWarnings()));
  }

  /**
   * Changes the number of replicas of each partition of a topic.
   *
   * @return completes before replicas are added or removed; fails with INVALID_REPLICATION_FACTOR
   *     if there are too few nodes
   */
  public Future<Void> alterReplicationFactor(TopicName topic, int replicationFactor) {
    return requests
        .ask(
            id -> new AlterReplicationFactor(id, topic.value(), replicationFactor),
            true,
            TopicChanged.class,
            TopicChanged::getTopic)
        .mapEmpty();
  }

  /**
   * Lets partitions continue without the records that they have lost: the replica with the most
   * records leads.
   *
   * @param partitions empty for all that have lost records; one that only waits for a node must be
   *     named
   * @param dryRun only tells, and changes nothing
   * @return what is lost, for the named partitions or else those that were not served; fails with
   *     UNKNOWN_OUTCOME if the connection broke
   */
  public Future<List<LossReport>> acceptLoss(
      TopicName topic, List<Integer> partitions, boolean dryRun) {
    List<Integer> named = List.copyOf(partitions);
    return requests.ask(
        id -> new AcceptLoss(id, topic.value(), named, dryRun),
        dryRun,
        LossAccepted.class,
        reply ->
            reply.getPartitions().stream()
                .map(
                    each ->
                        new LossReport(
                            each.getPartition(),
                            each.getAccepted(),
                            each.getServed(),
                            each.getText()))
                .toList());
  }

  /** Finds the progress of drains and other moves of replicas. */
  public Future<MoveProgress> moves() {
    return requests.ask(
        DescribeMoves::new,
        true,
        MovesDescribed.class,
        reply ->
            new MoveProgress(
                reply.getCount(),
                reply.getBytesLeft(),
                reply.getBytesPerSecond(),
                reply.getMoves().stream().map(ClusterAdmin::move).toList()));
  }

  /** Finds the effect on disks of all moves that the cluster will make, and the time left. */
  public Future<MovePlan> currentPlan() {
    return plan(MovePlan.Action.CURRENT, -1);
  }

  /** Finds the effect that a rebalance would have on disks, and changes nothing. */
  public Future<MovePlan> planRebalance() {
    return plan(MovePlan.Action.REBALANCE, -1);
  }

  /** Finds the effect that a drain would have on disks, and changes nothing. */
  public Future<MovePlan> planDrain(int nodeId) {
    return plan(MovePlan.Action.DRAIN, nodeId);
  }

  private Future<MovePlan> plan(MovePlan.Action action, int nodeId) {
    return requests.ask(
        id -> new PlanMoves(id, action.text(), nodeId),
        true,
        MovesPlanned.class,
        reply ->
            new MovePlan(
                reply.getMoves(),
                reply.getBlocked(),
                reply.getNodes().stream().map(ClusterAdmin::plannedNode).toList()));
  }

  /** Finds each node's traffic before and after a rebalance; empty during an upgrade. */
  public Future<List<PlannedTraffic>> planRebalanceTraffic() {
    return planTraffic(MovePlan.Action.REBALANCE, -1);
  }

  /** Finds each node's traffic before and after a drain; empty during an upgrade. */
  public Future<List<PlannedTraffic>> planDrainTraffic(int nodeId) {
    return planTraffic(MovePlan.Action.DRAIN, nodeId);
  }

  private Future<List<PlannedTraffic>> planTraffic(MovePlan.Action action, int nodeId) {
    return requests
        .isSupported(Features.TRAFFIC)
        .compose(
            isKnown ->
                !isKnown
                    ? Future.succeededFuture(List.of())
                    : requests.ask(
                        id -> new PlanTraffic(id, action.text(), nodeId),
                        true,
                        TrafficPlanned.class,
                        reply ->
                            reply.getNodes().stream()
                                .map(
                                    node ->
                                        new PlannedTraffic(
                                            node.getNodeId(),
                                            node.getBytesPerSecond(),
                                            node.getBytesPerSecondAfter()))
                                .toList()));
  }

  /** The traffic of the last seconds by node id, without the nodes that do not tell it. */
  public Future<Map<Integer, ByteRates>> nodeTraffic() {
    return traffic("");
  }

  /** The traffic of the last seconds by partition; empty if the node does not tell it. */
  public Future<Map<Integer, ByteRates>> partitionTraffic(TopicName topic) {
    return traffic(topic.value());
  }

  private Future<Map<Integer, ByteRates>> traffic(String topic) {
    return requests
        .isSupported(Features.TRAFFIC)
        .compose(
            isKnown ->
                !isKnown
                    ? Future.succeededFuture(Map.of())
                    : requests.ask(
                        id -> new DescribeTraffic(id, topic),
                        true,
                        TrafficDescribed.class,
                        reply ->
                            reply.getEntries().stream()
                                .collect(
                                    Collectors.toMap(
                                        TrafficEntry::getId,
                                        each ->
                                            new ByteRates(
                                                each.getBytesInPerSecond(),
                                                each.getBytesOutPerSecond())))));
  }

  private static MovePlan.Node plannedNode(PlannedNode node) {
    return new MovePlan.Node(
        node.getNodeId(),
        node.getCapacityBytes(),
        node.getSharesVolume(),
        node.getUsedBytes(),
        node.getUsedBytesAfter(),
        node.getReplicas(),
        node.getReplicasAfter(),
        node.getBytesToCopy(),
        node.getMissingBytes(),
        node.getBytesPerSecond(),
        node.getThrottleBytesPerSecond());
  }

  private static MoveProgress.Move move(MoveDescription move) {
    return new MoveProgress.Move(
        move.getTopic(),
        move.getPartition(),
        move.getAdding(),
        move.getRemoving(),
        move.getState(),
        move.getBytesLeft(),
        move.getBytesPerSecond(),
        move.getWaitsFor());
  }

  /**
   * Asks whether a node may be stopped now. The answer reserves nothing, so stop one node at a
   * time.
   *
   * @return the reasons not to stop it, as sentences, or none; fails with BROKER_NOT_FOUND
   */
  public Future<List<String>> objectionsToStop(int nodeId) {
    return requests.ask(
        id -> new CheckNodeStop(id, nodeId),
        true,
        NodeStopChecked.class,
        reply -> List.copyOf(reply.getReasons()));
  }

  /** Counts the other clients of each node that answers, in the order of the node ids. */
  public Future<List<ClientCount>> clients() {
    return requests.ask(
        id -> new CountClients(id),
        true,
        ClientsCounted.class,
        reply ->
            reply.getNodes().stream()
                .map(
                    node ->
                        new ClientCount(node.getNodeId(), node.getConnected(), node.getFollowing()))
                .sorted(Comparator.comparingInt(ClientCount::nodeId))
                .toList());
  }

  /**
   * Requests a backup of all that is acknowledged now. Repeat the call about once a second until it
   * is done.
   *
   * @param backupId new for each backup, such as a UUID, and the same in each repetition
   * @return fails with POLICY_VIOLATION if the cluster writes no backups
   */
  public Future<BackupProgress> backUp(String backupId) {
    return requests.ask(
        id -> new RequestBackup(id, backupId),
        true,
        BackupRequested.class,
        reply ->
            new BackupProgress(
                reply.getDone(),
                reply.getBackupMs(),
                reply.getWaitsFor(),
                List.copyOf(reply.getUncovered()),
                reply.getUncoveredCount()));
  }

  /** Finds the time of the newest backup; -1 if none is known. */
  public Future<Long> lastBackupMs() {
    return requests.ask(
        DescribeBackup::new, true, BackupDescribed.class, BackupDescribed::getBackupMs);
  }

  /** Finds the facts that an export needs beside the list of topics. */
  public Future<ClusterOutline> outline() {
    return requests.ask(
        DescribeOutline::new,
        true,
        OutlineDescribed.class,
        reply ->
            new ClusterOutline(
                reply.getNodes(),
                reply.getRegistry(),
                reply.getPartial(),
                Set.copyOf(reply.getAutomaticFactors()),
                Set.copyOf(reply.getHiddenSettings())));
  }

  /** The metadata version that upgrades raise, and {@code metadata.version.max} pins. */
  public Future<Integer> upgradeVersion() {
    return requests.ask(
        DescribeMetadataVersion::new,
        true,
        MetadataVersionDescribed.class,
        MetadataVersionDescribed::getVersion);
  }
}
