package io.millrace.endpoint.kafka;

import io.millrace.model.NodeId;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The selection of the replica that a consumer should read from (KIP-392): an in-sync replica in
 * the consumer's rack, on a running broker with the consumer's listener. Only the leader selects
 * one, and none if the leader itself is in that rack.
 *
 * <p>Threading: any.
 */
public final class ReplicaSelector {
  private final boolean rackAware;
  private final int self;
  private final ListenerView view;

  public ReplicaSelector(String selectorClass, int self, ListenerView view) {
    this.view = view;
    this.rackAware = selectorClass.equals(KafkaSettings.RACK_AWARE_SELECTOR);
    this.self = self;
  }

  /**
   * The broker to read from instead of this one; empty for none.
   *
   * @param rack the consumer's, empty if it does not say
   */
  OptionalInt preferred(ClusterImage image, PartitionImage partition, String rack) {
    if (!rackAware
        || rack.isEmpty()
        || !partition.isLedBy(new NodeId(self))
        || isIn(rack, image.broker(new NodeId(self)))) {
      return OptionalInt.empty();
    }
    return partition.inSyncReplicas().stream()
        .filter(replica -> isReachable(rack, image.broker(replica)))
        .mapToInt(NodeId::value)
        .findFirst();
  }

  private boolean isReachable(String rack, Optional<BrokerImage> broker) {
    return isIn(rack, broker) && !broker.get().fenced() && view.of(broker.get()).isPresent();
  }

  private static boolean isIn(String rack, Optional<BrokerImage> broker) {
    return broker.flatMap(BrokerImage::rack).filter(rack::equals).isPresent();
  }
}
