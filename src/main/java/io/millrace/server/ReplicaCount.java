package io.millrace.server;

import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The number of this node's replicas, counted at most once for each metadata image.
 *
 * <p>Threading: thread-safe.
 */
final class ReplicaCount implements IntSupplier {
  private final Supplier<NodeId> self;
  private final Supplier<ClusterImage> images;
  private long countedVersion = ClusterImage.empty().version();
  private int count;

  ReplicaCount(Supplier<NodeId> self, Supplier<ClusterImage> images) {
    this.self = self;
    this.images = images;
  }

  @Override
  public synchronized int getAsInt() {
    ClusterImage image = images.get();
    if (image.version() != countedVersion) {
      NodeId node = self.get();
      count =
          (int)
              image.topics().stream()
                  .flatMap(topic -> topic.partitions().stream())
                  .filter(partition -> partition.replicas().contains(node))
                  .count();
      countedVersion = image.version();
    }
    return count;
  }
}
