package io.millrace.verticle.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.GroupLag;
import io.millrace.metrics.MicrometerMetrics;
import io.millrace.verticle.diagnosis.GroupExaminer.Lags;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupLagMetersTest {
  private final MicrometerMetrics metrics = new MicrometerMetrics(0, 1_000);
  private final Set<String> moved = new HashSet<>();
  private final GroupLagMeters meters =
      new GroupLagMeters(metrics, 2, group -> !moved.contains(group));

  @AfterEach
  void close() {
    metrics.close();
  }

  private static GroupLag lag(String group, long behindMs) {
    return new GroupLag(group, "t", 7, OptionalLong.of(behindMs), 0);
  }

  private List<String> series(String name) {
    String prefix = "millrace_group_lag_" + name;
    return metrics
        .scrape()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  @Test
  void shouldKeepTheOldestLagsAndCountTheOthers() {
    // when
    meters.show(
        new Lags(
            List.of(
                lag("a", 1),
                lag("b", 9_000),
                lag("c", 1_500),
                lag("x".repeat(1_001), 99_000),
                lag("\ud800", 99_000)),
            4));

    // then
    assertThat(series("seconds"))
        .containsExactly("{group=\"b\",topic=\"t\"} 9.0", "{group=\"c\",topic=\"t\"} 1.5");
    assertThat(series("omitted")).containsExactly(" 3.0");
    assertThat(series("unknown")).containsExactly(" 4.0");
  }

  @Test
  void shouldPreferLiveGroupsAndThenTheLastAbandoned() {
    // when
    meters.show(
        new Lags(
            List.of(
                lag("old", 9_000), lag("failed", 2_000), lag("live", 1_000), lag("older", 9_900)),
            0,
            Set.of("old", "older", "failed")));

    // then
    assertThat(series("seconds"))
        .containsExactlyInAnyOrder(
            "{group=\"live\",topic=\"t\"} 1.0", "{group=\"failed\",topic=\"t\"} 2.0");
  }

  @Test
  void shouldShowAFailedApplicationAmongManyGroupsWithoutLag() {
    // given
    List<GroupLag> lags = new ArrayList<>(List.of(lag("failed", 2_000)));
    for (int i = 0; i < 20; i++) {
      lags.add(new GroupLag("live" + i, "t", 0, OptionalLong.of(0), 0));
    }
    try (MicrometerMetrics own = new MicrometerMetrics(0, 1_000)) {
      // when
      new GroupLagMeters(own, 10, group -> true).show(new Lags(lags, 0, Set.of("failed")));

      // then
      assertThat(own.scrape()).contains("group=\"failed\"", "millrace_group_lag_omitted 11.0");
    }
  }

  @Test
  void shouldKeepAnIdInsideItsLabel() {
    // when
    meters.show(new Lags(List.of(lag("\u00e4\"} 1\nup{a=\"\\", 0)), 0));

    // then
    assertThat(series("records"))
        .containsExactly("{group=\"\u00e4\\\"} 1\\nup{a=\\\"\\\\\",topic=\"t\"} 7.0");
  }

  @Test
  void shouldLeaveOutAGroupAsSoonAsItHasMoved() {
    // given
    meters.show(new Lags(List.of(lag("a", 0), lag("b", 0)), 0));

    // when
    moved.add("a");

    // then
    assertThat(series("records")).containsExactly("{group=\"b\",topic=\"t\"} 7.0");
  }

  @Test
  void shouldHaveNoSeriesForWhatIsUnknown() {
    // given
    meters.show(new Lags(List.of(new GroupLag("a", "t", 7, OptionalLong.empty(), 0)), 0));
    assertThat(series("records")).hasSize(1);
    assertThat(series("seconds")).isEmpty();

    // when
    meters.showNothing();

    // then
    assertThat(series("")).isEmpty();
  }
}
