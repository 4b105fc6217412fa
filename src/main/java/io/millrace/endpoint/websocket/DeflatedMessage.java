package io.millrace.endpoint.websocket;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * A compressed message of a client (RFC 7692). A few kilobytes can inflate to megabytes, so it is
 * inflated twice: first only to learn its size, and again once there is memory for that.
 *
 * <p>Threading: its socket's event loop.
 */
final class DeflatedMessage {
  private static final byte[] END_OF_FLUSH = {0, 0, -1, -1};
  private static final int CHUNK_BYTES = 8 << 10;

  private final boolean isText;
  private final List<ByteBuf> fragments = new ArrayList<>(1);

  DeflatedMessage(boolean isText) {
    this.isText = isText;
  }

  /** Takes ownership of the next fragment; returns the number of fragments. */
  int add(ByteBuf fragment) {
    fragments.add(fragment);
    return fragments.size();
  }

  /**
   * The size of the inflated message.
   *
   * @throws StreamException FRAME_TOO_LARGE as soon as it exceeds the limit, or INVALID_REQUEST
   */
  int measure(int maxBytes) {
    return inflate(maxBytes, null);
  }

  /** The inflated message, of the size that {@link #measure} has returned. */
  ByteBuf inflate(ByteBufAllocator allocator, int sizeBytes) {
    ByteBuf plain = allocator.buffer(sizeBytes, sizeBytes);
    inflate(sizeBytes, plain);
    return plain;
  }

  private int inflate(int maxBytes, @Nullable ByteBuf target) {
    List<ByteBuffer> inputs = new ArrayList<>();
    fragments.forEach(fragment -> inputs.add(fragment.nioBuffer()));
    inputs.add(ByteBuffer.wrap(END_OF_FLUSH));
    byte[] chunk = new byte[CHUNK_BYTES];
    long sizeBytes = 0;
    Inflater inflater = new Inflater(true);
    try {
      for (ByteBuffer input : inputs) {
        inflater.setInput(input);
        for (int count = inflater.inflate(chunk); count > 0; count = inflater.inflate(chunk)) {
          sizeBytes += count;
          if (sizeBytes > maxBytes) {
            throw new StreamException(
                ErrorCode.FRAME_TOO_LARGE,
                "a compressed message inflates to more than "
                    + WebSocketInboundHandler.limit(maxBytes));
          } else if (target != null) {
            target.writeBytes(chunk, 0, count);
          }
        }
      }
      return (int) sizeBytes;
    } catch (DataFormatException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a compressed message is corrupt, or refers to an earlier one (offer both client_no_context_takeover and server_no_context_takeover): "
              + e.getMessage(),
          e);
    } finally {
      inflater.end();
    }
  }

  /** A frame of this message's kind with its inflated bytes. */
  WebSocketFrame toFrame(ByteBuf plain) {
    return isText ? new TextWebSocketFrame(plain) : new BinaryWebSocketFrame(plain);
  }

  void release() {
    fragments.forEach(ByteBuf::release);
    fragments.clear();
  }
}
