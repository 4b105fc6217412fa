package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.SimulatedTime;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardTickerTest {
  private final SimulatedTime time = new SimulatedTime(1);
  private final Set<Long> timers = new HashSet<>();
  private final List<Long> lateNanos = new ArrayList<>();
  private long nextTimer;
  private final ShardTicker ticker =
      new ShardTicker(fake(ContextInternal.class), time, lateNanos::add);

  @Test
  void shouldSlowDownAfterTwoSecondsWithoutWork() {
    // when
    int atFirst = ticksIn(2_000);
    int later = ticksIn(2_000);

    // then
    assertThat(atFirst).isEqualTo(80);
    assertThat(later).isEqualTo(20);
    assertThat(lateNanos).containsOnly(0L);
  }

  @Test
  void shouldTickWithin25MsOfWork() {
    // given
    time.runMs(5_010);

    // when
    ticker.onWork();
    ticker.onWork();

    // then
    assertThat(ticksIn(25)).isEqualTo(1);
    assertThat(ticksIn(1_000)).isEqualTo(40);
    assertThat(lateNanos).containsOnly(0L);
  }

  @Test
  void shouldStayFastWithARequestEverySecond() {
    // when
    for (int second = 0; second < 10; second++) {
      ticker.onWork();
      time.runMs(1_000);
    }

    // then
    assertThat(lateNanos).hasSize(400);
  }

  @ParameterizedTest
  @CsvSource({"100, 40", "250, 10"})
  void shouldCountOnlyFrequentTasksAsWork(int everyMs, int ticksInASecond) {
    // given
    time.runMs(5_000);

    // when
    for (int ms = 0; ms < 10_000; ms += everyMs) {
      time.afterMs(ms, ticker::onTaskDone);
    }
    time.runMs(5_000);

    // then
    assertThat(ticksIn(1_000)).isEqualTo(ticksInASecond);
  }

  @Test
  void shouldStayStoppedAfterWork() {
    // given
    time.runMs(5_000);

    // when
    ticker.onWork();
    ticker.stop();

    // then
    assertThat(ticksIn(1_000)).isZero();
  }

  private int ticksIn(long ms) {
    int before = lateNanos.size();
    time.runMs(ms);
    return lateNanos.size() - before;
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::answer));
  }

  private Object answer(Object proxy, Method method, Object[] arguments) {
    return switch (method.getName()) {
      case "owner" -> fake(VertxInternal.class);
      case "getOrCreateContext" -> fake(ContextInternal.class);
      case "closeFuture" -> new CloseFuture();
      case "timer" -> {
        Promise<Void> due = Promise.promise();
        time.after(((TimeUnit) arguments[1]).toNanos((long) arguments[0]), due::complete);
        yield Proxy.newProxyInstance(
            Timer.class.getClassLoader(),
            new Class<?>[] {Timer.class},
            (timer, called, given) -> called.invoke(due.future(), given));
      }
      case "runOnContext" -> time.afterMs(0, () -> ((Handler<?>) arguments[0]).handle(null));
      case "cancelTimer" -> timers.remove((Long) arguments[0]);
      case "setPeriodic" -> {
        long id = nextTimer++;
        timers.add(id);
        repeat(id, (long) arguments[0], (long) arguments[1], (Handler<?>) arguments[2]);
        yield id;
      }
      default -> throw new AssertionError("unexpected call of " + method);
    };
  }

  private void repeat(long id, long delayMs, long periodMs, Handler<?> handler) {
    time.afterMs(
        delayMs,
        () -> {
          if (timers.contains(id)) {
            handler.handle(null);
            repeat(id, periodMs, periodMs, handler);
          }
        });
  }
}
