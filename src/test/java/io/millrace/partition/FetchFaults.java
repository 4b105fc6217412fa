package io.millrace.partition;

import io.millrace.model.NodeId;
import io.millrace.testing.SimulatedTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The faults of a world's {@link SimulatedFetches}: lost parts, stuck shards and a dead follower.
 * It also holds a quiet cluster to QuietFollowerStaysInSync and DeadFollowerLeaves.
 */
public final class FetchFaults {
  private static final int LOST_PERCENT = 20;
  private static final int MAX_FURTHER_STRIKES = 50;

  private record Shard(NodeId node, int number) {}

  private final SimulatedTime time;
  private final List<NodeId> nodes;
  private final long lagNanos;
  private final int shards;
  private final Map<Shard, Long> stuckUntilNanos = new HashMap<>();
  private boolean isStriking;
  private boolean isQuiet;
  private @Nullable NodeId dead;
  private long diedNanos;
  private int lostParts;
  private int partsWithRecords;
  private int heldUpFetches;
  private int removals;

  public FetchFaults(SimulatedTime time, List<NodeId> nodes, long lagNanos) {
    this.time = time;
    this.nodes = nodes;
    this.lagNanos = lagNanos;
    this.shards = 1 + time.random().nextInt(2);
    strike();
  }

  long lagNanos() {
    return lagNanos;
  }

  /** The number of shards of each node. */
  int shards() {
    return shards;
  }

  public void setStriking(boolean isSo) {
    isStriking = isSo;
  }

  /** Stops a shard of each node for longer than a follower waits for a heartbeat. */
  private void strike() {
    if (isStriking) {
      for (NodeId node : nodes) {
        stuckUntilNanos.put(
            new Shard(node, time.random().nextInt(shards)), time.monotonicNanos() + lagNanos / 4);
      }
    }
    time.after(lagNanos + time.between(0, 500), this::strike);
  }

  /** The time for which a shard is still stuck; 0 if it runs. */
  long stuckNanos(NodeId node, int shard) {
    long now = time.monotonicNanos();
    return Math.max(0, stuckUntilNanos.getOrDefault(new Shard(node, shard), now) - now);
  }

  void onHeldUp() {
    heldUpFetches++;
  }

  /** Decides whether a part of an idle fetch is lost. */
  boolean losesPart(boolean hasRecords) {
    boolean isLost = isStriking && time.random().nextInt(100) < LOST_PERCENT;
    lostParts += isLost ? 1 : 0;
    partsWithRecords += hasRecords ? 1 : 0;
    return isLost;
  }

  /** Whether a node's fetches arrive no more. It keeps its session, so only leaders can notice. */
  boolean isDead(NodeId follower) {
    return follower.equals(dead);
  }

  /** Lets a whole cluster without writes suffer these faults, and then the death of a follower. */
  public void runQuietly(NodeId follower) {
    isQuiet = true;
    isStriking = true;
    time.run(2 * lagNanos);
    // By chance, no strike may have hit so far.
    for (int i = 0; i < MAX_FURTHER_STRIKES && (lostParts == 0 || heldUpFetches == 0); i++) {
      time.run(lagNanos);
    }
    isStriking = false;
    time.run(lagNanos / 2);
    dead = follower;
    diedNanos = time.monotonicNanos();
    time.run(lagNanos + 300 * SimulatedTime.MS);
  }

  /**
   * Checks a leader that has just looked at its followers.
   *
   * @param wanted the in-sync replicas that it has proposed, or else those that it has
   */
  void check(NodeId leader, long ledSinceNanos, List<NodeId> wanted) {
    if (!isQuiet) {
      return;
    }
    for (NodeId node : nodes) {
      if (!isDead(node)) {
        ReplicationHistory.check(
            wanted.contains(node), "QuietFollowerStaysInSync: node %s drops node %s", leader, node);
      } else if (!wanted.contains(node)) {
        removals++;
      } else {
        long silentNanos = time.monotonicNanos() - Math.max(diedNanos, ledSinceNanos);
        ReplicationHistory.check(
            node.equals(leader) || silentNanos <= lagNanos,
            "DeadFollowerLeaves: node %s keeps node %s",
            leader,
            node);
      }
    }
  }

  /** Fails unless the course had each kind of event. */
  public void requireCovered() {
    ReplicationHistory.check(
        lostParts > 0 && partsWithRecords > 0 && heldUpFetches > 0 && removals > 0,
        "the course had %s lost parts, %s parts with records, %s held-up fetches and %s removals",
        lostParts,
        partsWithRecords,
        heldUpFetches,
        removals);
  }
}
