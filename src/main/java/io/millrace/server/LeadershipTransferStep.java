package io.millrace.server;

import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step within which a node of a cluster leads. It is unfenced only once its ports are open, and
 * hands its groups' members and its leaderships over to other nodes before any other part stops.
 */
final class LeadershipTransferStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransferStep.class);

  /** Enough time for the moves and handovers, to elect a controller first, and a little more. */
  private static final long TIMEOUT_MS = 12_000;

  private final SettingValues settings;
  private final MetadataStep metadata;
  private final Supplier<Future<?>> moveMembers;

  LeadershipTransferStep(
      SettingValues settings, MetadataStep metadata, Supplier<Future<?>> moveMembers) {
    this.settings = settings;
    this.metadata = metadata;
    this.moveMembers = moveMembers;
  }

  @Override
  public String name() {
    return "handing over";
  }

  @Override
  public void start() throws Exception {
    metadata.lead();
  }

  @Override
  public void stop() throws Exception {
    if (!settings.get(ControllerSettings.CONTROLLED_SHUTDOWN_ENABLE)) {
      return;
    }
    try {
      Futures.await(
          moveMembers.get().transform(_ -> metadata.handOver()),
          TIMEOUT_MS,
          "handing over leaderships");
    } catch (TimeoutException e) {
      LOG.warn("{}; the others notice when this node is gone", e.getMessage());
    }
  }
}
