package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.GroupStatus.Blocked;
import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupState;
import io.millrace.model.transaction.BlockingTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupRulesTest {
  private static final long NOW_MS = 10_000_000;
  private static final long DELAY_MS = 30_000;
  private static final long HOUR_MS = 3_600_000;
  private static final long POSITION = 7;

  private final List<Unread> unread = new ArrayList<>();
  private GroupState state = GroupState.STABLE;
  private String rebalanceCause = "";
  private Optional<Blocked> blocking = Optional.empty();
  private long deleted;
  private int readToTheEnd;
  private @Nullable Reader reader;

  private void unread(String member, long records, long ageMs, long unmovedMs) {
    TopicPartition partition = TopicPartition.of("flights", unread.size());
    unread.add(
        new Unread(
            partition,
            member,
            POSITION,
            blocking.isEmpty() ? records : 0,
            deleted,
            blocking.isEmpty() ? 0 : records,
            NOW_MS - ageMs,
            unmovedMs,
            HOUR_MS,
            Optional.ofNullable(reader)));
  }

  private long positions(String member) {
    return readToTheEnd + unread.stream().filter(one -> one.memberId().equals(member)).count();
  }

  private List<Problem> examine(String... members) {
    return new GroupRules(DELAY_MS)
        .examine(
            new GroupStatus(
                "delays",
                state,
                rebalanceCause,
                List.of(members).stream()
                    .map(name -> new Member(name, name, "::1", positions(name)))
                    .toList(),
                Set.of("flights"),
                unread,
                blocking),
            NOW_MS);
  }

  @Test
  void shouldFindNothingWrongWithAGroupThatKeepsUp() {
    // given
    unread("a", 500, DELAY_MS - 1, 0);

    // when // then
    assertThat(examine("a", "b")).isEmpty();
  }

  @Test
  void shouldNameTheSlowMemberAndWhenRecordsAreLost() {
    // given
    unread("a", 10, 1_000, 0);
    unread("b", 90_000, HOUR_MS / 2, 0);

    // when
    Problem problem = examine("a", "b").get(0);

    // then
    assertThat(problem.text())
        .isEqualTo("Group delays is 30 min behind. Its lag is 90,010 records.");
    assertThat(problem.cause())
        .isEqualTo("One of its 2 members is slow: b at ::1 accounts for nearly all of the lag.");
    assertThat(problem.evidence())
        .contains(
            new Problem.Evidence(
                "kept in flights", "1 h: the oldest unconsumed record expires in 30 min"));
    assertThat(problem.resources()).contains(Resource.group("delays"), Resource.topic("flights"));
  }

  @Test
  void shouldNameTheMemberThatHasStopped() {
    // given
    unread("a", 90_000, HOUR_MS / 2, DELAY_MS);

    // when // then
    assertThat(examine("a").get(0).cause()).startsWith("a at ::1 has stalled");
  }

  @Test
  void shouldNameThePartitionInWhichAMemberIsStuckThoughAnotherMemberHasMoreUnread() {
    // given
    unread("a", 10, 1_000, 0);
    unread("b", 90_000, 1_000, 0);
    unread("a", 60, HOUR_MS / 2, 4 * DELAY_MS);
    readToTheEnd = 1;

    // when
    Problem problem = examine("b", "a").get(0);

    // then
    assertThat(problem.cause())
        .isEqualTo(
            "a at ::1 is stuck in flights 2 at offset 7: it has made no progress for 2 min, but"
                + " keeps up in 2 other partitions.");
    assertThat(problem.evidence().get(0).record())
        .contains(new RecordOffset(TopicPartition.of("flights", 2), POSITION));
  }

  @Test
  void shouldNotCallAMemberStuckThatWorksOffAnotherPartition() {
    // given
    unread("a", 50_000, HOUR_MS / 2, 0);
    unread("a", 60_000, HOUR_MS / 2, 4 * DELAY_MS);

    // when // then
    assertThat(examine("a").get(0).cause())
        .endsWith("consumes more slowly than records are produced.");
  }

  @Test
  void shouldBlameNoRecordForAMemberThatHasStoppedInSeveralPartitions() {
    // given
    unread("a", 5, HOUR_MS / 2, DELAY_MS);
    unread("a", 5, HOUR_MS / 2, 2 * DELAY_MS);

    // when // then
    assertThat(examine("a").get(0).evidence())
        .contains(new Problem.Evidence("stuck in", "flights 1 at offset 7, flights 0 at offset 7"));
  }

  @Test
  void shouldSayThatAllMembersAreTooSlow() {
    // given
    unread("a", 50_000, HOUR_MS / 2, 0);
    unread("b", 40_000, HOUR_MS / 2, 0);

    // when // then
    assertThat(examine("a", "b").get(0).cause()).startsWith("All of its 2 members");
  }

  @Test
  void shouldSayWhyThereAreNoMembers() {
    // given
    rebalanceCause = "member a left";
    unread("", 5, 0, 0);

    // when
    Problem problem = examine().get(0);

    // then
    assertThat(problem.kind()).isEqualTo(Kind.NO_MEMBERS);
    assertThat(problem.cause()).isEqualTo("Member a left. The group has been empty since then.");
  }

  @Test
  void shouldNameTheTransactionThatReadersWaitFor() {
    // given
    blocking =
        Optional.of(
            new Blocked("flights", new BlockingTransaction(0, 7, 9, 4, "fee-writer", HOUR_MS, 1)));
    unread("a", 2, HOUR_MS, HOUR_MS);

    // when
    Problem problem = examine("a").get(0);

    // then
    assertThat(problem.cause())
        .isEqualTo(
            "It consumes with read_committed, and the transaction of fee-writer in flights is"
                + " still open.");
  }

  @Test
  void shouldGiveATransactionTimeAndNotBlameAReaderThatHasPassedAMarker() {
    // given
    blocking =
        Optional.of(
            new Blocked(
                "flights", new BlockingTransaction(0, 8, 10, 4, "fee-writer", DELAY_MS - 1, 1)));
    reader = new Reader("a", "::1", POSITION + 1, 0, "");
    unread("a", 2, 0, 0);
    List<Problem> early = examine("a");
    unread.clear();

    // when
    unread("a", 2, 0, DELAY_MS);

    // then
    assertThat(early).isEmpty();
    assertThat(examine("a").get(0).text())
        .isEqualTo(
            "Group delays is blocked by a transaction. Its lag is 0 records, and 2 records are"
                + " held back by an open transaction.");
  }

  @Test
  void shouldTellAReaderThatDoesNotCommitFromOneThatHasStopped() {
    // given
    reader = new Reader("a", "::1", 500, 0, "");
    unread("a", 900, 0, DELAY_MS);
    Problem reads = examine("a").get(0);
    unread.clear();
    reader = new Reader("a", "::1", 500, HOUR_MS, "");

    // when
    unread("a", 900, HOUR_MS / 2, DELAY_MS);

    // then
    assertThat(reads.kind()).isEqualTo(Kind.NOT_COMMITTING);
    assertThat(reads.todo()).endsWith("After a restart it will reprocess 493 records.");
    assertThat(examine("a").get(0).cause())
        .isEqualTo(
            "a at ::1 has stalled: it is still a member, but has not committed for 30 s and is"
                + " not fetching.");
  }

  @Test
  void shouldNameTheQuotaThatSlowsDownAMember() {
    // given
    reader = new Reader("a", "::1", POSITION, 0, "consumer_byte_rate");
    unread("a", 900, HOUR_MS / 2, 0);

    // when // then
    assertThat(examine("a").get(0).cause())
        .isEqualTo("a at ::1 is throttled by its quota consumer_byte_rate.");
  }

  @Test
  void shouldSayWhatWasDeletedBeforeItWasRead() {
    // given
    deleted = 90;
    unread("", 5, 0, 0);

    // when
    List<Problem> problems = examine();

    // then
    assertThat(problems)
        .extracting(Problem::kind)
        .containsExactly(Kind.NO_MEMBERS, Kind.GROUP_MISSED_RECORDS);
    assertThat(problems.get(1).text()).isEqualTo("Group delays has missed 90 records of flights.");
  }
}
