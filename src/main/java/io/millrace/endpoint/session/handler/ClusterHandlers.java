package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ClusterAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.RestoreReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.ReplicationSummary.NodeShare;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ClusterDescribed;
import io.millrace.protocol.stream.message.ClusterRebalanced;
import io.millrace.protocol.stream.message.DescribeCluster;
import io.millrace.protocol.stream.message.DrainNode;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.NodeChanged;
import io.millrace.protocol.stream.message.NodeDescription;
import io.millrace.protocol.stream.message.NodeRemovalDescribed;
import io.millrace.protocol.stream.message.RebalanceCluster;
import io.millrace.protocol.stream.message.RecordsRestored;
import io.millrace.protocol.stream.message.RemoveNode;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.millrace.protocol.stream.message.Restored;
import io.millrace.protocol.stream.message.RestoredRange;
import io.millrace.protocol.stream.message.StoreClaimed;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.List;

/** The handlers of requests that describe the cluster and move replicas between brokers. */
final class ClusterHandlers {
  private ClusterHandlers() {}

  /** Moves the replicas of a node to other nodes. */
  static Call<?> drainNode(SessionLoop loop, DrainNode message, ClientAccess access) {
    NodeId node = node(message.getNodeId());
    return new Call<>(
        () -> admin(loop, access).setDraining(node, message.getDraining()),
        replicas ->
            new NodeChanged(
                message.getRequestId(), message.getNodeId(), message.getDraining(), replicas));
  }

  /** Drains or forgets a node, and tells the consequences. */
  static Call<?> removeNode(SessionLoop loop, RemoveNode message, ClientAccess access) {
    NodeId node = node(message.getNodeId());

    return new Call<>(
        () -> admin(loop, access).remove(node, message.getForget(), message.getDryRun()),
        report ->
            new NodeRemovalDescribed(
                message.getRequestId(),
                report.replicas(),
                report.voters(),
                report.reducedTopics(),
                report.warnings()));
  }

  /** Loads the newest backup into an empty cluster. */
  static Call<?> restoreCluster(SessionLoop loop, RestoreCluster message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).restore(message.getReadOnly(), false),
        report -> restored(message.getRequestId(), report));
  }

  /** Loads the newest backup, even if the store's owner still runs. */
  static Call<?> forceRestore(SessionLoop loop, ForceRestore message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).restore(false, true),
        report -> restored(message.getRequestId(), report));
  }

  /** Makes the cluster the owner of its object store. */
  static Call<?> claimStore(SessionLoop loop, ClaimStore message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).claimStore(message.getForce()),
        owner -> new StoreClaimed(message.getRequestId(), owner));
  }

  /** Brings a deleted topic back. */
  static Call<?> restoreTopic(SessionLoop loop, RestoreTopic message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access).restoreTopic(message.getTopic(), message.getNewName(), -1, "auto"),
        report ->
            new Restored(
                message.getRequestId(),
                report.backupMs(),
                1,
                report.groups(),
                0,
                report.warnings()));
  }

  /** Brings a deleted topic back, or deleted records, with a choice of time and source. */
  static Call<?> restoreRecords(SessionLoop loop, RestoreRecords message, ClientAccess access) {
    return new Call<>(
        () ->
            admin(loop, access)
                .restoreTopic(
                    message.getTopic(),
                    message.getNewName(),
                    message.getBeforeMs(),
                    message.getSource()),
        report ->
            new RecordsRestored(
                message.getRequestId(),
                report.source().toString(),
                report.backupMs(),
                report.groups(),
                report.partitions().stream().map(ClusterHandlers::range).toList(),
                report.warnings()));
  }

  private static RestoredRange range(TopicRestoreReport.Partition back) {
    return new RestoredRange(back.partition(), back.nodeId(), back.startOffset(), back.endOffset());
  }

  private static Restored restored(long requestId, RestoreReport report) {
    return new Restored(
        requestId,
        report.backupMs(),
        report.topics(),
        report.groups(),
        report.users(),
        report.warnings());
  }

  private static ClusterAdmin admin(SessionLoop loop, ClientAccess access) {
    return new ClusterAdmin(loop.admin(), access);
  }

  static NodeId node(int id) {
    if (id < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "nodeId is " + id + ", expected 0 or larger");
    }
    return new NodeId(id);
  }

  /** Distributes replicas and leaders evenly over the brokers. */
  static Call<?> rebalanceCluster(SessionLoop loop, RebalanceCluster message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).rebalance(),
        moves -> new ClusterRebalanced(message.getRequestId(), moves));
  }

  /** Describes the cluster. */
  static void describeCluster(
      StreamSession session, DescribeCluster message, ByteBuf frame, ClientAccess access) {
    ClusterAdmin.Status status = admin(session.loop(), access).status();
    ClusterImage image = status.image();
    ReplicationSummary summary = status.replication();
    session.send(
        new ClusterDescribed(
            message.getRequestId(),
            image.clusterId(),
            status.controller(),
            image.version(),
            ids(image.voters()),
            ids(image.learners()),
            status.topicCount(),
            image.partitionCount(),
            summary.offline(),
            summary.underReplicated(),
            image.brokers().stream()
                .map(broker -> node(session, broker, summary.of(broker.id())))
                .toList()));
  }

  private static List<Integer> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).sorted().toList();
  }

  private static NodeDescription node(StreamSession session, BrokerImage broker, NodeShare share) {
    return new NodeDescription(
        broker.id().value(),
        broker.fenced(),
        broker.draining(),
        broker.rack().orElse(""),
        session.loop().services().addressesOf(broker),
        share.leads(),
        share.replicas(),
        share.outOfSync());
  }
}
