package io.millrace.verticle.shard;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The end of a stopping node's writes. Its leaders first {@link Handovers hand over}. Those that
 * are left refuse new records and commit those that they have, so that no replica has to truncate
 * any after the change of leader.
 *
 * <p>Threading: any thread.
 */
public final class WriteDrain {
  private final Set<Integer> handedOver = ConcurrentHashMap.newKeySet();
  private final Set<Integer> drained = ConcurrentHashMap.newKeySet();
  private volatile boolean isLeaving;
  private volatile boolean hasBegun;
  private volatile long publishedVersion;

  /** Has the leaders hand over, while they still take writes. */
  public void leave() {
    isLeaving = true;
  }

  /** The number of shards that have finished their handovers since {@link #leave}. */
  public int handedOverShards() {
    return handedOver.size();
  }

  /** Has the remaining leaders refuse writes. */
  public void begin() {
    hasBegun = true;
  }

  /** The number of shards in which no record waits for a follower. */
  public int drainedShards() {
    return drained.size();
  }

  /** Called when the endpoints of this node see the image of this version. */
  public void onPublished(long imageVersion) {
    publishedVersion = imageVersion;
  }

  long publishedVersion() {
    return publishedVersion;
  }

  boolean isLeaving() {
    return isLeaving;
  }

  void onHandedOver(int shard) {
    handedOver.add(shard);
  }

  boolean hasBegun() {
    return hasBegun;
  }

  void onDrained(int shard) {
    drained.add(shard);
  }
}
