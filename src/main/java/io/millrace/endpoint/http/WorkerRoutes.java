package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.RefusedStream;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.queue.QueueTake;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.Acknowledged;
import io.millrace.protocol.stream.message.RefusedRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Routes with which workers take and acknowledge the records of a queue.
 *
 * <p>Threading: one event loop.
 */
final class WorkerRoutes implements HttpRoutes {
  private static final Needs TO_WORK = Needs.to(READ, GROUP).and(READ, TOPIC);
  private static final BodyLimit LIMIT = new BodyLimit(1 << 20, "of a worker's request");

  private final SessionLoop sessions;
  private final RequestBodies bodies;
  private final OutgoingMemory memory;
  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);
  private final Set<QueueTake> waiting = new HashSet<>();

  WorkerRoutes(SessionLoop sessions, RequestBodies bodies, OutgoingMemory memory) {
    this.sessions = sessions;
    this.bodies = bodies;
    this.memory = memory;
  }

  @Override
  public void mount(Resources resources) {
    Handler<RoutingContext> body = bodies.json(LIMIT);
    resources
        .at("/v1/queues/:group/take")
        .on(HttpMethod.POST, TO_WORK, body, this::take)
        .taking("decode")
        .end();
    resources
        .at("/v1/queues/:group/acknowledge")
        .on(HttpMethod.POST, TO_WORK, body, this::acknowledge)
        .end();
  }

  private void take(RoutingContext context, ClientAccess access) {
    access.require(Operation.READ, ResourceType.GROUP, context.pathParam("group"));
    JsonMembers body = JsonMembers.of(context);
    Optional<Boolean> fromEarliest = body.bool("fromEarliest");
    QueueTake.Options options =
        new QueueTake.Options(
            context.pathParam("group"),
            body.list("topics"),
            number(body, "maxRecords", 1, sessions.limits().maxLockedRecords()),
            number(body, "waitMs", 0, ReadQuery.MAX_WAIT_MS),
            fromEarliest.orElse(false),
            !fromEarliest.orElse(true),
            ContentDecoder.isAsked("decode", context.request().getParam("decode")));
    body.refuseOthers();
    memory.requireRoom();
    try {
      answer(context, new QueueTake(sessions, access, options));
    } catch (StreamException e) {
      RefusedStream.refuse(
              e,
              () ->
                  QueueTake.storeAttempt(
                      sessions,
                      access,
                      options.group(),
                      options.topics(),
                      options.fromEarliest(),
                      options.startsAtEnd()))
          .onFailure(context::fail);
    }
  }

  private void answer(RoutingContext context, QueueTake take) {
    waiting.add(take);
    context.addEndHandler(ended -> take.cancel());
    if (context.response().closed()) {
      take.cancel();
    }
    take.start()
        .onComplete(done -> waiting.remove(take))
        .onSuccess(json -> JsonReply.send(context, 200, BufferInternal.buffer(json)))
        .onFailure(context::fail);
  }

  /** A member whose default is its least value. */
  private static int number(JsonMembers body, String name, int least, int most) {
    int value = body.integer(name, least);
    if (value < least || value > most) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "\"%s\" is %s, expected %s to %s".formatted(name, value, least, most));
    }
    return value;
  }

  /** The items and the answer have the form that they have in the stream protocol. */
  private void acknowledge(RoutingContext context, ClientAccess access) {
    access.require(Operation.READ, ResourceType.GROUP, context.pathParam("group"));
    JsonMembers body = JsonMembers.of(context);
    JsonObject message =
        JsonObject.of(
            "type",
            "acknowledgeFailure",
            "requestId",
            0,
            "streamId",
            0,
            "items",
            body.array("items"),
            "reason",
            body.text("reason", ""));
    String takeId = body.text("takeId", "");
    body.refuseOthers();
    AcknowledgeFailure request =
        (AcknowledgeFailure)
            codec.decode(WireFormat.JSON, ByteBuffer.wrap(message.toBuffer().getBytes()));
    JsonReply.answer(
        context,
        QueueTake.acknowledge(sessions, access, context.pathParam("group"), request, takeId)
            .map(this::json));
  }

  private JsonObject json(List<RefusedRange> refused) {
    ByteBuf reply = Unpooled.buffer();
    codec.encode(WireFormat.JSON, new Acknowledged(0L, refused), reply);
    return JsonObject.of(
        "refused", new JsonObject(BufferInternal.buffer(reply)).getJsonArray("refused"));
  }

  /** Answers all waiting requests with the records that there are. */
  @Override
  public Future<Void> close() {
    List.copyOf(waiting).forEach(QueueTake::finish);
    return Future.succeededFuture();
  }
}
