package io.millrace.partition;

import io.millrace.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * The log start offsets that a leader's followers have heard of. A follower joins the in-sync
 * replicas only once it knows of the last deletion by offset, or it could lead and serve those
 * records again. Fetches do not name a start, so the fetch after a reply confirms that of the
 * reply, if its high watermark is not below it.
 *
 * <p>Threading: the partition's owner thread.
 */
final class FollowerStarts {
  private final Map<NodeId, Heard> followers = new HashMap<>();
  private long requiredOffset;

  /** The starts that one process of a follower was told, and has confirmed. */
  private static final class Heard {
    final long brokerEpoch;
    long toldOffset;
    long confirmedOffset;

    Heard(long brokerEpoch) {
      this.brokerEpoch = brokerEpoch;
    }
  }

  /** Demands this start of followers that join. Retention does not: they apply it themselves. */
  void require(long startOffset) {
    requiredOffset = startOffset;
  }

  /** Called once for each fetch, when it arrives. */
  void onFetch(NodeId follower, long brokerEpoch, long highWatermark) {
    Heard heard = followers.get(follower);
    if (heard == null || heard.brokerEpoch < brokerEpoch) {
      followers.put(follower, new Heard(brokerEpoch));
    } else if (heard.brokerEpoch == brokerEpoch && highWatermark >= heard.toldOffset) {
      heard.confirmedOffset = heard.toldOffset;
    }
  }

  /** Notes a reply's start if the follower needs it; true if so, and the reply must go now. */
  boolean tell(NodeId follower, long startOffset) {
    Heard heard = followers.get(follower);
    if (heard == null || heard.toldOffset >= requiredOffset || startOffset < requiredOffset) {
      return false;
    }
    heard.toldOffset = startOffset;
    return true;
  }

  /** Whether a follower fetches without having confirmed the start that is demanded. */
  boolean isBehind(NodeId follower) {
    Heard heard = followers.get(follower);
    return heard != null && heard.confirmedOffset < requiredOffset;
  }
}
