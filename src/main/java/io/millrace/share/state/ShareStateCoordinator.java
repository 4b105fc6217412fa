package io.millrace.share.state;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.share.state.ShareStateRecord.Head;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of one partition of {@code __share_group_state}. It stores what the leaders of
 * partitions send, and checks their epochs: only the one that has loaded a state last can change
 * it. The records of a request are appended as one batch, so they take effect together.
 *
 * <p>Threading: one thread at a time. No call blocks.
 */
public final class ShareStateCoordinator implements Coordinator<ShareStateRecord, ShareStateReply> {
  /** A queue's partition also takes memory at its leader. */
  private static final int LEADER_BYTES = 3_000;

  private final Map<String, Map<PartitionId, StoredQueue>> groups = new HashMap<>();
  private final StateMemory memory;
  private final StateMemory.Account account;
  private final long maxBytes;
  private ClusterImage image = ClusterImage.empty();
  private long sizeBytes;

  /**
   * @param maxBytes {@code share.state.max.bytes}
   */
  public ShareStateCoordinator(StateMemory memory, long maxBytes) {
    this.memory = memory;
    this.account = memory.open(StateMemory.Kind.QUEUES);
    this.maxBytes = maxBytes;
  }

  /** Handles a request; its reply is in the result. */
  public CoordinatorResult<ShareStateRecord, ShareStateReply> handle(
      long requestId, ShareStateRequest<?> request, long nowMs) {
    List<ShareStateRecord> records = new ArrayList<>(1);
    ShareStateReply reply;
    switch (request) {
      case ShareStateRequest.Write write -> reply = write(write, records);
      case ShareStateRequest.Load load -> reply = load(load, nowMs, records);
      case ShareStateRequest.LoadMore more -> reply = loadMore(more);
      case ShareStateRequest.Read read -> reply = read(read);
      case ShareStateRequest.Reset reset -> reply = reset(reset, nowMs, records);
      case ShareStateRequest.FindNeeded find -> reply = needed(find.partitions());
      case ShareStateRequest.Delete delete -> {
        List<StoredQueue> deleted =
            queuesOf(delete.groupId())
                .filter(
                    queue ->
                        delete.topics().isEmpty()
                            || delete.topics().contains(queue.partition().topicId()))
                .toList();
        deleted.forEach(queue -> queue.replace(null, records));
        reply = offsets(deleted.stream());
      }
      default -> reply = offsets(queuesOf(request.groupId()));
    }
    return new CoordinatorResult<>(
        records, List.of(), List.of(new Reply<>(requestId, reply)), List.of());
  }

  /** A queue that reads a topic needs all of a partition in which it has not begun. */
  private ShareStateReply needed(Set<PartitionId> partitions) {
    Map<TopicId, List<PartitionId>> byTopic =
        partitions.stream().collect(Collectors.groupingBy(PartitionId::topicId));
    Map<PartitionId, Long> needed = new HashMap<>();
    groups.forEach(
        (groupId, queues) ->
            queues.keySet().stream()
                .map(PartitionId::topicId)
                .distinct()
                .flatMap(topic -> byTopic.getOrDefault(topic, List.of()).stream())
                .forEach(
                    partition ->
                        needed.merge(
                            partition, queue(groupId, partition).neededOffset(), Math::min)));
    List<ShareOffset> offsets = new ArrayList<>();
    needed.forEach(
        (partition, offset) -> offsets.add(new ShareOffset(partition, ShareProgress.at(offset))));
    return new ShareStateReply.Offsets(ErrorCode.NONE, "", offsets);
  }

  private ShareStateReply write(ShareStateRequest.Write write, List<ShareStateRecord> records) {
    StoredQueue queue = queue(write.groupId(), write.partition());
    Head head = queue.head();
    if (head == null
        || head.stateEpoch() != write.stateEpoch()
        || (write.sequence() != head.sequence() && write.sequence() != head.sequence() + 1)) {
      return ShareStateReply.Written.failed(
          ErrorCode.FENCED_STATE_EPOCH, ErrorCode.FENCED_STATE_EPOCH.sentence());
    }
    if (write.sequence() > head.sequence()) {
      queue.write(head, write, records);
    }
    return new ShareStateReply.Written(
        ErrorCode.NONE, "", memory.isFull(StateMemory.Kind.QUEUES, maxBytes));
  }

