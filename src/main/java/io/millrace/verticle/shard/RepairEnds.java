package io.millrace.verticle.shard;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watch over replicas whose former files are kept while they are copied again: it gives those
 * up once the metadata has the replica in sync, or an unclean election has given up what they held.
 *
 * <p>Threading: the shard's thread.
 */
final class RepairEnds {
  private static final Logger LOGGER = LoggerFactory.getLogger(RepairEnds.class);

  private record Replica(HostedPartition hosted, PartitionImage image) {}

  private final NodeId self;
  private final PartitionLogs logs;
  private final Map<PartitionId, Replica> replicas = new HashMap<>();

  RepairEnds(NodeId self, PartitionLogs logs) {
    this.self = self;
    this.logs = logs;
  }

  void onFollowed(HostedPartition followed, PartitionImage image) {
    replicas.put(followed.partition().id(), new Replica(followed, image));
  }

  void onClosing(HostedPartition closing) {
    replicas.remove(closing.partition().id());
  }

  void run() {
    for (PartitionId id : logs.inRepair()) {
      Replica replica = replicas.get(id);
      if (replica != null && isOver(replica)) {
        replica
            .hosted()
            .maintain(
                () ->
                    HostedPartition.ignoringResult(
                        logs.endRepair(
                            id,
                            replica.image().leaderUnclean(),
                            replica.hosted().partition().logStartOffset())),
                done -> {},
                failure -> onFailed(replica, failure));
      }
    }
  }

  private boolean isOver(Replica replica) {
    Partition partition = replica.hosted().partition();
    return !replica.hosted().isMaintaining()
        && partition.offline().isEmpty()
        && partition.log().damage().isEmpty()
        && (replica.image().inSyncReplicas().contains(self) || replica.image().leaderUnclean());
  }

  /** Tries again only with the partition's next image. */
  private void onFailed(Replica replica, IOException failure) {
    Partition partition = replica.hosted().partition();
    replicas.remove(partition.id(), replica);
    LOGGER.warn(
        "cannot remove the former files of a repaired replica: topic={} partition={} cause={}",
        partition.name().topic(),
        partition.name().partition(),
        failure.toString());
  }
}
