package io.millrace.endpoint.kafka;

import io.millrace.bus.request.FetchRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.record.ReadResult;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A partition that a client fetches, with the values that were last returned to the client. Lookup
 * results are cached until the image changes.
 *
 * <p>Threading: its connection's event loop.
 */
public final class FetchedPartition {
  private static final long NEVER_TOLD = -1;

  /** Identifies a partition in a session: by name or by id, as the session does. */
  public record Key(Uuid topicId, String topic, int partition) {
    // Written out: the generated methods are slow until the JVM has optimised their callers.
    @Override
    public boolean equals(Object other) {
      return other instanceof Key that
          && partition == that.partition
          && topicId.equals(that.topicId)
          && topic.equals(that.topic);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * topicId.hashCode() + topic.hashCode()) + partition;
    }

    static Key of(FetchTopic topic, int partition, boolean byId) {
      return byId
          ? new Key(topic.topicId(), "", partition)
          : new Key(Uuid.ZERO_UUID, topic.topic(), partition);
    }
  }

  private final Key key;
  private FetchPartition asked;
  private long toldHighWatermark = NEVER_TOLD;
  private long toldLastStableOffset = NEVER_TOLD;
  private long toldLogStartOffset = NEVER_TOLD;
  private long lookedUpIn = -1;
  private boolean isOfOffsetsTopic;
  private boolean awaitsNotice; // Of a split, so every fetch looks it up.
  private @Nullable Errors refusal;
  private FetchRequest.@Nullable Entry entry;
  private OptionalInt preferredReplica = OptionalInt.empty();

  FetchedPartition(Key key, FetchPartition asked) {
    this.key = key;
    this.asked = asked;
  }

  public Key key() {
    return key;
  }

  /** The partition as it was last looked up; empty if it was not found. */
  Optional<PartitionId> id() {
    return Optional.ofNullable(entry).map(FetchRequest.Entry::partition);
  }

  /** Changes the position or the limits. */
  void ask(FetchPartition changed) {
    asked = changed;
    lookedUpIn = -1;
  }

  /**
   * Looks up the partition if the image has changed, and with it perhaps what the client may read.
   *
   * @param topics finds topics that the client may read
   * @param rack the consumer's rack, empty if unknown; the same in every request
   */
  public void lookUp(
      ClusterImage image,
      TopicLookup topics,
      String rack,
      Isolation isolation,
      ReplicaSelector selector,
      SplitNotices splits,
      long nowNanos) {
    if (lookedUpIn == image.version()
        && !awaitsNotice
        && (entry == null || entry.isolation() == isolation)) {
      return;
    }
    lookedUpIn = image.version();
    TopicImage topic = topics.find(key.topic(), key.topicId());
    isOfOffsetsTopic = topic != null && topic.name().equals(InternalTopics.OFFSETS);
    refusal = null;
    entry = null;
    preferredReplica = OptionalInt.empty();
    if (topic == null) {
      refusal = topics.error(key.topic(), key.topicId());
    } else if (!topic.hasPartition(key.partition())) {
      refusal = Errors.UNKNOWN_TOPIC_OR_PARTITION;
    } else if (splits.isDue(topic, nowNanos)) {
      refusal = Errors.NOT_LEADER_OR_FOLLOWER;
      lookedUpIn = -1;
    } else {
      preferredReplica = selector.preferred(image, topic.partitions().get(key.partition()), rack);
      entry =
          new FetchRequest.Entry(
              topic.partitionId(key.partition()),
              asked.fetchOffset(),
              asked.currentLeaderEpoch(),
              // The client will be directed to another replica, so only the position is checked.
              preferredReplica.isPresent() ? 1 : Math.max(1, asked.partitionMaxBytes()),
              !rack.isEmpty(),
              isolation);
    }
    awaitsNotice = topic != null && splits.awaitsRepetition(topic);
  }

  /** True for a partition of {@code __consumer_offsets}; only after a successful lookup. */
  public boolean isOfOffsetsTopic() {
    return isOfOffsetsTopic;
  }

  /** Whether another replica may be preferred, provided that it has the position. */
  public boolean hasPreferredReplica() {
    return preferredReplica.isPresent();
  }

  /** The replica that the client should read from instead of using this result; empty for none. */
  public OptionalInt readElsewhere(ReadResult result) {
    return result.error() == ErrorCode.NONE && asked.fetchOffset() <= result.highWatermark()
        ? preferredReplica
        : OptionalInt.empty();
  }

  /** Why the partition cannot be read; empty if it can. */
  public Optional<Errors> refusal() {
    return Optional.ofNullable(refusal);
  }

  /** The read request for the log; only after a successful lookup. */
  public FetchRequest.Entry entry() {
    if (entry == null) {
      throw new IllegalStateException(key + " was not looked up, or not found");
    }
    return entry;
  }

  /**
   * Whether the result has something new for the client (KIP-227): records, an error, a preferred
   * replica, or a changed high watermark, last stable offset or log start offset.
   */
  public boolean hasNews(ReadResult result) {
    return result.error() != ErrorCode.NONE
        || preferredReplica.isPresent()
        || result.slice().isPresent()
        || result.highWatermark() != toldHighWatermark
        || result.lastStableOffset() != toldLastStableOffset
        || result.logStartOffset() != toldLogStartOffset;
  }

  /**
   * Whether a read needs no repeating until the partition changes: it has found the reader at the
   * end. Reads of {@code __consumer_offsets} are always repeated, since they limit a fetch's size.
   */
  boolean isAtEnd(FetchRequest.Entry read, ReadResult result) {
    long end =
        read.isolation() == Isolation.COMMITTED
            ? result.lastStableOffset()
            : result.highWatermark();
    return isReadBy(read)
        && read.offset() == end
        && !hasNews(result)
        && !isOfOffsetsTopic
        && !awaitsNotice;
  }

  /** Whether this entry is still what the client asks for, and may read. */
  boolean isReadBy(FetchRequest.Entry read) {
    return lookedUpIn >= 0 && read.equals(entry);
  }

  public void told(ReadResult result) {
    if (result.error() == ErrorCode.NONE) {
      toldHighWatermark = result.highWatermark();
      toldLastStableOffset = result.lastStableOffset();
      toldLogStartOffset = result.logStartOffset();
    } else {
      onErrorReturned();
    }
  }

  /** After an error, the next response includes the partition in any case. */
  public void onErrorReturned() {
    toldHighWatermark = NEVER_TOLD;
    toldLastStableOffset = NEVER_TOLD;
    toldLogStartOffset = NEVER_TOLD;
  }
}
