package io.millrace.endpoint.http;

import io.millrace.bus.Ticks;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.TimeSource;
import io.vertx.core.Vertx;
import java.util.function.BooleanSupplier;

/**
 * The timer of an HTTP listener's ticks. It fires every {@link SessionLoop#TICK_MS}. After two idle
 * seconds it sleeps, and fires once a second until it is woken.
 *
 * <p>Threading: the listener's event loop.
 */
final class HttpTicker {
  private static final int TICKS_UNTIL_SLEEP = 2_000 / SessionLoop.TICK_MS;

  private final BooleanSupplier isIdle;
  private final Runnable onTick;
  private final Ticks ticks;
  private int idleTicks;

  /**
   * Starts the timer.
   *
   * @param isIdle whether nothing has a deadline; whatever changes that must wake the timer
   */
  HttpTicker(Vertx vertx, TimeSource time, BooleanSupplier isIdle, Runnable onTick) {
    this.isIdle = isIdle;
    this.onTick = onTick;
    this.ticks = Ticks.every(vertx, time, SessionLoop.TICK_MS, this::tick);
  }

  boolean isAsleep() {
    return idleTicks == TICKS_UNTIL_SLEEP;
  }

  void wake() {
    if (isAsleep()) {
      ticks.setPeriod(SessionLoop.TICK_MS);
    }
    idleTicks = 0;
  }

  /** Ticks first if it slept, so that the time asleep counts against no request. */
  void beforeConnection() {
    if (isAsleep()) {
      onTick.run();
    }
    wake();
  }

  void stop() {
    ticks.cancel();
  }

  private void tick() {
    if (!isIdle.getAsBoolean()) {
      wake();
    } else if (!isAsleep() && ++idleTicks == TICKS_UNTIL_SLEEP) {
      ticks.setPeriod(HttpEndpoint.SLEEP_MS);
    }
    onTick.run();
  }
}
