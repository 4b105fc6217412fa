package io.millrace.endpoint.kafka;

import io.millrace.bus.request.FetchRequest;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;

/**
 * A fetch session (KIP-227): the server keeps the partitions that a client fetches, so that the
 * client need not repeat them. Each request has the next epoch. A partition that returned records
 * moves to the end of the reading order, so that one with many records does not starve the others.
 *
 * <p>A session of more than a few partitions is {@link FetchRequest.Session watched} by the shards.
 * A partition whose reader is at its end then becomes quiet: fetches leave it out until the client
 * asks for something else or a shard reports a change, so that they cost as much as there is news.
 *
 * <p>Threading: its connection's event loop.
 */
public final class FetchSession {
  /** With fewer partitions, reading all costs no more than watching them. */
  private static final int MAX_UNWATCHED = 4;

  /** The same for a node with one shard, which every fetch has to ask anyway. */
  private static final int MAX_UNWATCHED_IN_ONE_SHARD = 100;

  /**
   * Shards drop unused watches, so all partitions are named again if none has answered for this.
   */
  private static final long MAX_UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int id;
  private final Object owner;
  private final boolean byId;
  private final Map<FetchedPartition.Key, FetchedPartition> partitions = new LinkedHashMap<>();

  /** The partitions that are not quiet, in reading order. */
  private final Set<FetchedPartition> active = new LinkedHashSet<>();

  private final Map<PartitionId, FetchedPartition> watched = new HashMap<>();
  private final List<PartitionId> forgotten = new ArrayList<>();
  private boolean isWatched;
  private long allReadInImage = -1;
  private long watchedNanos;
  private byte isolationLevel;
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

  /** The partitions that the next fetch reads: all, if a lookup may give another result now. */
  List<FetchedPartition> toRead(long imageVersion, byte level, int shards) {
    isWatched |= size() > (shards == 1 ? MAX_UNWATCHED_IN_ONE_SHARD : MAX_UNWATCHED);
    if (!isWatched) {
      return partitions();
    }
    if (imageVersion != allReadInImage
        || level != isolationLevel
        || usedNanos - watchedNanos > MAX_UNUSED_NANOS) {
      allReadInImage = imageVersion;
      isolationLevel = level;
      watchedNanos = usedNanos;
      active.clear();
      active.addAll(partitions.values());
    }
    return List.copyOf(active);
  }

  boolean isWatched() {
    return isWatched;
  }

  /** Whether there are partitions to wait for beside those that a fetch reads. */
  public boolean hasQuiet() {
    return isWatched && active.size() < size();
  }

  /** Notes that a fetch reads these partitions, which are looked up; empty if none is watched. */
  public Optional<FetchRequest.Session> watch(List<FetchedPartition> read) {
    if (!isWatched) {
      return Optional.empty();
    }
    for (FetchedPartition partition : read) {
      if (partition.refusal().isEmpty()) {
        watched.put(partition.entry().partition(), partition);
      }
    }
    FetchRequest.Session session = new FetchRequest.Session(id, List.copyOf(forgotten));
    forgotten.clear();
    return Optional.of(session);
  }

  /** The partition for which a shard has news; empty if the client no longer reads it that way. */
  public Optional<FetchedPartition> onNews(FetchRequest.Entry news) {
    FetchedPartition partition = watched.get(news.partition());
    if (partition != null && partition.isReadBy(news)) {
      active.add(partition);
      return Optional.of(partition);
    }
    forget(news.partition());
    if (partition != null && partitions.get(partition.key()) == partition) {
      active.add(partition);
    }
    return Optional.empty();
  }

  /** Called when every shard has answered a fetch, and so keeps its watch. */
  public void onWatchesUsed() {
    watchedNanos = usedNanos;
  }

  /** Called with the result of a read that the shard watches from now on, once it is answered. */
  public void onWatched(FetchedPartition partition, FetchRequest.Entry read, ReadResult result) {
    if (partition.isAtEnd(read, result)) {
      active.remove(partition);
    }
  }

  private void forget(PartitionId partition) {
    watched.remove(partition);
    forgotten.add(partition);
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
          known = new FetchedPartition(key, asked);
          partitions.put(key, known);
        } else {
          known.ask(asked);
        }
        if (isWatched) {
          active.add(known);
        }
      }
    }
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      FetchTopic named = new FetchTopic().setTopicId(topic.topicId()).setTopic(topic.topic());
      topic.partitions().forEach(number -> remove(FetchedPartition.Key.of(named, number, byId)));
    }
  }

  private void remove(FetchedPartition.Key key) {
    FetchedPartition partition = partitions.remove(key);
    if (partition != null && isWatched) {
      active.remove(partition);
      partition.id().filter(watched::containsKey).ifPresent(this::forget);
    }
  }

  /** Moves a partition that returned records to the end of the reading order. */
  public void toEnd(FetchedPartition partition) {
    if (size() > 1 && partitions.remove(partition.key(), partition)) {
      partitions.put(partition.key(), partition);
      if (isWatched) {
        active.remove(partition);
        active.add(partition);
      }
    }
  }
}
