package io.millrace.model.image;

import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import java.util.Optional;

/** The nodes that coordinate groups, according to an image. */
public final class GroupCoordinators {
  private GroupCoordinators() {}

  /** Empty while the group's partition of the offsets topic has no leader, or does not exist. */
  public static Optional<NodeId> nodeOf(ClusterImage image, String groupId) {
    return image
        .topic(InternalTopics.OFFSETS)
        .map(TopicImage::partitions)
        .flatMap(all -> all.get(InternalTopics.partitionOf(groupId, all.size())).leader());
  }
}
