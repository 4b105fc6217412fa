package io.millrace.endpoint;

import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;

/**
 * The handler of one connection's frames and events.
 *
 * <p>Threading: called on the connection's event loop.
 */
public interface FrameHandler {
  /** A whole frame was received, without its length prefix; takes ownership of it. */
  void onFrame(ByteBuf frame);

  /**
   * The bytes are not valid frames, or the connection is over a limit: close it for this reason.
   */
  void onMalformed(StreamException reason);

  /** The socket is writable again: {@link FrameSocket#isWritable}. */
  void onWritable();

  /**
   * Nothing can be sent any more. The frames that had arrived while reading was paused may still
   * follow, since a producer without acks closes as soon as it has sent its records.
   */
  void onDisconnected();

  /** The connection was closed, by either side; always the last call. */
  void onClosed();

  /** Reading has paused because the node has no memory for the next frame, or has resumed. */
  default void setHeldUp(boolean heldUp) {}

  /** The largest frame that is accepted now. */
  int maxFrameBytes();

  /**
   * Counts the new connection in the node's limits.
   *
   * @throws StreamException THROTTLED or LIMIT_EXCEEDED if there are too many
   */
  default ConnectionLimits.Slot register(ConnectionLimits limits, String address) {
    return limits.open(address);
  }
}
