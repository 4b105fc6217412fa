package io.millrace.endpoint.admin;

import io.millrace.bus.report.ClientReport;
import io.millrace.bus.report.LoadReport;
import io.millrace.bus.report.MoveReport;
import io.millrace.bus.report.Reports;
import io.millrace.diagnosis.PendingMoves;
import io.millrace.diagnosis.StopCheck;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress;
import io.millrace.model.NodeId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The questions of an operator who moves replicas or restarts nodes. */
public final class MaintenanceAdmin {
  /** The rights of these questions: an answer names only topics that the client may describe. */
  public static final Needs NEEDS =
      Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER)
          .and(Operation.DESCRIBE, ResourceType.TOPIC);

  /** The permissions for a plan, which names no topics. */
  public static final Needs TO_PLAN = Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER);

  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceAdmin.class);

  /** The wait for a plan that only adds to another answer. */
  private static final long PLAN_WAIT_MS = 1_000;

  private final AdminServices services;
  private final ClientAccess access;

  public MaintenanceAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** Finds the progress of moves and drains; fails without a lease, as it would be old. */
  public Future<MoveProgress> moves() {
    access.require(Operation.DESCRIBE);
    requireLease();
    return pending(services, () -> planIfKnown(MovePlan.Action.CURRENT))
        .map(all -> MoveProgress.of(all, this::isVisible));
  }

  /** Asks all nodes for the number of their clients. */
  public Future<Reports<ClientReport>> clients() {
    access.require(Operation.DESCRIBE);
    return ClientReport.ask(services.clients().reports());
  }

  private void requireLease() {
    if (services.lease().lapsedMs() > 0) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE,
          "this node has no controller, so it does not know what moves; ask another node, or see 'millrace why'");
    }
  }

  /**
   * Asks the controller for the effect of moves on disks.
   *
   * @param action the text of a {@link MovePlan.Action}
   * @param node the node of a drain
   */
  public Future<MovePlan> plan(String action, Optional<NodeId> node) {
    return access.controller().planMoves(checked(action, node), node);
  }

  /** The nodes' traffic before and after those moves; empty until every node can report it. */
  public Future<List<PlannedTraffic>> planTraffic(String action, Optional<NodeId> node) {
    MovePlan.Action parsed = checked(action, node);
    return services.image().supports(Feature.TRAFFIC_BALANCING)
        ? access.controller().planTraffic(parsed, node)
        : Future.succeededFuture(List.of());
  }

  private MovePlan.Action checked(String action, Optional<NodeId> node) {
    access.require(Operation.DESCRIBE);
    MovePlan.Action parsed = MovePlan.Action.parse(action);
    if (node.isPresent() != (parsed == MovePlan.Action.DRAIN)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the action drain needs a node, and the others take none");
    }
    requireLease();
    return parsed;
  }

  /**
   * The plan, if the cluster has one, the client may see it, and the controller answers in time.
   */
  Future<Optional<MovePlan>> planIfKnown(MovePlan.Action action) {
    ClusterImage image = services.image();
    if (image.brokers().size() < 2
        || !NamedResources.isVisible(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME, access)
        || services.lease().lapsedMs() > 0) {
      return Future.succeededFuture(Optional.empty());
    }
    Promise<Optional<MovePlan>> first = Promise.promise();
    services.after(PLAN_WAIT_MS, () -> first.tryComplete(Optional.empty()));
    access
        .controller()
        .planMoves(action, Optional.empty())
        .onFailure(
            error -> LOG.debug("the controller has no plan of moves: cause={}", error.toString()))
        .onComplete(plan -> first.tryComplete(Optional.ofNullable(plan.result())));
    return first.future();
  }

  /** All moves, whoever may know them. */
  static Future<List<MoveProgress.Move>> pending(
      AdminServices services, Supplier<Future<Optional<MovePlan>>> currentPlan) {
    if (!PendingMoves.exist(services.image())) {
      return Future.succeededFuture(List.of());
    }
    Future<Optional<MovePlan>> plan = currentPlan.get();
    return MoveReport.ask(services.clients().reports())
        .compose(replicas -> plan.map(known -> PendingMoves.of(services.image(), replicas, known)));
  }

  /**
   * Finds the reasons not to stop a node now; none if it may stop.
   *
   * @param start the settings that this node was started with
   */
  public Future<List<String>> objectionsToStop(NodeId node, SettingValues start) {
    access.require(Operation.DESCRIBE);
    services.image().requireBroker(node);
    // Answers are shared by subject, and an earlier one may be from a node that has failed since.
    String subject = Long.toString(services.time().monotonicNanos());
    return services
        .clients()
        .reports()
        .ask(LoadReport.NAME, subject)
        .map(
            answers ->
                services.lease().lapsedMs() > 0
                    ? List.of(
                        "The node that was asked has no controller, so the state of the cluster is unknown.")
                    : new StopCheck(
                            services.image(),
                            new NodeSettings(start, services::image),
                            node,
                            answers.byNode().keySet())
                        .objections(this::isVisible));
  }

  private boolean isVisible(String topic) {
    return NamedResources.isVisible(ResourceType.TOPIC, topic, access);
  }
}
