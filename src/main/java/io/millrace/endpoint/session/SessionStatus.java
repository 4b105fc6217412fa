package io.millrace.endpoint.session;

import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.NodeStatus;
import java.util.List;

/**
 * The part of a session that tells its client whether the node can serve. On an isolated node:
 *
 * <ul>
 *   <li>A client with the feature nodeStatus is told so, and stays until it has found another node.
 *   <li>Other producers and consumers are disconnected, also those that come later.
 *   <li>The rest are disconnected only once, since commands and the console have to work there.
 * </ul>
 *
 * <p>Threading: its session's.
 */
public final class SessionStatus {
  /**
   * The stay of a newcomer. A refusal would lengthen its backoff, and so its pause if all nodes are
   * isolated.
   */
  private static final int STAY_MS = 2_000;

  private final StreamSession session;
  private boolean wantsStatus;
  private boolean wantsAutomaticSettings;
  private boolean carriesRecords;
  private boolean learnsNodes;
  private boolean isToldIsolated;
  private long heartbeatAtAgeMs;

  SessionStatus(StreamSession session) {
    this.session = session;
  }

  /** Warns a client with these features before it authenticates. */
  public void onHello(List<String> features) {
    wantsStatus = features.contains(Features.NODE_STATUS);
    wantsAutomaticSettings = features.contains(Features.AUTOMATIC_SETTINGS);
    carriesRecords = features.contains(Features.MOVES) || features.contains(Features.ROUTE);
    learnsNodes = features.contains(Features.NODES);
    if (wantsStatus) {
      tell(session.loop().isolation.isInDoubt());
    }
  }

  void warn() {
    if (wantsStatus) {
      tell(true);
    }
  }

  void onIsolated() {
    if (wantsStatus) {
      tell(true);
    } else {
      session.loop().sendAway(session);
    }
  }

  void sweep(long nowNanos) {
    IsolationDetector node = session.loop().isolation;
    long ageMs = session.liveness.ageMs(nowNanos);
    UrlOptions url = session.urlOptions();
    if (wantsStatus) {
      tell(isToldIsolated && node.isInDoubt());
    } else if (node.isIsolated() && ageMs >= STAY_MS && (url != null || needsCluster())) {
      session.loop().sendAway(session);
    } else if (url != null
        && url.heartbeatMs() > 0
        && ageMs - heartbeatAtAgeMs >= url.heartbeatMs()
        && session.isWritable()) {
      heartbeatAtAgeMs = ageMs;
      session.send(new NodeStatus(!node.isIsolated()));
    }
  }

  private boolean needsCluster() {
    return carriesRecords || (learnsNodes && !session.streams().all().isEmpty());
  }

  private void tell(boolean isIsolated) {
    if (isIsolated != isToldIsolated) {
      isToldIsolated = isIsolated;
      session.send(new NodeStatus(!isIsolated));
    }
  }

  /** Whether topics are described with automatic.settings, which the apply of 0.11.0 refuses. */
  public boolean wantsAutomaticSettings() {
    return wantsAutomaticSettings;
  }
}
