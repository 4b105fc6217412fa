package io.millrace.endpoint;

import io.millrace.bus.Ticks;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener for connections that carry frames. It decodes the frames, limits their memory and the
 * number of connections, and passes each connection to a handler that a subclass creates.
 *
 * <p>Stopping: no more connections are accepted, the subclass tells its own to end, and those that
 * are open after {@code shutdown.timeout.ms} are closed.
 *
 * <p>Threading: its event loop, once started.
 */
public abstract class FrameListener extends ListenerVerticle {
  private static final Logger LOG = LoggerFactory.getLogger(FrameListener.class);

  private final Listener listener;
  private final ListenerServices services;
  private final NetServerOptions options;
  private final IncomingRequests incomingRequests;
  private final Metrics.Counter refused;
  private final UnreadRequests unread;
  private final AtomicInteger open = new AtomicInteger();
  private Metrics.@Nullable Registration openGauge;
  private @Nullable NetServer server;
  private @Nullable Ticks ticks;

  /**
   * Creates a listener. Reads the TLS files, so do not call it on an event loop.
   *
   * @param socket the settings of its address and TLS
   * @throws StreamException INVALID_CONFIG or POLICY_VIOLATION if the settings do not allow to
   *     listen
   */
  protected FrameListener(Listener listener, ListenerServices services, SettingValues socket) {
    this.listener = listener;
    this.services = services;
    this.unread = new UnreadRequests(services);
    this.options = configured(listener, socket, services, new NetServerOptions());
    this.incomingRequests =
        new IncomingRequests(services.memory().incoming(), services.settings(), services.time());
    this.refused =
        services
            .metrics()
            .counter(
                "connections.refused",
                "Connections rejected because of a limit.",
                "listener",
                listener.title());
  }

  /** Creates what the connections share; called on the event loop before the first of them. */
  protected abstract void open();

  /**
   * Creates the handler of a new connection.
   *
   * @param peer the client's address, numeric
   */
  protected abstract FrameHandler accept(FrameSocket socket, NetSocket connection, String peer);

  /** Called every {@link #tickMs}. */
  protected abstract void tick();

  protected abstract int tickMs();

  /** Closes each connection as soon as its pending requests are answered. */
  protected abstract void endConnections();

  /** Releases what {@link #open} created; called when every connection is closed. */
  protected abstract void release();

  @Override
  public final Future<?> start() {
    open();
    openGauge =
        services
            .metrics()
            .gauge(
                "connections.open", "Open connections.", open::get, "listener", listener.title());
    ticks =
        Ticks.every(
            vertx,
            tickMs(),
            () -> {
              // First, so that a connection whose pause ends now is not charged for that time.
              incomingRequests.tick();
              tick();
            });
    NetServer bound = vertx.createNetServer(options);
    server = bound;
    listensOn(bound::actualPort, bound::updateSSLOptions);
    return bound
        .connectHandler(this::connect)
        .exceptionHandler(new FailedHandshakes(listener, services.time())::onFailed)
        .listen(address(listener, services.settings()));
  }

