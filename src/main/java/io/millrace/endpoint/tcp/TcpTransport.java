package io.millrace.endpoint.tcp;

import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.SharedBody;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;

/**
 * A transport that sends a session's messages as frames over TCP.
 *
 * <p>Threading: its socket's event loop.
 */
final class TcpTransport implements SessionTransport {
  /** Up to this size, a copy of a shared body costs less than a write of its own. */
  private static final int COPIED_BODY_BYTES = 1_024;

  private final FrameSocket socket;
  private final byte[] pingMessage;

  /**
   * @param pingMessage an encoded ping, without its length
   */
  TcpTransport(FrameSocket socket, byte[] pingMessage) {
    this.socket = socket;
    this.pingMessage = pingMessage;
  }

  @Override
  public ByteBuf newFrame(int sizeHintBytes) {
    return socket.newFrame(sizeHintBytes);
  }

  @Override
  public ByteBuf newHead(int sizeHintBytes, SharedBody body) {
    return newFrame(sizeHintBytes + (isCopied(body) ? body.sizeBytes() : 0));
  }

  private static boolean isCopied(SharedBody body) {
    return body.sizeBytes() <= COPIED_BODY_BYTES;
  }

  @Override
  public void write(ByteBuf head, SharedBody body) {
    if (isCopied(body)) {
      socket.write(body.copyTo(head));
    } else {
      write(head, body.plain());
    }
  }

  @Override
  public void write(ByteBuf frame) {
    socket.write(frame);
  }

  @Override
  public void write(ByteBuf head, ByteBuf body) {
    socket.begin(head, body.readableBytes());
    socket.append(body);
  }

  @Override
  public void write(ByteBuf head, RecordSlice slice, int position, int sizeBytes) {
    socket.begin(head, sizeBytes);
    socket.append(slice, position, sizeBytes);
  }

  @Override
  public boolean isWritable() {
    return socket.isWritable();
  }

  @Override
  public int messageBytes() {
    return socket.messageBytes();
  }

  @Override
  public boolean isOverfull() {
    return socket.isOverfull();
  }

  @Override
  public void setReading(boolean reading) {
    socket.setReading(reading);
  }

  @Override
  public long maxInFlightBytes() {
    return socket.maxInFlightBytes();
  }

  @Override
  public void setKnown() {
    socket.setKnown();
  }

  @Override
  public boolean isTls() {
    return socket.isTls();
  }

  @Override
  public long unsentBytes() {
    return socket.unsentBytes();
  }

  @Override
  public void ping() {
    socket.write(newFrame(pingMessage.length).writeBytes(pingMessage));
  }

  @Override
  public void close(CloseCode code, String reason) {
    socket.close();
  }
}
