package io.millrace.endpoint.access;

import io.millrace.access.login.Tickets;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.access.AuditTrail.AuditEvent;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Acl;
import io.millrace.model.access.GeneratedNames;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The journal that access control of this node keeps for operators: events for the audit log, and
 * the ACLs that clients will need once they are enforced.
 *
 * <p>Threading: thread-safe.
 */
public final class AccessJournal {
  private static final int MAX_MISSING = 10_000;

  /** Longer names are not for ACLs. */
  private static final int MAX_NAME = 1_000;

  private static final int MAX_USERS_WITH_GROUPS = 1_000;

  private final AuditTrail audit;
  private final Consumer<JournalEntry> orders;
  private final Refusals refusals = new Refusals(TimeSource.SYSTEM);
  private final Set<Acl> missing = ConcurrentHashMap.newKeySet();
  private final Map<Principal, Set<Principal>> groups = new ConcurrentHashMap<>();

  public AccessJournal(AuditTrail audit) {
    this(audit, order -> {});
  }

  /**
   * @param orders takes those that can remove records; must not block
   */
  public AccessJournal(AuditTrail audit, Consumer<JournalEntry> orders) {
    this.audit = audit;
    this.orders = orders;
  }

  void onOrder(JournalEntry order) {
    orders.accept(order);
  }

  /** What clients were refused lately. */
  public Refusals refusals() {
    return refusals;
  }

  @SuppressWarnings("ReferenceEquality") // A marker object.
  boolean isAudited() {
    return audit != AuditTrail.NONE;
  }

  void add(AuditEvent event) {
    audit.add(event);
  }

  /** A client has logged in. */
  void onLogin(Identity identity, String address) {
    audit.add(
        new AuditEvent(
            AuditTrail.Kind.LOGIN,
            identity.principal().toString(),
            identity.groupNames(),
            address,
            "",
            "",
            "",
            true,
            ""));
  }

  /** Keeps a user's groups, since ACLs of those may give it what is {@link #missing}. */
  void keepGroups(Identity identity) {
    groups.remove(identity.principal());
    if (!identity.groups().isEmpty() && groups.size() < MAX_USERS_WITH_GROUPS) {
      groups.put(identity.principal(), identity.groups());
    }
  }

  /** The groups that were kept at the user's last log-in. */
  Set<Principal> groupsOf(Principal user) {
    return groups.getOrDefault(user, Set.of());
  }

  /**
   * A client has failed to log in.
   *
   * @param user who it said it was; empty if it did not say
   */
  void onRefused(String mechanism, String user, String address, String reason) {
    String principal =
        user.isEmpty()
            ? ""
            : new Principal(user.substring(0, Math.min(user.length(), User.MAX_NAME_LENGTH)))
                .toString();
    audit.add(
        new AuditEvent(
            AuditTrail.Kind.LOGIN,
            principal,
            List.of(),
            address,
            mechanism,
            "",
            "",
            false,
            reason));
    // A tab that wakes up has an expired ticket, and fetches a new one.
    if (!reason.equals(Tickets.EXPIRED)) {
      refusals.onLogin(user, address, reason);
    }
  }

  /** A client did what no ACL allows, and was not refused because they are only reported. */
  void onReported(Principal principal, Operation operation, ResourceType type, String name) {
    if (!name.isEmpty()
        && Math.max(name.length(), principal.name().length()) < MAX_NAME
        && !isFull()) {
      missing.add(
          new Acl(
              GeneratedNames.patternOf(type, name)
                  .orElseGet(() -> new ResourcePattern(type, PatternType.LITERAL, name)),
              principal,
              Acl.ANY_HOST,
              operation,
              Permission.ALLOW));
    }
  }

  /** The ACLs that would have allowed what was only reported since the node started. */
  Set<Acl> missing() {
    return missing;
  }

  /** Whether {@link #missing} takes no more. */
  boolean isFull() {
    return missing.size() >= MAX_MISSING;
  }
}
