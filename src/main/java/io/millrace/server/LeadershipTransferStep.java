package io.millrace.server;

import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.SettingValues;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step within which a node of a cluster leads. It is unfenced only once its ports are open, and
 * hands its leaderships over to other nodes before any other part stops.
 */
final class LeadershipTransferStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransferStep.class);

  /** Enough time for the handovers, to elect a controller first, and a little more. */
  private static final long TIMEOUT_MS = 10_000;

  private final SettingValues settings;
  private final MetadataStep metadata;

  LeadershipTransferStep(SettingValues settings, MetadataStep metadata) {
    this.settings = settings;
    this.metadata = metadata;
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
      Futures.await(metadata.handOver(), TIMEOUT_MS, "handing over leaderships");
    } catch (TimeoutException e) {
      LOG.warn("{}; the others notice when this node is gone", e.getMessage());
    }
  }
}
