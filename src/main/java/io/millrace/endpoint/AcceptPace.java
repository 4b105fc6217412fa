package io.millrace.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.concurrent.TimeUnit;

/**
 * The pace at which a listener accepts connections: a few for each time that an event loop reads
 * its sockets. Netty would hand a loop thousands at once, and their setup would keep it from the
 * cluster's heartbeats for seconds. The others wait in the kernel, where they take neither heap nor
 * a file.
 *
 * <p>Threading: the thread that accepts connections.
 */
public final class AcceptPace extends ChannelInboundHandlerAdapter {
  /**
   * On a cold JVM, so many take about 10 ms up to their first request. With fewer, a health check
   * would wait behind a crowd in the kernel.
   */
  private static final int MAX_PENDING = 32;

  private int pending;

  private AcceptPace() {}

  /**
   * Paces the listener of this connection from now on. Vert.x shows a listening socket in no other
   * way.
   */
  public static void applyTo(Channel connection) {
    Channel listening = connection.parent();
    if (listening != null) {
      ChannelPipeline pipeline = listening.pipeline();
      synchronized (pipeline) {
        if (pipeline.get(AcceptPace.class) == null) {
          pipeline.addFirst(new AcceptPace());
        }
      }
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    context.fireChannelRead(accepted); // This chooses its event loop.
    Channel connection = (Channel) accepted;
    if (!connection.isOpen()) {
      return; // A listener that stops has no loop left, and Netty has closed the connection.
    }
    Runnable onSetUp = () -> context.executor().execute(() -> count(context, -1));
    // Netty runs tasks before it reads again; timers wait for that.
    var _ = connection.eventLoop().schedule(onSetUp, 1, TimeUnit.NANOSECONDS);
    count(context, 1);
  }

  private void count(ChannelHandlerContext context, int change) {
    pending += change;
    context.channel().config().setAutoRead(pending < MAX_PENDING);
  }
}
