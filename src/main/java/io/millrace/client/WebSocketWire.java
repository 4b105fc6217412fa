package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.net.CloseDeadline;
import io.millrace.protocol.stream.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.http.WebSocketInternal;
import java.nio.ByteBuffer;
import org.apache.avro.specific.SpecificRecord;

/**
 * A {@link Wire} over WebSocket, with one message in each binary message, in the sub-protocol
 * {@code millrace.avro.v1}.
 *
 * <p>Threading: the event loop.
 */
final class WebSocketWire implements Wire {
  private static final String PATH = "/v1/stream";
  private static final int INITIAL_FRAME_BYTES = 256;

  private final MessageFrames frames = new MessageFrames();
  private final WebSocket socket;
  private final Events events;
  private final int closeTimeoutMs;

  private WebSocketWire(WebSocket socket, Events events, int closeTimeoutMs) {
    this.closeTimeoutMs = closeTimeoutMs;
    this.socket = socket;
    this.events = events;
  }

  @Override
  public void send(SpecificRecord message) {
    ByteBuf frame = Unpooled.buffer(INITIAL_FRAME_BYTES);
    frames.encode(message, frame);
    write(frame);
  }

  @Override
  public void writeProduce(
      long requestId,
      String topic,
      int partition,
      int partitionCount,
      int acks,
      int timeoutMs,
      ByteBuffer batch) {
    ByteBuf frame = Unpooled.buffer(MessageFrames.produceSizeBound(topic, batch));
    frames.encodeProduce(
        requestId, topic, partition, partitionCount, acks, timeoutMs, batch, frame);
    write(frame);
  }

  private void write(ByteBuf frame) {
    // What cannot be written is lost with the socket, whose closing is told by itself.
    if (!socket.isClosed()) {
      socket.writeBinaryMessage(BufferInternal.buffer(frame));
    }
  }

  /** Every message is sent when it is written. */
  @Override
  public void flush() {}

  @Override
  public boolean isWritable() {
    return !socket.isClosed() && !socket.writeQueueFull();
  }

  @Override
  public void close() {
    closeWithin(closeTimeoutMs);
  }

  @Override
  public void abort() {
    closeWithin(0);
  }

  private void closeWithin(int timeoutMs) {
    if (!socket.isClosed()) {
      socket.close();
    }
    CloseDeadline.set(((WebSocketInternal) socket).channelHandlerContext().channel(), timeoutMs);
  }

  private void listen() {
    socket.binaryMessageHandler(
        frame -> frames.receive(((BufferInternal) frame).getByteBuf().nioBuffer(), this, events));
    socket.textMessageHandler(
        text -> {
          events.onClosed("the broker sent text, expected binary messages");
          close();
        });
    socket.drainHandler(ignored -> events.onWritable());
    socket.exceptionHandler(failure -> events.onClosed(TlsFailures.reason(failure)));
    socket.closeHandler(ignored -> events.onClosed(closeReason()));
    events.onOpen(this);
  }

  private String closeReason() {
    Short code = socket.closeStatusCode();
    String reason = socket.closeReason();
    return "the broker closed the connection"
        + (code == null ? "" : " with code " + code)
        + (reason == null || reason.isEmpty() ? "" : ": " + reason);
  }

  /** Opens WebSockets. */
  static final class WebSocketOpener implements Wire.Opener {
    private final WebSocketClient client;
    private final boolean tls;
    private final int closeTimeoutMs;

    WebSocketOpener(Vertx vertx, SettingValues settings) {
      int maxFrameBytes = settings.get(ClientSettings.FRAME_MAX_BYTES);
      WebSocketClientOptions options =
          new WebSocketClientOptions()
              .setMaxFrameSize(maxFrameBytes)
              .setMaxMessageSize(maxFrameBytes)
              .setVerifyHost(settings.get(ClientSettings.TLS_VERIFY_HOSTNAME));
      TransportOptions.apply(vertx, settings, options);
      this.closeTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
      this.tls = options.isSsl();
      this.client = vertx.createWebSocketClient(options);
    }

    @Override
    public void open(BrokerAddress address, Events events) {
      client
          .connect(target(address, tls))
          .onComplete(
              connected -> {
                if (connected.succeeded()) {
                  new WebSocketWire(connected.result(), events, closeTimeoutMs).listen();
                } else {
                  events.onClosed(reason(connected.cause()));
                }
              });
    }

    private String reason(Throwable failure) {
      boolean isUnanswered =
          failure instanceof WebSocketHandshakeException || failure instanceof HttpClosedException;
      return TlsFailures.reason(failure)
          + (isUnanswered && !tls ? TlsFailures.IF_ENCRYPTED : "")
          + (isUnanswered
              ? "; if that is the broker's Kafka port or TCP port, use its HTTP port (http.port,"
                  + " 8080 unless it was set)"
              : "");
    }

    /** With a whole URL, because Vert.x makes one without the brackets of IPv6 addresses. */
    static WebSocketConnectOptions target(BrokerAddress address, boolean tls) {
      WebSocketConnectOptions target =
          new WebSocketConnectOptions().addSubProtocol(WireFormat.AVRO.subProtocol());
      target
          .setHost(address.host())
          .setPort(address.port())
          .setURI((tls ? "https://" : "http://") + address + PATH);
      return target;
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
