package io.millrace.verticle.shard;

import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.tier.NodeTier;
import io.millrace.tier.TierLimits;

/** The object store and the controller, as the tiered partitions of all shards use them. */
public record TierEnvironment(NodeTier node, TierLimits limits, TierCommits commits) {
  /** An environment with the limits in these settings. */
  public TierEnvironment(SettingValues broker, NodeTier node, TierCommits commits) {
    this(node, new TierLimits(node, broker.get(RemoteSettings.CACHE_BYTES)), commits);
  }
}
