package io.millrace.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A channel handler between a bus connection and Vert.x. It closes the connection if the other end
 * is not the expected node, or sends what no node does.
 *
 * <p>Threading: the connection's event loop.
 */
final class BusGuard extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(BusGuard.class);

  private final @Nullable BusFrameCheck frames;
  private final Predicate<String> mayBe;
  private final @Nullable BusArrivals arrivals;
  private final @Nullable LargeReplies largeReplies;
  private boolean closed;

  /**
   * @param frames checks incoming frames; null for a connection that receives only replies to pings
   * @param mayBe whether the other end may have the name in its certificate; called only with TLS
   */
  BusGuard(@Nullable BusFrameCheck frames, Predicate<String> mayBe) {
    this(frames, mayBe, null, null);
  }

  /** A guard that also reports the reads that it accepts, and collects large replies. */
  BusGuard(
      @Nullable BusFrameCheck frames,
      Predicate<String> mayBe,
      @Nullable BusArrivals arrivals,
      @Nullable LargeReplies largeReplies) {
    this.largeReplies = largeReplies;
    this.arrivals = arrivals;
    this.frames = frames;
    this.mayBe = mayBe;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (closed) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (frames != null && message instanceof ByteBuf bytes) {
      try {
        frames.check(bytes);
        closed = !frames.isAdmitted();
      } catch (IllegalArgumentException e) {
        LOG.warn(
            "a connection from {} to the port for nodes is closed: it sent {}, as no node does",
            ctx.channel().remoteAddress(),
            e.getMessage());
        closed = true;
      }
      if (closed) {
        ReferenceCountUtil.release(message);
        close(ctx);
        return;
      }
      if (arrivals != null) {
        arrivals.onRead(ctx, frames, bytes.readableBytes());
      }
      if (largeReplies != null) {
        largeReplies.takeFrom(bytes, frames);
        if (!bytes.isReadable()) {
          bytes.release();
          return;
        }
      }
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
      SslHandler tls = ctx.pipeline().get(SslHandler.class);
      Optional<String> name =
          tls == null ? Optional.empty() : PeerName.of(tls.engine().getSession());
      if (name.filter(mayBe).isEmpty()) {
        LOG.warn(
            "a connection with {} is closed: its certificate is for '{}', which is not the node"
                + " that is expected there",
            ctx.channel().remoteAddress(),
            name.orElse(""));
        closed = true;
        ctx.fireUserEventTriggered(
            new SslHandshakeCompletionEvent(new SSLException("another node's certificate")));
        close(ctx);
        return;
      }
    }
    ctx.fireUserEventTriggered(event);
  }

  /** Closes an untrusted connection; a failure to close it cleanly is only logged. */
  static void close(ChannelHandlerContext ctx) {
    ctx.close()
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                LOG.debug("a connection of the bus was not closed cleanly", done.cause());
              }
            });
  }
}
