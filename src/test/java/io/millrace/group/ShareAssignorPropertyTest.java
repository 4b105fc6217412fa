package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestImage;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class ShareAssignorPropertyTest {
  private static final ShareMember NEW =
      new ShareMember(
          new GroupRequest.ClientOrigin("client", "host"),
          Optional.empty(),
          List.of("jobs"),
          0,
          0,
          List.of());

  @Property(tries = 100)
  void shouldBalanceAndMoveOnlyWhatItMust(
      @ForAll @IntRange(min = 1, max = 12) int partitions, @ForAll long seed) {
    // given
    Random random = Seeds.random(seed);
    List<TopicImage> topics =
        List.of(TestImage.topic(new TopicId(1, 1), "jobs", partitions, Map.of()));
    TreeMap<String, ShareMember> members = new TreeMap<>(Map.of("first", NEW));

    for (int step = 0; step < 30; step++) {
      // when
      String memberId = "member" + random.nextInt(20);
      if (members.remove(memberId) == null) {
        members.put(memberId, NEW);
      }
      Set<String> before = pairs(members);
      Map<String, List<TopicPartitions>> assigned = ShareAssignor.assign(members, topics);
      members.replaceAll((id, member) -> member.withAssigned(assigned.get(id)));

      // then
      int[] sharers = new int[partitions];
      IntSummaryStatistics loads = new IntSummaryStatistics();
      for (ShareMember member : members.values()) {
        loads.accept(member.assigned().get(0).partitions().size());
        member.assigned().get(0).partitions().forEach(partition -> sharers[partition]++);
      }
      for (IntSummaryStatistics each : List.of(loads, IntStream.of(sharers).summaryStatistics())) {
        assertThat(each.getMin()).isPositive().isGreaterThanOrEqualTo(each.getMax() - 1);
      }
      before.removeAll(pairs(members));
      assertThat(before).hasSizeLessThanOrEqualTo(Math.max(1, partitions / members.size()));
      assertThat(ShareAssignor.assign(members, topics)).isEqualTo(assigned);
    }
  }

  private static Set<String> pairs(Map<String, ShareMember> members) {
    Set<String> pairs = new HashSet<>();
    members.forEach(
        (id, member) ->
            member.assigned().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(partition -> pairs.add(id + "/" + partition)));
    return pairs;
  }
}
