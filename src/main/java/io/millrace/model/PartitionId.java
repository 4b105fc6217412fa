package io.millrace.model;

/**
 * A partition identified by its topic's id, which stays unique when a topic is deleted and created
 * again under the same name. Shards, logs and committed offsets use it.
 */
public record PartitionId(TopicId topicId, int partition) {
  /** The shard, of {@code shards}, that owns this partition; the same on every node. */
  public int shard(int shards) {
    long mixed =
        (topicId.leastSignificantBits() ^ partition * 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
    return (int) Math.floorMod(mixed >>> 17, (long) shards);
  }

  // Written out: the generated methods are slow until the JVM has optimised their callers.
  @Override
  public boolean equals(Object other) {
    return other instanceof PartitionId that
        && partition == that.partition
        && topicId.equals(that.topicId);
  }

  @Override
  public int hashCode() {
    return 31 * topicId.hashCode() + partition;
  }

  @Override
  public String toString() {
    return topicId + "-" + partition;
  }

  /** Another partition of the same topic. */
  public PartitionId sibling(int number) {
    return new PartitionId(topicId, number);
  }
}
