package io.millrace.server;

import io.millrace.verticle.NodeReportVerticle;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of this node's reports on itself, for which endpoints of all nodes ask. */
final class NodeReportStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final VertxStep loops;
  private final MetadataLogStep identity;
  private final Supplier<Map<String, NodeReportVerticle.Source>> sources;
  private @Nullable String deployment;

  /**
   * @param sources of the reports, by their names; made on the event loop that calls them
   */
  NodeReportStep(
      VertxStep loops,
      MetadataLogStep identity,
      Supplier<Map<String, NodeReportVerticle.Source>> sources) {
    this.loops = loops;
    this.identity = identity;
    this.sources = sources;
  }

  @Override
  public String name() {
    return "node reports";
  }

  @Override
  public void start() throws Exception {
    deployment =
        loops.deploy(
            new NodeReportVerticle(loops.bus(), identity.self(), sources),
            "starting the node's reports");
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the node's reports");
    }
  }
}
