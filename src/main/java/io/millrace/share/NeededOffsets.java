package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One question to all coordinators: the first offsets that any queue needs in some partitions. */
public final class NeededOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(NeededOffsets.class);

  private final Map<PartitionId, Long> needed = new HashMap<>();
  private final Consumer<Map<PartitionId, Long>> whenFound;
  private int unanswered;
  private @Nullable ErrorCode failure;

  private NeededOffsets(int coordinators, Consumer<Map<PartitionId, Long>> whenFound) {
    this.unanswered = coordinators;
    this.whenFound = whenFound;
  }

  /**
   * Asks the coordinators.
   *
   * @param whenFound gets no offset for a topic that no queue has begun to read, and none at all
   *     unless every coordinator has answered
   */
  public static void find(
      SharePeers peers,
      ClusterImage image,
      Set<PartitionId> partitions,
      Consumer<Map<PartitionId, Long>> whenFound) {
    int coordinators =
        image
            .topic(InternalTopics.SHARE_STATE)
            .filter(TopicImage::isInternal)
            .map(topic -> topic.partitions().size())
            .orElse(0);
    if (coordinators == 0) {
      whenFound.accept(Map.of());
    }
    NeededOffsets question = new NeededOffsets(coordinators, whenFound);
    Set<PartitionId> asked = Set.copyOf(partitions);
    for (int i = 0; i < coordinators; i++) {
      peers.ask(new ShareStateRequest.FindNeeded(i, asked), question::onAnswer);
    }
  }

  private void onAnswer(ShareStateReply.Offsets answer) {
    if (answer.error() != ErrorCode.NONE) {
      failure = answer.error();
    }
    answer
        .offsets()
        .forEach(each -> needed.merge(each.partition(), each.progress().startOffset(), Math::min));
    if (--unanswered == 0) {
      if (failure != null) {
        LOG.info(
            "retention waits, since a coordinator of queues has not answered: cause={}", failure);
        needed.clear();
      }
      whenFound.accept(needed);
    }
  }
}
