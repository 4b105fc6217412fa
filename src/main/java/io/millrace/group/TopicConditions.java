package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.group.GroupRecord.ReconciliationState;
import io.millrace.model.TopicId;
import io.millrace.model.group.MemberCondition;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The one condition with which a group reads each topic. A member commits past the records that it
 * filters out, so members with another condition would never get theirs. They wait without that
 * topic's partitions. The first of these counts:
 *
 * <ol>
 *   <li>no condition, with which nothing is passed
 *   <li>a condition that no member had before, as that of a deployment
 *   <li>the one with which the topic is read, so that an old instance cannot take it back
 * </ol>
 */
final class TopicConditions {
  private final Function<ConsumerMemberValue, Set<TopicId>> subscribed;

  /** Empty unless the members differ. */
  private final Map<TopicId, String> chosen = new HashMap<>();

  /**
   * @param before the group with its present target assignment
   * @param members as they will be
   */
  TopicConditions(
      ConsumerGroupState before,
      Map<String, ConsumerMemberValue> members,
      Function<ConsumerMemberValue, Set<TopicId>> subscribed) {
    this.subscribed = subscribed;
    if (members.values().stream().map(TopicConditions::of).distinct().count() < 2) {
      return;
    }
    Map<TopicId, Set<String>> wanted = new HashMap<>();
    for (ConsumerMemberValue member : members.values()) {
      for (TopicId topic : subscribed.apply(member)) {
        wanted.computeIfAbsent(topic, first -> new LinkedHashSet<>()).add(of(member));
      }
    }
    Map<TopicId, Set<String>> known = new HashMap<>();
    Map<TopicId, String> reading = new HashMap<>();
    for (ConsumerMember member : before.members()) {
      String condition = of(member.value());
      for (TopicId topic : subscribed.apply(member.value())) {
        known.computeIfAbsent(topic, first -> new HashSet<>()).add(condition);
      }
      before.target(member.memberId()).topics().forEach(topic -> reading.put(topic, condition));
    }
    Set<String> inUse = Set.copyOf(reading.values());
    wanted.forEach(
        (topic, conditions) -> {
          Comparator<String> rank =
              Comparator.<String, Boolean>comparing(MemberCondition.NONE::equals)
                  .thenComparing(each -> !known.getOrDefault(topic, Set.of()).contains(each))
                  .thenComparing(each -> each.equals(reading.get(topic)))
                  .thenComparing(inUse::contains); // For a new topic of their pattern.
          chosen.put(topic, Collections.max(conditions, rank));
        });
  }

  /**
   * True if a member waits for its first partitions while one with another condition has not been
   * told to stop, and so may still pass its records.
   */
  static boolean isTakingOver(ConsumerGroupState state, ConsumerMember member) {
    return member.progress().state() == ReconciliationState.UNRELEASED_PARTITIONS
        && member.progress().assigned().isEmpty()
        && state.members().stream()
            .filter(other -> !of(other.value()).equals(of(member.value())))
            .anyMatch(other -> !other.progress().assigned().isEmpty());
  }

  static String of(ConsumerMemberValue member) {
    return MemberCondition.in(member.rackId());
  }

  /** The topics of which a member may get partitions. */
  Set<TopicId> topicsOf(ConsumerMemberValue member) {
    Set<TopicId> all = subscribed.apply(member);
    return chosen.isEmpty()
        ? all
        : all.stream()
            .filter(topic -> of(member).equals(chosen.get(topic)))
            .collect(Collectors.toSet());
  }
}
