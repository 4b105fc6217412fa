package io.millrace.verticle.controller;

import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.MetadataRequest;
import io.millrace.bus.request.MetadataRequest.AllocateProducerId;
import io.millrace.bus.request.MetadataRequest.ExecuteCommand;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.verticle.Outbox;
import io.vertx.core.Future;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of this node's metadata requests: sends them to the controller. A change is answered
 * once the shards of this node have applied an image that includes it. Creating thousands of logs
 * can outlast the request, so new partitions are confirmed after three quarters of its time anyway.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class MetadataRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataRequestHandler.class);
  private static final int TIMEOUT_MS = 10_000;

  private final Vertx vertx;
  private final ControllerChannel controller;
  private final ImagePublications publications;
  private final ProducerIdAllocator producerIds;
  private final int maxPending;
  private final long newLogsWaitMs;
  private int pending;

  MetadataRequestHandler(
      Vertx vertx,
      ControllerChannel controller,
      ImagePublications publications,
      NodeId self,
      SettingValues settings) {
    this.vertx = vertx;
    this.controller = controller;
    this.publications = publications;
    this.producerIds = new ProducerIdAllocator(controller, self, TIMEOUT_MS);
    this.maxPending = settings.get(ServerSettings.METADATA_PENDING_MAX);
    this.newLogsWaitMs = settings.get(ServerSettings.REQUEST_TIMEOUT_MS) * 3L / 4;
  }

  /** Handles the requests that arrive on the bus from now on. */
  TypedBus.Registration listen(TypedBus bus) {
    Outbox outbox = new Outbox(bus);
    return bus.consume(
        Addresses.metadata(),
        (MetadataRequest request) ->
            handle(request).onSuccess(reply -> outbox.send(request.replyTo(), reply)));
  }

  /**
   * Handles a request; completes with its reply, never fails. A producer id is no change: all
   * requests for one wait for the same block, and each counts against the limits of its endpoint.
   */
  Future<MetadataReply> handle(MetadataRequest request) {
    long id = request.correlationId();
    Future<MetadataReply> reply =
        request instanceof AllocateProducerId
            ? producerIds
                .allocate()
                .map(producerId -> new MetadataReply.ProducerIdAllocated(id, producerId))
            : execute((ExecuteCommand) request);
    return reply.otherwise(failure -> failed(id, failure));
  }

  private Future<MetadataReply> execute(ExecuteCommand request) {
    long id = request.correlationId();
    if (pending >= maxPending) {
      return Future.succeededFuture(
          new MetadataReply.Failed(
              id,
              ErrorCode.THROTTLED,
              pending
                  + " metadata changes are already waiting (metadata.pending.max); retry later"));
    }
    pending++;
    return onceSeen(request.command())
        .<MetadataReply>map(result -> new MetadataReply.CommandExecuted(id, result))
        .onComplete(done -> pending--);
  }

  private Future<ControllerResult> onceSeen(ControllerCommand<?> command) {
    Future<ControllerResult> committed = controller.send(command, TIMEOUT_MS);
    Future<ControllerResult> seen =
        committed.compose(result -> publications.published(result.imageVersion()).map(result));
    if (!(command instanceof ControllerCommand.CreateTopic
        || command instanceof ControllerCommand.CreatePartitions)) {
      return seen;
    }
    Timer late = vertx.timer(newLogsWaitMs);
    return Future.any(seen.otherwiseEmpty(), late)
        .onComplete(_ -> late.cancel())
        .compose(_ -> committed);
  }

  private static MetadataReply failed(long correlationId, Throwable failure) {
    if (failure instanceof StreamException known) {
      return new MetadataReply.Failed(
          correlationId, known.code(), String.valueOf(known.getMessage()));
    }
    LOG.error("unexpected error in a metadata change", failure);
    return new MetadataReply.Failed(
        correlationId, ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.UNKNOWN_SERVER_ERROR.sentence());
  }
}
