package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.TrafficHistory.Counts;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
  private static final long BEGIN_SECONDS = 1_766_540_000L / 60 * 60;

  private final TrafficHistory history = new TrafficHistory();

  /** Adds samples every 20 s in which topic a grew by 20 records, and b by 40 that were read. */
  private void run(int samples) {
    for (int i = 0; i <= samples; i++) {
      history.add(
          (BEGIN_SECONDS + 20L * i) * 1_000,
          Map.of(
              "a", new Counts(20L * i, 0, 2_000L * i, 0),
              "b", new Counts(0, 40L * i, 0, 4_000L * i)));
    }
  }

  @Test
  void shouldTurnCountersIntoRates() {
    // when
    run(6);

    // then
    assertThat(history.of("records").get("written"))
        .hasSize(6)
        .containsEntry(BEGIN_SECONDS + 60, 1.0);
    assertThat(history.of("bytes").get("read")).containsEntry(BEGIN_SECONDS + 20, 200.0);
    assertThat(history.of("topic:b").get("read"))
        .isEqualTo(Map.of(BEGIN_SECONDS + 60, 2.0, BEGIN_SECONDS + 120, 2.0));
  }

  @Test
  void shouldForgetWhatIsOlderThanAnHour() {
    // when
    run(400);

    // then
    assertThat(history.of("records").get("written")).hasSize(180);
    assertThat(history.of("topic:a").get("written")).hasSize(60);
  }

  @Test
  void shouldForgetDeletedTopicsIfThereAreMany() {
    // given
    TrafficHistory traffic = new TrafficHistory();
    Map<String, TrafficHistory.Counts> topics = new HashMap<>();
    for (int i = 0; i < 2_000; i++) {
      topics.put("t" + i, new TrafficHistory.Counts(1, 1, 1, 1));
    }
    traffic.add(60_000, topics);
    traffic.add(120_000, topics);

    // when
    traffic.add(180_000, Map.of("t0", new TrafficHistory.Counts(1, 1, 1, 1)));

    // then
    assertThat(traffic.of("topic:t0").get("written")).hasSize(2);
    assertThat(traffic.of("topic:t1")).isEmpty();
  }
}
