package io.millrace.server;

import io.millrace.bus.Ticks;
import io.millrace.bus.presence.PresenceSweeper;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of the sweep of presence rows, which runs whichever listeners the node has. */
final class PresenceStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final VertxStep loops;
  private final Supplier<PresenceSweeper> sweepers;
  private @Nullable String deployment;

  PresenceStep(VertxStep loops, Supplier<PresenceSweeper> sweepers) {
    this.loops = loops;
    this.sweepers = sweepers;
  }

  @Override
  public String name() {
    return "presence";
  }

  @Override
  public void start() throws Exception {
    deployment = loops.deploy(new Ticker(), "starting the presence sweep");
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the presence sweep");
    }
  }

  private final class Ticker extends VerticleBase {
    @Override
    public Future<?> start() {
      PresenceSweeper sweeper = sweepers.get();
      return Future.succeededFuture(Ticks.every(vertx, PresenceSweeper.TICK_MS, sweeper::tick));
    }
  }
}
