package io.millrace.endpoint.access;

import io.millrace.endpoint.access.AuditTrail.AuditEvent;
import io.millrace.endpoint.access.AuditTrail.Kind;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The entries of one client in the audit log: its changes, and the first decision of each kind on a
 * resource.
 *
 * <p>Threading: the client's event loop.
 */
final class ClientAudit {
  /** A client can name any number of resources. */
  private static final int MAX_DECISIONS = 10_000;

  private static final int MAX_NAME_LENGTH = 255;

  private final AccessJournal journal;
  private final Principal principal;
  private final String address;
  private final Set<Decision> decisions = new HashSet<>();

  private record Decision(Operation operation, String resource, boolean allowed) {}

  ClientAudit(AccessJournal journal, Principal principal, String address) {
    this.journal = journal;
    this.principal = principal;
    this.address = address;
  }

  /**
   * A request was allowed or refused something.
   *
   * @param reason what decided; asked for only if this is written
   */
  void onDecision(
      String request,
      Operation operation,
      ResourceType type,
      String name,
      boolean allowed,
      Supplier<String> reason) {
    if (allowed && (operation == Operation.DESCRIBE || operation == Operation.DESCRIBE_CONFIGS)) {
      return;
    }
    String resource =
        type.name().toLowerCase(Locale.ROOT)
            + ":"
            + name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    if (decisions.size() >= MAX_DECISIONS) {
      decisions.clear();
    }
    if (decisions.add(new Decision(operation, resource, allowed))) {
      add(Kind.ACCESS, request, operation.name(), resource, allowed, reason.get());
    }
  }

  /** A request has changed something, or was refused to. */
  void onChange(String request, Object change, boolean allowed) {
    add(Kind.CHANGE, request, change.toString(), "", allowed, "");
  }

  /** A request has changed a resource, or may have. */
  void onChange(String request, String change, String resource, String doubt) {
    add(Kind.CHANGE, request, change, resource, true, doubt);
  }

  /** Whether this is the first commit for a group in the connection. */
  boolean isFirstCommit(String group) {
    return decisions.add(
        new Decision(
            Operation.ALTER,
            "group:" + group.substring(0, Math.min(group.length(), MAX_NAME_LENGTH)),
            true));
  }

  private void add(
      Kind kind,
      String request,
      String operation,
      String resource,
      boolean allowed,
      String reason) {
    journal.add(
        new AuditEvent(
            kind,
            principal.toString(),
            List.of(),
            address,
            request,
            operation,
            resource,
            allowed,
            reason));
  }
}
