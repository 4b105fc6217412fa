package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.server.StartWait.Activity;
import io.vertx.core.Promise;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StartWaitTest {
  private static final int STALL_POLLS = 5;

  private final StartWait startWait = new StartWait(STALL_POLLS, 1);
  private long polls;

  /** Waits for a step that ends after four times the stall timeout. */
  private String awaitSlowStep(LongFunction<Activity> atPoll) throws Exception {
    Promise<String> step = Promise.promise();
    return startWait.await(
        step.future(),
        () -> {
          if (++polls == 4 * STALL_POLLS) {
            step.complete("done");
          }
          return atPoll.apply(polls);
        });
  }

  @Test
  void shouldWaitWhileThereIsProgress() throws Exception {
    // when // then
    assertThat(awaitSlowStep(poll -> new Activity("checking", poll / STALL_POLLS, false)))
        .isEqualTo("done");
  }

  @Test
  void shouldWaitForOtherNodesWithoutProgress() throws Exception {
    // when // then
    assertThat(awaitSlowStep(poll -> Activity.ofOtherNodes("waiting"))).isEqualTo("done");
  }

  @Test
  void shouldFailOnceProgressHasEndedAndNameStepAndSetting() {
    // when // then
    assertThatThrownBy(
            () -> awaitSlowStep(poll -> new Activity("checking t-0", Math.min(poll, 7), false)))
        .isInstanceOf(StreamException.class)
        .hasMessageContainingAll("checking t-0", "start.stall.timeout.ms");
    assertThat(polls).isEqualTo(7 + STALL_POLLS);
  }

  @Test
  void shouldCountTheWorkInsideOneLogAsProgress() throws Exception {
    // given
    LogOpenings openings = new LogOpenings();

    // when
    Activity later =
        openings
            .counted(
                new TopicPartition(new TopicName("large"), 3),
                () -> {
                  Activity first = openings.activity().orElseThrow();
                  return Stream.generate(() -> openings.activity().orElseThrow())
                      .limit(1_000_000)
                      .filter(now -> now.work() != first.work())
                      .findFirst()
                      .orElseThrow();
                })
            .run();

    // then
    assertThat(later.what()).contains("large-3");
    assertThat(openings.activity()).isEmpty();
    assertThat(openings.finished()).isOne();
  }
}
