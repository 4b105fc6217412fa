package io.millrace.endpoint.kafka;

import io.millrace.bus.request.ShareRequest;
import io.millrace.model.share.Worker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The use of share sessions by the connections of one event loop. A session ends shortly after the
 * last of its connections, and that releases the records of its worker. The delay is for franz-go,
 * which cancels a fetch by closing its connection, and then acknowledges on another one.
 *
 * <p>Threading: one event loop.
 */
public final class ShareSessions {

  public static final int OPENING_EPOCH = 0;
  public static final int CLOSING_EPOCH = -1;

  /** The time to connect again, counted from the end of the waiting fetch if there is one. */
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final KafkaLoop loop;
  private final NodeShareSessions node;
  private final Map<KafkaConnection, Set<ShareSession>> byConnection = new HashMap<>();

  /** The sessions that a closed connection of this loop still holds, with the end of that. */
  private final Map<ShareSession, Long> heldUntilNanos = new HashMap<>();

  ShareSessions(KafkaLoop loop, NodeShareSessions node) {
    this.loop = loop;
    this.node = node;
  }

  /**
   * Begins a session in place of the worker's last one. On the same connection the worker keeps its
   * records. On another one they are released, since a response with records may have been lost.
   *
   * @throws ApiException SHARE_SESSION_LIMIT_REACHED
   */
  public ShareSession open(KafkaCall call, String groupId, String memberId) {
    NodeShareSessions.Key key = key(call, groupId, memberId);
    ShareSession last = node.find(key);
    ShareSession session =
        last != null && byConnection.getOrDefault(call.connection(), Set.of()).contains(last)
            ? last.restarted()
            : new ShareSession(
                key, new Worker(groupId, memberId, ThreadLocalRandom.current().nextLong()));
    ShareSession replaced = node.put(session);
    if (replaced != null && !replaced.worker().equals(session.worker())) {
      releaseRecords(replaced);
    }
    attach(call.connection(), session);
    return session;
  }

  /**
   * The session of a request that continues or closes it.
   *
   * @throws ApiException SHARE_SESSION_NOT_FOUND or INVALID_SHARE_SESSION_EPOCH
   */
  public ShareSession next(KafkaCall call, String groupId, String memberId, int epoch) {
    ShareSession session = node.find(key(call, groupId, memberId));
    if (session == null) {
      throw Errors.SHARE_SESSION_NOT_FOUND.exception();
    }
    attach(call.connection(), session);
    if (epoch == CLOSING_EPOCH) {
      node.remove(session);
    } else if (!session.advance(epoch)) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
    return session;
  }

  /** Ends the session of a worker that has lost its right to the group, and with it its locks. */
  public void revoke(KafkaCall call, String groupId, String memberId) {
    ShareSession session = node.find(key(call, groupId, memberId));
    if (session != null && node.remove(session)) {
      releaseRecords(session);
    }
  }

  private static NodeShareSessions.Key key(KafkaCall call, String groupId, String memberId) {
    return new NodeShareSessions.Key(call.access().identity().principal(), groupId, memberId);
  }

  private void attach(KafkaConnection connection, ShareSession session) {
    if (byConnection.computeIfAbsent(connection, first -> new HashSet<>()).add(session)) {
      session.hold();
    }
  }

  void closeOf(KafkaConnection connection) {
    Set<ShareSession> sessions = byConnection.remove(connection);
    for (ShareSession session : sessions == null ? Set.<ShareSession>of() : sessions) {
      if (heldUntilNanos.put(session, session.fetchEndNanos(loop.nowNanos()) + RECONNECT_NANOS)
          != null) {
        drop(session); // The later hold replaces the earlier one.
      }
    }
  }

  /** Ends the sessions whose workers have not come back, and forgets those that have ended. */
  void tick(long nowNanos) {
    byConnection.values().forEach(sessions -> sessions.removeIf(this::hasEnded));
    for (var held : Map.copyOf(heldUntilNanos).entrySet()) {
      if (nowNanos - held.getValue() >= 0 || hasEnded(held.getKey())) {
        heldUntilNanos.remove(held.getKey());
        drop(held.getKey());
      }
    }
  }

  private boolean hasEnded(ShareSession session) {
    return node.find(session.key()) != session;
  }

  private void drop(ShareSession session) {
    if (session.dropHold() && node.remove(session)) {
      releaseRecords(session);
    }
  }

  /** Nobody waits for the outcome: if the records are not released, their locks end. */
  private void releaseRecords(ShareSession session) {
    List<ShareRequest.Entry> entries =
        session.lockedPartitions().stream()
            .map(partition -> new ShareRequest.Entry(partition, ShareRequest.Action.DISCONNECT))
            .toList();
    var _ =
        loop.shares()
            .exchange(
                ShareRequest.of(
                    session.worker(), entries, loop.image().version(), loop.deadlineNanos()),
                results -> {});
  }
}
