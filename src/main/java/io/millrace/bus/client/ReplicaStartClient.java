package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client that asks a node where its replicas of tiered partitions begin, whoever leads them.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class ReplicaStartClient {
  /** Less than the time after which a node repeats its command to the controller. */
  private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(800);

  private final LoopBus loop;
  private final NodeId self;
  private final LocalShards local;
  private final ShardPorts all;

  /** Its requests need no admission of their own: each belongs to a pending command. */
  public ReplicaStartClient(LoopBus loop, NodeId self, int shards, Supplier<ClusterImage> image) {
    this.loop = loop;
    this.self = self;
    this.local =
        new LocalShards(
            loop,
            Stream.generate(() -> new Admission(Integer.MAX_VALUE, Long.MAX_VALUE))
                .limit(shards)
                .toList());
    this.all = new LeadingShards(loop, local, self, image, false);
  }

  /**
   * Completes with one result for each partition, in their order; never fails.
   *
   * @param downloads whether the replicas are to download the records that they lack
   */
  public Future<List<OffsetResult>> ask(
      NodeId node, List<PartitionId> partitions, boolean downloads) {
    long deadlineNanos = loop.nowNanos() + ANSWER_NANOS;
    RepeatableCall<OffsetsRequest.Entry, OffsetResult> call =
        new RepeatableCall<>(
            (id, replyTo, entries) ->
                new ShardRequest.FindOffsets(id, replyTo, entries, all.version(), deadlineNanos),
            reply -> ((ShardReply.OffsetsFound) reply).results(),
            OffsetResult::failed,
            deadlineNanos);
    return call.start(
        loop,
        node.equals(self) ? local : new OtherNode(all.port(all.localCount() + node.value())),
        partitions.stream()
            .map(
                downloads
                    ? OffsetsRequest.Entry::downloadToStart
                    : OffsetsRequest.Entry::startOfReplica)
            .toList(),
        OffsetsRequest.Entry::partition);
  }

  private record OtherNode(ShardPort gateway) implements ShardPorts {
    @Override
    public int portOf(PartitionId partition) {
      return 0;
    }

    @Override
    public ShardPort port(int number) {
      return gateway;
    }

    @Override
    public int localCount() {
      return 0;
    }

    @Override
    public long version() {
      return 0;
    }
  }
}
