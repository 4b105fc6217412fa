package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client of one type of coordinators: finds the one that a key belongs to, and creates their
 * topic when the first is looked for.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
final class CoordinatorClient {
  private final LoopBus loop;
  private final MetadataClient metadata;
  private final Admission admission;
  private final CoordinatorTopic topic;
  private final CoordinatorPorts ports;
  private final long findNanos;
  private @Nullable Future<TopicImage> creation;

  CoordinatorClient(
      LoopBus loop,
      MetadataClient metadata,
      Admission admission,
      CoordinatorTopic topic,
      SettingValues settings,
      boolean localOnly) {
    this.loop = loop;
    this.metadata = metadata;
    this.admission = admission;
    this.topic = topic;
    this.findNanos =
        TimeUnit.MILLISECONDS.toNanos(
            settings.get(CoordinatorSettings.GROUP_COORDINATOR_FIND_TIMEOUT_MS));
    this.ports = new CoordinatorPorts(loop.bus(), topic, localOnly, metadata::image);
  }

  /** A factory of a request to all coordinators of a node. */
  @FunctionalInterface
  interface Request {
    CoordinatorRequest of(long correlationId, Address<ReplyBatch> replyTo);
  }

  /** Sends a request to the coordinator that the key belongs to. */
  CoordinatorCall ask(
      String key,
      Object request,
      long sizeBytes,
      long deadlineNanos,
      Promise<CoordinatorReply> promise) {
    Optional<TopicImage> known = metadata.image().topic(topic.name());
    if (known.isPresent()) {
      return ask(partition(known.get(), key), request, sizeBytes, deadlineNanos, promise);
    }
    CoordinatorCall call = call(ports.of(0), sizeBytes, deadlineNanos, promise);
    call.fail(
        ErrorCode.COORDINATOR_NOT_AVAILABLE,
        "topic %s does not exist yet; find the %s's coordinator first"
            .formatted(topic.name(), topic.coordinated()));
    return call;
  }

  /** Sends a request to the coordinator of a partition. */
  CoordinatorCall ask(
      int partition,
      Object request,
      long sizeBytes,
      long deadlineNanos,
      Promise<CoordinatorReply> promise) {
    CoordinatorCall call = call(ports.of(partition), sizeBytes, deadlineNanos, promise);
    call.send(
        id ->
            new CoordinatorRequest.Ask(
                id, call.replyTo(), topic.kind(), partition, request, deadlineNanos));
    return call;
  }

  private CoordinatorCall call(
      CoordinatorPort port, long sizeBytes, long deadlineNanos, Promise<CoordinatorReply> promise) {
    return new CoordinatorCall(loop, port, admission, sizeBytes, deadlineNanos, promise);
  }

  private static int partition(TopicImage image, String key) {
    return InternalTopics.partitionOf(key, image.partitions().size());
  }

  /** Sends a request to the coordinators of each node; returns their replies. */
  List<Future<CoordinatorReply>> askAll(long deadlineNanos, Request request) {
    return ports.all().stream()
        .map(
            port -> {
              Promise<CoordinatorReply> promise = Promise.promise();
              CoordinatorCall call = call(port, 0, deadlineNanos, promise);
              call.send(id -> request.of(id, call.replyTo()));
              return promise.future();
            })
        .toList();
  }

  /**
   * Finds the coordinator that the key belongs to. The future completes when it is loaded, if it is
   * on this node.
   */
  Future<CoordinatorLocation> find(String key) {
    return topicImage().compose(image -> locate(image, key)).compose(this::loaded);
  }

  /**
   * Waits until the coordinator is loaded: clients use it at once, and some report a coordinator
   * that is still loading as a failure.
   */
  private Future<CoordinatorLocation> loaded(CoordinatorLocation found) {
    Promise<CoordinatorReply> promise = Promise.promise();
    int partition = found.partition().partition();
    CoordinatorCall call = call(ports.of(partition), 0, loop.nowNanos() + findNanos, promise);
    call.send(id -> new CoordinatorRequest.AwaitLoaded(id, call.replyTo(), partition));
    return promise.future().map(found).recover(this::notAvailable);
  }

  /** Clients that look for a coordinator retry after this error, and after few others. */
  private Future<CoordinatorLocation> notAvailable(Throwable failure) {
    boolean passes =
        failure instanceof StreamException refused
            && (refused.code() == ErrorCode.REQUEST_TIMED_OUT
                || refused.code() == ErrorCode.NOT_COORDINATOR);
    return Future.failedFuture(
        passes
            ? new StreamException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "the " + topic.coordinated() + "'s coordinator is still loading; retry shortly")
            : failure);
  }

  private Future<CoordinatorLocation> locate(TopicImage image, String key) {
    int partition = partition(image, key);
    return image
        .partitions()
        .get(partition)
        .leader()
        .map(
            node ->
                Future.succeededFuture(new CoordinatorLocation(node, image.partitionId(partition))))
        .orElseGet(
            () ->
                Future.failedFuture(
                    new StreamException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "partition %s of %s has no leader; retry shortly"
                            .formatted(partition, topic.name()))));
  }

  private Future<TopicImage> topicImage() {
    Optional<TopicImage> known = metadata.image().topic(topic.name());
    if (known.isPresent()) {
      return Future.succeededFuture(known.get());
    }
    Future<TopicImage> pendingCreation = creation;
    if (pendingCreation == null) {
      pendingCreation =
          metadata
              .execute(topic.creation())
              .map(ControllerResult.TopicChanged::topic)
              .recover(this::notCreated);
      creation = pendingCreation;
      pendingCreation.onComplete(done -> creation = null);
    }
    return pendingCreation;
  }

  /**
   * Handles the errors that pass: another loop or node created the topic first, which this node
   * sees shortly, or there are not enough brokers yet.
   */
  private Future<TopicImage> notCreated(Throwable failure) {
    if (failure instanceof StreamException refused
        && refused.code() == ErrorCode.INVALID_REPLICATION_FACTOR) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.COORDINATOR_NOT_AVAILABLE,
              "cannot create " + topic.name() + " yet: " + refused.getMessage()));
    }
    if (failure instanceof StreamException refused
        && refused.code() == ErrorCode.TOPIC_ALREADY_EXISTS) {
      return metadata
          .image()
          .topic(topic.name())
          .map(Future::succeededFuture)
          .orElseGet(
              () ->
                  Future.failedFuture(
                      new StreamException(
                          ErrorCode.COORDINATOR_NOT_AVAILABLE,
                          topic.name() + " is being created; retry shortly")));
    }
    return Future.failedFuture(failure);
  }
}
