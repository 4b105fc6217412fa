package io.millrace.endpoint.admin;

import io.millrace.bus.report.ConnectionReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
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
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listing of the connections of all nodes, and the disconnecting of a ticket's subject. A user
 * without the permission on the cluster reaches only the tickets that it has issued.
 */
public final class ConnectionAdmin {
  public static final Needs TO_LIST =
      Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER)
          .and(Operation.DESCRIBE, ResourceType.TOPIC);
  public static final Needs TO_DISCONNECT = Needs.to(Operation.ALTER, ResourceType.CLUSTER);

  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAdmin.class);
  private static final long STORE_WAIT_MS = 3_000;

  private final AdminServices services;
  private final ClientAccess access;

  /**
   * The connections of the nodes that have answered, and the other nodes.
   *
   * @param issuer the user to whose tickets the request was limited; null for none
   */
  public record Result(ConnectionReport report, List<NodeId> missing, @Nullable String issuer) {}

  /**
   * The outcome of a disconnect.
   *
   * @param isStored whether the cluster has stored it, so that it outlasts restarts
   */
  public record Disconnected(Result closed, boolean isStored) {}

  /** The order as the audit log shows it. */
  private record Disconnect(String subject) {}

  private record DisconnectOwn(String subject) {}

  private record EndTicket(String subject) {}

  public ConnectionAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** The matching connections, with the topics that the client may describe. */
  public Future<Result> list(String search) {
    String issuer = onlyIssuer(Operation.DESCRIBE);
    return ask(issuer == null ? ConnectionReport.NAME : ConnectionReport.OF_ISSUER, issuer, search);
  }

  /**
   * Closes a subject's connections on each node that is not reported as missing, and ends its
   * tickets. Only storing that needs a controller. Beyond the user's rate, it waits first.
   */
  public Future<Disconnected> disconnect(String subject) {
    String issuer = onlyIssuer(Operation.ALTER);
    if (subject.isEmpty() || subject.length() > TicketHolder.MAX_SUBJECT_LENGTH) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "expected the subject of a ticket");
    }
    access.auditChange(issuer == null ? new Disconnect(subject) : new DisconnectOwn(subject), true);
    return atUsersRate(() -> disconnect(issuer, subject));
  }

  /**
   * As {@link #disconnect(String)}, for only the ticket with which the client has authenticated.
   */
  public Future<Disconnected> endOwnTicket(ClientLogins logins) {
    Identity own = access.identity();
    if (own.ticketId().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "this request has no ticket; send the one to end as 'Authorization: Bearer TICKET'");
    }
    String user = own.principal().name();
    access.auditChange(new EndTicket(own.holder().subject()), true);
    // Before any wait, so that repeated requests with one ticket cannot use up its issuer's rate.
    logins.expireTicket(user, own.ticketId());
    return atUsersRate(
        () ->
            close(
                ConnectionReport.TICKET_ENDED,
                user,
                own.ticketId(),
                store(access.controller()::storeEndOfTicket)));
  }

  private Future<Disconnected> atUsersRate(Supplier<Future<Disconnected>> disconnect) {
    int waitMs = access.controller().countDisconnect();
    return waitMs == 0 ? disconnect.get() : services.later(waitMs).compose(due -> disconnect.get());
  }

  private Future<Disconnected> disconnect(@Nullable String issuer, String subject) {
    return close(
        issuer == null ? ConnectionReport.DISCONNECTED : ConnectionReport.DISCONNECTED_BY_ISSUER,
        issuer,
        subject,
        store(() -> access.controller().storeDisconnect(subject, issuer != null)));
  }

  private Future<Disconnected> close(
      String report, @Nullable String issuer, String text, Future<Boolean> stored) {
    return ask(report, issuer, text)
        .compose(closed -> stored.map(isStored -> new Disconnected(closed, isStored)));
  }

  /** Completes with false if the disconnect is not known to be stored in time. */
  private Future<Boolean> store(Supplier<Future<Void>> command) {
    Promise<Boolean> isStored = Promise.promise();
    services.after(STORE_WAIT_MS, () -> isStored.tryComplete(false));
    command
        .get()
        .onFailure(cause -> LOG.warn("cannot store a disconnect: {}", cause.getMessage()))
        .onComplete(done -> isStored.tryComplete(done.succeeded()));
    return isStored.future();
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
