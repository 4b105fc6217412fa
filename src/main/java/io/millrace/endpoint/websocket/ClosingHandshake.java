package io.millrace.endpoint.websocket;

import io.millrace.net.CloseDeadline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last handler of a WebSocket's pipeline, which exchanges the close frames (RFC 6455, section
 * 7). The server ends the connection once it has sent and received one.
 *
 * <p>Threading: its socket's event loop.
 */
final class ClosingHandshake extends ChannelDuplexHandler {
  private static final int NORMAL_CLOSURE = 1000;

  /** The wait for the client's frame, from when the server's has left. */
  private static final long ANSWER_MS = 2_000;

  /** The wait of a stopping server for a client that does not read; half of the time for a stop. */
  private static final long STOP_MS = 10_000;

  private @Nullable ChannelHandlerContext context;
  private @Nullable ChannelFuture sent;

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  /** Sends a close frame behind all earlier messages, unless one was sent. */
  void begin(int code, String reason) {
    if (sent == null) {
      // Netty's constructor for a code would refuse some that a client may send.
      ByteBuf payload =
          Unpooled.buffer().writeShort(code).writeBytes(reason.getBytes(StandardCharsets.UTF_8));
      ChannelHandlerContext own = Objects.requireNonNull(context);
      ChannelPromise promise = own.newPromise();
      sent = promise;
      own.writeAndFlush(new CloseWebSocketFrame(true, 0, payload), promise)
          .addListener(written -> awaitAnswer(own));
    }
  }

  private static void awaitAnswer(ChannelHandlerContext own) {
    if (own.channel().isOpen()) {
      ScheduledFuture<?> timer =
          own.executor().schedule(() -> end(own), ANSWER_MS, TimeUnit.MILLISECONDS);
      own.channel().closeFuture().addListener(closed -> timer.cancel(false));
    }
  }

  private static void end(ChannelHandlerContext own) {
    var _ = own.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext own, Object frame) {
    try {
      if (frame instanceof CloseWebSocketFrame close) {
        begin(close.statusCode() < 0 ? NORMAL_CLOSURE : close.statusCode(), close.reasonText());
        Objects.requireNonNull(sent).addListener(written -> end(own));
      }
    } finally {
      ReferenceCountUtil.release(frame);
    }
  }

  /** A server that stops closes its channels, and their clients still get all messages. */
  @Override
  public void close(ChannelHandlerContext own, ChannelPromise promise) {
    begin(NORMAL_CLOSURE, "");
    CloseDeadline.set(own.channel(), STOP_MS);
    own.channel().closeFuture().addListener(closed -> promise.trySuccess());
  }
}
