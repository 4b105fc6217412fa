package io.millrace.endpoint.admin;

import io.millrace.bus.client.RestoreClient;
import io.millrace.bus.report.LoadReport;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.StoreReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.NodeId;
import io.millrace.model.RemovalReport;
import io.millrace.model.RestoreReport;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.access.Operation;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import io.vertx.core.Future;
import java.util.Map;
import java.util.OptionalLong;

/** The operations that describe the cluster, move replicas between its nodes, and restore it. */
public final class ClusterAdmin {
  private final AdminServices services;
  private final ClientAccess access;

  public ClusterAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /**
   * The cluster as this node knows it.
   *
   * @param leaseLapsedMs for how long this node has been without a lease, so that all this may be
   *     old
   * @param topicCount of the topics that the client may describe
   */
  public record Status(
      ClusterImage image, ReplicationSummary replication, long leaseLapsedMs, int topicCount) {
    /** The id of the controller; -1 if there is none, or this node cannot know it. */
    public int controller() {
      return leaseLapsedMs > 0 ? -1 : image.controller().map(NodeId::value).orElse(-1);
    }
  }

  /** Describes the cluster, without asking other nodes. */
  public Status status() {
    access.require(Operation.DESCRIBE);
    ClusterImage image = services.image();
    return new Status(
        image,
        ReplicationSummary.of(image, services.clients().metadata().unserved()),
        services.lease().lapsedMs(),
        access.topics(Operation.DESCRIBE).size());
  }

  /** Asks all nodes for their load. */
  public Future<Reports<LoadReport>> loads() {
    access.require(Operation.DESCRIBE);
    return LoadReport.ask(services.clients().reports());
  }

  /** Asks all nodes for their figures of the object store, if some partition is tiered. */
  public Future<Map<NodeId, StoreReport>> stores() {
    access.require(Operation.DESCRIBE);
    return services.clients().image().tiers().pointerCount() == 0
        ? Future.succeededFuture(Map.of())
        : StoreReport.ask(services.clients().reports()).map(Reports::byNode);
  }

  /** Distributes replicas and leaders evenly over the nodes; returns the number of moves. */
  public Future<Integer> rebalance() {
    return access
        .controller()
        .execute(new ControllerCommand.Rebalance())
        .map(ControllerResult.Done::count);
  }

  /** Begins or cancels the drain of a node; returns how many replicas the node has now. */
  public Future<Integer> setDraining(NodeId node, boolean draining) {
    return access
        .controller()
        .execute(new ControllerCommand.DrainBroker(node, draining))
        .map(done -> ReplicationSummary.of(services.image()).of(node).replicas());
  }

  /**
   * Drains or forgets a node, and tells the consequences.
   *
   * @param dryRun only tells, and changes nothing
   */
  public Future<RemovalReport> remove(NodeId node, boolean forget, boolean dryRun) {
    return access.controller().removeNode(node, forget, dryRun);
  }

  /** Loads the newest backup; see {@link RestoreClient#restoreCluster}. */
  public Future<RestoreReport> restore(boolean isReadOnly, boolean isForced) {
    String manner = isReadOnly ? ", read-only" : isForced ? ", forced" : "";
    access.administration().beginRestore("the cluster" + manner, true);
    return services.restores().restoreCluster(isReadOnly, isForced);
  }

  /** Claims the object store; see {@link RestoreClient#claimStore}. */
  public Future<Integer> claimStore(boolean isForced) {
    access
        .administration()
        .beginRestore("the claim of the object store" + (isForced ? ", forced" : ""), false);
    return services.restores().claimStore(isForced);
  }

  /**
   * Brings a deleted topic back, or the deleted records of a topic into a new one.
   *
   * @param newName empty for the name that it had
   * @param beforeMs -1 for no time
   * @param source the text of a {@link RestoreSource}
   */
  public Future<TopicRestoreReport> restoreTopic(
      String topic, String newName, long beforeMs, String source) {
    access.require(Operation.ALTER);
    RestoreRequest request =
        new RestoreRequest(
            new TopicName(topic),
            new TopicName(newName.isEmpty() ? topic : newName),
            beforeMs == -1 ? OptionalLong.empty() : OptionalLong.of(beforeMs),
            RestoreSource.parse(source));
    access
        .administration()
        .beginRestore("topic " + request.topic() + " as " + request.name(), false);
    return services.restores().restoreTopic(request);
  }
}
