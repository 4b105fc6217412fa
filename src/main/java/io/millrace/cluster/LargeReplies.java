package io.millrace.cluster;

import io.millrace.model.ReplyRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The collector of a leader's large replies on an incoming connection. Vert.x's parser copies each
 * byte of such a frame about seven times, as its buffer grows. This copies it once, and passes the
 * message to the bus itself. A frame whose header is split across reads is left to Vert.x.
 *
 * <p>Threading: the connection's event loop.
 */
final class LargeReplies {
  private static final int MIN_BYTES = 128 * 1024;

  private final BiConsumer<String, Buffer> receiver;
  private String address = "";
  private @Nullable ByteBuf body;

  /**
   * @param receiver gets the address and the encoded message
   */
  LargeReplies(BiConsumer<String, Buffer> receiver) {
    this.receiver = receiver;
  }

  /** Removes the bytes of large replies from a read that the check has just accepted. */
  void takeFrom(ByteBuf read, BusFrameCheck frames) {
    ByteBuf begun = body;
    if (begun != null) {
      begun.writeBytes(read, Math.min(read.readableBytes(), begun.writableBytes()));
      if (!begun.isWritable()) {
        body = null;
        receiver.accept(address, BufferInternal.buffer(begun));
      }
    }
    BusFrameCheck.Unfinished frame = frames.unfinished();
    if (frame != null
        && frame.missingBytes() >= MIN_BYTES
        && ReplyRoute.carriesRecords(frames.address())) {
      int arrivedBytes = read.writerIndex() - frame.bodyIndex();
      address = frames.address();
      body =
          Unpooled.wrappedBuffer(new byte[arrivedBytes + frame.missingBytes()])
              .clear()
              .writeBytes(read, frame.bodyIndex(), arrivedBytes);
      read.writerIndex(frame.index());
    }
  }
}
