package io.millrace.metadata;

import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TopicImage;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The partitions without a leader, found at the cost of the changes since the last image.
 *
 * <p>Threading: one thread.
 */
final class LeaderlessPartitions {
  private final Set<PartitionId> partitions = new LinkedHashSet<>();
  private ClusterImage known = ClusterImage.empty();

  /** A view that is valid until the next call. */
  Set<PartitionId> in(ClusterImage image) {
    ImageChanges changes = image.changesSince(known);
    known = image;
    changes.deleted().forEach(topic -> of(topic).forEach(partitions::remove));
    changes.created().forEach(topic -> of(topic).forEach(partitions::add));
    for (ImageChanges.Change change : changes.changed()) {
      of(change.before()).forEach(partitions::remove);
      of(change.now()).forEach(partitions::add);
    }
    return Collections.unmodifiableSet(partitions);
  }

  private static Stream<PartitionId> of(TopicImage topic) {
    return topic.partitions().stream()
        .filter(partition -> partition.leader().isEmpty())
        .map(partition -> topic.partitionId(partition.partition()));
  }
}
