package io.millrace.bus.client;

import io.millrace.model.PartitionId;
import io.millrace.model.access.AccessChange;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The interface of endpoints to the cluster's metadata. Changes go to the controller.
 *
 * <p>Threading: one client per event loop; called and completing on that loop. {@link #image()} is
 * safe from any thread.
 */
public interface MetadataClient extends CommandClient {
  /** The newest image that this node knows. */
  ClusterImage image();

  /** The partitions that this node leads and cannot serve; those of other nodes are not known. */
  default Set<PartitionId> unserved() {
    return Set.of();
  }

  /**
   * Calls the listener on this loop, now and with every newer image, until the subscription is
   * closed.
   */
  Subscription onImage(Consumer<ClusterImage> listener);

  /** Changes users, ACLs or quotas; returns how many changed. */
  default Future<Integer> changeAccess(AccessChange change) {
    return execute(new ControllerCommand.ChangeAccess(change)).map(ControllerResult.Done::count);
  }

  /** Allocates a producer id that is unique in this cluster for ever; its epoch is 0. */
  Future<Long> allocateProducerId();

  /** A subscription, ended by closing it. */
  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
