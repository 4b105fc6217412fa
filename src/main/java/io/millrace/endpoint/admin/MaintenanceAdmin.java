package io.millrace.endpoint.admin;

import io.millrace.bus.report.LoadReport;
import io.millrace.bus.report.MoveReport;
import io.millrace.diagnosis.PendingMoves;
import io.millrace.diagnosis.StopCheck;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.MoveProgress;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.NodeSettings;
import io.vertx.core.Future;
import java.util.List;

/** The questions of an operator who moves replicas or restarts nodes. */
public final class MaintenanceAdmin {
  /** The rights of these questions: an answer names only topics that the client may describe. */
  public static final Needs NEEDS =
      Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER)
          .and(Operation.DESCRIBE, ResourceType.TOPIC);

  private final AdminServices services;
  private final ClientAccess access;

  public MaintenanceAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** Finds the progress of moves and drains; fails without a lease, as it would be old. */
  public Future<MoveProgress> moves() {
    access.require(Operation.DESCRIBE);
    if (services.lease().lapsedMs() > 0) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE,
          "this node has no controller, so it does not know what moves; ask another node, or see 'millrace why'");
    }
    return pending(services).map(all -> MoveProgress.of(all, this::isVisible));
  }

  /** All moves, whoever may know them. */
  static Future<List<MoveProgress.Move>> pending(AdminServices services) {
    return PendingMoves.exist(services.image())
        ? MoveReport.ask(services.clients().reports())
            .map(replicas -> PendingMoves.of(services.image(), replicas))
        : Future.succeededFuture(List.of());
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
