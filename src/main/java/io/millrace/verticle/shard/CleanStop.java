package io.millrace.verticle.shard;

import io.millrace.model.Feature;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.Partition;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A shard's part in the {@link WriteDrain}. If followers have stopped first, a leader is left with
 * uncommitted records, and marks them as unacknowledged for its next start.
 *
 * <p>Threading: the shard's thread.
 */
final class CleanStop implements ShardListener {
  private final ShardEnvironment environment;
  private final Supplier<ClusterImage> image;
  private final Set<Partition> undrained = new LinkedHashSet<>();

  CleanStop(ShardEnvironment environment, Supplier<ClusterImage> image) {
    this.environment = environment;
    this.image = image;
  }

  @Override
  public void onOpened(HostedPartition opened) {
    undrained.add(opened.partition());
  }

  @Override
  public void onTick() {
    WriteDrain drain = environment.replication().drain();
    if (drain.hasBegun()) {
      undrained.removeIf(Partition::drainWrites);
      if (undrained.isEmpty()) {
        drain.onDrained(environment.shard());
      }
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    Partition partition = closing.partition();
    undrained.remove(partition);
    if (partition.hasUnacknowledgedTail() && image.get().supports(Feature.REPLICA_MARKS)) {
      environment.logs().noteUnacknowledgedTail(partition.id());
    }
  }
}
