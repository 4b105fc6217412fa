package io.millrace.metadata;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRetention;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for what the nodes of a cluster declare about their retention, and for their clocks. A
 * clock is compared with the controller's, or with the median of all if that is earlier, so that a
 * controller whose own clock is wrong is found too. A controller that starts counts as ahead until
 * it has heard another clock.
 *
 * <p>Threading: one thread.
 */
final class RetentionRules {
  private static final long AHEAD_MS = 60 * 60_000;

  /** A clock counts as right again only below this, so that one near the limit does not flap. */
  private static final long RIGHT_AGAIN_MS = 55 * 60_000;

  private final Map<NodeId, Long> aheadOfControllerMs = new HashMap<>();

  void forget() {
    aheadOfControllerMs.clear();
  }

  /** The record of what a heartbeat declares, if the metadata says otherwise. */
  Optional<MetadataRecord> onHeartbeat(
      ClusterImage image, HeartbeatRequest request, long controllerClockMs) {
    NodeId node = request.nodeId();
    if (!image.supports(Feature.SAFE_OPERATIONS)
        || image
            .broker(node)
            .filter(broker -> broker.incarnation() == request.incarnation())
            .isEmpty()) {
      return Optional.empty();
    }
    aheadOfControllerMs
        .keySet()
        .removeIf(other -> image.broker(other).map(BrokerImage::fenced).orElse(true));
    long ownMs = request.wallClockMs() - controllerClockMs;
    aheadOfControllerMs.put(node, ownMs);
    List<Long> sorted = aheadOfControllerMs.values().stream().sorted().toList();
    long aheadMs = ownMs - Math.min(0, sorted.get((sorted.size() - 1) / 2));
    boolean isUnchecked = sorted.size() == 1 && isControllerOfOthers(image, node);
    boolean knowsMost = sorted.size() > image.voters().size() / 2 && !isUnchecked;
    boolean startsUnchecked = isUnchecked && image.broker(node).orElseThrow().fenced();

    NodeRetention before = image.retention().get(node);
    boolean staysAhead =
        before != null && before.clockAhead() && (aheadMs > RIGHT_AGAIN_MS || !knowsMost);
    NodeRetention now =
        new NodeRetention(
            RetentionSettings.checked(request.retention()),
            aheadMs > AHEAD_MS || staysAhead || startsUnchecked);
    return now.equals(before)
        ? Optional.empty()
        : Optional.of(new MetadataRecord.RetentionDeclared(node, now));
  }

  private static boolean isControllerOfOthers(ClusterImage image, NodeId node) {
    return image.controller().equals(Optional.of(node))
        && image.brokers().stream()
            .anyMatch(other -> other.hasRegistered() && !other.id().equals(node));
  }
}
