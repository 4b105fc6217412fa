package io.millrace.verticle.controller;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.limit.Backoff;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verticle that finishes splits. On the controller's node, it asks the leaders for their
 * boundaries, and has the controller store them. It needs only the image, so a new controller
 * continues a split.
 */
public final class SplitVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(SplitVerticle.class);
  private static final Backoff RETRIES = new Backoff(5, 200);
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final NodeId self;
  private final Supplier<NodeClients> clientsOfLoop;
  private final TimeSource time;
  private final Set<TopicId> unfinished = new HashSet<>();
  private ClusterImage seen = ClusterImage.empty();
  private MetadataClient.@Nullable Subscription images;

  public SplitVerticle(NodeId self, Supplier<NodeClients> clientsOfLoop, TimeSource time) {
    this.self = self;
    this.clientsOfLoop = clientsOfLoop;
    this.time = time;
  }

  @Override
  public Future<?> start() {
    NodeClients clients = clientsOfLoop.get();
    images = clients.metadata().onImage(image -> follow(clients));
    follow(clients);
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    if (images != null) {
      images.close();
    }
    unfinished.clear();
    return Future.succeededFuture();
  }

  private void follow(NodeClients clients) {
    ClusterImage image = clients.image();
    ImageChanges changes = image.changesSince(seen);
    seen = image;
    Stream.concat(
            changes.created().stream(), changes.changed().stream().map(ImageChanges.Change::now))
        .filter(topic -> topic.splits().isInProgress() && unfinished.add(topic.id()))
        .forEach(topic -> attempt(clients, topic.id(), 1));
  }

  private void attempt(NodeClients clients, TopicId id, int number) {
    TopicImage topic = seen.topic(id).orElse(null);
    if (topic == null || !topic.splits().isInProgress()) {
      unfinished.remove(id);
      return;
    }
    Future<?> finished =
        seen.controller().equals(Optional.of(self))
            ? finish(clients, topic)
            : Future.succeededFuture();
    finished
        .onFailure(
            cause ->
                LOG.debug("a split waits: topic={} cause={}", topic.name(), cause.getMessage()))
        .onComplete(
            done -> {
              if (unfinished.contains(id)) {
                vertx.setTimer(RETRIES.delayMs(number), due -> attempt(clients, id, number + 1));
              }
            });
  }

  private Future<?> finish(NodeClients clients, TopicImage topic) {
    int parents = topic.partitions().size();
    List<OffsetsRequest.Entry> questions =
        IntStream.range(0, parents)
            .mapToObj(
                parent -> OffsetsRequest.Entry.splitBoundary(topic.partitionId(parent), parents))
            .toList();
    return clients
        .offsets(questions, time.monotonicNanos() + ASK_NANOS)
        .map(reply -> new ControllerCommand.FinishSplit(topic.id(), boundaries(reply.results())))
        .compose(clients.metadata()::execute)
        .onSuccess(
            done -> LOG.info("topic is split: topic={} partitions={}", topic.name(), 2 * parents));
  }

  private static List<TopicSplits.Boundary> boundaries(List<OffsetResult> results) {
    List<TopicSplits.Boundary> boundaries = new ArrayList<>();
    for (OffsetResult end : results) {
      if (end.error() != ErrorCode.NONE) {
        throw new StreamException(end.error(), end.reason());
      }
      boundaries.add(new TopicSplits.Boundary(boundaries.size(), end.offset(), end.leaderEpoch()));
    }
    return boundaries;
  }
}
