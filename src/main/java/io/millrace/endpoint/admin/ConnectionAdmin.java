package io.millrace.endpoint.admin;

import io.millrace.bus.report.ConnectionReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.TicketHolder;
import io.vertx.core.Future;
import java.util.List;

/** The listing of the connections of all nodes, and the disconnecting of a ticket's subject. */
public final class ConnectionAdmin {
  public static final Needs TO_LIST =
      Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER)
          .and(Operation.DESCRIBE, ResourceType.TOPIC);
  public static final Needs TO_DISCONNECT = Needs.to(Operation.ALTER, ResourceType.CLUSTER);

  private final AdminServices services;
  private final ClientAccess access;

  /** The connections of the nodes that have answered, and the other nodes. */
  public record Result(ConnectionReport report, List<NodeId> missing) {}

  /** The order as the audit log shows it. */
  private record Disconnect(String subject) {}

  public ConnectionAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** The matching connections, with the topics that the client may describe. */
  public Future<Result> list(String search) {
    access.require(Operation.DESCRIBE);
    return ask(ConnectionReport.NAME, search);
  }

  /** Closes a subject's connections on each node that is not reported as missing. */
  public Future<Result> disconnect(String subject) {
    access.require(Operation.ALTER);
    if (subject.isEmpty() || subject.length() > TicketHolder.MAX_SUBJECT_LENGTH) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "expected the subject of a ticket");
    }
    access.auditChange(new Disconnect(subject), true);
    return ask(ConnectionReport.DISCONNECTED, subject);
  }

  private Future<Result> ask(String report, String about) {
    return ConnectionReport.ask(services.clients().reports(), report, about)
        .map(
            nodes ->
                new Result(
                    visible(ConnectionReport.merge(nodes.byNode().values())), nodes.missing()));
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
