package io.millrace.bus.client;

import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.MetadataRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.UnservedPartitions;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The implementation of {@link MetadataClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}; {@link #image()} any thread.
 */
public final class BusMetadataClient implements MetadataClient {
  private final LoopBus loop;
  private final LatestImage latest;
  private final Sender<MetadataRequest> sender;
  private final long timeoutNanos;
  private final UnservedPartitions unserved;
  private final List<Listener> listeners = new ArrayList<>();

  /**
   * A client for one loop.
   *
   * @param timeoutMs the time after which a change without a reply fails with REQUEST_TIMED_OUT
   */
  public BusMetadataClient(LoopBus loop, LatestImage latest, int timeoutMs) {
    this(loop, latest, timeoutMs, new UnservedPartitions());
  }

  /**
   * A client for one loop.
   *
   * @param unserved the partitions that this node's shards report as unserved
   */
  public BusMetadataClient(
      LoopBus loop, LatestImage latest, int timeoutMs, UnservedPartitions unserved) {
    this.unserved = unserved;
    this.loop = loop;
    this.latest = latest;
    this.sender = loop.bus().sender(Addresses.metadata());
    this.timeoutNanos = timeoutMs * 1_000_000L;
    loop.onImage(this::onImageChanged);
  }

  @Override
  public ClusterImage image() {
    return latest.get();
  }

  @Override
  public Set<PartitionId> unserved() {
    return unserved.all();
  }

  @Override
  public Subscription onImage(Consumer<ClusterImage> listener) {
    Listener subscribed = new Listener(listener);
    listeners.add(subscribed);
    subscribed.show(latest.get());
    return () -> listeners.remove(subscribed);
  }

  private void onImageChanged(MetadataReply.ImageChanged changed) {
    // A copy, since a listener may end its subscription.
    List.copyOf(listeners).forEach(listener -> listener.show(changed.image()));
  }

  @Override
  public Future<Long> allocateProducerId() {
    return this.<MetadataReply.ProducerIdAllocated>call(
            id -> new MetadataRequest.AllocateProducerId(id, loop.address()))
        .map(MetadataReply.ProducerIdAllocated::producerId);
  }

  @Override
  public <R extends ControllerResult> Future<R> execute(ControllerCommand<R> command) {
    return this.<MetadataReply.CommandExecuted>call(
            id -> new MetadataRequest.ExecuteCommand(id, loop.address(), command))
        .map(executed -> command.resultOf(executed.result()));
  }

  @SuppressWarnings("unchecked") // each request names the kind of its reply
  private <R extends MetadataReply> Future<R> call(LongFunction<MetadataRequest> request) {
    return call(loop, sender, request, loop.nowNanos() + timeoutNanos)
        .compose(
            reply ->
                reply instanceof MetadataReply.Failed failed
                    ? Future.failedFuture(new StreamException(failed.error(), failed.reason()))
                    : Future.succeededFuture((R) reply));
  }

  /** Sends the message that is created for the call's correlation id to a verticle of this node. */
  static <M extends BusMessage> Future<MetadataReply> call(
      LoopBus loop, Sender<M> sender, LongFunction<M> message, long deadlineNanos) {
    if (loop.isClosed()) {
      return Future.failedFuture(
          new StreamException(ErrorCode.SHUTTING_DOWN, "the server is shutting down"));
    }
    PendingCall<MetadataReply> call =
        new PendingCall<>(
            loop,
            MetadataReply.class,
            deadlineNanos,
            "the change was not confirmed in time; it may still be applied, so check before"
                + " retrying");
    if (!sender.send(message.apply(call.correlationId()))) {
      call.fail(
          ErrorCode.LEADER_NOT_AVAILABLE,
          "the metadata service is not running on this node; retry shortly");
    }
    return call.future();
  }

  /** A subscription that receives each version once, and never an older one after a newer one. */
  private static final class Listener {
    private final Consumer<ClusterImage> consumer;
    private long seenVersion = -1;

    Listener(Consumer<ClusterImage> consumer) {
      this.consumer = consumer;
    }

    void show(ClusterImage image) {
      if (image.version() > seenVersion) {
        seenVersion = image.version();
        consumer.accept(image);
      }
    }
  }
}
