package io.millrace.verticle.link;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work that is repeated, one round at a time, with a pause between two.
 *
 * <p>Threading: one context.
 */
final class Rounds {
  private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);

  private final Vertx vertx;
  private final Supplier<Future<Void>> round;
  private final LongSupplier pauseMs;
  private long timer = -1;
  private boolean isRunning;
  private boolean isWoken;
  private boolean isStopped;

  Rounds(Vertx vertx, Supplier<Future<Void>> round, LongSupplier pauseMs) {
    this.vertx = vertx;
    this.round = round;
    this.pauseMs = pauseMs;
  }

  /** Begins a round now, or right after the one that runs. */
  void wake() {
    isWoken = isRunning;
    if (isRunning || isStopped) {
      return;
    }
    vertx.cancelTimer(timer);
    isRunning = true;
    Future.succeededFuture()
        .compose(begun -> round.get())
        .onFailure(failure -> LOG.debug("a round of a link failed, and is repeated", failure))
        .onComplete(
            done -> {
              isRunning = false;
              if (!isStopped) {
                timer = vertx.setTimer(isWoken ? 1 : pauseMs.getAsLong(), due -> wake());
              }
            });
  }

  void stop() {
    isStopped = true;
    vertx.cancelTimer(timer);
  }
}
