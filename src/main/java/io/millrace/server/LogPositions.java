package io.millrace.server;

import io.millrace.bus.LoopBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.LogsReply;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ReplicaPosition;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The end positions of this node's logs, for a controller that must elect a leader among replicas
 * that may have lost records.
 *
 * <p>Threading: one Vert.x context, the metadata verticle's.
 */
final class LogPositions {
  private static final long ANSWER_MS = 2_000;

  private final Supplier<LoopBus> bus;
  private final ShardsStep shards;
  private @Nullable PartitionClient client;

  /**
   * @param bus opens the bus for the calling context
   */
  LogPositions(Supplier<LoopBus> bus, ShardsStep shards) {
    this.bus = bus;
    this.shards = shards;
  }

  /** The position of each of these partitions that this node has. */
  Future<Map<PartitionId, ReplicaPosition>> of(List<PartitionId> wanted) {
    return describe(wanted).map(reply -> reply.positions(wanted));
  }

  /** Describes this node's logs of these partitions. */
  Future<LogsReply> describe(List<PartitionId> wanted) {
    long deadline = TimeSource.SYSTEM.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MS);
    return client().describeLogs(wanted, deadline);
  }

  private PartitionClient client() {
    PartitionClient known = client;
    if (known == null) {
      // Any version of the image will do: the request is not for a leader.
      known = new BusPartitionClient(bus.get(), shards.admissions(), () -> 0);
      client = known;
    }
    return known;
  }
}
