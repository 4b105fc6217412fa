package io.millrace.group;

import io.millrace.model.TopicId;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The assignor of share groups. In each topic, every subscriber gets a partition and every
 * partition a subscriber: the more numerous are spread evenly over the others, and stay where they
 * are as far as that allows.
 */
final class ShareAssignor {
  private ShareAssignor() {}

  /** The new partitions of each member. */
  static Map<String, List<TopicPartitions>> assign(
      SortedMap<String, ShareMember> members, List<TopicImage> topics) {
    Map<String, List<TopicPartitions>> assigned = new TreeMap<>();
    Map<String, Integer> loads = new HashMap<>();
    members.keySet().forEach(memberId -> assigned.put(memberId, new ArrayList<>()));
    for (TopicImage topic : topics) {
      List<String> subscribers =
          members.keySet().stream()
              .filter(
                  memberId ->
                      Objects.requireNonNull(members.get(memberId))
                          .topics()
                          .contains(topic.name().value()))
              .sorted(Comparator.comparing(memberId -> loads.getOrDefault(memberId, 0)))
              .toList();
      List<Set<Integer>> before =
          subscribers.stream()
              .map(
                  memberId ->
                      partitionsOf(Objects.requireNonNull(members.get(memberId)), topic.id()))
              .toList();
      List<List<Integer>> partitions = assign(before, topic.partitions().size());
      for (int i = 0; i < subscribers.size(); i++) {
        Objects.requireNonNull(assigned.get(subscribers.get(i)))
            .add(new TopicPartitions(topic.id(), partitions.get(i)));
        loads.merge(subscribers.get(i), partitions.get(i).size(), Integer::sum);
      }
    }
    return assigned;
  }

  private static Set<Integer> partitionsOf(ShareMember member, TopicId topic) {
    return member.assigned().stream()
        .filter(each -> each.topicId().equals(topic))
        .flatMap(each -> each.partitions().stream())
        .collect(Collectors.toSet());
  }

  /** The partitions of each subscriber of one topic, by those that it had. */
  private static List<List<Integer>> assign(List<Set<Integer>> before, int partitionCount) {
    List<List<Integer>> after =
        Stream.<List<Integer>>generate(ArrayList::new).limit(before.size()).toList();
    if (before.size() >= partitionCount) {
      int[] partitions =
          spread(
              before.size(),
              partitionCount,
              (member, partition) -> before.get(member).contains(partition));
      for (int member = 0; member < partitions.length; member++) {
        after.get(member).add(partitions[member]);
      }
    } else {
      int[] members =
          spread(
              partitionCount,
              before.size(),
              (partition, member) -> before.get(member).contains(partition));
      for (int partition = 0; partition < members.length; partition++) {
        after.get(members[partition]).add(partition);
      }
    }
    return after;
  }

  /** The holder of each item, so that the numbers of items of two holders differ by at most one. */
  private static int[] spread(int items, int holders, BiPredicate<Integer, Integer> wasWith) {
    int[] holderOf = new int[items];
    int[] counts = new int[holders];
    Arrays.fill(holderOf, -1);
    int least = items / holders;
    int extra = items % holders;
    for (int most = least; most <= least + 1; most++) {
      for (int item = 0; item < items; item++) {
        for (int holder = 0; holder < holders && holderOf[item] < 0; holder++) {
          if (counts[holder] < most && (most == least || extra > 0) && wasWith.test(item, holder)) {
            holderOf[item] = holder;
            counts[holder]++;
            extra -= most - least;
          }
        }
      }
    }
    PriorityQueue<Integer> leastFirst =
        new PriorityQueue<>(
            Comparator.<Integer>comparingInt(holder -> counts[holder])
                .thenComparing(Comparator.naturalOrder()));
    IntStream.range(0, holders).forEach(leastFirst::add);
    for (int item = 0; item < items; item++) {
      if (holderOf[item] < 0) {
        int holder = leastFirst.remove();
        holderOf[item] = holder;
        counts[holder]++;
        leastFirst.add(holder);
      }
    }
    return holderOf;
  }
}