  private void connect(NetSocket connection) {
    String peer = connection.remoteAddress().hostAddress();
    int closedInMs = services.quotas().connect(peer);
    if (closedInMs > 0) {
      closeLater(connection, peer, closedInMs);
      return;
    }
    ChannelHandlerContext channel = ((NetSocketInternal) connection).channelHandlerContext();
    TcpKeepAlive.configure(channel.channel());
    AcceptPace.applyTo(channel.channel());
    FrameSocket socket =
        new FrameSocket(
            channel,
            connection.isSsl(),
            services.memory().outgoing(),
            services.settings().get(ListenerSettings.CONNECTION_OUTSTANDING_BYTES));
    FrameHandler handler = accept(socket, connection, peer);
    socket.onHeldUp(handler::setHeldUp);
    FrameDecoder decoder =
        new FrameDecoder(
            socket, services.memory().incoming(), handler::maxFrameBytes, handler::onMalformed);
    decoder.onForeign(protocol -> refuseForeign(handler, peer, protocol));
    socket.decodedBy(decoder);
    if (!connection.isSsl()) {
      channel.channel().config().setRecvByteBufAllocator(decoder.newAllocator());
    }
    channel.pipeline().addBefore(channel.name(), "frames", decoder);
    channel
        .pipeline()
        .addBefore(
            channel.name(),
            "handler-of-frames",
            new FrameInboundHandler((ContextInternal) context, handler));
    connection.exceptionHandler(cause -> LOG.debug("the connection of {} failed", peer, cause));
    // Without a handler the socket would be closed at once when the server stops.
    connection.shutdownHandler(stopping -> {});
    open.incrementAndGet();
    incomingRequests.add(decoder);
    ConnectionLimits.Slot slot = slot(handler, peer);
    if (slot != null) {
      socket.onKnown(slot::setKnown);
    }
    Runnable end =
        () -> {
          open.decrementAndGet();
          incomingRequests.remove(decoder);
          handler.onClosed();
          if (slot != null) {
            if (!slot.isKnown()) {
              slot.refusal().ifPresent(why -> onRefused(peer, String.valueOf(why.getMessage())));
            }
            slot.close();
          }
        };
    Runnable drain = () -> drain(decoder, handler, peer, end);
    decoder.onInactive(() -> ((ContextInternal) context).dispatch(drain));
  }

  /** Ends a closed connection once its handler has had all frames. */
  private void drain(FrameDecoder decoder, FrameHandler handler, String peer, Runnable end) {
    handler.onDisconnected();
    long sizeBytes = decoder.unreadBytes();
    if (sizeBytes > 0
        && unread.keep(
            decoder.received(), sizeBytes, decoder::giveUp, why -> onRefused(peer, why))) {
      ContextInternal own = (ContextInternal) context;
      decoder.drain(
          frame -> own.dispatch(frame, handler::onFrame),
          () -> {
            unread.release(decoder.received());
            own.dispatch(end);
          });
      return;
    }
    decoder.giveUp();
    end.run();
  }

  /**
   * Refuses a connection of an address that opens too many per second. Its client would come back
   * at once if it were not closed late (KIP-612).
   */
  private void closeLater(NetSocket connection, String peer, int delayMs) {
    onRefused(peer, "its address opens too many connections per second (connection_creation_rate)");
    connection.pause();
    try {
      ConnectionLimits.Slot slot = services.limits().open(peer);
      connection.closeHandler(closed -> slot.close());
      vertx.setTimer(delayMs, late -> connection.close());
    } catch (StreamException e) {
      connection.close();
    }
  }

  /**
   * Registers a connection with the limits; null if there are too many, which the handler was told.
   */
  private ConnectionLimits.@Nullable Slot slot(FrameHandler handler, String peer) {
    try {
      return handler.register(services.limits(), peer);
    } catch (StreamException e) {
      onRefused(peer, String.valueOf(e.getMessage()));
      handler.onMalformed(e);
      return null;
    }
  }

  private void refuseForeign(FrameHandler handler, String peer, ForeignProtocol protocol) {
    String mistake = protocol.mistake(listener);
    String explanation = protocol.explanation(listener);
    services.logins().journal().refusals().onWrongProtocol(peer, mistake, explanation);
    handler.onMalformed(
        new StreamException(
            ErrorCode.INVALID_REQUEST, "the client " + mistake + "; " + explanation));
  }

  private void onRefused(String peer, String reason) {
    refused.add(1);
    services.logins().journal().refusals().onConnection(peer, reason);
  }

  @Override
  public final Future<?> stop() {
    NetServer bound = server;
    if (bound == null) {
      return Future.succeededFuture();
    }
    endConnections();
    return bound
        .shutdown(
            services.settings().get(ServerSettings.SHUTDOWN_TIMEOUT_MS), TimeUnit.MILLISECONDS)
        .eventually(
            () -> {
              unread.close();
              release();
              if (ticks != null) {
                ticks.cancel();
              }
              if (openGauge != null) {
                openGauge.close();
              }
              return Future.succeededFuture();
            });
  }
}
