package io.millrace.endpoint.tcp;

import io.millrace.endpoint.FrameHandler;
import io.millrace.endpoint.FrameListener;
import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.ReceiveActivity;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Ping;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The TCP listener of the stream protocol on one event loop; all instances on a node share one
 * port.
 *
 * <p>Stopping: no more connections are accepted, clients are told to go, and each connection closes
 * when its requests are answered, or when {@code shutdown.timeout.ms} has passed.
 */
public final class TcpEndpoint extends FrameListener {
  private final Function<RequestMeters, SessionLoop> sessions;
  private final RequestMeters meters;
  private final byte[] pingMessage;
  private final ClientLogins logins;
  private @Nullable SessionLoop loop;

  /**
   * Creates the endpoint. Reads the TLS files, so do not call it on an event loop.
   *
   * @param sessions called once, on the event loop
   * @throws io.millrace.model.StreamException INVALID_CONFIG or POLICY_VIOLATION if the settings do
   *     not allow to listen
   */
  public TcpEndpoint(ListenerServices services, Function<RequestMeters, SessionLoop> sessions) {
    super(Listener.TCP, services, services.settings());
    this.sessions = sessions;
    this.logins = services.logins();
    this.meters = new RequestMeters(services.metrics(), Listener.TCP);
    ByteBuf ping = Unpooled.buffer();
    new MessageCodec(DecodeLimits.DEFAULT).encode(WireFormat.AVRO, new Ping(0L), ping);
    this.pingMessage = ByteBufUtil.getBytes(ping);
  }

  @Override
  protected void open() {
    loop = sessions.apply(meters);
  }

  private SessionLoop loop() {
    return Objects.requireNonNull(loop, "the endpoint is not started");
  }

  @Override
  protected FrameHandler accept(FrameSocket socket, NetSocket connection, String peer) {
    StreamSession session =
        loop()
            .open(
                new TcpTransport(socket, pingMessage),
                WireFormat.AVRO,
                loop().access().of(logins.connected(connection.sslSession()), peer, Needs.NOTHING),
                peer);
    ((NetSocketInternal) connection)
        .channelHandlerContext()
        .pipeline()
        .addFirst("signs-of-life", new ReceiveActivity(session));
    return session;
  }

  @Override
  protected void tick() {
    loop().tick();
  }

  @Override
  protected int tickMs() {
    return SessionLoop.TICK_MS;
  }

  @Override
  protected void endConnections() {
    loop().goaway("the server stops");
  }

  @Override
  protected void release() {
    loop().close();
  }
}
