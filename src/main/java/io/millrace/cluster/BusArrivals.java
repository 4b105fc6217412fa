package io.millrace.cluster;

import io.millrace.model.ReplyRoute;
import io.millrace.model.TimeSource;
import io.millrace.model.status.PeerTraffic;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import java.util.Optional;
import java.util.function.Function;

/**
 * The observer of frames that take several reads on an incoming connection. It tells this node's
 * fetches that their records are arriving. It also sends the other node receipts, since that node's
 * ping waits behind the frame ({@link BusPings}).
 *
 * <p>Threading: the connection's event loop.
 */
final class BusArrivals {
  private static final long RECEIPT_NANOS = 500_000_000;

  private final Function<String, Optional<PeerTraffic>> trafficByKey;
  private final TimeSource time;
  private String address = "";
  private Optional<ReplyRoute> route = Optional.empty();
  private Optional<PeerTraffic> traffic = Optional.empty();
  private boolean wasInBody;
  private long lastReadNanos;
  private long lastReceiptNanos;

  BusArrivals(Function<String, Optional<PeerTraffic>> trafficByKey, TimeSource time) {
    this.trafficByKey = trafficByKey;
    this.time = time;
    this.lastReceiptNanos = time.monotonicNanos();
  }

  /** Called after the check has accepted the bytes of a read. */
  void onRead(ChannelHandlerContext ctx, BusFrameCheck frames, int bytes) {
    if (!wasInBody && !frames.isInBody()) {
      return;
    }
    long now = time.monotonicNanos();
    if (frames.isInBody() && !frames.address().equals(address)) {
      address = frames.address();
      route = ReplyRoute.of(address);
      traffic = route.flatMap(ReplyRoute::leader).map(Object::toString).flatMap(trafficByKey);
    }
    if (traffic.isPresent()) {
      long waitedNanos = wasInBody ? now - lastReadNanos : traffic.get().roundTripNanos();
      traffic.get().onPiece(route.orElseThrow(), bytes, waitedNanos, now);
    }
    wasInBody = frames.isInBody();
    lastReadNanos = now;
    if (frames.wantsReceipts() && now - lastReceiptNanos >= RECEIPT_NANOS) {
      lastReceiptNanos = now;
      ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {BusPings.RECEIPT}))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
  }
}
