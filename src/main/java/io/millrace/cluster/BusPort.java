package io.millrace.cluster;

import io.millrace.model.StreamException;
import io.millrace.tls.TlsEngine;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.net.NetServerInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SocketAddress;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/** The options and the TLS with which the event bus of a node in a cluster listens and connects. */
final class BusPort {
  static final int PING_MS = 1_000;
  private static final int PONG_MS = 2_000;
  private static final int CONNECT_MS = 2_000;

  private BusPort() {}

  static EventBusOptions options(ClusterConfig config) {
    EventBusOptions options =
        new EventBusOptions()
            .setHost(config.bus().host())
            .setPort(config.bus().port())
            .setClusterPingInterval(PING_MS)
            .setClusterPingReplyInterval(PONG_MS)
            .setConnectTimeout(CONNECT_MS)
            .setReconnectAttempts(0);
    config.tls().ifPresent(tls -> tls.applyTo(options, tls.engine()));
    return options;
  }

  /**
   * Uses other certificates for new connections. Vert.x can do that for each server and client, but
   * does not give out those of its event bus.
   */
  static Future<?> update(EventBus bus, ClusterTls tls, TlsEngine running) {
    EventBusOptions options = new EventBusOptions();
    try {
      tls.applyTo(options, running);
      return update((NetServer) partOf(bus, "server"), (NetClient) partOf(bus, "client"), options);
    } catch (ReflectiveOperationException | StreamException e) {
      return Future.failedFuture(e);
    }
  }

  /** A client takes any options unchecked, so it gets only those that the server has taken. */
  static Future<?> update(NetServer server, NetClient client, EventBusOptions options) {
    NetClientOptions outgoing =
        new NetClientOptions(options.toJson()).setHostnameVerificationAlgorithm("");
    return server
        .updateSSLOptions(new NetServerOptions(options.toJson()).getSslOptions())
        .compose(updated -> client.updateSSLOptions(outgoing.getSslOptions()));
  }

  /**
   * Accepts the bus's connections on all event loops in turn; Vert.x alone would read them all on
   * one. Servers of one address share the socket and the certificates of the first.
   */
  static Future<?> listenOnAllLoops(Vertx vertx, EventBusOptions options) {
    NetServer first;
    try {
      first = (NetServer) partOf(vertx.eventBus(), "server");
    } catch (ReflectiveOperationException e) {
      return Future.failedFuture(e);
    }
    VertxInternal internal = (VertxInternal) vertx;
    SocketAddress address = SocketAddress.inetSocketAddress(options.getPort(), options.getHost());
    List<Future<?>> listening = new ArrayList<>();
    for (EventExecutor loop : internal.nettyEventLoopGroup()) {
      NetServerInternal server = internal.createNetServer(new NetServerOptions(options.toJson()));
      server.connectHandler(first.connectHandler());
      listening.add(
          server.listen(
              internal.contextBuilder().withEventLoop((EventLoop) loop).build(), address));
    }
    return Future.all(listening);
  }

  private static Object partOf(EventBus bus, String name) throws ReflectiveOperationException {
    Field field = bus.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(bus);
  }
}
