package io.millrace.verticle.shard;

import io.millrace.tier.NodeTier;

/** The object store and the controller, as the tiered partitions of all shards use them. */
public record TierEnvironment(NodeTier node, TierCommits commits) {}
