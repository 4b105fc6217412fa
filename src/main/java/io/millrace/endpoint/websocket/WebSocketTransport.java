package io.millrace.endpoint.websocket;

import io.millrace.endpoint.AnswerTurns;
import io.millrace.endpoint.OutboundLimit;
import io.millrace.endpoint.TcpKeepAlive;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.Pace;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.SharedBody;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.net.CloseDeadline;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport that sends a session's messages over one WebSocket. It writes frames to the channel
 * directly, below the codec: headers go into space that {@link #newFrame} reserved, and bytes that
 * a thousand sockets share are written to each as a view, never copied.
 *
 * <p>Threading: its socket's event loop.
 */
final class WebSocketTransport implements SessionTransport {
  private static final Logger LOG = LoggerFactory.getLogger(WebSocketTransport.class);

  /**
   * The distance between the pings within the messages. A slow reader can need longer than the idle
   * timeout to reach a ping behind its whole backlog, and answers these on its way.
   */
  private static final int PING_EVERY_BYTES = 256 << 10;

  /** A shared body up to this size is cheaper to copy than to write as a separate buffer. */
  private static final int MAX_COPIED_BYTES = 768;

  /** RFC 6455: a close frame's payload has 125 bytes, two of them are the code. */
  private static final int MAX_REASON_BYTES = 123;

  /** The time for a silent client to read the close frame, and the messages before it. */
  private static final long DEAD_CLOSE_MS = 2_000;

  /** The same for any other client, which may only be slow. */
  private static final long SLOW_CLOSE_MS = 30_000;

  private final ClosingHandshake closing;
  private final ChannelHandlerContext channel;
  private final OutboundLimit outbound;
  private final FlushQueue flushes;
  private final TrafficMeters meters;
  private final @Nullable MessageDeflater deflater;
  private final int opcode;
  private final boolean isConfidential;
  private @Nullable StreamSession session;
  private @Nullable PongWindow window;
  private long unpingedBytes;
  final AnswerTurns turns;
  private boolean flushQueued;
  private boolean wantsRequests = true;
  private boolean reading = true;
  private boolean heldUp;
  private Runnable whenReadable = () -> {};
  private boolean closed;

  /**
   * @param channel the place in the pipeline right below the frame codec
   * @param deflater null unless compression was negotiated
   */
  WebSocketTransport(
      ClosingHandshake closing,
      boolean isConfidential,
      ChannelHandlerContext channel,
      OutboundLimit outbound,
      WireFormat format,
      FlushQueue flushes,
      TrafficMeters meters,
      @Nullable MessageDeflater deflater) {
    this.closing = closing;
    this.isConfidential = isConfidential;
    this.channel = channel;
    this.turns = new AnswerTurns(channel.executor(), this::updateReading);
    this.outbound = outbound;
    this.flushes = flushes;
    this.meters = meters;
    this.deflater = deflater;
    this.opcode = format == WireFormat.AVRO ? FrameHeader.BINARY : FrameHeader.TEXT;
  }

  void begin(StreamSession carried) {
    session = carried;
  }

  /** Paces the records by the client's pongs; call it before the first message. */
  void followPongs(StreamSession carried) {
    SessionLoop loop = carried.loop();
    long startNanos = loop.nowNanos();
    window =
        new PongWindow(
            () -> TimeUnit.NANOSECONDS.toMillis(loop.nowNanos() - startNanos), this::writePing);
    window.ping();
    loop.after(PongWindow.FIRST_PONG_MS, this::onWritabilityChanged);
  }

  void onPong(ByteBuf payload) {
    if (window != null && window.onPong(payload.nioBuffer())) {
      onWritabilityChanged();
    }
  }

  @Override
  public Pace pace() {
    return window == null ? Pace.UNLIMITED : window;
  }

  @Override
  public ByteBuf newFrame(int sizeHintBytes) {
    int room = FrameHeader.MAX_BYTES;
    return channel.alloc().buffer(room + sizeHintBytes).setIndex(room, room);
  }

  @Override
  public ByteBuf newHead(int sizeHintBytes, SharedBody body) {
    return newFrame(sizeHintBytes + (body.sizeBytes() <= MAX_COPIED_BYTES ? body.sizeBytes() : 0));
  }

  @Override
  public void write(ByteBuf frame) {
    int sizeBytes = frame.readableBytes();
    if (deflater == null || sizeBytes < MessageDeflater.MIN_BYTES) {
      writeFrame(opcode, frame);
    } else {
      ByteBuf compressed = deflater.deflate(frame, newFrame(sizeBytes / 4));
      if (compressed.readableBytes() < sizeBytes) {
        frame.release();
        writeFrame(opcode | FrameHeader.COMPRESSED, compressed);
      } else {
        compressed.release();
        writeFrame(opcode, frame);
      }
    }
    onMessageSent(sizeBytes);
  }

  @Override
  public void write(ByteBuf head, ByteBuf body) {
    SharedBody own = new SharedBody(body);
    try {
      write(head, own);
    } finally {
      own.release();
    }
  }

  @Override
  public void write(ByteBuf head, SharedBody body) {
    long sizeBytes = (long) head.readableBytes() + body.sizeBytes();
    ByteBuf compressed =
        head.readableBytes() > MessageDeflater.MAX_STORED_BYTES ? null : compressed(body);
    if (compressed == null) {
      writeFrame(opcode, head, body.plain());
    } else {
      ByteBuf stored = MessageDeflater.writeStored(head, newFrame(2 * head.readableBytes()));
      head.release();
      writeFrame(opcode | FrameHeader.COMPRESSED, stored, compressed);
    }
    onMessageSent(sizeBytes);
  }

  /** The compressed body; null if this socket takes none, or if it is not clearly smaller. */
  private @Nullable ByteBuf compressed(SharedBody body) {
    MessageDeflater own = deflater;
    if (own == null || body.sizeBytes() < MessageDeflater.MIN_BYTES) {
      return null;
    }
    ByteBuf compressed =
        body.compressed(plain -> own.deflate(plain, channel.alloc().buffer(body.sizeBytes() / 4)));
    if (compressed.readableBytes() < body.sizeBytes() / 16 * 15) {
      return compressed;
    }
    compressed.release();
    return null;
  }

  boolean isCompressed() {
    return deflater != null;
  }

  private void onMessageSent(long sizeBytes) {
    unpingedBytes += sizeBytes;
    if (window != null) {
      window.onSent(sizeBytes);
    }
    if (unpingedBytes >= PING_EVERY_BYTES) {
      ping();
    }
  }

  /** The server's pings do not count as traffic. */
  private void writePing(ByteBuffer payload) {
    unpingedBytes = 0;
    ByteBuf frame = newFrame(payload.remaining()).writeBytes(payload);
    FrameHeader.prepend(frame, FrameHeader.PING, frame.readableBytes());
    writeUncounted(frame);
  }

  private void writeFrame(int kind, ByteBuf frame) {
    FrameHeader.prepend(frame, kind, frame.readableBytes());
    writeOut(frame);
  }

  private void writeFrame(int kind, ByteBuf head, ByteBuf body) {
    int bodyBytes = body.readableBytes();
    if (bodyBytes <= MAX_COPIED_BYTES) {
      head.writeBytes(body, body.readerIndex(), bodyBytes);
      body.release();
      writeFrame(kind, head);
      return;
    }
    FrameHeader.prepend(head, kind, (long) head.readableBytes() + bodyBytes);
    writeOut(head);
    writeOut(body);
  }

  @Override
  public void write(ByteBuf head, RecordSlice slice, int position, int sizeBytes) {
    ByteBuf bytes = channel.alloc().directBuffer(sizeBytes);
    try {
      slice.readFully(bytes.internalNioBuffer(0, sizeBytes), position);
      bytes.writerIndex(sizeBytes);
    } catch (IOException e) {
      LOG.error("cannot read records from the log; closing the WebSocket", e);
      head.release();
      bytes.release();
      close(CloseCode.INTERNAL_ERROR, CloseCode.INTERNAL_ERROR.advice());
      return;
    } finally {
      slice.release();
    }
    write(head, bytes);
  }

  private void writeOut(ByteBuf bytes) {
    turns.onWritten();
    meters.sent(closed ? 0 : bytes.readableBytes());
    writeUncounted(bytes);
  }

  private void writeUncounted(ByteBuf bytes) {
    if (closed) {
      bytes.release();
      return;
    }
    // The channel reports a lost connection, not each write.
    var _ = channel.write(bytes);
    if (!flushQueued) {
      flushQueued = true;
      flushes.add(this);
    }
  }

  /** Flushes what was written in this pass of the event loop. */
  void flush() {
    flushQueued = false;
    turns.onFlushed();
    channel.flush();
  }

  ChannelHandlerContext channel() {
    return channel;
  }

  @Override
  public boolean isWritable() {
    return outbound.isWritable();
  }

  @Override
  public int messageBytes() {
    return outbound.messageBytes();
  }

  @Override
  public boolean isOverfull() {
    return outbound.isExceeded();
  }

  void onWritabilityChanged() {
    if (session != null && !closed && isWritable()) {
      session.onWritable();
    }
  }

  @Override
  public void setReading(boolean wanted) {
    wantsRequests = wanted;
    updateReading();
  }

  private void updateReading() {
    boolean wasReading = reading;
    reading = wantsRequests && !turns.isWaiting();
    if (channel.channel().isActive()) {
      channel.channel().config().setAutoRead(reading && !heldUp);
    }
    if (reading && !wasReading) {
      channel.executor().execute(whenReadable);
    }
  }

  /** Sets whether reading has stopped because the node has no memory for the next message. */
  void setHeldUp(boolean held) {
    heldUp = held;
    updateReading();
    if (session != null) {
      session.setHeldUp(held);
    }
  }

  /** Whether received messages may be handled now. */
  boolean isReading() {
    return reading;
  }

  /** Sets the action to run when reading resumes. */
  void onReadable(Runnable action) {
    whenReadable = action;
  }

  /**
   * Answers a ping with its payload. Vert.x would queue its pongs while the socket is full, without
   * a limit.
   */
  void pong(ByteBuf payload) {
    writeFrame(FrameHeader.PONG, newFrame(payload.readableBytes()).writeBytes(payload));
  }

  @Override
  public boolean isConfidential(String peer) {
    return isConfidential;
  }

  @Override
  public void setProbedOften(boolean isOften) {
    TcpKeepAlive.setProbedOften(channel.channel(), isOften);
  }

  @Override
  public long unsentBytes() {
    return outbound.unsentBytes();
  }

  @Override
  public void ping() {
    if (window == null) {
      writePing(ByteBuffer.allocate(0));
    } else {
      window.ping();
    }
  }

  @Override
  public void close(CloseCode code, String reason) {
    if (closed) {
      return;
    }
    closed = true;
    // The closing handshake must be read even if the client does not read its messages.
    setReading(true);
    channel.flush();
    closing.begin(code.code(), fitting(reason));
    boolean isDead = code == CloseCode.SILENT_PEER || code == CloseCode.IDLE_TIMEOUT;
    CloseDeadline.set(channel.channel(), isDead ? DEAD_CLOSE_MS : SLOW_CLOSE_MS);
  }

  /** The connection was closed. */
  void onGone() {
    closed = true;
    if (session != null) {
      session.onDisconnected();
    }
  }

  /** As much of the text as fits into a close frame, cut between characters. */
  private static String fitting(String text) {
    String cut = text;
    while (cut.getBytes(StandardCharsets.UTF_8).length > MAX_REASON_BYTES) {
      cut = cut.substring(0, cut.offsetByCodePoints(cut.length(), -1));
    }
    return cut;
  }
}
