package io.millrace.tier.backup;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.LaterRounds;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The search for uploaded records that their partition lacks. They show an older copy of the data
 * directories whose original wrote no later backup. An upload that merely was not committed is no
 * such sign, since the log has its records.
 */
final class UnknownUploads {
  private static final long POLL_MS = 100;
  private static final int MAX_POLLS = 50;

  private UnknownUploads() {}

  /** The name of the first manifest with such records, in one of the chosen partitions. */
  static Optional<String> find(
      ObjectStore store, ClusterPort cluster, Predicate<PartitionImage> isChosen)
      throws IOException {
    ClusterImage image = cluster.image();
    for (Map.Entry<PartitionId, TierPointer> known : image.tiers().pointers().entrySet()) {
      PartitionId id = known.getKey();
      PartitionImage partition = image.partition(id).filter(isChosen).orElse(null);
      if (partition == null || partition.leaderUnclean()) {
        continue;
      }
      TierPointer later = LaterRounds.last(store, id.topicId(), known.getValue()).orElse(null);
      if (later != null
          && partition.lossAcceptedEpoch() <= later.lastEpoch()
          && endsBefore(cluster, id, later.endOffset())) {
        return Optional.of(later.manifest());
      }
    }
    return Optional.empty();
  }

  /** A partition that stays without a leader does not change the verdict. */
  private static boolean endsBefore(ClusterPort cluster, PartitionId id, long offset)
      throws IOException {
    for (int poll = 0; poll < MAX_POLLS; poll++) {
      Long end = cluster.ends(List.of(id), Isolation.UNCOMMITTED).get(id);
      if (end != null) {
        return end < offset;
      }
      cluster.pause(POLL_MS);
    }
    return cluster.image().tiers().owner().isBehind();
  }
}
