package io.millrace.endpoint.access;

import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.image.Disconnects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client as access control knows it, from its log-in to the end of its connection.
 *
 * <p>Threading: its connection's event loop.
 */
final class Client {
  private final String address;
  private final ClientAudit audit;
  private Identity identity;

  /** As it was stored at the log-in; empty for those that are stored elsewhere. */
  private Optional<User> user;

  private @Nullable AccessImage checked;
  private @Nullable Disconnects checkedDisconnects;
  private long ticketKeyEndMs = Identity.NEVER;
  private boolean isRevoked;
  private int ownChanges;
  private boolean isReplaced;
  private @Nullable AccessImage versioned;
  private Object version = new Object();

  /**
   * @param address the client's, numeric
   * @param now the users and keys now, perhaps newer than those by which the log-in was checked
   */
  Client(Identity identity, String address, AccessImage now, AccessJournal journal) {
    this.identity = identity;
    this.address = address;
    this.audit = new ClientAudit(journal, identity.principal(), address);
    this.user = storedUser(identity, now);
  }

  private static Optional<User> storedUser(Identity identity, AccessImage now) {
    return Optional.ofNullable(identity.user()).or(() -> now.user(identity.principal().name()));
  }

  /** The client has logged in again as the same user, perhaps with other groups. */
  void renew(Identity next, AccessImage now) {
    if (!next.groups().equals(identity.groups())) {
      versioned = null;
    }
    identity = next;
    user = storedUser(next, now);
    checked = null;
    checkedDisconnects = null;
    isRevoked = false;
  }

  /** See {@link ClientAccess#version}. */
  Object version(AccessImage now) {
    if (now != versioned) {
      versioned = now;
      version = new Object();
    }
    return version;
  }

  /** Notes that the connection continues with other permissions, as another client. */
  void onReplaced() {
    isReplaced = true;
  }

  boolean isReplaced() {
    return isReplaced;
  }

  Identity identity() {
    return identity;
  }

  Principal principal() {
    return identity.principal();
  }

  Set<Principal> groups() {
    return identity.groups();
  }

  String address() {
    return address;
  }

  ClientAudit audit() {
    return audit;
  }

  /**
   * Whether the user has been deleted or got another password since the log-in, or the key of its
   * ticket has ended. False while the client waits for the reply to a change that causes this.
   */
  boolean isRevoked(AccessImage now, TimeSource time) {
    return hasEnded(now, time) && ownChanges == 0;
  }

  /** Revokes the client if its ticket is among those that were ended. */
  void checkTicket(Disconnects now) {
    if (now != checkedDisconnects && !identity.ticketId().isEmpty()) {
      checkedDisconnects = now;
      isRevoked |= now.namesTicket(principal().name(), identity.ticketId());
    }
  }

  /** Whether its credential expires, or the key of its ticket ends, by this wall-clock time. */
  boolean endsBy(AccessImage now, long timeMs) {
    ClusterKey key = identity.ticketKey();
    return identity.isExpired(timeMs) || (key != null && now.ticketKeyEndMs(key) <= timeMs);
  }

  /**
   * Notes a change that may revoke this client's authentication. Without its reply, the client
   * would repeat it with the old password, and report a failure. Revoked authentication cannot be
   * prolonged in this way.
   *
   * @return to be run when the change has its result
   */
  Runnable beginChange(AccessChange change, AccessImage now, TimeSource time) {
    if (!isEndedBy(change) || hasEnded(now, time)) {
      return () -> {};
    }
    ownChanges++;
    return () -> ownChanges--;
  }

  private boolean isEndedBy(AccessChange change) {
    return change instanceof AccessChange.RenewTicketKey
        ? identity.ticketKey() != null
        : AccessControl.userOf(change).filter(principal().name()::equals).isPresent();
  }

  private boolean hasEnded(AccessImage now, TimeSource time) {
    if (now != checked) {
      checked = now;
      isRevoked |= user.isPresent() && !now.user(principal().name()).equals(user);
      ClusterKey key = identity.ticketKey();
      ticketKeyEndMs = key == null ? Identity.NEVER : now.ticketKeyEndMs(key);
    }
    isRevoked |= ticketKeyEndMs != Identity.NEVER && time.wallClockMs() >= ticketKeyEndMs;
    return isRevoked;
  }
}
