package io.millrace.partition;

import io.millrace.model.image.TierPointer;
import io.millrace.tier.Backoff;
import io.millrace.tier.NodeTier;
import io.millrace.tier.ShardTier;
import java.util.Optional;

/**
 * A replica's proof that its node reads what its leader uploads. Without it the replica keeps its
 * segments: if each node had a directory of its own, or a copy, only one would have the records.
 *
 * <p>Threading: the partition's owner thread.
 */
final class StoreSight {
  private final ShardTier shard;
  private final Runnable whenSeen;
  private final Backoff backoff;
  private boolean isLooking;
  private String seenManifest = "";
  private long seenEnd;

  StoreSight(ShardTier shard, Runnable whenSeen) {
    this.shard = shard;
    this.whenSeen = whenSeen;
    this.backoff = new Backoff(shard.node());
  }

  /** The end of the last upload that this node has found in the pointer's folder. */
  long seenEnd(TierPointer pointer) {
    return seenManifest.startsWith(pointer.folder() + "/") ? seenEnd : 0;
  }

  /** The reason why the last look has failed, if the store itself works. */
  Optional<String> problem() {
    return backoff.isLasting() ? Optional.of(backoff.problem()) : Optional.empty();
  }

  /** Looks for the pointer's manifest if that is due; returns whether to call again soon. */
  boolean proceed(TierPointer pointer) {
    if (pointer.manifest().isEmpty() || pointer.manifest().equals(seenManifest)) {
      return false;
    } else if (!isLooking && backoff.isOver()) {
      isLooking = true;
      NodeTier node = shard.node();
      shard
          .copies()
          .run(
              () -> node.manifests().load(node.downloads(), pointer.manifest()),
              found -> {
                isLooking = false;
                backoff.onSucceeded();
                seenManifest = pointer.manifest();
                seenEnd = pointer.endOffset();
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
