package io.millrace.server;

import io.millrace.bus.client.NodeClients;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.verticle.controller.SplitVerticle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of the verticle that finishes splits. */
final class SplitStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final VertxStep loops;
  private final Supplier<NodeId> self;
  private final Supplier<NodeClients> clients;
  private @Nullable String deployment;

  SplitStep(VertxStep loops, Supplier<NodeId> self, Supplier<NodeClients> clients) {
    this.loops = loops;
    this.self = self;
    this.clients = clients;
  }

  @Override
  public String name() {
    return "splits";
  }

  @Override
  public void start() throws Exception {
    deployment =
        loops.deploy(new SplitVerticle(self.get(), clients, TimeSource.SYSTEM), "starting splits");
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping splits");
    }
  }
}
