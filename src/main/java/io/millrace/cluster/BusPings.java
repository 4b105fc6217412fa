package io.millrace.cluster;

import io.millrace.model.TimeSource;
import io.millrace.model.status.PeerTraffic;
import io.millrace.net.CloseDeadline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The handler of pings on a connection to another node. It measures their round trip, and keeps a
 * connection open that is slow but alive. A dead one is dropped with its queue.
 *
 * <p>Vert.x closes a connection whose ping has no answer after two seconds, even if the ping waits
 * behind records. So this handler asks the other node for receipts ({@link BusArrivals}), and lets
 * one stand for the pong. Vert.x starts another timer for each read, so it gets one answer for each
 * ping, and never before that ping. Earlier releases neither ask for receipts nor send them.
 *
 * <p>Threading: the connection's event loop, which also runs Vert.x's timers for it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The promises report the results.
final class BusPings extends ChannelDuplexHandler {
  /** The address of the frame that asks for receipts. Every release admits a hello from anyone. */
  static final String RECEIPTS_ADDRESS = "node.receipts.hello";

  static final byte PONG = 1;
  static final byte RECEIPT = 2;

  /** The time from an answer until Vert.x has certainly sent its next ping. */
  static final long PING_SENT_MS = BusPort.PING_MS + 20L;

  private static final int CODEC_AT = 5;

  private final Function<Channel, List<PeerTraffic>> trafficAt;
  private final TimeSource time;
  private List<PeerTraffic> traffic = List.of();
  private boolean isClassified;
  private boolean isAnswerDue;
  private boolean hasAnswer;
  private int openPings;
  private long pingedNanos;

  /**
   * @param trafficAt the measurements for each key of the node at the other end; none for the
   *     connections of other clients in this process
   */
  BusPings(Function<Channel, List<PeerTraffic>> trafficAt, TimeSource time) {
    this.trafficAt = trafficAt;
    this.time = time;
  }

  /** Each write of the bus is a whole frame. */
  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf frame && frame.readableBytes() > CODEC_AT) {
      if (traffic.isEmpty()) {
        begin(ctx);
      }
      if (frame.getByte(frame.readerIndex() + CODEC_AT) == BusFrameCheck.PING_CODEC) {
        openPings++;
        pingedNanos = time.monotonicNanos();
      } else if (!isClassified && !traffic.isEmpty()) {
        classify(ctx.channel(), frame);
      }
    }
    ctx.write(message, promise);
  }

  /** Reports the connection for forwarded requests, which is known by its first message. */
  private void classify(Channel channel, ByteBuf frame) {
    String address = BusGreeting.addressOf(frame);
    isClassified = !address.equals(BusGreeting.ADDRESS);
    if (isClassified && DiscoveredCluster.isForwarded(address)) {
      for (PeerTraffic each : traffic) {
        each.link().onOpened();
        channel.closeFuture().addListener(closed -> each.link().onClosed(time.monotonicNanos()));
      }
    }
  }

  private void begin(ChannelHandlerContext ctx) {
    traffic = trafficAt.apply(ctx.channel());
    if (traffic.isEmpty()) {
      ctx.pipeline().remove(this);
      return;
    }
    ctx.pipeline().addLast(new DropOnClose());
    ctx.write(BusGreeting.frame("-", RECEIPTS_ADDRESS))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    awaitPing(ctx);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (traffic.isEmpty() || !(message instanceof ByteBuf bytes)) {
      ctx.fireChannelRead(message);
      return;
    }
    long now = time.monotonicNanos();
    traffic.forEach(each -> each.link().onHeard());
    while (bytes.isReadable()) {
      hasAnswer = true;
      if (bytes.readByte() == PONG && --openPings == 0) {
        traffic.forEach(each -> each.onRoundTrip(now - pingedNanos, now));
      }
    }
    bytes.release();
    answerIfDue(ctx);
  }

  private void answerIfDue(ChannelHandlerContext ctx) {
    if (isAnswerDue && hasAnswer && ctx.channel().isActive()) {
      isAnswerDue = false;
      hasAnswer = false;
      ctx.fireChannelRead(Unpooled.wrappedBuffer(new byte[] {PONG})).fireChannelReadComplete();
      awaitPing(ctx);
    }
  }

  private void awaitPing(ChannelHandlerContext ctx) {
    ctx.executor()
        .schedule(
            () -> {
              isAnswerDue = true;
              answerIfDue(ctx);
            },
            PING_SENT_MS,
            TimeUnit.MILLISECONDS);
  }

  /**
   * The last handler, which sees a close before Vert.x delays it behind the pending writes. The bus
   * would keep sending to the connection meanwhile.
   */
  private final class DropOnClose extends ChannelOutboundHandlerAdapter {
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
      if (openPings > 0 && ctx.channel().isOpen()) {
        // The kernel would deliver its queue when the link heals, behind newer writes.
        ctx.channel().config().setOption(ChannelOption.SO_LINGER, 0);
      }
      ctx.close(promise);
      CloseDeadline.set(ctx.channel(), 0);
    }
  }
}
