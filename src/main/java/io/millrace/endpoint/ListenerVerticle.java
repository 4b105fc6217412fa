package io.millrace.endpoint;

import io.millrace.diagnosis.Refusals;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.SocketAddress;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A listener on one event loop; all instances of a listener on a node share one port, even if the
 * setting is 0 (any free port).
 *
 * <p>Threading: made where files may be read, then its event loop.
 */
public abstract class ListenerVerticle extends VerticleBase {
  private @Nullable SocketAddress chosen;
  private @Nullable IntSupplier actualPort;
  private Function<ServerSSLOptions, Future<Boolean>> tlsUpdate = tls -> Future.succeededFuture();

  /**
   * Applies the settings that every listener has: buffers, keep-alive, TLS. Reads the TLS files, so
   * do not call it on an event loop.
   *
   * @return the options
   * @throws io.millrace.model.StreamException INVALID_CONFIG or POLICY_VIOLATION if the settings do
   *     not allow to listen
   */
  protected static <O extends NetServerOptions> O configured(
      Listener listener, SettingValues settings, ListenerServices services, O options) {
    options
        .setAcceptBacklog(settings.get(ListenerSettings.SOCKET_LISTEN_BACKLOG_SIZE))
        .setTcpNoDelay(true);
    TcpKeepAlive.configure(options);
    int send = settings.get(ListenerSettings.SOCKET_SEND_BUFFER_BYTES);
    int receive = settings.get(ListenerSettings.SOCKET_RECEIVE_BUFFER_BYTES);
    if (send > 0) {
      options.setSendBufferSize(send);
    }
    if (receive > 0) {
      options.setReceiveBufferSize(receive);
    }
    BindPolicy.check(settings, listener.host(), listener.tlsEnable());
    ListenerTls.apply(settings, listener.tlsEnable(), options);
    if (options.isSsl()) {
      Refusals refusals = services.logins().journal().refusals();
      int nodeId = settings.get(ServerSettings.NODE_ID);
      String port = listener.title() + " port" + (nodeId < 0 ? "" : " of node " + nodeId);
      new HandshakeTurns(
              services.limits().memory(),
              (address, reason) -> refusals.onHandshake(address, port, reason))
          .applyTo(options);
    }
    return options;
  }

  /** Chooses one of the addresses that the settings stand for; call it before the deployment. */
  public final void bindTo(SocketAddress address) {
    chosen = address;
  }

  /** The address to listen on: the chosen one, else that of the settings. */
  protected final SocketAddress address(Listener listener, SettingValues settings) {
    return chosen != null
        ? chosen
        : listener.address(settings.get(listener.host()), settings.get(listener.port()), 0);
  }

  /**
   * Called when a listener starts.
   *
   * @param boundPort where to read the port once it is bound
   * @param updateTls changes the certificates
   */
  protected final void listensOn(
      IntSupplier boundPort, Function<ServerSSLOptions, Future<Boolean>> updateTls) {
    this.actualPort = boundPort;
    this.tlsUpdate = updateTls;
  }

  /**
   * Uses these certificates for new connections of all instances that share the port.
   *
   * @return fails if they cannot be used
   */
  Future<Boolean> updateTls(ServerSSLOptions tls) {
    return tlsUpdate.apply(tls);
  }

  /** The port that is bound, also if the setting is 0. */
  public final int port() {
    IntSupplier bound = actualPort;
    if (bound == null) {
      throw new IllegalStateException("the endpoint is not started");
    }
    return bound.getAsInt();
  }
}
