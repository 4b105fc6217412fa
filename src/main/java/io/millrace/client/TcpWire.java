package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.net.CloseDeadline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.avro.specific.SpecificRecord;

/**
 * A {@link Wire} over TCP, with frames of {@code int32 length | Avro single-object encoding}.
 * Frames are written into pooled buffers and handed to Netty's channel directly, so that several
 * batches of one pass leave with one system call.
 *
 * <p>Threading: the event loop.
 */
final class TcpWire extends ChannelDuplexHandler implements Wire {
  /**
   * Unsent bytes: the channel stops being writable above the high mark, until they are below the
   * low one.
   */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  private static final int MIN_READ_BYTES = 2 * 1024;

  /** Several messages of records, where Netty's default would need a system call for each. */
  private static final int MAX_READ_BYTES = 256 * 1024;

  private final MessageFrames frames = new MessageFrames();
  private final ChannelHandlerContext vertxHandler;
  private final ContextInternal context;
  private final NetSocket socket;
  private final Events events;
  private final int closeTimeoutMs;
  private boolean hasAnswered;

  private TcpWire(
      NetSocketInternal socket, ContextInternal context, Events events, int closeTimeoutMs) {
    this.closeTimeoutMs = closeTimeoutMs;
    this.socket = socket;
    this.vertxHandler = socket.channelHandlerContext();
    this.context = context;
    this.events = events;
  }

  @Override
  public void send(SpecificRecord message) {
    ByteBuf frame = vertxHandler.alloc().buffer();
    frame.writeInt(0);
    frames.encode(message, frame);
    frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    write(frame);
    flush();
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
    int bound = Integer.BYTES + MessageFrames.produceSizeBound(topic, batch);
    ByteBuf frame = vertxHandler.alloc().buffer(bound);
    frame.writeInt(0);
    frames.encodeProduce(
        requestId, topic, partition, partitionCount, acks, timeoutMs, batch, frame);
    frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    write(frame);
  }

  private void write(ByteBuf frame) {
    // A frame that cannot be written was released by the channel, whose closing is told by itself.
    var _ = vertxHandler.write(frame, vertxHandler.voidPromise());
  }

  @Override
  public void flush() {
    vertxHandler.flush();
  }

  @Override
  public boolean isWritable() {
    return vertxHandler.channel().isWritable();
  }

  @Override
  public void close() {
    closeWithin(closeTimeoutMs);
  }

  @Override
  public void abort() {
    closeWithin(0);
  }

  private String closeReason() {
    return hasAnswered
        ? "the broker closed the connection"
        : "the broker closed the connection without an answer"
            + (socket.isSsl() ? "" : TlsFailures.IF_ENCRYPTED)
            + "; if that is its Kafka port, use its TCP port (tcp.port, 7070 unless it was set)";
  }

  private void closeWithin(int timeoutMs) {
    socket.close();
    CloseDeadline.set(vertxHandler.channel(), timeoutMs);
  }

  /** Takes the frames out of the channel's pipeline before Vert.x sees them. */
  @Override
  public void channelRead(ChannelHandlerContext channel, Object message) {
    ByteBuf frame = (ByteBuf) message;
    hasAnswered = true;
    ByteBuffer copy;
    try {
      copy = ByteBuffer.wrap(ByteBufUtil.getBytes(frame));
    } finally {
      frame.release();
    }
    context.dispatch(copy, bytes -> frames.receive(bytes, this, events));
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext channel) {
    if (isWritable()) {
      context.dispatch(events, Events::onWritable);
    }
    channel.fireChannelWritabilityChanged();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
    context.dispatch(cause, failure -> events.onClosed(TlsFailures.reason(failure)));
    abort();
  }

  /** Opens TCP connections to brokers. */
  static final class TcpOpener implements Wire.Opener {
    private static final String HTTPS = "HTTPS";

    /** The letters HTTP, read as the length of a frame. */
    private static final long HTTP = 0x48545450;

    private final NetClient client;
    private final HostAddresses hosts;
    private final int maxFrameBytes;
    private final int closeTimeoutMs;

    TcpOpener(Vertx vertx, SettingValues settings) {
      NetClientOptions options = new NetClientOptions();
      TransportOptions.apply(vertx, settings, options);
      boolean verify = settings.get(ClientSettings.TLS_VERIFY_HOSTNAME);
      options.setHostnameVerificationAlgorithm(verify ? HTTPS : "");
      this.client = vertx.createNetClient(options);
      this.hosts = new HostAddresses(vertx);
      this.closeTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
      this.maxFrameBytes = settings.get(ClientSettings.FRAME_MAX_BYTES);
    }

    @Override
    public void open(BrokerAddress address, Events events) {
      hosts
          .<NetSocket>connect(address, client::connect)
          .onComplete(
              connected -> {
                if (connected.succeeded()) {
                  adopt(connected.result(), events);
                } else {
                  events.onClosed(TlsFailures.reason(connected.cause()));
                }
              });
    }

    private void adopt(NetSocket socket, Events events) {
      NetSocketInternal internal = (NetSocketInternal) socket;
      TcpWire wire = new TcpWire(internal, ContextInternal.current(), events, closeTimeoutMs);
      ChannelHandlerContext handler = internal.channelHandlerContext();
      handler.channel().config().setWriteBufferWaterMark(WATER_MARK);
      handler
          .channel()
          .config()
          .setRecvByteBufAllocator(
              new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES));
      LengthFieldBasedFrameDecoder decoder = frameDecoder();
      // Each frame is copied once it is whole, so its pieces need not be joined before.
      decoder.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
      handler
          .pipeline()
          .addBefore(handler.name(), "millrace-frames", decoder)
          .addBefore(handler.name(), "millrace-messages", wire);
      socket.closeHandler(ignored -> events.onClosed(wire.closeReason()));
      events.onOpen(wire);
    }

    private LengthFieldBasedFrameDecoder frameDecoder() {
      return new LengthFieldBasedFrameDecoder(maxFrameBytes, 0, Integer.BYTES, 0, Integer.BYTES) {
        @Override
        protected long getUnadjustedFrameLength(
            ByteBuf buffer, int offset, int length, ByteOrder order) {
          long frame = super.getUnadjustedFrameLength(buffer, offset, length, order);
          if (frame == HTTP) {
            throw new CorruptedFrameException(
                "an HTTP server answers there; the broker's TCP address is meant (tcp.port, 7070"
                    + " unless it was set)");
          }
          return frame;
        }
      };
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
