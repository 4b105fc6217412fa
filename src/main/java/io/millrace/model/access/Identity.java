package io.millrace.model.access;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity that a client has proved: who it is, and until when that holds.
 *
 * @param expiresAtMs wall-clock time; {@link #NEVER} if the proof does not expire
 * @param scope what a ticket restricts the client to; null if it has logged in itself
 * @param user as the cluster stored it when the proof was checked; null if the proof does not
 *     depend on that
 * @param ticketKey the key that has signed its ticket; null if it has logged in itself
 * @param groups those that its token names, or the token of its ticket's issuer
 * @param ticketId empty if it has logged in itself
 */
public record Identity(
    Principal principal,
    long expiresAtMs,
    @Nullable Scope scope,
    @Nullable User user,
    @Nullable ClusterKey ticketKey,
    Set<Principal> groups,
    TicketHolder holder,
    String ticketId) {
  public static final long NEVER = Long.MAX_VALUE;

  private static final int GROUP_BYTES = 16;

  public Identity(
      Principal principal,
      long expiresAtMs,
      @Nullable Scope scope,
      @Nullable User user,
      @Nullable ClusterKey ticketKey,
      Set<Principal> groups) {
    this(principal, expiresAtMs, scope, user, ticketKey, groups, TicketHolder.NONE, "");
  }

  public Identity(
      Principal principal, long expiresAtMs, @Nullable Scope scope, @Nullable User user) {
    this(principal, expiresAtMs, scope, user, null, Set.of());
  }

  /** The names of its groups as ACLs have them, in order. */
  public List<String> groupNames() {
    return groups.stream().map(Principal::name).sorted().toList();
  }

  /** An identity that does not expire. */
  public static Identity of(Principal principal) {
    return new Identity(principal, NEVER, null, null);
  }

  /**
   * Whether a client with this identity may go on with the other one in the same connection. Its
   * groups may change.
   */
  public boolean isRenewedBy(Identity next) {
    return isSamePerson(next) && Objects.equals(scope, next.scope);
  }

  /** True for the same user, or for tickets of the same issuer and subject. */
  public boolean isSamePerson(Identity other) {
    return principal.equals(other.principal)
        && (scope == null) == (other.scope == null)
        && holder.subject().equals(other.holder.subject());
  }

  /** The limits of the client's ticket for a topic; null without a ticket. */
  public @Nullable Scope scopeFor(String topic) {
    return scope == null ? null : scope.forTopic(topic);
  }

  /** An estimate of the heap that its ticket and its groups take. */
  public long heapBytes() {
    return (scope == null ? 0 : scope.heapBytes() + Scope.heapBytesOf(holder.subject() + ticketId))
        + groups.stream().mapToLong(group -> GROUP_BYTES + Scope.heapBytesOf(group.name())).sum();
  }

  public boolean isAnonymous() {
    // Asked for each request: the generated equals of records takes longer.
    return principal.name().equals(Principal.ANONYMOUS.name());
  }

  public boolean isExpired(long nowMs) {
    return nowMs >= expiresAtMs;
  }

  /** Milliseconds until it expires, at least 1; 0 if it does not. */
  public long validForMs(long nowMs) {
    return expiresAtMs == NEVER ? 0 : Math.max(1, expiresAtMs - nowMs);
  }

  /** Whether the client may do this if ACLs allow it. */
  public boolean mayDo(Operation operation, ResourceType type, String name) {
    return scope == null || scope.includes(operation, type, name);
  }

  /** Whether the client may read only some of the records of a topic. */
  public boolean isLimitedToRecords() {
    return scope != null && scope.limitsRecords();
  }

  /** Whether the client may do this with some topic if ACLs allow it. */
  public boolean mayDo(Operation operation) {
    return scope == null || scope.includes(operation);
  }
}
