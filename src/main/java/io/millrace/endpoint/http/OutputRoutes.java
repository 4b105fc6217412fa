package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.CANCEL;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.OutputSubscription;
import io.millrace.endpoint.session.OutputUrl;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.write.OutputWrites;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.OutputJob;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.WriteOutput;
import io.millrace.record.RecordText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;

/**
 * The routes that open, write and cancel an output. The routes for streams answer its GET.
 *
 * <p>Threading: one event loop.
 */
final class OutputRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(2 << 20, "of a write to an output");
  private static final int MAX_PIECES = 10_000;

  private final SessionRequests requests;
  private final RequestBodies bodies;

  OutputRoutes(SessionLoop loop, RequestBodies bodies) {
    this.requests = new SessionRequests(loop);
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at(OutputUrl.ROUTE)
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), OutputRoutes::head)
        .checkingItself(OutputUrl.PARAMETERS)
        .on(HttpMethod.PUT, OutputWrites.TO_OPEN, bodies.optionalJson(LIMIT), this::open)
        .on(HttpMethod.POST, Needs.to(WRITE, TOPIC), bodies.json(LIMIT), this::write)
        .on(HttpMethod.DELETE, Needs.to(CANCEL, TOPIC), this::cancel)
        .end();
  }

  private static void head(RoutingContext context, ClientAccess access) {
    var _ =
        OutputSubscription.check(
            OutputUrl.subscription(
                context.request(), context.pathParam("topic"), context.queryParams()),
            access);
    context.response().putHeader(HttpHeaders.CONTENT_TYPE, "text/event-stream").end();
  }

  private void open(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    JsonMembers job = body.object("job");
    body.refuseOthers();
    send(
        context,
        access,
        new OpenOutput(
            0L,
            context.pathParam("topic"),
            OutputUrl.key(context.request()),
            job == null ? null : job(job)));
  }

  private static OutputJob job(JsonMembers given) {
    OutputJob job =
        new OutputJob(
            given.requiredText("group"),
            given.requiredText("topic"),
            (int) given.natural("partition", Integer.MAX_VALUE),
            given.natural("offset", Long.MAX_VALUE),
            (int) given.natural("deliveryCount", Integer.MAX_VALUE));
    given.refuseOthers();
    return job;
  }

  private void write(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    long epoch = body.has("epoch") ? body.natural("epoch", Long.MAX_VALUE) : -1;
    long sequence = body.has("sequence") ? body.natural("sequence", Long.MAX_VALUE) : -1;
    List<?> pieces = body.has("pieces") ? body.array("pieces") : List.of();
    String state = body.text("state", "open");
    ByteBuffer value = utf8(body.text("value", ""));
    body.refuseOthers();
    if (pieces.size() > MAX_PIECES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a request may have %s pieces".formatted(MAX_PIECES));
    }
    send(
        context,
        access,
        new WriteOutput(
            0L,
            context.pathParam("topic"),
            OutputUrl.key(context.request()),
            epoch,
            sequence,
            pieces.stream().map(piece -> new OutputPiece(utf8(piece))).toList(),
            state,
            value));
  }

  private static ByteBuffer utf8(Object given) {
    if (given instanceof String text) {
      return ByteBuffer.wrap(RecordText.bytes("a piece or value", text));
    }
    throw new StreamException(ErrorCode.INVALID_REQUEST, "each of \"pieces\" must be a string");
  }

  private void cancel(RoutingContext context, ClientAccess access) {
    send(
        context,
        access,
        new CancelOutput(0L, context.pathParam("topic"), OutputUrl.key(context.request())));
  }

  private void send(RoutingContext context, ClientAccess access, SpecificRecord message) {
    Promise<JsonObject> reply = Promise.promise();
    JsonReply.answer(context, reply.future());
    ByteBuf body =
        message instanceof CancelOutput ? Unpooled.EMPTY_BUFFER : BodyReader.bytes(context);
    requests.send(context, access, message, body.retain(), reply);
  }
}
