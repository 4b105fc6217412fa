package io.millrace.group;

import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Join;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.OpaqueBytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A member of a classic group: its subscription, its assignment, and the requests that it waits
 * for.
 */
final class ClassicMember {
  private static final long NO_REQUEST = -1;

  private final String memberId;
  private final Optional<String> instanceId;
  private final Timers.Timer session;
  private ClientOrigin origin;
  private int rebalanceTimeoutMs;
  private int sessionTimeoutMs;
  private List<Protocol> protocols;
  private OpaqueBytes assignment = OpaqueBytes.EMPTY;
  private boolean isNew;
  private boolean hasJoined;
  private boolean isSyncPending;
  private long joinRequestId = NO_REQUEST;
  private long syncRequestId = NO_REQUEST;

  /**
   * @param session fires when the session times out
   */
  ClassicMember(
      String memberId,
      Optional<String> instanceId,
      ClientOrigin origin,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<Protocol> protocols,
      Timers.Timer session) {
    this.memberId = memberId;
    this.instanceId = instanceId;
    this.origin = origin;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.protocols = List.copyOf(protocols);
    this.session = session;
  }

  String memberId() {
    return memberId;
  }

  Optional<String> instanceId() {
    return instanceId;
  }

  boolean isStatic() {
    return instanceId.isPresent();
  }

  ClientOrigin origin() {
    return origin;
  }

  int rebalanceTimeoutMs() {
    return rebalanceTimeoutMs;
  }

  int sessionTimeoutMs() {
    return sessionTimeoutMs;
  }

  List<Protocol> protocols() {
    return protocols;
  }

  Set<String> protocolNames() {
    return protocols.stream().map(Protocol::name).collect(Collectors.toSet());
  }

  /**
   * Its metadata for the leader under this assignment protocol; empty if it does not support it.
   */
  OpaqueBytes metadata(String protocolName) {
    for (Protocol protocol : protocols) {
      if (protocol.name().equals(protocolName)) {
        return protocol.metadata();
      }
    }
    return OpaqueBytes.EMPTY;
  }

  OpaqueBytes assignment() {
    return assignment;
  }

  void assign(OpaqueBytes newAssignment) {
    assignment = newAssignment;
  }

  /** Whether it waits in its first rebalance, and so has no member id to send heartbeats with. */
  boolean isNew() {
    return isNew;
  }

  /** A JoinGroup request for the next generation replaces what the member said before. */
  void onJoin(long requestId, Join request, boolean firstTime) {
    origin = request.origin();
    rebalanceTimeoutMs = request.rebalanceTimeoutMs();
    sessionTimeoutMs = request.sessionTimeoutMs();
    protocols = List.copyOf(request.protocols());
    isNew = isNew || firstTime;
    hasJoined = true;
    joinRequestId = requestId;
  }

  /** Whether it has joined the generation that is about to begin. */
  boolean hasJoined() {
    return hasJoined;
  }

  /** Answers its JoinGroup request, if one is waiting; the rebalance is over for this member. */
  void answerJoin(GroupBatch batch, GroupReply.Joined answer) {
    if (joinRequestId != NO_REQUEST) {
      batch.reply(joinRequestId, answer);
    }
    joinRequestId = NO_REQUEST;
    hasJoined = false;
    isNew = false;
  }

  /** The generation has begun: a SyncGroup request must follow. */
  void expectSync() {
    isSyncPending = true;
  }

  boolean isSyncPending() {
    return isSyncPending;
  }

  void onSync() {
    isSyncPending = false;
  }

  void awaitSync(long requestId) {
    syncRequestId = requestId;
  }

  boolean awaitsJoinReply() {
    return joinRequestId != NO_REQUEST;
  }

  boolean awaitsSyncReply() {
    return syncRequestId != NO_REQUEST;
  }

  void answerSync(GroupBatch batch, GroupReply.Synced answer) {
    if (awaitsSyncReply()) {
      batch.reply(syncRequestId, answer);
      syncRequestId = NO_REQUEST;
    }
  }

  /** Drops the waiting request of a client that disconnected; true if it was this member's. */
  boolean forget(long requestId) {
    if (joinRequestId == requestId) {
      joinRequestId = NO_REQUEST;
      return true;
    }
    if (syncRequestId == requestId) {
      syncRequestId = NO_REQUEST;
      return true;
    }
    return false;
  }

  /**
   * Whether it need not send heartbeats, because one of its requests is waiting for the response.
   */
  boolean isWaitingForReply() {
    return !isNew && (awaitsJoinReply() || awaitsSyncReply());
  }

  Timers.Timer session() {
    return session;
  }

  void restartSession(GroupBatch batch) {
    session.startAt(GroupContext.after(batch, sessionTimeoutMs));
  }

  /** Starts the session outside of a batch, after loading. */
  void startSessionAt(long nowNanos) {
    session.startAt(nowNanos + TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs));
  }

  long sizeBytes() {
    return GroupSizes.ofMember(memberId, instanceId, origin)
        + GroupSizes.ofProtocols(protocols)
        + assignment.size();
  }
}
