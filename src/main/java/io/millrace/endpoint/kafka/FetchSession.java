package io.millrace.endpoint.kafka;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;

/**
 * A fetch session (KIP-227): the server keeps the partitions that a client fetches, so that the
 * client need not repeat them. Each request has the next epoch. A partition that returned records
 * moves to the end of the reading order, so that one with many records does not starve the others.
 *
 * <p>Threading: its connection's event loop.
 */
public final class FetchSession {
  private final int id;
  private final Object owner;
  private final boolean byId;
  private final Map<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();
  private int nextEpoch = 1;
  private long usedNanos;

  FetchSession(int id, Object owner, boolean byId, long nowNanos) {
    this.id = id;
    this.owner = owner;
    this.byId = byId;
    this.usedNanos = nowNanos;
  }

  public int id() {
    return id;
  }

  /** The connection that created the session. */
  Object owner() {
    return owner;
  }

  /** Whether topics are identified by id, which must not change during the session. */
  boolean isById() {
    return byId;
  }

  int nextEpoch() {
    return nextEpoch;
  }

  long usedNanos() {
    return usedNanos;
  }

  int size() {
    return partitions.size();
  }

  List<FetchedPartition> partitions() {
    return List.copyOf(partitions.values());
  }

  void advance(long nowNanos) {
    nextEpoch = epochAfter(nextEpoch);
    usedNanos = nowNanos;
  }

  /** The next epoch; 1 follows the largest number, because 0 starts a session. */
  static int epochAfter(int epoch) {
    return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
  }

  /** Adds, changes and removes partitions as the request says. */
  void update(FetchRequestData request) {
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition asked : topic.partitions()) {
        FetchedPartition.Key key = FetchedPartition.Key.of(topic, asked.partition(), byId);
        FetchedPartition known = partitions.get(key);
        if (known == null) {
          partitions.put(key, new FetchedPartition(key, asked));
        } else {
          known.ask(asked);
        }
      }
    }
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      FetchTopic named = new FetchTopic().setTopicId(topic.topicId()).setTopic(topic.topic());
      topic
          .partitions()
          .forEach(number -> partitions.remove(FetchedPartition.Key.of(named, number, byId)));
    }
  }

  /** Moves a partition that returned records to the end of the reading order. */
  public void toEnd(FetchedPartition partition) {
    if (partitions.remove(partition.key(), partition)) {
      partitions.put(partition.key(), partition);
    }
  }
}
