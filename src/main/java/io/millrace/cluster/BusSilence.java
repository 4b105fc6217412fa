package io.millrace.cluster;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.ReadTimeoutHandler;

/**
 * The timeout of an incoming connection, which carries a ping every second. If the other node drops
 * it during an outage, this node is never told, and would keep the socket and a partial frame.
 *
 * <p>Threading: the connection's event loop.
 */
final class BusSilence extends ReadTimeoutHandler {
  private static final int SECONDS = 60;

  BusSilence() {
    super(SECONDS);
  }

  @Override
  protected void readTimedOut(ChannelHandlerContext ctx) {
    BusGuard.close(ctx);
  }
}
