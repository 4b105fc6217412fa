package io.millrace.endpoint.kafka;

import io.millrace.bus.request.ShareRequest;
import io.millrace.model.share.Worker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The share sessions of the connections on one event loop. A session ends with its connection, as
 * in Kafka, and that releases the records of its worker.
 *
 * <p>Threading: one event loop.
 */
public final class ShareSessions {
  public static final int OPENING_EPOCH = 0;
  public static final int CLOSING_EPOCH = -1;

  private final KafkaLoop loop;
  private final Semaphore slots;
  private final Map<KafkaConnection, Map<Key, ShareSession>> byConnection = new HashMap<>();

  private record Key(String groupId, String memberId) {}

  /**
   * @param slots limits the sessions of the node
   */
  ShareSessions(KafkaLoop loop, Semaphore slots) {
    this.loop = loop;
    this.slots = slots;
  }

  /**
   * Begins a session, in place of the worker's last one on this connection.
   *
   * @throws ApiException SHARE_SESSION_LIMIT_REACHED
   */
  public ShareSession open(KafkaConnection connection, String groupId, String memberId) {
    Key key = new Key(groupId, memberId);
    ShareSession before = byConnection.getOrDefault(connection, Map.of()).get(key);
    if (before == null && !slots.tryAcquire()) {
      throw Errors.SHARE_SESSION_LIMIT_REACHED.exception(
          "this broker has as many share sessions as group.share.max.share.sessions allows");
    }
    ShareSession session =
        new ShareSession(
            before == null
                ? new Worker(groupId, memberId, ThreadLocalRandom.current().nextLong())
                : before.worker());
    if (before != null) {
      session.fetchedFrom().putAll(before.fetchedFrom());
    }
    byConnection.computeIfAbsent(connection, first -> new HashMap<>()).put(key, session);
    return session;
  }

  /**
   * The session of a request that continues or closes it.
   *
   * @throws ApiException SHARE_SESSION_NOT_FOUND or INVALID_SHARE_SESSION_EPOCH
   */
  public ShareSession next(KafkaConnection connection, String groupId, String memberId, int epoch) {
    Key key = new Key(groupId, memberId);
    Map<Key, ShareSession> sessions = byConnection.getOrDefault(connection, Map.of());
    ShareSession session = sessions.get(key);
    if (session == null) {
      throw Errors.SHARE_SESSION_NOT_FOUND.exception();
    } else if (epoch == CLOSING_EPOCH) {
      sessions.remove(key);
      slots.release();
    } else if (!session.advance(epoch)) {
      throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
    }
    return session;
  }

  /** Ends the session of a worker that has lost its right to the group, and with it its locks. */
  public void revoke(KafkaConnection connection, String groupId, String memberId) {
    Map<Key, ShareSession> sessions = byConnection.get(connection);
    ShareSession session = sessions == null ? null : sessions.remove(new Key(groupId, memberId));
    if (session != null) {
      end(session);
    }
  }

  void closeOf(KafkaConnection connection) {
    Map<Key, ShareSession> sessions = byConnection.remove(connection);
    if (sessions != null) {
      sessions.values().forEach(this::end);
    }
  }

  /** Nobody waits for the outcome: if the records are not released, their locks end. */
  private void end(ShareSession session) {
    slots.release();
    List<ShareRequest.Entry> entries =
        session.fetchedFrom().values().stream()
            .map(partition -> new ShareRequest.Entry(partition, ShareRequest.Action.DISCONNECT))
            .toList();
    var unused =
        loop.shares()
            .exchange(
                ShareRequest.of(
                    session.worker(), entries, loop.image().version(), loop.deadlineNanos()),
                results -> {});
  }
}
