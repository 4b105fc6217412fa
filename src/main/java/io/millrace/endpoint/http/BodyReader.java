package io.millrace.endpoint.http;

import io.millrace.endpoint.IncomingRequest;
import io.millrace.endpoint.RequestMemory;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/**
 * A handler that reads a request's body into one buffer from the node's memory for requests, then
 * passes the request on to its route. For a body of unknown length it reserves the largest size
 * that the route accepts and releases what was not needed.
 *
 * <p>Threading: one event loop.
 */
public final class BodyReader implements Handler<RoutingContext> {
  private static final String BODY = "body";
  private static final int UNKNOWN = -1;
  private static final int FIRST_BYTES = 8_192;

  private final RequestBodies bodies;
  private final BodyLimit limit;

  BodyReader(RequestBodies bodies, BodyLimit limit) {
    this.bodies = bodies;
    this.limit = limit;
  }

  /** The body that was read; retain it to use it after the handler has returned. */
  public static ByteBuf bytes(RoutingContext context) {
    ByteBuf body = context.get(BODY);
    return body == null ? Unpooled.EMPTY_BUFFER : body;
  }

  @Override
  public void handle(RoutingContext context) {
    HttpServerRequest request = context.request();
    long length = length(request);
    if (length == 0) {
      context.next();
    } else if (length > limit.bytes()) {
      context.fail(limit.exceeded());
    } else if (isWelcome(context)) {
      new Arriving(context, (int) length).begin();
    }
  }

  /** 0 if there is no body, {@link #UNKNOWN} if it comes in chunks. */
  private static long length(HttpServerRequest request) {
    if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
      return UNKNOWN;
    }
    String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
    // The HTTP decoder has checked that it is a number.
    return length == null ? 0 : Long.parseLong(length.trim());
  }

  /** Answers a client that asks for permission before it sends the body (Expect: 100-continue). */
  private static boolean isWelcome(RoutingContext context) {
    String expected = context.request().getHeader(HttpHeaders.EXPECT);
    if (expected == null) {
      return true;
    }
    if (!expected.equalsIgnoreCase("100-continue")) {
      context.fail(417);
      return false;
    }
    context.response().writeContinue();
    return true;
  }

  /** One body that is being received. */
  private final class Arriving implements IncomingRequest {
    private final RoutingContext context;
    private final HttpServerRequest request;
    private final int length;
    private final RequestMemory memory;
    private @Nullable ByteBuf bytes;
    private boolean ended;

    Arriving(RoutingContext context, int length) {
      this.context = context;
      this.request = context.request();
      this.length = length;
      this.memory =
          new RequestMemory(
              bodies.memory(),
              ((ConnectionBase) request.connection()).channelHandlerContext().executor(),
              this::onHeldUp);
    }

    void begin() {
      bodies.arrivals().add(this);
      request.exceptionHandler(this::onFailure).handler(this::onData).endHandler(end -> onEnd());
      if (memory.begin(length == UNKNOWN ? limit.bytes() : length)) {
        request.resume();
      }
    }

    private void onHeldUp(boolean heldUp) {
      if (ended) {
        return;
      }
      bodies.connections().setHeldUp(request.connection(), heldUp);
      if (heldUp) {
        request.pause();
      } else {
        request.resume();
      }
    }

    private void onData(Buffer chunk) {
      if (ended) {
        return;
      }
      ByteBuf part = ((BufferInternal) chunk).getByteBuf();
      if (receivedBytes() + part.readableBytes() > limit.bytes()) {
        giveUp();
        context.fail(limit.exceeded());
        return;
      }
      ByteBuf body = bytes;
      if (body == null) {
        body =
            bodies
                .allocator()
                .directBuffer(length == UNKNOWN ? FIRST_BYTES : length, limit.bytes());
        bytes = body;
      }
      body.writeBytes(part);
      if (memory.isYielded()) {
        var _ = memory.askAgain();
      }
    }

    private void onEnd() {
      if (ended) {
        return;
      }
      ended = true;
      bodies.arrivals().remove(this);
      memory.releaseRest(receivedBytes());
      ByteBuf body = bytes == null ? Unpooled.EMPTY_BUFFER : bytes;
      bytes = null;
      ByteBuf whole = memory.end(bodies.allocator(), body);
      context.put(BODY, whole);
      try {
        context.next();
      } finally {
        whole.release();
      }
    }

    private void onFailure(Throwable cause) {
      if (!ended) {
        giveUp();
        if (cause instanceof DecoderException) {
          context.fail(400, cause);
        } else {
          context.fail(cause);
        }
      }
    }

    private void giveUp() {
      ended = true;
      bodies.arrivals().remove(this);
      memory.close();
      ByteBuf begun = bytes;
      bytes = null;
      if (begun != null) {
        begun.release();
      }
    }

    @Override
    public RequestMemory memory() {
      return memory;
    }

    @Override
    public boolean isIncomplete() {
      return !ended && !memory.isAsking();
    }

    @Override
    public long receivedBytes() {
      return bytes == null ? 0 : bytes.readableBytes();
    }

    @Override
    public void releaseRest() {
      if (bytes != null) {
        bytes.capacity(bytes.writerIndex());
      }
      memory.releaseRest(receivedBytes());
    }

    @Override
    public void refuse(StreamException reason) {
      if (!ended) {
        giveUp();
        context.fail(reason);
      }
    }

    @Override
    public String peer() {
      return String.valueOf(request.remoteAddress());
    }
  }
}
