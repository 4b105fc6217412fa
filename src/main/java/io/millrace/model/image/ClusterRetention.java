package io.millrace.model.image;

import io.millrace.model.NodeId;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TransactionSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The retention that counts in a cluster, so that one node with wrong settings or a wrong clock
 * does not delete for all. A single node declares its settings too, so that one start without them
 * deletes nothing; see {@link NodeRetention}.
 */
public final class ClusterRetention {
  /** Compaction stops too, since it removes tombstones by time. */
  private static final SettingValues NO_EXPIRY =
      TopicSettings.of(
          Map.of(
              TopicSettings.RETENTION_MS.name(),
              "-1",
              TopicSettings.MIN_COMPACTION_LAG_MS.name(),
              String.valueOf(Long.MAX_VALUE)));

  private final ClusterImage image;
  private final Map<NodeId, NodeRetention> declared = new LinkedHashMap<>();

  public ClusterRetention(ClusterImage image) {
    this.image = image;
    image
        .retention()
        .forEach(
            (node, retention) -> {
              if (isInCluster(node)) {
                declared.put(node, retention);
              }
            });
  }

  private boolean isInCluster(NodeId node) {
    // A single node registers without endpoints.
    return image
        .broker(node)
        .filter(
            broker -> !broker.endpoints().isEmpty() || !broker.fenced() || image.voters().isEmpty())
        .isPresent();
  }

  /** The declarations of the registered nodes, whether they run or not, ordered by id. */
  public Map<NodeId, NodeRetention> declared() {
    return Collections.unmodifiableMap(declared);
  }

  /** The running nodes whose clocks are more than an hour ahead. */
  public List<NodeId> clocksAhead() {
    return declared.entrySet().stream()
        .filter(each -> each.getValue().clockAhead() && !image.isFenced(each.getKey()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The values that keep most among those of the nodes' starts; see {@link RetentionSettings}. */
  public Map<String, String> longest() {
    return RetentionSettings.longest(
        declared.values().stream().map(NodeRetention::started).toList());
  }

  private List<Map<String, String>> settings() {
    return declared.values().stream()
        .flatMap(node -> Stream.of(node.settings(), node.started()))
        .toList();
  }

  /** Whether some node was started with another default of retention.ms than the built-in one. */
  public boolean hasGivenRetentionMs() {
    String name = TopicDefaults.brokerWide(TopicSettings.RETENTION_MS);
    String builtIn = TopicSettings.RETENTION_MS.defaultText();
    return declared.values().stream()
        .anyMatch(node -> !node.started().getOrDefault(name, builtIn).equals(builtIn));
  }

  /** The declarations that change when the unconfirmed values of these settings are confirmed. */
  public Map<NodeId, NodeRetention> confirming(Collection<String> names) {
    Map<NodeId, NodeRetention> changed = new LinkedHashMap<>();
    declared.forEach((node, retention) -> changed.put(node, retention.confirming(names)));
    changed.entrySet().removeAll(declared.entrySet());
    return changed;
  }

  /**
   * The image after a change of the cluster's settings. To set or unset a default also confirms the
   * value that nodes were started with.
   */
  public ClusterImage afterChange(Map<String, String> changes) {
    ClusterImage next =
        image.withStoredSettings(image.storedSettings().with(Optional.empty(), changes));
    for (Map.Entry<NodeId, NodeRetention> each : confirming(changes.keySet()).entrySet()) {
      next = next.withRetention(each.getKey(), each.getValue());
    }
    return next;
  }

  /** The values of other nodes that keep more than these broker settings. */
  Map<String, String> longerThan(SettingValues brokerSettings) {
    return RetentionSettings.longerThan(brokerSettings.given(), settings());
  }

  /**
   * The topic settings that hold on a node whatever a topic sets. It deletes nothing by time if its
   * clock is ahead, or while it is fenced: the controller checks a clock before it unfences the
   * node.
   */
  public SettingValues imposedOn(NodeId self) {
    boolean isClockInDoubt = clocksAhead().contains(self) || image.isFenced(self);
    return isClockInDoubt ? NO_EXPIRY : TopicSettings.of(Map.of());
  }

  /**
   * How long unused offsets are kept; for ever while a node that may coordinate has a wrong clock.
   */
  public long offsetsRetentionMs(long ownMs) {
    return expiryMs(ownMs, RetentionSettings.offsetsRetentionMs(settings()));
  }

  /**
   * How long unused transactional ids are kept, like {@link #offsetsRetentionMs}. A value that is
   * set for the cluster wins.
   */
  public long transactionalIdExpirationMs(long ownMs) {
    Setting<Integer> setting = TransactionSettings.TRANSACTIONAL_ID_EXPIRATION_MS;
    String stored = image.storedSettings().ofCluster().get(setting.name());
    return stored != null
        ? expiryMs(setting.parse(stored), 0)
        : expiryMs(ownMs, RetentionSettings.transactionalIdExpirationMs(settings()));
  }

  private long expiryMs(long ownMs, long longestMs) {
    return clocksAhead().isEmpty() ? Math.max(ownMs, longestMs) : Long.MAX_VALUE;
  }
}
