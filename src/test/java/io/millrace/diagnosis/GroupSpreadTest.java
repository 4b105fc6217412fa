package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.testing.TestImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The explanations of a lag in a group of four members, some of which have no partition. */
final class GroupSpreadTest {
  private static final long DELAY_MS = 30_000;
  private static final long NOW_MS = 10 * DELAY_MS;
  private static final long END = 5_000;
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d");
  private static final TopicImage SPLIT =
      topic(2).withSplit(new TopicSplits.Split(1, List.of(new TopicSplits.Boundary(0, 900, 0)), 1));

  private final List<PartitionProgress> progress = new ArrayList<>();
  private final List<Unread> unread = new ArrayList<>();

  private static TopicImage topic(int partitions) {
    return TestImage.topic(new TopicId(1, 2), "orders", partitions, Map.of());
  }

  private void reads(String member, long committed, long unmovedMs) {
    TopicPartition at = TopicPartition.of("orders", progress.size());
    progress.add(
        new PartitionProgress(
            at,
            SPLIT.partitionId(at.partition()),
            member,
            committed,
            new OffsetResult(ErrorCode.NONE, "", END, -1, 0, 0, END),
            FirstRecord.UNKNOWN));
    unread.add(
        new Unread(
            at, member, committed, END - committed, 0, 0, 0, unmovedMs, -1, Optional.empty()));
  }

  private Problem examine(TopicImage topic) {
    GroupStatus group =
        new GroupStatus(
            "billing",
            GroupState.STABLE,
            "",
            MEMBERS.stream()
                .map(
                    id ->
                        new Member(
                            id,
                            id,
                            "::1",
                            progress.stream().filter(at -> at.memberId().equals(id)).count()))
                .toList(),
            Set.of("orders"),
            unread,
            Optional.empty(),
            List.of(),
            GroupSpread.of(
                MEMBERS, progress, true, TestImage.of(1, "c", List.of(), List.of(topic))));
    return new GroupRules(DELAY_MS).examine(group, NOW_MS).get(0);
  }

  @Test
  void shouldSuggestASplitForIdleMembers() {
    // given
    reads("a", 100, 0);

    // when
    Problem problem = examine(topic(1));

    // then
    assertThat(problem.cause())
        .isEqualTo("3 of its 4 members are idle, since orders has only 1 partition.");
    assertThat(problem.command()).isEqualTo("millrace topic split --dry-run orders");
  }

  @Test
  void shouldCountTheRecordsBeforeTheBoundaryAndSuggestNoFurtherSplit() {
    // given
    reads("a", 100, 0);
    reads("a", 0, 2 * DELAY_MS);

    // when
    Problem problem = examine(SPLIT);

    // then
    assertThat(problem.cause()).contains("3 of its 4 members are idle", "split", "800 records");
    assertThat(problem.command()).isEqualTo("millrace topic describe orders");
    assertThat(problem.evidence())
        .contains(
            new Problem.Evidence(
                "boundary of orders 1", "800 records left before offset 900 of partition 0"));
  }

  @Test
  void shouldNotTakeTheBoundaryInAWaitingChildForTheNext() {
    // given
    TopicImage twice =
        topic(4)
            .withSplit(SPLIT.splits().all().get(0))
            .withSplit(
                new TopicSplits.Split(
                    2,
                    List.of(new TopicSplits.Boundary(0, 950, 0), new TopicSplits.Boundary(1, 7, 0)),
                    2));
    reads("a", 100, 0);
    reads("a", 0, 0);

    // when // then
    assertThat(examine(twice).cause()).endsWith("The next one is 800 records ahead.");
  }

  @Test
  void shouldSuggestAFurtherSplitBehindTheBoundary() {
    // given
    reads("a", 900, 0);
    reads("b", 900, 0);

    // when // then
    assertThat(examine(SPLIT).cause()).endsWith("since orders has only 2 partitions.");
  }

  @Test
  void shouldBlameAStalledParentAndNotItsWaitingChild() {
    // given
    reads("a", 100, DELAY_MS);
    reads("a", 0, 2 * DELAY_MS);

    // when
    Problem problem = examine(SPLIT);

    // then
    assertThat(problem.cause()).startsWith("a at ::1 has stalled");
    assertThat(problem.evidence().get(0).record())
        .contains(new RecordOffset(TopicPartition.of("orders", 0), 100));
  }

  @Test
  void shouldStillNameASlowMemberAmongSeveralThatRead() {
    // given
    reads("a", END - 1, 0);
    reads("b", 0, 0);

    // when // then
    assertThat(examine(topic(2)).cause()).startsWith("One of its 4 members is slow: b");
  }
}
