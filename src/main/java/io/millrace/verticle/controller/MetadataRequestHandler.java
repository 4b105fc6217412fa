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
import io.millrace.verticle.Outbox;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of this node's metadata requests: sends them to the controller. A change is answered
 * once the shards of this node have applied an image that includes it.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class MetadataRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataRequestHandler.class);
  private static final int TIMEOUT_MS = 10_000;

  private final ControllerChannel controller;
  private final ImagePublications publications;
  private final ProducerIdAllocator producerIds;
  private final int maxPending;
  private int pending;

  /**
   * @param maxPending the changes that may wait for the controller; others are throttled
   */
  MetadataRequestHandler(
      ControllerChannel controller, ImagePublications publications, NodeId self, int maxPending) {
    this.controller = controller;
    this.publications = publications;
    this.producerIds = new ProducerIdAllocator(controller, self, TIMEOUT_MS);
    this.maxPending = maxPending;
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
    return controller
        .send(request.command(), TIMEOUT_MS)
        .compose(result -> publications.published(result.imageVersion()).map(seen -> result))
        .<MetadataReply>map(result -> new MetadataReply.CommandExecuted(id, result))
        .onComplete(done -> pending--);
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
