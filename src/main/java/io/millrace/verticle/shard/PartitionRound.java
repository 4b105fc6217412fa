package io.millrace.verticle.shard;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The partitions that a periodic task visits at each tick: those that have changed, and a share of
 * all in turn, for what happens by time alone. So a tick's cost follows the records.
 *
 * <p>Threading: the shard's thread.
 */
final class PartitionRound {
  /** The ticks of a round in a minute, at one each second. */
  static final int A_MINUTE = 60;

  private static final int LEAST_IN_TURN = 16;

  private final long ticks;
  private final Set<HostedPartition> inTurn = new LinkedHashSet<>();
  private final Set<HostedPartition> changed = new LinkedHashSet<>();

  /**
   * @param ticks within so many each partition is visited
   */
  PartitionRound(long ticks) {
    this.ticks = Math.max(1, ticks);
  }

  /** Adds a partition until it is closed. */
  void add(HostedPartition hosted) {
    inTurn.add(hosted);
    changed.add(hosted);
    hosted.partition().whenChanged(() -> onChanged(hosted));
  }

  private void onChanged(HostedPartition hosted) {
    if (hosted.isClosing()) {
      inTurn.remove(hosted);
      changed.remove(hosted);
    } else {
      changed.add(hosted);
    }
  }

  /**
   * Visits the partitions that are due.
   *
   * @param visit returns whether the next tick must visit this partition again
   */
  void tick(Predicate<HostedPartition> visit) {
    long share = Math.max(LEAST_IN_TURN, (inTurn.size() + ticks - 1) / ticks);
    for (HostedPartition next : inTurn.stream().limit(share).toList()) {
      inTurn.remove(next);
      inTurn.add(next);
      changed.add(next);
    }
    List<HostedPartition> due = List.copyOf(changed);
    changed.clear();
    for (HostedPartition hosted : due) {
      if (!hosted.isClosing() && visit.test(hosted)) {
        onChanged(hosted);
      }
    }
  }
}
