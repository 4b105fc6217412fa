package io.millrace.endpoint.kafka;

import io.millrace.model.access.Principal;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The share sessions of a node, so that a worker finds its session on any connection.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeShareSessions {

  /** The name of a session. It includes the user, so that no other user can continue it. */
  record Key(Principal user, String groupId, String memberId) {}

  private final int maxSessions;
  private final Map<Key, ShareSession> sessions = new HashMap<>();

  public NodeShareSessions(int maxSessions) {
    this.maxSessions = maxSessions;
  }

  /**
   * Adds a session, and returns the one that it replaces.
   *
   * @throws org.apache.kafka.common.errors.ApiException SHARE_SESSION_LIMIT_REACHED
   */
  synchronized @Nullable ShareSession put(ShareSession session) {
    if (sessions.size() >= maxSessions && !sessions.containsKey(session.key())) {
      throw Errors.SHARE_SESSION_LIMIT_REACHED.exception(
          "this broker has as many share sessions as group.share.max.share.sessions allows");
    }
    return sessions.put(session.key(), session);
  }

  synchronized @Nullable ShareSession find(Key key) {
    return sessions.get(key);
  }

  /** Removes a session; false if it has ended or was replaced. */
  synchronized boolean remove(ShareSession session) {
    return sessions.remove(session.key(), session);
  }
}
