package io.millrace.group;

import io.millrace.group.AssignmentSpec.MemberSpec;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The children in split topics that a group cannot assign freely. A child stays with the member of
 * its <i>anchor</i>: the nearest ancestor whose committed offset is before its boundary. That
 * member's stream orders the two.
 */
final class SplitAnchors {
  private final String groupId;
  private final GroupContext context;

  /** The anchors of each split topic at the last look. */
  private final Map<TopicId, Map<Integer, Integer>> seen = new HashMap<>(0);

  /**
   * The partition counts of the topics that were split before the group subscribed to them. They
   * are not stored: without one, a child is read from its first record, which skips nothing.
   */
  private final Map<TopicId, Integer> initialCounts = new HashMap<>(0);

  SplitAnchors(String groupId, GroupContext context) {
    this.groupId = groupId;
    this.context = context;
  }

  private OptionalInt anchorOf(TopicId topic, int partition) {
    for (TopicSplits.Boundary boundary :
        context.image().ancestorsOf(new PartitionId(topic, partition))) {
      OffsetCommitValue committed =
          context.offsets().find(groupId, new PartitionId(topic, boundary.partition()));
      if ((committed == null ? 0 : committed.offset()) < boundary.offset()) {
        return OptionalInt.of(boundary.partition());
      }
    }
    return OptionalInt.empty();
  }

  /** The free partition with which each child of a topic is assigned. */
  private Map<Integer, Integer> rootsIn(TopicImage topic) {
    Map<Integer, Integer> roots = new HashMap<>();
    for (PartitionImage each : topic.partitions()) {
      anchorOf(topic.id(), each.partition())
          .ifPresent(anchor -> roots.put(each.partition(), roots.getOrDefault(anchor, anchor)));
    }
    return roots;
  }

  private List<TopicImage> splitAmong(Set<TopicId> topics) {
    return topics.stream()
        .flatMap(id -> context.image().topic(id).stream())
        .filter(topic -> !topic.splits().isEmpty())
        .toList();
  }

  /** True if commits may have changed an anchor in these topics since the last assignment. */
  boolean haveChanged(Set<TopicId> topics) {
    return splitAmong(topics).stream()
        .anyMatch(topic -> !rootsIn(topic).equals(seen.get(topic.id())));
  }

  /** Notes the split topics that the last assignment has added to the group's target. */
  void onTarget(Predicate<TopicId> wasInTarget) {
    initialCounts.keySet().retainAll(seen.keySet());
    for (TopicImage topic : splitAmong(seen.keySet())) {
      if (!wasInTarget.test(topic.id())) {
        initialCounts.put(topic.id(), topic.partitions().size());
      }
    }
  }

  boolean foundAtSubscription(PartitionId partition) {
    return partition.partition() < initialCounts.getOrDefault(partition.topicId(), 0);
  }

  /** Keeps a child from its member while another one still has its anchor. */
  Reconciliation.FreePartitions restrict(Reconciliation.FreePartitions free) {
    return (topic, partition) -> {
      for (OptionalInt next = OptionalInt.of(partition);
          next.isPresent();
          next = anchorOf(topic, next.getAsInt())) {
        if (!free.isFree(topic, next.getAsInt())) {
          return false;
        }
      }
      return true;
    };
  }

  /**
   * Assigns families. The assignor sees each as one partition, so it spreads them as it did before
   * the split.
   */
  Map<String, AssignedPartitions> assign(PartitionAssignor assignor, AssignmentSpec spec) {
    Map<TopicId, List<List<Integer>>> families = new HashMap<>();
    Map<TopicId, Integer> counts = new HashMap<>(spec.partitionCounts());
    Map<PartitionId, List<Integer>> numbers = new HashMap<>();
    seen.clear();
    for (TopicImage topic : splitAmong(counts.keySet())) {
      Map<Integer, Integer> roots = rootsIn(topic);
      seen.put(topic.id(), roots);
      List<List<Integer>> own =
          List.copyOf(
              IntStream.range(0, topic.partitions().size())
                  .boxed()
                  .collect(
                      Collectors.groupingBy(
                          each -> roots.getOrDefault(each, each),
                          TreeMap::new,
                          Collectors.toList()))
                  .values());
      families.put(topic.id(), own);
      counts.put(topic.id(), own.size());
      for (int number = 0; number < own.size(); number++) {
        numbers.put(topic.partitionId(own.get(number).get(0)), List.of(number));
      }
    }
    if (families.isEmpty()) {
      return assignor.assign(spec);
    }
    Map<String, MemberSpec> members = new HashMap<>(spec.members());
    members.replaceAll(
        (id, member) ->
            new MemberSpec(
                member.instanceId(),
                member.subscribedTopics(),
                translate(member.current(), root -> numbers.getOrDefault(root, List.of()))));
    Map<String, AssignedPartitions> targets =
        new HashMap<>(assignor.assign(new AssignmentSpec(members, counts)));
    targets.replaceAll(
        (id, target) ->
            translate(
                target,
                number ->
                    Objects.requireNonNull(families.get(number.topicId()))
                        .get(number.partition())));
    return targets;
  }

  /** Replaces the partitions of split topics. */
  private AssignedPartitions translate(
      AssignedPartitions from, Function<PartitionId, List<Integer>> replacement) {
    AssignedPartitions.Builder to = new AssignedPartitions.Builder();
    from.forEach(
        (topic, partition) -> {
          List<Integer> own =
              seen.containsKey(topic)
                  ? replacement.apply(new PartitionId(topic, partition))
                  : List.of(partition);
          own.forEach(each -> to.add(topic, each));
        });
    return to.build();
  }
}
