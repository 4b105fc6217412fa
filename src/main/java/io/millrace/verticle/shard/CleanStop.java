package io.millrace.verticle.shard;

import io.millrace.partition.Partition;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A shard's part in the {@link WriteDrain}. If followers have stopped first, a leader is left with
 * uncommitted records, and marks them as unacknowledged for its next start.
 *
 * <p>Threading: the shard's thread.
 */
final class CleanStop implements ShardListener {
  private final ShardEnvironment environment;
  private final Set<Partition> undrained = new LinkedHashSet<>();

  CleanStop(ShardEnvironment environment) {
    this.environment = environment;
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
    if (partition.hasUnacknowledgedTail()) {
      environment.logs().noteUnacknowledgedTail(partition.id());
    }
  }
}
