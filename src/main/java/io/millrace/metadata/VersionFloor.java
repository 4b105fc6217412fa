package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait of a controller whose cluster is below {@link Feature#OLDEST_VERSION}, at which this
 * release cannot serve. The controller raises the version once it has heard no older broker for a
 * session. It does not wait for brokers that are down, since nobody could drain a lost one. If it
 * hears an older broker, its node stops, and the older release can take over again.
 *
 * <p>Threading: the owner thread of the log.
 */
public final class VersionFloor {
  private static final Logger LOG = LoggerFactory.getLogger(VersionFloor.class);

  private final ControllerDriver driver;
  private final int sessionTimeoutMs;
  private final Consumer<StreamException> onOlderBroker;
  private long waitedMs;
  private boolean hasHeardOlderBroker;

  /**
   * @param onOlderBroker stops the node for this reason
   */
  public VersionFloor(
      ControllerDriver driver, int sessionTimeoutMs, Consumer<StreamException> onOlderBroker) {
    this.driver = driver;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.onOlderBroker = onOlderBroker;
  }

  /** Whether this release must not serve with this image. */
  public static boolean excludes(ClusterImage image) {
    return image.metadataVersion() < Feature.OLDEST_VERSION;
  }

  /**
   * The reason why a node cannot run beside the brokers of an older release.
   *
   * @param older one of them, if it is known
   */
  public static StreamException refusal(ClusterImage image, Optional<NodeId> older) {
    String cause =
        older
            .map(
                " Node %s still runs an older release, or has a lower metadata.version.max."
                    ::formatted)
            .orElse("");
    return new StreamException(
        ErrorCode.UNSUPPORTED_VERSION,
        ("This cluster uses metadata version %s. A rolling upgrade needs %s. Upgrade to %s first,"
                + " or stop all nodes and start them with this release.%s")
            .formatted(
                image.metadataVersion(), Feature.OLDEST_VERSION, Feature.OLDEST_RELEASE, cause));
  }

  /** Takes a command that has reached this node while it is not the acting controller. */
  public void onCommand(ControllerCommand<?> command) {
    Optional<NodeId> older = driver.isBelowFloor() ? olderSender(command) : Optional.empty();
    if (older.isPresent()) {
      hasHeardOlderBroker = true;
      onOlderBroker.accept(refusal(driver.committed(), older));
    }
  }

  /** Every running broker sends registrations or heartbeats, so other commands need not count. */
  private Optional<NodeId> olderSender(ControllerCommand<?> command) {
    return switch (command) {
      case ControllerCommand.RegisterBroker register -> ifOlder(register.registration());
      case ControllerCommand.RegisterSyncedBroker register -> ifOlder(register.registration());
      case ControllerCommand.BrokerHeartbeat heartbeat -> ifOlder(heartbeat.request());
      case ControllerCommand.BrokerStatus status -> ifOlder(status.request());
      case ControllerCommand.BrokerPositions positions -> ifOlder(positions.request());
      default -> Optional.empty();
    };
  }

  private static Optional<NodeId> ifOlder(BrokerRegistration registration) {
    return registration.supportedVersion() < Feature.OLDEST_VERSION
        ? Optional.of(registration.nodeId())
        : Optional.empty();
  }

  private Optional<NodeId> ifOlder(HeartbeatRequest heartbeat) {
    return driver
        .committed()
        .broker(heartbeat.nodeId())
        .filter(broker -> broker.supportedVersion() < Feature.OLDEST_VERSION)
        .map(BrokerImage::id);
  }

  /**
   * Raises the version when the wait is over. It counts ticks and reads no clock, so that a pause
   * of this process is not taken for the silence of others.
   */
  public void tick(int intervalMs) {
    if (!driver.isBelowFloor() || hasHeardOlderBroker) {
      waitedMs = 0;
      return;
    }
    if (waitedMs == 0) {
      LOG.info(
          "raising the metadata version from {} to {} in {} ms, unless an older broker is running",
          driver.committed().metadataVersion(),
          Feature.OLDEST_VERSION,
          sessionTimeoutMs);
    }
    waitedMs += intervalMs;
    if (waitedMs > sessionTimeoutMs) {
      driver.raiseToFloor();
    }
  }
}
