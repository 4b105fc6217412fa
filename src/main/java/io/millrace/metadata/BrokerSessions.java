package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sessions of the brokers, as the controller sees them: a broker keeps its session by
 * heartbeats. When a heartbeat is late, or something hints that a broker is gone, the controller
 * probes it. If the connection is refused twice, the session ends at once; a broker that does not
 * answer may be slow, isolated or suspended and still believe that it leads, so its session lasts
 * to the end. A new controller gives every broker a full session, and probes all of them at once.
 *
 * <p>Refusals end no session while another broker has neither reached the new controller nor
 * refused. After a power cut, that one may have lost records, and the refusing broker must stay in
 * sync so that its log is waited for.
 *
 * <p>Invariant: a broker whose heartbeat was answered at {@code t} does not time out before {@code
 * t + session}, since its lease began before {@code t}.
 *
 * <p>Threading: one thread; times are monotonic and given.
 */
final class BrokerSessions {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSessions.class);
  private static final int REFUSALS = 2;

  private final long sessionNanos;
  private final long overdueNanos;
  private final Map<NodeId, Session> sessions = new HashMap<>();
  private long changedNanos;

  /** The session of one registered broker process. */
  private static final class Session {
    BrokerImage broker;
    long sinceVersion;
    long appliedVersion;
    long endsAtNanos;
    long probeAfterNanos;
    boolean suspected;
    boolean probing;
    boolean hasEnded;
    boolean silentSinceElection;
    int refusals;

    Session(BrokerImage broker) {
      this.broker = broker;
    }
  }

  /**
   * The actions that are due now.
   *
   * @param expired brokers to fence
   * @param probe brokers to probe; report each result to {@link #onProbed}
   */
  record Due(List<BrokerImage> expired, List<BrokerImage> probe) {}

  /**
   * Begins without sessions.
   *
   * @param overdueMs a broker is probed after so long without a heartbeat
   */
  BrokerSessions(int sessionTimeoutMs, int overdueMs) {
    this.sessionNanos = sessionTimeoutMs * 1_000_000L;
    this.overdueNanos = overdueMs * 1_000_000L;
  }

  /** This node became the controller. */
  void onElected(ClusterImage image, long nowNanos) {
    sessions.clear();
    changedNanos = nowNanos;
    onImage(image, nowNanos);
    for (Session session : sessions.values()) {
      session.suspected = true;
      session.silentSinceElection = true;
    }
  }

  /** Updates the sessions: each broker that is not fenced has one, for its present registration. */
  void onImage(ClusterImage image, long nowNanos) {
    if (sessions
        .keySet()
        .removeIf(node -> image.broker(node).map(BrokerImage::fenced).orElse(true))) {
      changedNanos = nowNanos;
    }
    for (BrokerImage broker : image.brokers()) {
      if (!broker.fenced()) {
        Session known = sessions.get(broker.id());
        if (known == null || known.broker.incarnation() != broker.incarnation()) {
          Session begun = new Session(broker);
          begun.sinceVersion = image.version();
          sessions.put(broker.id(), begun);
          changedNanos = nowNanos;
          extend(begun, nowNanos);
        } else {
          known.broker = broker;
        }
      }
    }
  }

  /**
   * The version of the image in which a broker's session began; images from this version on have
   * its leaderships. Empty if the broker is fenced.
   */
  OptionalLong sinceVersion(NodeId node) {
    Session session = sessions.get(node);
    return session == null ? OptionalLong.empty() : OptionalLong.of(session.sinceVersion);
  }

  /** When a session last began or ended, or this node was elected. */
  long changedNanos() {
    return changedNanos;
  }

  /** Extends the session of a broker whose heartbeat is being answered. */
  void onHeartbeat(NodeId node, long incarnation, long nowNanos) {
    Session session = sessions.get(node);
    if (session != null && session.broker.incarnation() == incarnation) {
      extend(session, nowNanos);
    }
  }

  /** Whether a heartbeat is on time, and repeats the image version that this node last heard. */
  boolean isRoutine(NodeId node, long imageVersion, long nowNanos) {
    Session session = sessions.get(node);
    return session != null
        && imageVersion > 0
        && imageVersion == session.appliedVersion
        && nowNanos - (session.endsAtNanos - sessionNanos)
            < Math.min(overdueNanos, sessionNanos / 2);
  }

  /** A broker reported that it has applied the image of this version. */
  void onApplied(NodeId node, long imageVersion) {
    Session session = sessions.get(node);
    if (session != null) {
      session.appliedVersion = Math.max(session.appliedVersion, imageVersion);
    }
  }

  /** The brokers with a session that have not reported yet that they applied this image. */
  List<NodeId> behind(long imageVersion) {
    return sessions.values().stream()
        .filter(session -> session.appliedVersion < imageVersion)
        .map(session -> session.broker.id())
        .toList();
  }

  private void extend(Session session, long nowNanos) {
    session.endsAtNanos = nowNanos + sessionNanos;
    session.probeAfterNanos = nowNanos + overdueNanos;
    session.suspected = false;
    session.hasEnded = false;
    session.silentSinceElection = false;
    session.refusals = 0;
  }

  /** Reports a hint that the broker may be gone. */
  void onHint(NodeId node) {
    Session session = sessions.get(node);
    if (session != null) {
      session.suspected = true;
    }
  }

  /** Reports the result of a probe: whether the connection was refused. */
  void onProbed(BrokerImage broker, boolean refused, long nowNanos) {
    Session session = sessions.get(broker.id());
    if (session == null || session.broker.incarnation() != broker.incarnation()) {
      return;
    }
    session.probing = false;
    session.refusals = refused ? session.refusals + 1 : 0;
    session.suspected = refused;
    session.probeAfterNanos = nowNanos + overdueNanos;
  }

  /** The actions that are due; call this at least once per heartbeat interval. */
  Due due(long nowNanos) {
    List<BrokerImage> expired = new ArrayList<>();
    List<BrokerImage> probe = new ArrayList<>();
    boolean areAllKnown =
        sessions.values().stream()
            .noneMatch(session -> session.silentSinceElection && session.refusals < REFUSALS);
    for (Session session : sessions.values()) {
      if ((areAllKnown && session.refusals >= REFUSALS) || session.endsAtNanos - nowNanos <= 0) {
        expired.add(session.broker);
        onEnded(session);
      } else if (!session.probing
          && (session.suspected || session.probeAfterNanos - nowNanos <= 0)) {
        session.probing = true;
        probe.add(session.broker);
      }
    }
    return new Due(expired, probe);
  }

  private void onEnded(Session session) {
    if (!session.hasEnded) {
      LOG.info(
          "fencing a node, as {}: nodeId={}",
          session.refusals >= REFUSALS
              ? "its port refuses connections"
              : "it sent no heartbeat for " + sessionNanos / 1_000_000 + " ms",
          session.broker.id());
    }
    session.hasEnded = true;
  }

  /** Called when a broker is about to stop. */
  void onLeaving(long nowNanos) {
    changedNanos = nowNanos;
  }
}
