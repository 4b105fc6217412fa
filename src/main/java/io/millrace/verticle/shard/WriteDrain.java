package io.millrace.verticle.shard;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The end of a stopping node's writes. Its leaders refuse new records and commit those that they
 * have, so that no replica has to truncate any after the change of leader.
 *
 * <p>Threading: any thread.
 */
public final class WriteDrain {
  private final Set<Integer> drained = ConcurrentHashMap.newKeySet();
  private volatile boolean hasBegun;

  public void begin() {
    hasBegun = true;
  }

  /** The number of shards in which no record waits for a follower. */
  public int drainedShards() {
    return drained.size();
  }

  boolean hasBegun() {
    return hasBegun;
  }

  void onDrained(int shard) {
    drained.add(shard);
  }
}
