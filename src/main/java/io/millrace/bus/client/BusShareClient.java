package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The implementation of {@link ShareClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
final class BusShareClient implements ShareClient {
  private final LoopBus loop;
  private final ShardPorts ports;
  private final Supplier<ClusterImage> image;
  private final RandomGenerator random;

  BusShareClient(LoopBus loop, ShardPorts ports, Supplier<ClusterImage> image) {
    this.loop = loop;
    this.ports = ports;
    this.image = image;
    // Not a counter: workers that take turns in step would each always begin at the same shard.
    this.random = new SplittableRandom(loop.address().value().hashCode());
  }

  @Override
  public Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    ShareCall call =
        new ShareCall(loop, ports, request, random.nextInt(Integer.MAX_VALUE), whenDone);
    call.start();
    return call;
  }

  @Override
  public Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos) {
    long version = image.get().version();
    RepeatableCall<ShareInspection, ShareStatus> call =
        new RepeatableCall<>(
            (id, replyTo, some) ->
                new ShardRequest.InspectShares(id, replyTo, groupId, some, version, deadlineNanos),
            reply -> ((ShardReply.SharesInspected) reply).results(),
            ShareStatus::failed,
            deadlineNanos);
    return call.start(loop, ports, entries, ShareInspection::partition);
  }
}
