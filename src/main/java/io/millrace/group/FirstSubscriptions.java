package io.millrace.group;

import io.millrace.group.GroupRecord.FirstSubscription;
import io.millrace.group.GroupRecord.FirstSubscriptionStored;
import io.millrace.group.GroupRecord.Subscribed;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupRequest.FindOrigins;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The first subscription of each group to each topic and pattern. It tells the partitions and
 * topics that were created after the group asked for them, also before the group's first commit.
 */
final class FirstSubscriptions {
  private final Map<String, Map<Subscribed, FirstSubscription>> byGroup = new HashMap<>();
  private long sizeBytes;

  void replay(FirstSubscriptionStored record) {
    String groupId = record.groupId();
    FirstSubscription value = record.value();
    Map<Subscribed, FirstSubscription> own = byGroup.get(groupId);
    if (own == null) {
      own = new HashMap<>(2);
      byGroup.put(groupId, own);
      sizeBytes += GroupSizes.ofOffsets(groupId);
    }
    FirstSubscription before =
        value == null ? own.remove(record.to()) : own.put(record.to(), value);
    sizeBytes += GroupSizes.of(record.to(), value) - GroupSizes.of(record.to(), before);
    if (own.isEmpty()) {
      byGroup.remove(groupId);
      sizeBytes -= GroupSizes.ofOffsets(groupId);
    }
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private Map<Subscribed, FirstSubscription> of(String groupId) {
    return byGroup.getOrDefault(groupId, Map.of());
  }

  /** The first subscription to this very topic; empty if it was to another of the same name. */
  Optional<FirstSubscription> to(String groupId, TopicImage topic) {
    return Optional.ofNullable(of(groupId).get(nameOf(topic)))
        .filter(first -> first.topicId().equals(Optional.of(topic.id())));
  }

  /** True if a topic was created after the group first named it, or subscribed to this pattern. */
  boolean isAwaited(String groupId, TopicImage topic, String pattern) {
    Map<Subscribed, FirstSubscription> own = of(groupId);
    FirstSubscription first = own.getOrDefault(nameOf(topic), own.get(patternOf(pattern)));
    return first != null && topic.createdVersion() > first.imageVersion();
  }

  /** True if the group has seen another topic of this name, which must have been deleted. */
  boolean isReplaced(String groupId, TopicImage topic) {
    return hasSeenName(groupId, topic) && to(groupId, topic).isEmpty();
  }

  private boolean hasSeenName(String groupId, TopicImage topic) {
    FirstSubscription first = of(groupId).get(nameOf(topic));
    return first != null && first.partitionCount() > 0;
  }

  Set<String> groupIds() {
    return byGroup.keySet();
  }

  /**
   * The records for the parts of a subscription that are new.
   *
   * @param isAwaited the test for topics that the group reads from offset 0
   */
  List<FirstSubscriptionStored> changes(
      GroupBatch batch, FindOrigins request, Predicate<TopicImage> isAwaited) {
    Set<TopicId> begun =
        request.partitions().stream().map(PartitionId::topicId).collect(Collectors.toSet());
    String groupId = request.groupId();
    FirstSubscription withoutTopic = new FirstSubscription(request.imageVersion(), batch.stampMs());
    List<FirstSubscriptionStored> records = new ArrayList<>();
    Subscribed pattern = patternOf(request.pattern());
    if (!request.pattern().isEmpty() && !of(groupId).containsKey(pattern)) {
      records.add(new FirstSubscriptionStored(groupId, pattern, withoutTopic));
    }
    for (String name : request.topics()) {
      Subscribed to = new Subscribed(name, false);
      TopicImage topic =
          batch
              .image()
              .topic(new TopicName(name))
              .filter(found -> found.createdVersion() <= request.imageVersion())
              .orElse(null);
      if (topic == null && !of(groupId).containsKey(to)) {
        records.add(new FirstSubscriptionStored(groupId, to, withoutTopic));
      } else if (topic != null && !isAwaited.test(topic)) {
        FirstSubscription stored = to(groupId, topic).orElse(null);
        FirstSubscription first =
            stored != null
                ? stored
                : new FirstSubscription(
                    request.imageVersion(),
                    batch.stampMs(),
                    Optional.of(topic.id()),
                    topic.partitions().size(),
                    List.of(),
                    -1);
        if (!first.isBegun()) {
          List<Long> ends =
              first.endOffsets().isEmpty() ? endsOf(topic, first, request) : first.endOffsets();
          first = first.with(ends, begun.contains(topic.id()) ? batch.stampMs() : -1);
        }
        if (!first.equals(stored)) {
          records.add(new FirstSubscriptionStored(groupId, to, first));
        }
      }
    }
    Stream.concat(
            request.topics().stream()
                .flatMap(name -> batch.image().topic(new TopicName(name)).stream()),
            begun.stream().flatMap(id -> batch.image().topic(id).stream()))
        .filter(topic -> isAwaited.test(topic) && !hasSeenName(groupId, topic))
        .map(topic -> onArrival(batch, groupId, topic))
        .distinct()
        .forEach(records::add);
    return records;
  }

  /**
   * The record of an awaited topic that has come. It stays awaited, and its deletion is noticed.
   */
  private static FirstSubscriptionStored onArrival(
      GroupBatch batch, String groupId, TopicImage topic) {
    return new FirstSubscriptionStored(
        groupId,
        nameOf(topic),
        new FirstSubscription(
            topic.createdVersion() - 1,
            batch.stampMs(),
            Optional.of(topic.id()),
            topic.partitions().size(),
            List.of(),
            batch.stampMs()));
  }

  private static List<Long> endsOf(TopicImage topic, FirstSubscription first, FindOrigins request) {
    List<Long> ends =
        IntStream.range(0, request.ends().isEmpty() ? 0 : first.partitionCount())
            .mapToObj(partition -> request.ends().getOrDefault(topic.partitionId(partition), -1L))
            .toList();
    return ends.stream().anyMatch(end -> end >= 0) ? ends : List.of();
  }

  /** Deletes the subscriptions whose topic was missing or unread for the offsets' retention. */
  void expire(GroupBatch batch, String groupId, long retentionMs) {
    of(groupId)
        .forEach(
            (to, first) -> {
              if (to.isPattern()) {
                return;
              }
              boolean isAwaited =
                  first.topicId().isEmpty()
                      && batch.image().topic(new TopicName(to.name())).isPresent();
              if (first.topicId().filter(batch.image().deletedTopics()::contains).isPresent()) {
                FirstSubscription missing =
                    new FirstSubscription(
                        first.imageVersion(),
                        batch.stampMs(),
                        Optional.empty(),
                        first.partitionCount(),
                        List.of(),
                        -1);
                batch.append(new FirstSubscriptionStored(groupId, to, missing));
              } else if (!isAwaited
                  && !first.isBegun()
                  && batch.judgeMs() - first.sinceMs() >= retentionMs) {
                batch.append(new FirstSubscriptionStored(groupId, to, null));
              }
            });
  }

  void delete(GroupBatch batch, String groupId, TopicImage topic) {
    if (of(groupId).containsKey(nameOf(topic))) {
      batch.append(new FirstSubscriptionStored(groupId, nameOf(topic), null));
    }
  }

  void deleteAll(GroupBatch batch, String groupId) {
    of(groupId)
        .keySet()
        .forEach(to -> batch.append(new FirstSubscriptionStored(groupId, to, null)));
  }

  private static Subscribed nameOf(TopicImage topic) {
    return new Subscribed(topic.name().value(), false);
  }

  private static Subscribed patternOf(String pattern) {
    return new Subscribed(pattern, true);
  }
}
