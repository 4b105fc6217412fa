package io.millrace.endpoint.admin;

import io.millrace.bus.report.ConnectionReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.TicketHolder;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The listing of the connections of all nodes, and the disconnecting of a ticket's subject. A user
 * without the permission on the cluster reaches only the tickets that it has issued.
 */
public final class ConnectionAdmin {
  public static final Needs TO_LIST =
      Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER)
          .and(Operation.DESCRIBE, ResourceType.TOPIC);
  public static final Needs TO_DISCONNECT = Needs.to(Operation.ALTER, ResourceType.CLUSTER);

  private final AdminServices services;
  private final ClientAccess access;

  /**
   * The connections of the nodes that have answered, and the other nodes.
   *
   * @param issuer the user to whose tickets the request was limited; null for none
   */
  public record Result(ConnectionReport report, List<NodeId> missing, @Nullable String issuer) {}

  /** The order as the audit log shows it. */
  private record Disconnect(String subject) {}

  private record DisconnectOwn(String subject) {}

  public ConnectionAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** The matching connections, with the topics that the client may describe. */
  public Future<Result> list(String search) {
    String issuer = onlyIssuer(Operation.DESCRIBE);
    return ask(issuer == null ? ConnectionReport.NAME : ConnectionReport.OF_ISSUER, issuer, search);
  }

  /** Closes a subject's connections on each node that is not reported as missing. */
  public Future<Result> disconnect(String subject) {
    String issuer = onlyIssuer(Operation.ALTER);
    if (subject.isEmpty() || subject.length() > TicketHolder.MAX_SUBJECT_LENGTH) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "expected the subject of a ticket");
    }
    access.auditChange(issuer == null ? new Disconnect(subject) : new DisconnectOwn(subject), true);
    return ask(
        issuer == null ? ConnectionReport.DISCONNECTED : ConnectionReport.DISCONNECTED_BY_ISSUER,
        issuer,
        subject);
  }

  /** The client's name if it may do this only as an issuer; null if it may with the cluster. */
  private @Nullable String onlyIssuer(Operation operation) {
    Identity client = access.identity();
    if (!client.isAnonymous()
        && client.scope() == null
        && access
            .allowed(List.of(operation), ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME)
            .isEmpty()) {
      return client.principal().name();
    }
    access.require(operation);
    return null;
  }

  private Future<Result> ask(String report, @Nullable String issuer, String text) {
    String about = issuer == null ? text : ConnectionReport.about(issuer, text);
    return ConnectionReport.ask(services.clients().reports(), report, about)
        .map(
            nodes ->
                new Result(
                    visible(ConnectionReport.merge(nodes.byNode().values())),
                    nodes.missing(),
                    issuer));
  }

  private ConnectionReport visible(ConnectionReport all) {
    return new ConnectionReport(
        all.count(),
        all.connections().stream()
            .map(
                each ->
                    each.with(
                        access.filter(
                            Operation.DESCRIBE,
                            ResourceType.TOPIC,
                            each.subscriptions(),
                            ConnectionReport.Subscription::topic)))
            .toList());
  }
}
