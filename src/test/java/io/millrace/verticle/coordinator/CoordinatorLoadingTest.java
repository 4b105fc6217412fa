package io.millrace.verticle.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.group.GroupRecord;
import io.millrace.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Whoever waits for a coordinator to be loaded, and loads that fail. */
class CoordinatorLoadingTest extends ScriptedCoordinators {
  @Test
  void shouldAnswerWhoeverWaitsOnceItIsLoaded() {
    // given
    publish(4, SELF);
    long first = awaitLoaded();
    long second = awaitLoaded();
    assertThat(replies).isEmpty();

    // when
    finishLoad();

    // then
    long late = awaitLoaded();
    assertThat(replies)
        .containsExactlyInAnyOrder(
            new CoordinatorReply.Loaded(first),
            new CoordinatorReply.Loaded(second),
            new CoordinatorReply.Loaded(late));
  }

  @Test
  void shouldAnswerWhoeverWaitsThoughTheFirstLoadFails() {
    // given
    publish(4, SELF);
    long id = awaitLoaded();
    failLoad("no disk");
    assertThat(replies).isEmpty();

    // when
    time.advanceMs(200);
    run(coordinators::tick);
    finishLoad();

    // then
    assertThat(replies).containsExactly(new CoordinatorReply.Loaded(id));
  }

  @Test
  void shouldNotLetAnybodyWaitForACoordinatorOfAnotherNode() {
    // given
    publish(4, SELF);
    long mine = awaitLoaded();

    // when
    publish(5, OTHER);
    long others = awaitLoaded();

    // then
    assertThat(replies).hasSize(2);
    assertThat(failure(mine)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(replies.get(1)).isEqualTo(new CoordinatorReply.Loaded(others));
  }

  @Test
  void shouldAnswerOnceWhoNoLongerWaits() {
    // given
    publish(4, SELF);
    long id = awaitLoaded();

    // when
    run(() -> handler.accept(new CoordinatorRequest.Forget(id, LOOP)));
    finishLoad();

    // then
    assertThat(replies).hasSize(1);
    assertThat(failure(id)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void shouldAnswerWhoeverWaitsWhenItStops() {
    // given
    publish(4, SELF);
    long waiting = awaitLoaded();

    // when
    coordinators.stop();

    // then
    assertThat(failure(waiting)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    assertThat(failure(awaitLoaded())).isEqualTo(ErrorCode.SHUTTING_DOWN);
  }

  @Test
  void shouldTryLessAndLessOften() {
    // given
    publish(4, SELF);
    List<Integer> waitedMs = new ArrayList<>();

    // when
    for (int i = 0; i < 8; i++) {
      failLoad("no disk");
      int ms = 0;
      while (log.reads.isEmpty()) {
        time.advanceMs(100);
        ms += 100;
        run(coordinators::tick);
      }
      waitedMs.add(ms);
    }

    // then
    assertThat(waitedMs).containsExactly(200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000);
  }

  @Test
  void shouldTryAtOnceInANewEpoch() {
    // given
    publish(4, SELF);
    for (int i = 0; i < 5; i++) {
      failLoad("no disk");
      time.advanceMs(10_000);
      run(coordinators::tick);
    }
    failLoad("no disk");

    // when
    publish(5, SELF);

    // then
    failLoad("no disk");
    time.advanceMs(200);
    run(coordinators::tick);
    assertThat(log.reads).hasSize(1);
  }

  private long awaitLoaded() {
    long id = nextCorrelation++;
    run(() -> handler.accept(new CoordinatorRequest.AwaitLoaded(id, LOOP, 0)));
    return id;
  }

  private void finishLoad() {
    ScriptedLog.Read<GroupRecord> read = log.reads.remove();
    run(() -> read.whenRead().accept(new CoordinatorLog.End<>(read.leaderEpoch(), 0)));
  }

  private void failLoad(String reason) {
    ScriptedLog.Read<GroupRecord> read = log.reads.remove();
    run(() -> read.whenRead().accept(new CoordinatorLog.Unreadable<>(reason)));
  }

  @Test
  void shouldWarnIfTheStartOfTheLogIsMissing() {
    // given
    Logger logger = (Logger) LoggerFactory.getLogger(CoordinatorShard.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    publish(4, SELF);

    // when
    run(() -> log.reads.remove().whenRead().accept(new CoordinatorLog.Gone<>(5)));
    run(() -> log.reads.remove().whenRead().accept(new CoordinatorLog.End<>(4, 5)));
    logger.detachAppender(lines);

    // then
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.contains("topic=__consumer_offsets partition=0 logStartOffset=5"));
  }
}
