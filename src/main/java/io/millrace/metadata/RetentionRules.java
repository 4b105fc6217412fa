package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRetention;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for what nodes declare about their retention, and for their clocks. A clock is compared
 * with the controller's, or with the median of all if that is earlier, so that a controller whose
 * own clock is wrong is found too. A controller that starts counts as ahead until it has heard
 * another clock.
 *
 * <p>Threading: one thread.
 */
final class RetentionRules {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionRules.class);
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
    if (image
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
    return declare(
        image,
        node,
        new NodeRetention(
            RetentionSettings.checked(request.retention()),
            aheadMs > AHEAD_MS || staysAhead || startsUnchecked));
  }

  /**
   * The record of what a node was started with, if the metadata says otherwise. A default that
   * keeps less than the stored one stays unconfirmed, unless no topic follows it.
   */
  static Optional<MetadataRecord> declare(ClusterImage image, NodeId node, NodeRetention started) {
    NodeRetention before = image.retention().getOrDefault(node, started);
    NodeRetention now = started;
    for (Setting<?> setting :
        RetentionSettings.shortenedDefaults(before.settings(), started.settings())) {
      String name = TopicDefaults.brokerWide(setting);
      String stored = before.settings().get(name);
      if (stored != null && started.settings().containsKey(name) && isFollowed(image, setting)) {
        now = now.holding(name, stored);
      }
    }
    if (now.equals(image.retention().get(node))) {
      return Optional.empty();
    }
    Map<String, String> unconfirmed = now.unconfirmed();
    if (!unconfirmed.isEmpty()) {
      LOG.warn(
          "node {} was started with defaults that retain less: {}; its earlier ones apply until"
              + " you confirm that with 'millrace config unset {}'",
          node,
          unconfirmed,
          String.join(" ", unconfirmed.keySet()));
    }
    return Optional.of(new MetadataRecord.RetentionDeclared(node, now));
  }

  /** Whether a user's topic takes a setting from the values that nodes were started with. */
  private static boolean isFollowed(ClusterImage image, Setting<?> setting) {
    return !image.storedSettings().ofCluster().containsKey(TopicDefaults.brokerWide(setting))
        && image.topics().stream()
            .filter(topic -> !StateTopics.holdsState(topic.name(), topic.settings()))
            .anyMatch(topic -> !topic.settings().isGiven(setting));
  }

  private static boolean isControllerOfOthers(ClusterImage image, NodeId node) {
    return image.controller().equals(Optional.of(node))
        && image.brokers().stream()
            .anyMatch(other -> other.hasRegistered() && !other.id().equals(node));
  }
}
