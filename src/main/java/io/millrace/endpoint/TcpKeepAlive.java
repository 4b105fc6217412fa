package io.millrace.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.vertx.core.net.NetServerOptions;
import jdk.net.ExtendedSocketOptions;

/**
 * TCP keep-alive settings by which the kernel detects within 5 s that a peer's machine is gone: it
 * probes a connection that was silent for 2 s every second, three times. Unlike a ping of the
 * protocol, a probe needs no answer from the client's program, so a client that reads slowly, or
 * not at all, is not taken for dead. A page whose loss nobody waits for is probed rarely, since
 * each probe wakes a phone's radio.
 */
public final class TcpKeepAlive {
  private static final int IDLE_SECONDS = 2;
  private static final int RARE_IDLE_SECONDS = 60;
  private static final int INTERVAL_SECONDS = 1;
  private static final int PROBES = 3;

  private TcpKeepAlive() {}

  /**
   * Enables it for every connection of a server. Vert.x supports these options for Linux's native
   * transport only.
   */
  static void configure(NetServerOptions options) {
    options
        .setTcpKeepAlive(true)
        .setTcpKeepAliveIdleSeconds(IDLE_SECONDS)
        .setTcpKeepAliveIntervalSeconds(INTERVAL_SECONDS)
        .setTcpKeepAliveCount(PROBES);
  }

  /** Sets whether a connection is probed after 2 s of silence, or after a minute. */
  public static void setProbedOften(Channel channel, boolean isOften) {
    int idleSeconds = isOften ? IDLE_SECONDS : RARE_IDLE_SECONDS;
    if (channel.isActive()) {
      channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, idleSeconds);
      configure(channel, idleSeconds);
    }
  }

  /** Enables it for a connection of the JDK's transport; does nothing for others. */
  static void configure(Channel channel) {
    configure(channel, IDLE_SECONDS);
  }

  private static void configure(Channel channel, int idleSeconds) {
    if (channel instanceof NioSocketChannel) {
      channel
          .config()
          .setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds);
      channel
          .config()
          .setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), INTERVAL_SECONDS);
      channel.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
  }
}
