package io.millrace.diagnosis;

import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.group.MemberCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The rule for a group whose members read one topic with different conditions. */
final class MixedConditions {
  private static final int SHOWN = 5;

  private MixedConditions() {}

  static Optional<Problem> examine(GroupStatus group) {
    Map<String, Map<String, List<Member>>> byTopic = new TreeMap<>();
    for (Member member : group.members()) {
      for (String topic : member.subscribed()) {
        byTopic
            .computeIfAbsent(topic, first -> new TreeMap<>())
            .computeIfAbsent(member.condition(), first -> new ArrayList<>())
            .add(member);
      }
    }
    return byTopic.entrySet().stream()
        .filter(each -> each.getValue().size() > 1)
        .findFirst()
        .map(each -> problem(group, each.getKey(), each.getValue()));
  }

  private static Problem problem(
      GroupStatus group, String topic, Map<String, List<Member>> byCondition) {
    return GroupRules.problem(
        group,
        Kind.MIXED_CONDITIONS,
        "",
        "The members of group %s read %s with different conditions, so only those with the newest one, or with none, get partitions."
            .formatted(group.groupId(), topic),
        "A member also commits the records that its condition, or that of its ticket, filters out.",
        byCondition.entrySet().stream().limit(SHOWN).map(MixedConditions::evidence).toList(),
        "During a deployment, stop the old members. Otherwise give each condition its own group.");
  }

  private static Evidence evidence(Map.Entry<String, List<Member>> condition) {
    return new Evidence(
        condition.getKey().equals(MemberCondition.NONE) ? "no condition" : condition.getKey(),
        condition.getValue().stream()
            .limit(SHOWN)
            .map(Member::name)
            .collect(Collectors.joining(", ")));
  }
}
