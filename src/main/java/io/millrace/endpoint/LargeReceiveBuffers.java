package io.millrace.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The large receive buffers of a listener. Their number is limited because one waiting frame keeps
 * its whole buffer, and the request memory counts only the frame.
 *
 * <p>Threading: the listener's event loop. The buffers may be released on any thread.
 */
final class LargeReceiveBuffers {
  static final int MAX_COUNT = 16;

  // One reference of each, so that a count of one shows that it is no longer in use.
  private final List<ByteBuf> allocated = new ArrayList<>();

  /** A buffer for a whole turn, which the caller releases; null if too many are in use. */
  @Nullable ByteBuf tryAllocate(ByteBufAllocator allocator) {
    releaseUnused();
    if (allocated.size() == MAX_COUNT) {
      return null;
    }
    ByteBuf buffer = allocator.ioBuffer(FrameBufferAllocator.TURN_BYTES);
    allocated.add(buffer);
    return buffer.retain();
  }

  void releaseUnused() {
    allocated.removeIf(buffer -> buffer.refCnt() == 1 && buffer.release());
  }

  void close() {
    allocated.forEach(ByteBuf::release);
    allocated.clear();
  }
}