  private ShareStateReply load(
      ShareStateRequest.Load load, long nowMs, List<ShareStateRecord> records) {
    StoredQueue queue = queue(load.groupId(), load.partition());
    Head head = queue.head();
    if (head != null && head.leaderEpoch() > load.leaderEpoch()) {
      return ShareStateReply.Loaded.failed(
          ErrorCode.FENCED_LEADER_EPOCH,
          "the partition has had a leader in epoch %s, after %s"
              .formatted(head.leaderEpoch(), load.leaderEpoch()));
    } else if (head != null) {
      Head next =
          new Head(
              load.leaderEpoch(),
              nextEpoch(head, nowMs),
              0,
              head.partitionCount(),
              head.progress(),
              head.pages());
      records.add(queue.stored(next));
      return queue.loaded(next, 0);
    }
    int partitionCount = partitionCount(load.groupId(), load.partition());
    if (load.startOffset() == ShareStateRequest.Load.NO_START) {
      return new ShareStateReply.Loaded(
          ErrorCode.NONE,
          "",
          0,
          Optional.empty(),
          List.of(),
          false,
          load.partition().partition() >= partitionCount);
    }
    StateMemory.Refusal refusal = refuse(load.groupId(), List.of(load.partition()));
    if (refusal != null) {
      return ShareStateReply.Loaded.failed(refusal.error(), refusal.reason());
    }
    Head first =
        new Head(
            load.leaderEpoch(),
            nowMs,
            0,
            partitionCount,
            ShareProgress.at(load.startOffset()),
            List.of());
    queue.replace(first, records);
    return queue.loaded(first, Long.MAX_VALUE);
  }

  private ShareStateReply loadMore(ShareStateRequest.LoadMore more) {
    StoredQueue queue = queue(more.groupId(), more.partition());
    Head head = queue.head();
    return head != null && head.stateEpoch() == more.stateEpoch()
        ? queue.loaded(head, more.fromPage())
        : ShareStateReply.Loaded.failed(
            ErrorCode.FENCED_STATE_EPOCH, ErrorCode.FENCED_STATE_EPOCH.sentence());
  }

  private ShareStateReply read(ShareStateRequest.Read read) {
    StoredQueue queue = queue(read.groupId(), read.partition());
    Head head = queue.head();
    return head == null
        ? read.failed(ErrorCode.FENCED_STATE_EPOCH, "the queue's state was deleted")
        : queue.loaded(head, read.fromPage());
  }

  private ShareStateReply reset(
      ShareStateRequest.Reset reset, long nowMs, List<ShareStateRecord> records) {
    StateMemory.Refusal refusal = refuse(reset.groupId(), reset.startOffsets().keySet());
    if (refusal != null) {
      return ShareStateReply.Offsets.failed(refusal.error(), refusal.reason());
    }
    List<ShareOffset> offsets = new ArrayList<>();
    reset
        .startOffsets()
        .forEach(
            (partition, offset) -> {
              StoredQueue queue = queue(reset.groupId(), partition);
              Head head = queue.head();
              ShareProgress progress = ShareProgress.at(offset);
              queue.replace(
                  head == null
                      ? new Head(
                          -1,
                          nowMs,
                          0,
                          partitionCount(reset.groupId(), partition),
                          progress,
                          List.of())
                      : new Head(
                          head.leaderEpoch(),
                          nextEpoch(head, nowMs),
                          0,
                          head.partitionCount(),
                          progress,
                          List.of()),
                  records);
              offsets.add(new ShareOffset(partition, progress));
            });
    return new ShareStateReply.Offsets(ErrorCode.NONE, "", offsets);
  }

  /** Epochs follow the clock, so that a state that was deleted and begun again repeats none. */
  private static long nextEpoch(Head head, long nowMs) {
    return Math.max(head.stateEpoch() + 1, nowMs);
  }

