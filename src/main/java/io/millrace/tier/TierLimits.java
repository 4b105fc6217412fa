package io.millrace.tier;

import io.millrace.model.limit.Permits;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The limits of tiered storage that hold for all shards of a node together.
 *
 * <p>Threading: thread-safe.
 */
public final class TierLimits {
  /** Each may hold a block on the heap. */
  private static final int MAX_COPIES = 2;

  final BlockCache cache;
  final Permits rounds = new Permits(ShardTier.MAX_ROUNDS);
  final Permits copies = new Permits(MAX_COPIES);

  /** The number of unfinished downloads for readers. */
  final AtomicInteger downloads = new AtomicInteger();

  /**
   * @param cacheBytes remote.cache.bytes
   */
  public TierLimits(NodeTier node, long cacheBytes) {
    this.cache = new BlockCache(node, cacheBytes);
  }
}
