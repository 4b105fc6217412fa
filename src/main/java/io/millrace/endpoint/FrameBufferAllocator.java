package io.millrace.endpoint;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An allocator of receive buffers that lets a socket receive directly into the frame that is being
 * read, if much of that frame is missing, so that the kernel's copy is the only one; otherwise
 * buffers adapt to the amount received. A busy stream of small frames gets its whole turn in one
 * read. Buffers shrink as the request memory fills, so that the bytes of connections that have to
 * wait stay in the kernel.
 *
 * <p>A socket is read once in each turn of its loop, which is Netty's default for an allocator that
 * replaces the channel's own.
 *
 * <p>Only for a channel whose decoder is the first handler of received bytes: a TLS handler passes
 * on other bytes than it received.
 *
 * <p>Threading: its channel's event loop.
 */
final class FrameBufferAllocator extends AdaptiveRecvByteBufAllocator {
  /** The largest buffer, after which the loop turns to its other sockets. */
  static final int TURN_BYTES = 256 * 1024;

  /** The buffer that a connection gets even without memory, to find a frame's length. */
  static final int MIN_BYTES = 2 * 1024;

  /**
   * When less than this is missing, the rest is copied: it often arrives together with the next
   * frame.
   */
  private static final int WORTH_RECEIVING_ALONE_BYTES = 32 * 1024;

  private final IntFunction<@Nullable ByteBuf> frame;
  private final LongSupplier maxBytes;

  /**
   * @param frame supplies one more reference of the frame whose next bytes belong after its writer
   *     index, if it lacks at least so many; or null
   * @param maxBytes supplies the size of the largest buffer that there is memory for
   */
  FrameBufferAllocator(IntFunction<@Nullable ByteBuf> frame, LongSupplier maxBytes) {
    this.frame = frame;
    this.maxBytes = maxBytes;
  }

  @Override
  public RecvByteBufAllocator.ExtendedHandle newHandle() {
    return new IntoFrame((RecvByteBufAllocator.ExtendedHandle) super.newHandle());
  }

  private final class IntoFrame extends RecvByteBufAllocator.DelegatingHandle
      implements RecvByteBufAllocator.ExtendedHandle {
    private final RecvByteBufAllocator.ExtendedHandle adaptive;
    private boolean isIntoFrame;
    private boolean isBusy;

    IntoFrame(RecvByteBufAllocator.ExtendedHandle adaptive) {
      super(adaptive);
      this.adaptive = adaptive;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      int roomBytes = (int) Math.max(MIN_BYTES, Math.min(TURN_BYTES, maxBytes.getAsLong()));
      ByteBuf begun = frame.apply(Math.min(roomBytes, WORTH_RECEIVING_ALONE_BYTES));
      isIntoFrame = begun != null;
      if (begun != null) {
        return begun;
      }
      return allocator.ioBuffer(isBusy ? roomBytes : Math.min(roomBytes, adaptive.guess()));
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return adaptive.continueReading(maybeMore);
    }

    @Override
    public void lastBytesRead(int bytes) {
      if (bytes > 0) {
        isBusy = !isIntoFrame && bytes >= DEFAULT_MAXIMUM;
      }
      adaptive.lastBytesRead(bytes);
    }
  }
}
