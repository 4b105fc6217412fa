package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientLogins;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;

/**
 * The connection that carries a session's messages to its client. Messages arrive in the order in
 * which they were written, or the connection ends; there is no acknowledgement per message. Writing
 * to a closed transport only releases what was passed in.
 *
 * <p>Threading: called on the session's event loop only.
 */
public interface SessionTransport {
  /**
   * An empty buffer to encode one message into. The transport may have reserved room for its
   * framing in front: only append. Pass it to exactly one {@code write}, or release it.
   */
  ByteBuf newFrame(int sizeHintBytes);

  /** The same for the bytes before a shared body. */
  default ByteBuf newHead(int sizeHintBytes, SharedBody body) {
    return newFrame(sizeHintBytes);
  }

  /** Sends one whole message; takes ownership of the frame. */
  void write(ByteBuf frame);

  /**
   * Sends one message whose second part is shared with other clients; takes ownership of both
   * references. The body must not be changed.
   */
  default void write(ByteBuf head, ByteBuf body) {
    head.writeBytes(body, body.readerIndex(), body.readableBytes());
    body.release();
    write(head);
  }

  /** As above; the body stays the caller's. */
  default void write(ByteBuf head, SharedBody body) {
    write(head, body.plain());
  }

  /**
   * Sends one message that ends with {@code sizeBytes} of a slice, starting at {@code position};
   * takes ownership of the head and one reference of the slice. Slices are stored batches, which a
   * transport for JSON does not get.
   */
  default void write(ByteBuf head, RecordSlice slice, int position, int sizeBytes) {
    head.release();
    slice.release();
    throw new IllegalStateException("stored batches were written to a transport for JSON");
  }

  /** Notes that the session's resume token is now the one after the last message. */
  default void endMessage() {}

  /**
   * Whether the socket keeps up: false while more than {@code connection.outstanding.bytes} wait to
   * be sent, including bytes of slices. When it becomes true the transport calls {@link
   * StreamSession#onWritable}.
   */
  boolean isWritable();

  /** The flow control that applies besides the client's credit. */
  default Pace pace() {
    return Pace.UNLIMITED;
  }

  /** The largest message of records that may be written now, in bytes. */
  default int messageBytes() {
    return Integer.MAX_VALUE;
  }

  /**
   * Whether the client has left so many answers unread, about twice {@code
   * connection.outstanding.bytes}, that no more of its requests may be read until {@link
   * StreamSession#onWritable} is called.
   */
  default boolean isOverfull() {
    return false;
  }

  /**
   * Pauses or resumes reading from the socket; bytes received already wait until reading resumes.
   */
  default void setReading(boolean reading) {}

  /** The bytes of requests in flight from which the node is too short of memory to read more. */
  default long maxInFlightBytes() {
    return Long.MAX_VALUE;
  }

  /** Sends a ping; the answer is reported by {@link StreamSession#onSignOfLife}. */
  void ping();

  /**
   * Sets whether the kernel is to find a lost client within seconds, as it does at first. Only the
   * transports of pages slow down.
   */
  default void setProbedOften(boolean isOften) {}

  /** The bytes that were written, and that the socket has not taken yet. */
  default long unsentBytes() {
    return 0;
  }

  /** The client has logged in, or need not. */
  default void setKnown() {}

  /** An estimate of the heap that it takes beyond that of any connection. */
  default int heapBytes() {
    return 0;
  }

  /** Whether the connection uses TLS. */
  default boolean isTls() {
    return false;
  }

  /** Whether the client at this address may send passwords and tokens. */
  default boolean isConfidential(String peer) {
    return ClientLogins.isConfidential(isTls(), peer);
  }

  /** Whether it carries many requests, not just one and its answer. */
  default boolean isLasting() {
    return true;
  }

  /** Sends everything written before, then closes. */
  void close(CloseCode code, String reason);
}
