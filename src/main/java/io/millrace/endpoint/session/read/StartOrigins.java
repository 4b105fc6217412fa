package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The origins of partitions as far as a reader's own positions show them. A reader outside a group
 * has no other past.
 */
final class StartOrigins {
  private final StartSpec start;
  private final ClusterImage image;

  /** For each topic of a token, its partition count then; 0 if the token has only chosen ones. */
  private final Map<TopicId, Integer> partitionCounts = new HashMap<>();

  private final boolean awaitsTopics;

  /**
   * @param followsPattern whether the reader had a position in each topic that matched
   */
  StartOrigins(StartSpec start, boolean followsPattern, ClusterImage image) {
    this.start = start;
    this.image = image;
    if (start instanceof StartSpec.Resume resume) {
      Set<PartitionId> had = resume.positions().keySet();
      had.forEach(each -> partitionCounts.merge(each.topicId(), 1, Integer::sum));
      had.stream()
          .filter(each -> each.partition() >= partitionCounts.getOrDefault(each.topicId(), 0))
          .forEach(each -> partitionCounts.put(each.topicId(), 0));
      // A token has no names, so any topic that it lacks may have replaced a deleted one.
      awaitsTopics =
          followsPattern
              || partitionCounts.keySet().stream().anyMatch(image.deletedTopics()::contains);
    } else {
      awaitsTopics = false;
    }
  }

  Origin of(StreamCursor cursor) {
    PartitionId partition = cursor.partition();
    Integer count = partitionCounts.get(partition.topicId());
    boolean hasAncestor =
        image.ancestorsOf(partition).stream()
            .anyMatch(
                each -> start.hasPosition(cursor.topic(), partition.sibling(each.partition())));
    if (hasAncestor || (count != null && count > 0 && partition.partition() >= count)) {
      return Origin.ADDED;
    }
    return count == null && awaitsTopics ? Origin.AWAITED_TOPIC : Origin.OLD;
  }
}
