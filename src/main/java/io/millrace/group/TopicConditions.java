package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.model.TopicId;
import io.millrace.model.group.MemberCondition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The one condition with which a group reads each topic. A member commits past the records that it
 * filters out, so members with another condition would never get theirs. They wait without that
 * topic's partitions until the members with the earlier condition have left.
 */
final class TopicConditions {
  private final Function<ConsumerMemberValue, Set<TopicId>> subscribed;

  /** Has only the topics whose members differ. */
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
    for (ConsumerMember member : before.members()) {
      for (TopicId topic : before.target(member.memberId()).topics()) {
        if (wanted.getOrDefault(topic, Set.of()).contains(of(member.value()))) {
          chosen.putIfAbsent(topic, of(member.value()));
        }
      }
    }
    wanted.forEach((topic, conditions) -> chosen.putIfAbsent(topic, conditions.iterator().next()));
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
