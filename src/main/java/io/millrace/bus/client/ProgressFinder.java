package io.millrace.bus.client;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the progress of groups in their partitions, for endpoints and for the diagnosis.
 *
 * <p>Threading: the event loop of its clients.
 */
public final class ProgressFinder {
  /** A lag up to this may be nothing but markers, so it is always looked at. */
  private static final int SMALL_LAG = 8;

  static final Comparator<TopicPartition> BY_NAME =
      Comparator.comparing((TopicPartition each) -> each.topic().value())
          .thenComparingInt(TopicPartition::partition);

  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final SubscriptionCodec subscriptions;

  public ProgressFinder(
      PartitionClient partitions, MetadataClient metadata, SubscriptionCodec subscriptions) {
    this.partitions = partitions;
    this.metadata = metadata;
    this.subscriptions = subscriptions;
  }

  /**
   * The partitions that a member reads.
   *
   * @param visible the topics to name; a classic member has named its own, so all are
   */
  public List<TopicPartition> assigned(DescribedMember member, Predicate<TopicName> visible) {
    return member.assignment().isEmpty()
        ? subscriptions.assignedPartitions(member.classicAssignment()).orElse(List.of())
        : named(member.assignment(), visible);
  }

  /** The partitions by topic name, without topics that are deleted or not visible. */
  public List<TopicPartition> named(
      List<TopicPartitions> assignment, Predicate<TopicName> visible) {
    List<TopicPartition> named = new ArrayList<>();
    for (TopicPartitions ofTopic : assignment) {
      metadata
          .image()
          .topic(ofTopic.topicId())
          .map(TopicImage::name)
          .filter(visible)
          .ifPresent(
              topic ->
                  ofTopic.partitions().forEach(each -> named.add(new TopicPartition(topic, each))));
    }
    return named;
  }

  /**
   * Asks for the ends of the partitions that a group reads or has committed offsets in; offsets
   * outlive their topic for a while.
   *
   * @return by topic and partition, without {@link #withFirstRecords first records}
   */
  public Future<List<PartitionProgress>> find(
      Described group,
      List<CommittedOffset> offsets,
      Predicate<TopicName> visible,
      long deadlineNanos) {
    return find(group, offsets, List.of(), visible, deadlineNanos);
  }

  /** The same with the other partitions of those topics, in which the group has no position. */
  public Future<List<PartitionProgress>> findInWholeTopics(
      Described group,
      List<CommittedOffset> offsets,
      Predicate<TopicName> visible,
      long deadlineNanos) {
    List<TopicPartition> all =
        Stream.concat(
                offsets.stream().map(CommittedOffset::partition),
                group.members().stream().flatMap(member -> assigned(member, visible).stream()))
            .map(TopicPartition::topic)
            .distinct()
            .flatMap(name -> metadata.image().topic(name).stream())
            .flatMap(
                topic ->
                    topic.partitions().stream()
                        .map(each -> new TopicPartition(topic.name(), each.partition())))
            .toList();
    return find(group, offsets, all, visible, deadlineNanos);
  }

  private Future<List<PartitionProgress>> find(
      Described group,
      List<CommittedOffset> offsets,
      List<TopicPartition> others,
      Predicate<TopicName> visible,
      long deadlineNanos) {
    Map<TopicPartition, String> owners = new HashMap<>();
    Map<TopicPartition, Long> committed = new TreeMap<>(BY_NAME);
    others.forEach(each -> committed.put(each, -1L));
    for (DescribedMember member : group.members()) {
      for (TopicPartition each : assigned(member, visible)) {
        owners.put(each, member.member().memberId());
        committed.put(each, -1L);
      }
    }
    offsets.forEach(each -> committed.put(each.partition(), each.offset()));
    ClusterImage image = metadata.image();
    List<TopicPartition> known = new ArrayList<>();
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    for (TopicPartition each : committed.keySet()) {
      TopicImage topic = image.topic(each.topic()).orElse(null);
      if (topic != null && topic.hasPartition(each.partition()) && visible.test(each.topic())) {
        known.add(each);
        entries.add(
            new OffsetsRequest.Entry(
                topic.partitionId(each.partition()),
                OffsetsRequest.LATEST,
                -1,
                Isolation.COMMITTED));
      }
    }
    return partitions
        .offsets(new OffsetsRequest(entries, image.version(), deadlineNanos))
        .map(
            ends -> {
              List<PartitionProgress> all = new ArrayList<>();
              for (int i = 0; i < known.size(); i++) {
                TopicPartition each = known.get(i);
                all.add(
                    new PartitionProgress(
                        each,
                        entries.get(i).partition(),
                        owners.getOrDefault(each, ""),
                        committed.getOrDefault(each, -1L),
                        ends.results().get(i),
                        FirstRecord.UNKNOWN));
              }
              return all;
            });
  }

  /**
   * Searches for first unread records that are not found yet: wherever the lag is small, and where
   * it is largest. Never fails.
   *
   * @param largest how many of the larger lags to look at; each costs the read of a batch
   */
  public Future<List<PartitionProgress>> withFirstRecords(
      List<PartitionProgress> all, int largest, long deadlineNanos) {
    List<PartitionProgress> open =
        all.stream()
            .filter(each -> each.lag() > 0 && !each.first().isFound())
            .sorted(Comparator.comparingLong(PartitionProgress::lag).reversed())
            .toList();
    List<PartitionProgress> wanted = new ArrayList<>();
    for (int i = 0; i < open.size(); i++) {
      if (i < largest || open.get(i).lag() <= SMALL_LAG) {
        wanted.add(open.get(i));
      }
    }
    List<RecordTimes.Start> starts =
        wanted.stream()
            .map(
                each ->
                    new RecordTimes.Start(
                        each.id(),
                        Math.max(each.firstUnread(), each.first().offset()),
                        each.isolation()))
            .toList();
    return new RecordTimes(partitions, metadata.image(), deadlineNanos)
        .find(starts)
        .map(
            found -> {
              Map<PartitionId, FirstRecord> firsts = new HashMap<>();
              for (int i = 0; i < wanted.size(); i++) {
                firsts.put(wanted.get(i).id(), found.get(i).first());
              }
              return all.stream()
                  .map(each -> each.with(firsts.getOrDefault(each.id(), each.first())))
                  .toList();
            });
  }
}
