package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class FrameBufferAllocatorTest {
  private static final int USUAL_MAX_BYTES = 64 * 1024;

  private final ArrayDeque<ByteBuf> begunFrames = new ArrayDeque<>();
  private long maxBytes = Long.MAX_VALUE;
  private final RecvByteBufAllocator.ExtendedHandle buffers =
      new FrameBufferAllocator(minBytes -> begunFrames.poll(), () -> maxBytes).newHandle();

  @Test
  void shouldReadAWholeTurnAtOnceOnlyWhileMuchArrives() {
    fillBuffers();

    assertThat(receive(100)).isEqualTo(FrameBufferAllocator.TURN_BYTES);
    assertThat(receive(100)).isLessThanOrEqualTo(USUAL_MAX_BYTES);
  }

  @Test
  void shouldLeaveLittleToCopyOfTheFrameAfterALargeOne() {
    fillBuffers();
    begunFrames.add(Unpooled.buffer(500_000));

    assertThat(receive(500_000)).isEqualTo(500_000);
    assertThat(receive(500_000)).isEqualTo(USUAL_MAX_BYTES);
  }

  @Test
  void shouldUseSmallerBuffersWhileMemoryIsShort() {
    fillBuffers();

    maxBytes = 8_192;
    assertThat(receive(Integer.MAX_VALUE)).isEqualTo(8_192);
    maxBytes = 0;
    assertThat(receive(Integer.MAX_VALUE)).isEqualTo(FrameBufferAllocator.MIN_BYTES);
    maxBytes = Long.MAX_VALUE;
    fillBuffers();
    assertThat(receive(Integer.MAX_VALUE)).isEqualTo(FrameBufferAllocator.TURN_BYTES);
  }

  private void fillBuffers() {
    for (int i = 0; i < 4; i++) {
      receive(Integer.MAX_VALUE);
    }
  }

  /** Returns the size of the buffer for that read. */
  private int receive(int waitingBytes) {
    ByteBuf buffer = buffers.allocate(UnpooledByteBufAllocator.DEFAULT);
    int roomBytes = buffer.writableBytes();
    buffer.release();
    buffers.attemptedBytesRead(roomBytes);
    buffers.lastBytesRead(Math.min(roomBytes, waitingBytes));
    return roomBytes;
  }
}
