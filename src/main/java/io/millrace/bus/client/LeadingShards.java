package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Addresses;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The routes to the leaders of partitions on any node, by the newest image. One port serves all
 * shards of another node, which divides the requests itself.
 *
 * <p>Threading: one event loop.
 */
final class LeadingShards implements ShardPorts {
  private static final int NOBODY = -1;

  private final LoopBus loop;
  private final LocalShards local;
  private final NodeId self;
  private final Supplier<ClusterImage> image;
  private final boolean localOnly;
  private final Map<Integer, ShardPort> nodes = new HashMap<>();

  /**
   * @param localOnly whether requests for partitions that other nodes lead are refused
   */
  LeadingShards(
      LoopBus loop,
      LocalShards local,
      NodeId self,
      Supplier<ClusterImage> image,
      boolean localOnly) {
    this.loop = loop;
    this.local = local;
    this.self = self;
    this.image = image;
    this.localOnly = localOnly;
  }

  @Override
  public int portOf(PartitionId partition) {
    PartitionImage known = image.get().partition(partition).orElse(null);
    if (known == null) {
      return local.portOf(partition); // The local shard reports that it is unknown.
    }
    NodeId leader = known.leader().orElse(null);
    if (self.equals(leader)) {
      return local.portOf(partition);
    }
    return leader == null || localOnly ? NOBODY : localCount() + leader.value();
  }

  /**
   * The local shard, which refuses the request itself if it has no replica. If other nodes may be
   * asked, a replica that is not in sync yields to the leader, also for a fetch that waits.
   */
  @Override
  public int portOfReplica(PartitionId partition) {
    return localOnly
            || image
                .get()
                .partition(partition)
                .filter(known -> known.isInSyncFollower(self))
                .isPresent()
        ? local.portOf(partition)
        : portOf(partition);
  }

  @Override
  public ShardPort port(int number) {
    if (number == NOBODY) {
      return closed(localOnly ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.LEADER_NOT_AVAILABLE);
    }
    return number < localCount()
        ? local.port(number)
        : nodes.computeIfAbsent(number - localCount(), this::toNode);
  }

  private static ShardPort closed(ErrorCode answer) {
    return new ShardPort(
        true,
        (message, whenLost) -> false,
        new Admission(Integer.MAX_VALUE, Long.MAX_VALUE),
        answer,
        () -> false);
  }

  /**
   * A port without an admission limit: the other node's shards limit the requests, and the sender
   * limits the bytes in flight.
   */
  private ShardPort toNode(int node) {
    int gateway = Math.floorMod(self.value() + loop.number(), Addresses.GATEWAY_ADDRESSES);
    return new ShardPort(
        true,
        loop.bus().sender(Addresses.shards(new NodeId(node), gateway)),
        new Admission(Integer.MAX_VALUE, Long.MAX_VALUE),
        ErrorCode.LEADER_NOT_AVAILABLE,
        () -> image.get().isFenced(new NodeId(node)));
  }

  @Override
  public int localCount() {
    return local.localCount();
  }

  @Override
  public long version() {
    return image.get().version();
  }
}
