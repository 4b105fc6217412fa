package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.ArrayDeque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameBufferAllocatorTest {
  private static final int USUAL_MAX_BYTES = 64 * 1024;

  private final ArrayDeque<ByteBuf> begunFrames = new ArrayDeque<>();
  private final LargeReceiveBuffers large = new LargeReceiveBuffers();
  private final RecvByteBufAllocator.ExtendedHandle buffers =
      new FrameBufferAllocator(begunFrames::poll, large).newHandle();

  @AfterEach
  void close() {
    large.close();
  }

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
  void shouldUseUsualBuffersWhileWaitingFramesKeepAllLargeOnes() {
    fillBuffers();
    ArrayDeque<ByteBuf> waitingFrames = new ArrayDeque<>();
    for (int i = 0; i < LargeReceiveBuffers.MAX_COUNT; i++) {
      ByteBuf buffer = buffers.allocate(ByteBufAllocator.DEFAULT);
      waitingFrames.add(buffer.retainedSlice(0, 100));
      buffer.release();
    }

    assertThat(receive(Integer.MAX_VALUE)).isEqualTo(USUAL_MAX_BYTES);
    waitingFrames.removeLast().release();
    assertThat(receive(Integer.MAX_VALUE)).isEqualTo(FrameBufferAllocator.TURN_BYTES);
    waitingFrames.forEach(ByteBuf::release);
  }

  @Test
  void shouldFreeALargeBufferOnlyAfterItsLastUse() {
    fillBuffers();
    ByteBuf used = buffers.allocate(UnpooledByteBufAllocator.DEFAULT);
    ByteBuf unused = buffers.allocate(UnpooledByteBufAllocator.DEFAULT);
    unused.release();

    large.releaseUnused();
    assertThat(unused.refCnt()).isZero();
    large.close();
    assertThat(used.release()).isTrue();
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
