package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.limit.StateMemory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The expiry of offsets if nobody has set their retention. */
class AbandonedGroupsTest {
  private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
  private static final long BUDGET_BYTES = 8 << 20;

  private final CoordinatorDriver first =
      new CoordinatorDriver(
          Map.of(
              "state.memory.bytes", "" + BUDGET_BYTES,
              "offsets.retention.check.interval.ms", "" + DAY_MS));
  private final CoordinatorDriver second = new CoordinatorDriver(first);
  private final List<CoordinatorDriver> both = List.of(first, second);

  private void passDays(int days) {
    for (int day = 0; day < days; day++) {
      for (CoordinatorDriver driver : both) {
        driver.coordinator().countMemory();
        driver.advance(DAY_MS);
        driver.coordinator().countMemory();
      }
    }
  }

  /** Lets other state leave only so much of the budget. */
  private void fillUpTo(long percent) {
    StateMemory memory = first.memory();
    both.forEach(driver -> driver.coordinator().countMemory());
    memory.set(StateMemory.Kind.KEYS, BUDGET_BYTES * percent / 100 - memory.usedBytes());
  }

  private static void abandon(CoordinatorDriver driver, String prefix, int count) {
    IntStream.range(0, count).forEach(i -> driver.commit(prefix + i, 0, 1));
  }

  private static long left(CoordinatorDriver driver, String prefix, int count) {
    return IntStream.range(0, count).filter(i -> !driver.committed(prefix + i).isEmpty()).count();
  }

  @Test
  void shouldKeepTheOffsetsOfAGroupThatRunsOnceAYear() {
    // given
    first.commit("yearly", 0, 17);

    // when
    passDays(366);

    // then
    assertThat(first.committed("yearly")).isEqualTo(Map.of(0, 17L));
  }

  @Test
  void shouldNotLetAHundredThousandAbandonedGroupsFillTheNode() {
    // given
    long mostBytes = 0;

    for (int day = 0; day < 100; day++) {
      // when
      abandon(first, "a-" + day + "-", 500);
      abandon(second, "b-" + day + "-", 500);
      if (day % 10 == 0) {
        first.commit("report", 0, day);
      }
      passDays(1);

      // then
      assertThat(left(second, "b-" + day + "-", 500)).isEqualTo(500);
      assertThat(first.committed("report")).isEqualTo(Map.of(0, day / 10 * 10L));
      mostBytes = Math.max(mostBytes, first.memory().usedBytes());
    }
    assertThat(mostBytes).isBetween(BUDGET_BYTES * 7 / 10, BUDGET_BYTES * 8 / 10);
  }

  @Test
  void shouldExpireTheOldestGroupsOfTheNodeWhicheverCoordinatorChecksFirst() {
    // given
    abandon(second, "old-", 2_000);
    passDays(10);
    abandon(first, "monthly-", 100);
    passDays(20);

    // when
    fillUpTo(80);
    passDays(3);

    // then
    assertThat(left(first, "monthly-", 100)).isEqualTo(100);
    assertThat(left(second, "old-", 2_000)).isBetween(500L, 1_500L);
  }

  @Test
  void shouldExpireNothingWithinSevenDaysOfAGroupsLastCommit() {
    // given
    abandon(first, "busy-", 100);
    passDays(10);
    IntStream.range(0, 100).forEach(i -> first.commit("busy-" + i, 1, 2));

    // when
    fillUpTo(100);
    passDays(6);

    // then
    assertThat(first.committed("busy-0")).isEqualTo(Map.of(0, 1L, 1, 2L));
    passDays(1);
    assertThat(left(first, "busy-", 100)).isZero();
  }

  @Test
  void shouldExpireByTimeIfTheRetentionIsGiven() {
    // given
    CoordinatorDriver driver = new CoordinatorDriver(Map.of("offsets.retention.minutes", "10080"));
    driver.commit("stopped", 0, 17);

    // when
    driver.advance(8 * DAY_MS);

    // then
    assertThat(driver.committed("stopped")).isEmpty();
  }
}
