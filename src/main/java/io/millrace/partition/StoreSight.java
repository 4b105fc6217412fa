package io.millrace.partition;

import io.millrace.model.image.TierPointer;
import io.millrace.tier.Backoff;
import io.millrace.tier.NodeTier;
import io.millrace.tier.ShardTier;

/**
 * A replica's proof that its node reads the store to which its leader uploads. Without it the
 * replica keeps its segments: with a directory that is not shared, one copy would be left.
 *
 * <p>Threading: the partition's owner thread.
 */
final class StoreSight {
  private final ShardTier shard;
  private final Runnable whenSeen;
  private final Backoff backoff;
  private boolean isLooking;
  private boolean isSeen;

  StoreSight(ShardTier shard, Runnable whenSeen) {
    this.shard = shard;
    this.whenSeen = whenSeen;
    this.backoff = new Backoff(shard.node());
  }

  boolean isSeen() {
    return isSeen;
  }

  /** Looks for the pointer's manifest if that is due; returns whether to call again soon. */
  boolean proceed(TierPointer pointer) {
    if (isSeen || pointer.manifest().isEmpty()) {
      return false;
    } else if (!isLooking && backoff.isOver()) {
      isLooking = true;
      NodeTier node = shard.node();
      shard
          .copies()
          .run(
              () -> node.manifests().load(node.downloads(), pointer.manifest()),
              found -> {
                isSeen = true;
                whenSeen.run();
              },
              failure -> {
                isLooking = false;
                backoff.onFailed(failure);
              });
    }
    return true;
  }
}
