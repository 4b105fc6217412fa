package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Addresses;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;

/** The routes to the shards of this node, whichever node leads a partition. */
final class LocalShards implements ShardPorts {
  private final List<ShardPort> ports;

  /**
   * @param admissions one per shard
   */
  LocalShards(LoopBus loop, List<Admission> admissions) {
    List<ShardPort> all = new ArrayList<>(admissions.size());
    for (int shard = 0; shard < admissions.size(); shard++) {
      all.add(
          new ShardPort(
              false,
              new JoiningSender(loop.bus().sender(Addresses.shard(shard)), loop::execute),
              admissions.get(shard),
              ErrorCode.NOT_LEADER_OR_FOLLOWER,
              () -> false));
    }
    this.ports = List.copyOf(all);
  }

  @Override
  public int localCount() {
    return ports.size();
  }

  @Override
  public int portOf(PartitionId partition) {
    return ports.size() == 1 ? 0 : partition.shard(ports.size());
  }

  @Override
  public ShardPort port(int number) {
    return ports.get(number);
  }

  @Override
  public long version() {
    return 0;
  }
}
