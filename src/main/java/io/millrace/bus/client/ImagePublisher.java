package io.millrace.bus.client;

import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ImageUpdate;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The publisher of new metadata images on this node. It sends an image first to the shards, which
 * open and close partitions, and after all of them have applied it, sets {@link LatestImage} and
 * notifies the listeners on every loop. So no client on this node sees a topic before it can be
 * used.
 *
 * <p>Threading: the loop of its {@link LoopBus}. Images are published one at a time, by the caller.
 */
public final class ImagePublisher {
  /** Recovery may read every log, and is given all the time that it takes. */
  private static final long TIMEOUT_NANOS = TimeUnit.DAYS.toNanos(24);

  private final LoopBus loop;
  private final LatestImage latest;
  private final List<Sender<ImageUpdate>> shards = new ArrayList<>();

  public ImagePublisher(LoopBus loop, LatestImage latest, int shardCount) {
    this.loop = loop;
    this.latest = latest;
    for (int shard = 0; shard < shardCount; shard++) {
      shards.add(loop.bus().sender(Addresses.shardImages(shard)));
    }
  }

  /**
   * Publishes an image; completes when the local shards have applied it and all of this node sees
   * it.
   */
  public Future<Void> publish(ClusterImage image) {
    List<Future<MetadataReply>> followed = new ArrayList<>();
    for (Sender<ImageUpdate> shard : shards) {
      followed.add(
          BusMetadataClient.call(
              loop,
              shard,
              id -> new ImageUpdate(id, loop.address(), image),
              loop.nowNanos() + TIMEOUT_NANOS));
    }
    return Future.join(followed)
        .onComplete(done -> show(image))
        .<Void>mapEmpty()
        // A stop ends the wait, which is no failure of a shard.
        .recover(cause -> loop.isClosed() ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /** Lets all of this node see an image, unless it has seen a later one. */
  public void show(ClusterImage image) {
    if (image.version() < latest.get().version()) {
      return;
    }
    latest.set(image);
    ReplyBatch news =
        new ReplyBatch(List.of(new MetadataReply.ImageChanged(LoopBus.UNASKED, image)));
    // A loop that has closed meanwhile does not need it.
    loop.bus().loops().forEach(address -> loop.bus().sender(address).send(news));
  }
}