  /** Why the queue may not have state for these partitions; null if it may. */
  private StateMemory.@Nullable Refusal refuse(String groupId, Collection<PartitionId> partitions) {
    long bytes = 0;
    for (PartitionId partition : partitions) {
      if (image.deletedTopics().contains(partition.topicId())) {
        return new StateMemory.Refusal(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic was deleted");
      }
      bytes +=
          queue(groupId, partition).head() == null
              ? StoredQueue.bytesOfNew(groupId) + LEADER_BYTES
              : 0;
    }
    return groups.containsKey(groupId)
        ? memory.refuseGrowth(StateMemory.Kind.QUEUES, bytes)
        : memory.refuseNew(StateMemory.Kind.QUEUES, bytes);
  }

  /**
   * The number of partitions that the topic had when the queue began to read it, which may be now.
   */
  private int partitionCount(String groupId, PartitionId partition) {
    int now = image.topic(partition.topicId()).map(topic -> topic.partitions().size()).orElse(0);
    return queuesOf(groupId)
        .filter(queue -> queue.partition().topicId().equals(partition.topicId()))
        .map(StoredQueue::head)
        .filter(Objects::nonNull)
        .findAny()
        .map(Head::partitionCount)
        .orElse(now > partition.partition() ? now : Integer.MAX_VALUE);
  }

  private static ShareStateReply offsets(Stream<StoredQueue> queues) {
    List<ShareOffset> offsets = new ArrayList<>();
    queues.forEach(
        queue -> {
          Head head = queue.head();
          if (head != null) {
            offsets.add(new ShareOffset(queue.partition(), head.progress()));
          }
        });
    return new ShareStateReply.Offsets(ErrorCode.NONE, "", offsets);
  }

  /** The state of a partition; an empty one if there is none. */
  private StoredQueue queue(String groupId, PartitionId partition) {
    StoredQueue known = groups.getOrDefault(groupId, Map.of()).get(partition);
    return known == null ? new StoredQueue(groupId, partition) : known;
  }

  private Stream<StoredQueue> queuesOf(String groupId) {
    return groups.getOrDefault(groupId, Map.of()).values().stream();
  }

  @Override
  public void replay(ShareStateRecord record) {
    Map<PartitionId, StoredQueue> queues =
        groups.computeIfAbsent(record.groupId(), id -> new LinkedHashMap<>());
    StoredQueue queue =
        queues.computeIfAbsent(
            record.partition(), partition -> new StoredQueue(record.groupId(), partition));
    sizeBytes -= queue.sizeBytes();
    queue.replay(record);
    sizeBytes += queue.sizeBytes();
    if (queue.isDeleted()) {
      queues.remove(record.partition());
      if (queues.isEmpty()) {
        groups.remove(record.groupId());
      }
    }
  }

  /** Deletes the state of topics whose deletion is committed. */
  @Override
  public CoordinatorResult<ShareStateRecord, ShareStateReply> onImage(
      ClusterImage next, long nowNanos, long nowMs) {
    boolean hasDeletions = next.deletedTopics() != image.deletedTopics();
    image = next;
    if (!hasDeletions) {
      return CoordinatorResult.nothing();
    }
    List<ShareStateRecord> records = new ArrayList<>();
    groups.values().stream()
        .flatMap(queues -> queues.values().stream())
        .filter(queue -> next.deletedTopics().contains(queue.partition().topicId()))
        .forEach(queue -> queue.replace(null, records));
    return new CoordinatorResult<>(records, List.of(), List.of(), List.of());
  }

  @Override
  public void loaded(long nowNanos) {
    countMemory();
    account.loaded();
  }

  @Override
  public CoordinatorResult<ShareStateRecord, ShareStateReply> tick(long nowNanos, long nowMs) {
    return CoordinatorResult.nothing();
  }

  @Override
  public long nextDeadlineNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public void forget(long requestId) {
    // Every request is answered at once.
  }

  @Override
  public void countMemory() {
    account.set(sizeBytes);
  }

  @Override
  public void close() {
    account.close();
  }
}
