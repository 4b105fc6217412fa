package io.millrace.verticle.shard;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The replicas of a shard that cannot serve, whether their logs are open or not.
 *
 * <p>Threading: the shard's thread.
 */
final class ReplicaHealth {
  private final ShardEnvironment environment;
  private final PartitionRound round;
  private final OfflineReplicas offline;
  private final List<Partition> unfit = new ArrayList<>();

  ReplicaHealth(ShardEnvironment environment, PartitionRound round, OfflineReplicas offline) {
    this.environment = environment;
    this.round = round;
    this.offline = offline;
  }

  /** Updates the metric and the registry of offline replicas. */
  void count(ClusterImage image) {
    unfit.clear();
    round.tick(hosted -> isUnfit(hosted.partition()) && unfit.add(hosted.partition()));
    NodeId self = environment.self();
    int failed = 0;
    Map<PartitionId, String> reasons = offline.causes();
    Set<PartitionId> unserved = offline.led();
    for (Partition partition : unfit) {
      if (partition.offline().isPresent()) {
        failed++;
        reasons.put(partition.id(), partition.offline().get());
      }
      if (image.partition(partition.id()).filter(now -> now.isLedBy(self)).isPresent()) {
        unserved.add(partition.id());
      }
    }
    offline.onFailedLater(failed);
    environment.unserved().report(environment.shard(), unserved);
    environment.unserved().reportOffline(environment.shard(), reasons);
  }

  private static boolean isUnfit(Partition partition) {
    return !partition.canLead() || partition.replication().newCopyReason().isPresent();
  }

  /** Those of the last count that are still open after a cut that met a shortage. */
  List<Partition> interrupted() {
    return unfit.stream().filter(each -> each.replication().shortage().isPresent()).toList();
  }

  /** Those of the last count that need a new copy, have a leader for it, and cannot be elected. */
  List<Partition> toCopyAnew(ClusterImage image) {
    return unfit.stream()
        .filter(partition -> partition.replication().newCopyReason().isPresent())
        .filter(
            partition ->
                image
                    .partition(partition.id())
                    .filter(now -> now.leader().isPresent() && !now.mayLead(environment.self()))
                    .isPresent())
        .toList();
  }
}
