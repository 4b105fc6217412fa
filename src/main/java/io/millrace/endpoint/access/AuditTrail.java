package io.millrace.endpoint.access;

import java.util.List;

/**
 * The receiver of the events for the audit log. Nobody waits for it.
 *
 * <p>Threading: thread-safe.
 */
@FunctionalInterface
public interface AuditTrail {
  /** Keeps nothing. */
  AuditTrail NONE = event -> {};

  void add(AuditEvent event);

  /**
   * An event. Texts that say nothing are empty, and none has a secret.
   *
   * @param groups of a client that has logged in; empty in other events
   * @param request the type of request, or the mechanism of a log-in
   * @param operation the operation that was decided on, or the change that was made
   * @param resource its type and name, such as {@code topic:flights}
   * @param reason the ACL or rule that decided, or why a log-in failed
   */
  record AuditEvent(
      Kind kind,
      String principal,
      List<String> groups,
      String address,
      String request,
      String operation,
      String resource,
      boolean allowed,
      String reason) {}

  /** The kinds of events. */
  enum Kind {
    LOGIN,
    /** The first decision of its kind on a resource in a connection. */
    ACCESS,
    /** A change of users, ACLs, topics or the cluster that was made. */
    CHANGE
  }
}
