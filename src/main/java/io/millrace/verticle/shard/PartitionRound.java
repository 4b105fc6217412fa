package io.millrace.verticle.shard;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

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
  private final Set<Member> inTurn = new LinkedHashSet<>();
  private List<Member> due = new ArrayList<>();

  /**
   * @param ticks within so many each partition is visited
   */
  PartitionRound(long ticks) {
    this.ticks = Math.max(1, ticks);
  }

  /** Adds a partition until it is closed. */
  void add(HostedPartition hosted) {
    Member member = new Member(hosted);
    inTurn.add(member);
    member.onChanged();
    hosted.partition().whenChanged(member::onChanged);
  }

  /**
   * Visits the partitions that are due.
   *
   * @param visit returns whether the next tick must visit this partition again
   */
  void tick(Predicate<HostedPartition> visit) {
    long share = Math.max(LEAST_IN_TURN, (inTurn.size() + ticks - 1) / ticks);
    for (Member next : inTurn.stream().limit(share).toList()) {
      inTurn.remove(next);
      inTurn.add(next);
      next.onChanged();
    }
    List<Member> now = due;
    due = new ArrayList<>(now.size());
    now.forEach(member -> member.isDue = false);
    for (Member member : now) {
      if (member.hosted != null && visit.test(member.hosted)) {
        member.onChanged();
      }
    }
  }

  private final class Member {
    /** Null once it is closed, since the next tick may be far away. */
    private @Nullable HostedPartition hosted;

    private boolean isDue;

    Member(HostedPartition hosted) {
      this.hosted = hosted;
    }

    void onChanged() {
      if (hosted == null || hosted.isClosing()) {
        hosted = null;
        inTurn.remove(this);
      } else if (!isDue) {
        isDue = true;
        due.add(this);
      }
    }
  }
}
