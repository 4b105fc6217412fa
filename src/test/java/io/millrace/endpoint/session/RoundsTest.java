package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.protocol.stream.WireFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RoundsTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final List<Integer> visited = new ArrayList<>();
  private final Rounds<Integer> rounds =
      new Rounds<>(fixture.loop, Priority.LIVE, 0, 1_000, visited::add);

  @Test
  void shouldVisitTheRemainingMembersInTheOrderOfTheirWait() {
    // given
    rounds.add(9);
    rounds.remove(9);
    IntStream.range(0, 5).forEach(rounds::add);
    List.of(0, 2, 4, 7).forEach(rounds::remove);
    rounds.add(5);

    // when
    rounds.tick();
    rounds.tick();

    // then
    assertThat(visited).containsExactly(1, 3, 5, 1, 3, 5);
  }

  @Test
  void shouldPassOverAMemberUntilItsRestEnds() {
    // given
    IntStream.range(0, 3).forEach(rounds::add);
    rounds.tick();
    rounds.rest(0, TimeUnit.SECONDS.toNanos(2));
    rounds.rest(1, TimeUnit.SECONDS.toNanos(9));

    // when
    rounds.tick();
    fixture.pass(2_000);
    rounds.tick();
    rounds.rest(1, 0);
    rounds.tick();

    // then
    assertThat(visited).containsExactly(0, 1, 2, 2, 0, 2, 0, 1, 2);
  }

  @Test
  void shouldSpreadTheVisitsOfACrowdOverTheTick() {
    // given
    IntStream.range(0, 10_000).forEach(rounds::add);
    fixture.session.throttle().onDelivered(1);

    // when
    rounds.tick();

    // then
    assertThat(visited).hasSizeBetween(1, 25);
    fixture.pass(SessionLoop.TICK_MS / 2);
    fixture.tasks.waiting.remove(0).run();
    assertThat(visited).hasSizeBetween(500, 525);
  }

  @Test
  void shouldVisitACrowdWithoutSlicesASecondAfterTheLastRecord() {
    // given
    fixture.session.throttle().onDelivered(1);
    IntStream.range(0, 10).forEach(tick -> rounds.tick());
    IntStream.range(0, 10_000).forEach(rounds::add);

    // when
    rounds.tick();

    // then
    assertThat(visited).hasSize(1_001);
    assertThat(fixture.tasks.waiting).isEmpty();
  }

  @Test
  void shouldMakeUpForTheSlicesThatABusyLoopHasMissed() {
    // given
    IntStream.range(0, 10_000).forEach(rounds::add);
    fixture.session.throttle().onDelivered(1);

    // when
    for (int tick = 0; tick < 3; tick++) {
      rounds.tick();
      fixture.pass(SessionLoop.TICK_MS);
    }
    fixture.tasks.runAll();

    // then
    assertThat(visited).hasSize(3_003).doesNotHaveDuplicates();
  }
}
