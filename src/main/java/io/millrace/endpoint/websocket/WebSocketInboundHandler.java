package io.millrace.endpoint.websocket;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A channel handler that joins the fragments of WebSocket messages, and passes the messages to the
 * session without a copy. Pings are answered here; other control frames go on to the {@link
 * ClosingHandshake}. While the session is not reading, received messages wait in order; they are at
 * most what one read of the socket brought.
 *
 * <p>Invariant: joined fragments are never larger than the largest message that the session accepts
 * now.
 *
 * <p>Threading: its socket's event loop.
 */
final class WebSocketInboundHandler extends ChannelInboundHandlerAdapter {
  /** Most fragments of one message; each costs an object, so more would be an attack on memory. */
  static final int MAX_FRAGMENTS = 1_024;

  /** The close codes "normal closure" and "going away" of RFC 6455. */
  private static final Set<Integer> LEAVING = Set.of(1000, 1001);

  private final ContextInternal vertxContext;
  private final WebSocketTransport transport;
  private final StreamSession session;
  private final TrafficMeters meters;
  private final boolean text;
  private final ArrayDeque<Object> waiting = new ArrayDeque<>(2);
  private @Nullable ChannelHandlerContext context;
  private @Nullable CompositeByteBuf fragments;
  private boolean refused;
  private boolean isGone;
  private boolean hasInputEnded;

  /**
   * @param vertxContext what the session's calls run in, as if Vert.x had made them
   */
  WebSocketInboundHandler(
      ContextInternal vertxContext,
      WebSocketTransport transport,
      StreamSession session,
      TrafficMeters meters,
      boolean text) {
    this.vertxContext = vertxContext;
    this.transport = transport;
    this.session = session;
    this.meters = meters;
    this.text = text;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    accept(message);
  }

  /** Handles a frame, also one that was decoded after the end of the channel. */
  void accept(Object message) {
    if (message instanceof CloseWebSocketFrame close && LEAVING.contains(close.statusCode())) {
      session.onLeaving();
    }
    waiting.add(message);
    readWaiting();
  }

  /** Notes that the decoder has no further frame. */
  void onInputEnded() {
    hasInputEnded = true;
    readWaiting();
  }

  /** Handles the frames that have waited, as long as the session reads. */
  void readWaiting() {
    ContextInternal before = vertxContext.beginDispatch();
    try {
      while (transport.isReading() && !waiting.isEmpty()) {
        transport.turns.beforeRequest();
        read(Objects.requireNonNull(context), waiting.remove());
        transport.turns.afterRequest();
      }
      if (hasInputEnded && waiting.isEmpty()) {
        releaseFragments();
      }
    } finally {
      vertxContext.endDispatch(before);
    }
  }

  private void read(ChannelHandlerContext context, Object message) {
    if (message instanceof TextWebSocketFrame || message instanceof BinaryWebSocketFrame) {
      onFrame(context, (WebSocketFrame) message, message instanceof TextWebSocketFrame);
    } else if (message instanceof ContinuationWebSocketFrame frame) {
      onContinuation(frame);
    } else if (isGone) {
      ReferenceCountUtil.release(message);
    } else if (message instanceof PingWebSocketFrame ping) {
      onPing(ping);
    } else {
      if (message instanceof PongWebSocketFrame pong) {
        session.onSignOfLife();
        transport.onPong(pong.content());
      }
      context.fireChannelRead(message);
    }
  }

  private void onPing(PingWebSocketFrame ping) {
    try {
      transport.pong(ping.content());
      session.onTransportAnswered();
    } finally {
      ping.release();
    }
  }

  private void onFrame(ChannelHandlerContext context, WebSocketFrame frame, boolean isText) {
    ByteBuf content = frame.content();
    meters.received(content.readableBytes());
    if (refused) {
      content.release();
    } else if (isText != text) {
      content.release();
      refuse(
          ErrorCode.INVALID_REQUEST,
          text
              ? "received a binary frame, but sub-protocol millrace.json.v1 uses text frames"
              : "received a text frame, but sub-protocol millrace.avro.v1 uses binary frames");
    } else if (frame.isFinalFragment()) {
      session.onFrame(content);
    } else {
      CompositeByteBuf joined = context.alloc().compositeBuffer(MAX_FRAGMENTS);
      joined.addComponent(true, content);
      fragments = joined;
    }
  }

  /** The codec guarantees that a continuation follows an unfinished message. */
  private void onContinuation(ContinuationWebSocketFrame frame) {
    ByteBuf content = frame.content();
    meters.received(content.readableBytes());
    CompositeByteBuf joined = fragments;
    if (refused || joined == null) {
      content.release();
      return;
    }
    if (joined.readableBytes() + (long) content.readableBytes() > session.maxFrameBytes()
        || joined.numComponents() >= MAX_FRAGMENTS) {
      content.release();
      refuse(tooManyFragments(session.maxFrameBytes()));
      return;
    }
    joined.addComponent(true, content);
    if (frame.isFinalFragment()) {
      fragments = null;
      session.onFrame(joined);
    }
  }

  private String maxMessage() {
    return limit(session.maxFrameBytes());
  }

  static StreamException tooManyFragments(int maxBytes) {
    return new StreamException(
        ErrorCode.FRAME_TOO_LARGE,
        "a message in fragments is larger than %s or has more than %s fragments"
            .formatted(limit(maxBytes), MAX_FRAGMENTS));
  }

  /** The limit of a message with the names of its settings, for an error. */
  static String limit(int maxBytes) {
    return maxBytes + " bytes (socket.request.max.bytes; handshake.max.bytes before hello)";
  }

  private void refuse(ErrorCode code, String message) {
    refuse(new StreamException(code, message));
  }

  /** Sends the reason and closes; later frames are dropped. */
  void refuse(StreamException reason) {
    refused = true;
    releaseFragments();
    session.onMalformed(reason);
  }

  private void releaseFragments() {
    if (fragments != null) {
      fragments.release();
      fragments = null;
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    ContextInternal before = vertxContext.beginDispatch();
    try {
      transport.onWritabilityChanged();
    } finally {
      vertxContext.endDispatch(before);
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    isGone = true;
    ContextInternal before = vertxContext.beginDispatch();
    try {
      transport.onGone();
    } finally {
      vertxContext.endDispatch(before);
    }
    if (!session.takesLateWrites()) {
      waiting.forEach(ReferenceCountUtil::release);
      waiting.clear();
    }
    readWaiting();
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause.getCause() instanceof StreamException reason) {
      refuse(reason);
    } else if (cause instanceof TooLongFrameException) {
      refuse(ErrorCode.FRAME_TOO_LARGE, "a frame is larger than " + maxMessage());
    } else if (cause instanceof CorruptedWebSocketFrameException corrupted) {
      boolean tooLarge = corrupted.closeStatus().code() == 1009;
      refuse(
          tooLarge ? ErrorCode.FRAME_TOO_LARGE : ErrorCode.INVALID_REQUEST,
          tooLarge
              ? "a frame is larger than " + maxMessage()
              : "a frame breaks RFC 6455: " + corrupted.getMessage());
    } else {
      // The connection is broken already; channelInactive will report that it is closed.
      var _ = context.close();
    }
  }
}
