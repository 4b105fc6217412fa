package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupState;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueRulesTest {
  private static final long DELAY_MS = 60_000;
  private static final ShareCounts BUSY = new ShareCounts(5, 0, 2, 0, 0, 0);

  private static List<Problem> examine(
      int members, ShareCounts counts, long behindMs, Map<ShareObstacle, String> obstacles) {
    ShareStatus status =
        new ShareStatus(ErrorCode.NONE, "", 0, 2, 7, 2, -1, counts, obstacles, List.of(), 0);
    GroupStatus queue =
        new GroupStatus(
            "q",
            members == 0 ? GroupState.EMPTY : GroupState.STABLE,
            "",
            Collections.nCopies(members, new GroupStatus.Member("m", "c", "127.0.0.1", 0)),
            Set.of("jobs"),
            List.of(),
            Optional.empty(),
            List.of(new QueuePartition(TopicPartition.of("jobs", 0), status, behindMs)));
    return new GroupRules(DELAY_MS).examine(queue, 0);
  }

  @ParameterizedTest
  @CsvSource({
    "LOCK_LIMIT, QUEUE_LOCK_LIMIT",
    "EXPIRED_LOCKS, QUEUE_LOCKS_EXPIRE",
    "KEY_WINDOW, QUEUE_KEY_WINDOW",
    "STATE_LIMIT, QUEUE_STATE_LIMIT",
    "DEAD_LETTER_TOPIC, QUEUE_DEAD_LETTERS_REFUSED",
    "STATE_WRITE, QUEUE_STATE_UNWRITTEN",
    "UNREADABLE, QUEUE_UNREADABLE",
    "INVALID_DUE_TIME, QUEUE_INVALID_DUE_TIME"
  })
  void shouldNameTheObstacleInsteadOfTheLag(ShareObstacle obstacle, Kind kind) {
    // when
    List<Problem> problems = examine(1, BUSY, DELAY_MS, Map.of(obstacle, "the leader's words"));

    // then
    assertThat(problems).extracting(Problem::kind).containsExactly(kind);
    assertThat(problems.get(0).cause()).endsWith(": the leader's words.");
    assertThat(problems.get(0).resources())
        .containsExactly(Resource.group("q"), Resource.topic("jobs"));
  }

  @Test
  void shouldFindNothingWrongWithWorkersThatKeepUp() {
    // then
    assertThat(examine(1, BUSY, DELAY_MS - 1, Map.of(ShareObstacle.LOCK_LIMIT, "full"))).isEmpty();
    assertThat(examine(0, BUSY, 0, Map.of())).as("workers over HTTP").isEmpty();
    assertThat(examine(0, new ShareCounts(0, 0, 0, 9, 0, 3), 0, Map.of()))
        .as("nothing is due")
        .isEmpty();
  }

  @Test
  void shouldTellSlowWorkersFromNone() {
    // then
    assertThat(examine(1, BUSY, DELAY_MS, Map.of()))
        .extracting(Problem::kind)
        .containsExactly(Kind.QUEUE_BEHIND);
    assertThat(examine(0, new ShareCounts(5, 0, 0, 0, 0, 0), DELAY_MS, Map.of()))
        .extracting(Problem::text)
        .containsExactly("Queue q has no workers for 5 waiting records.");
  }

  @Test
  void shouldCountTheDeadLettersOfAllPartitions() {
    // given
    ShareStatus status =
        new ShareStatus(
            ErrorCode.NONE,
            "",
            0,
            2,
            7,
            2,
            -1,
            new ShareCounts(0, 0, 0, 0, 0, 239, 30, 0),
            Map.of(ShareObstacle.DEAD_LETTERS, "30 dead letters"),
            List.of(),
            0);
    List<QueuePartition> both =
        List.of(
            new QueuePartition(TopicPartition.of("jobs", 0), status, 0),
            new QueuePartition(TopicPartition.of("jobs", 1), status, 0));
    GroupStatus queue =
        new GroupStatus(
            "q",
            GroupState.EMPTY,
            "",
            List.of(),
            Set.of("jobs"),
            List.of(),
            Optional.empty(),
            both);

    // when
    List<Problem> problems = new GroupRules(DELAY_MS).examine(queue, 0);

    // then
    assertThat(problems.get(0).cause()).startsWith("It has 60 dead letters in all.");
  }
}
