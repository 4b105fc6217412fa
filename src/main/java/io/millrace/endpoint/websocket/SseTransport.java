package io.millrace.endpoint.websocket;

import io.millrace.endpoint.OutboundLimit;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.TcpKeepAlive;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.StreamSession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.ByteProcessor;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A transport that sends a session's messages, in JSON, as server-sent events (the WHATWG's HTML
 * standard, section 9.2):
 *
 * <pre>
 *   id: resume token      where a reconnecting client continues: after this event
 *   data: {"type":"records", ...}
 * </pre>
 *
 * <p>The position after a message is known only once the session has continued, so each event is
 * kept until the next one or the end of the pass of the event loop, and all of a pass are one
 * write.
 *
 * <p>Threading: its response's event loop.
 */
final class SseTransport implements SessionTransport {
  /** How long a client waits before it connects again. */
  private static final int RETRY_MS = 1_000;

  /** The search for a byte with which one of Unicode's line separators begins in UTF-8. */
  private static final ByteProcessor BEFORE_SEPARATOR =
      next -> next != (byte) 0xc2 && next != (byte) 0xe2;

  private final HttpServerResponse response;
  private final Channel channel;
  private final Context context;
  private final int heapBytes;
  private final TrafficMeters meters;
  private final OutboundLimit outbound;
  private @Nullable StreamSession session;
  private @Nullable ByteBuf event;
  private ByteBuf pass;
  private boolean flushScheduled;
  private boolean heldBack;
  private boolean closed;

  SseTransport(
      HttpServerResponse response,
      Channel channel,
      Context context,
      TrafficMeters meters,
      OutboundLimit outbound,
      int heapBytes) {
    this.heapBytes = heapBytes;
    this.response = response;
    this.channel = channel;
    this.context = context;
    this.meters = meters;
    this.outbound = outbound;
    this.pass = Unpooled.buffer();
    ByteBufUtil.writeAscii(pass, "retry: " + RETRY_MS + "\n\n");
  }

  void begin(StreamSession carried) {
    session = carried;
    response.closeHandler(gone -> onGone());
    scheduleFlush();
  }

  @Override
  public void setProbedOften(boolean isOften) {
    TcpKeepAlive.setProbedOften(channel, isOften);
  }

  @Override
  public int heapBytes() {
    return heapBytes;
  }

  @Override
  public ByteBuf newFrame(int sizeHintBytes) {
    return Unpooled.buffer(sizeHintBytes);
  }

  @Override
  public void write(ByteBuf frame) {
    if (closed) {
      frame.release();
      return;
    }
    endEvent();
    event = frame;
    scheduleFlush();
  }

  @Override
  public void endMessage() {
    endEvent();
  }

  private void endEvent() {
    ByteBuf ended = event;
    if (ended == null) {
      return;
    }
    event = null;
    String token = session == null ? null : session.resumeToken();
    if (token != null) {
      ByteBufUtil.writeAscii(pass, "id: ");
      ByteBufUtil.writeAscii(pass, token);
      pass.writeByte('\n');
    }
    ByteBufUtil.writeAscii(pass, "data: ");
    writeAsOneLine(ended);
    ByteBufUtil.writeAscii(pass, "\n\n");
    ended.release();
  }

  /**
   * Copies JSON, and escapes U+0085, U+2028 and U+2029. They can only occur within strings, and
   * Python ends a line at each of them.
   */
  private void writeAsOneLine(ByteBuf json) {
    for (int at = json.forEachByte(BEFORE_SEPARATOR);
        at >= 0;
        at = json.forEachByte(BEFORE_SEPARATOR)) {
      pass.writeBytes(json, at - json.readerIndex());
      int left = json.readableBytes();
      if (left >= 2 && json.getUnsignedShort(at) == 0xc285) {
        json.skipBytes(2);
        ByteBufUtil.writeAscii(pass, "\\u0085");
      } else if (left >= 3 && (json.getUnsignedMedium(at) | 1) == 0xe280a9) {
        ByteBufUtil.writeAscii(pass, json.readUnsignedMedium() == 0xe280a8 ? "\\u2028" : "\\u2029");
      } else {
        pass.writeByte(json.readByte());
      }
    }
    pass.writeBytes(json);
  }

  private void scheduleFlush() {
    if (!flushScheduled) {
      flushScheduled = true;
      context.runOnContext(run -> flush());
    }
  }

  private void flush() {
    flushScheduled = false;
    endEvent();
    if (closed || !pass.isReadable()) {
      return;
    }
    ByteBuf written = pass;
    pass = Unpooled.buffer();
    meters.sent(written.readableBytes());
    response.write(BufferInternal.buffer(written));
    if (heldBack) {
      heldBack = false;
      goOnWhenWritable();
    }
  }

  @Override
  public boolean isWritable() {
    if (closed) {
      return false;
    }
    if (pass.readableBytes() >= outbound.messageBytes()) {
      heldBack = true;
      return false;
    }
    if (!outbound.isWritable()) {
      goOnWhenWritable();
      return false;
    }
    return true;
  }

  private void goOnWhenWritable() {
    outbound.whenWritable(() -> context.runOnContext(run -> onWritable()));
  }

  private void onWritable() {
    if (session != null && !closed) {
      session.onWritable();
    }
  }

  /**
   * Sends a comment, which clients ignore; that the socket accepted it is the only sign that the
   * client is alive.
   */
  @Override
  public void ping() {
    if (closed) {
      return;
    }
    response
        .write(": ping\n\n")
        .onSuccess(
            taken -> {
              if (session != null) {
                session.onSignOfLife();
              }
            });
  }

  @Override
  public void close(CloseCode code, String reason) {
    if (closed) {
      return;
    }
    if (code == CloseCode.LIMIT_EXCEEDED) {
      // The last value counts, until the next response sets its own.
      long delayMs = TimeUnit.SECONDS.toMillis(SocketMemory.RETRY_SECONDS);
      ByteBufUtil.writeAscii(pass, "retry: " + delayMs + "\n\n");
    }
    flush();
    closed = true;
    response.end();
  }

  private void onGone() {
    closed = true;
    if (event != null) {
      event.release();
      event = null;
    }
    if (session != null) {
      session.onClosed();
    }
  }
}
