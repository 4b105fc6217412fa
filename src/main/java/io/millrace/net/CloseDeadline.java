package io.millrace.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A time limit for closing a connection. Vert.x closes a socket only after its pending writes. If
 * the peer is dead, those hold their memory until TCP gives up, which takes minutes.
 *
 * <p>Threading: any thread.
 */
public final class CloseDeadline {
  private CloseDeadline() {}

  /** Drops the connection and fails its pending writes, unless it closes within the time. */
  public static void set(Channel channel, long timeoutMs) {
    if (channel.isOpen()) {
      ScheduledFuture<?> timer =
          channel.eventLoop().schedule(() -> drop(channel), timeoutMs, TimeUnit.MILLISECONDS);
      channel.closeFuture().addListener(closed -> timer.cancel(false));
    }
  }

  private static void drop(Channel channel) {
    if (!channel.isOpen()) {
      return;
    }
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    if (unsent != null && !unsent.isEmpty()) {
      // The kernel then discards its queue too, and resets the connection.
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
    }
    // From the first context, the close passes neither Vert.x's handler nor that of TLS.
    var _ = channel.pipeline().firstContext().close();
  }
}
