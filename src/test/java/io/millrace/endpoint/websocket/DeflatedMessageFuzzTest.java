package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Any bytes as a compressed message, as a message to compress, as an offer and as a pong. */
final class DeflatedMessageFuzzTest {
  private static final int MAX_BYTES = 100_000;
  private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);
  private static final MessageDeflater DEFLATER = new MessageDeflater();

  @FuzzTest
  void shouldSurviveAnyBytes(byte[] data) {
    try {
      assertThat(inflate(data, MAX_BYTES)).hasSizeLessThanOrEqualTo(MAX_BYTES);
    } catch (StreamException e) {
      assertThat(e.code()).isIn(ErrorCode.INVALID_REQUEST, ErrorCode.FRAME_TOO_LARGE);
    }

    ByteBuf plain = Unpooled.wrappedBuffer(data);
    ByteBuf head = plain.readSlice(Math.min(data.length / 4, MessageDeflater.MAX_STORED_BYTES));
    ByteBuf message = DEFLATER.deflate(plain, MessageDeflater.writeStored(head, Unpooled.buffer()));
    assertThat(inflate(ByteBufUtil.getBytes(message), data.length)).isEqualTo(data);

    String offer = new String(data, StandardCharsets.ISO_8859_1);
    if (MessageDeflater.isOffered(List.of(offer))) {
      assertThat(offer).contains("permessage-deflate");
    }

    PongWindow window = new PongWindow(() -> 5_000, ping -> {});
    window.onSent(MAX_BYTES);
    window.onPong(ByteBuffer.wrap(data));
    assertThat(window.messageBytes()).isPositive();
  }

  private static byte[] inflate(byte[] data, int maxBytes) {
    DeflatedMessage message = new DeflatedMessage(false);
    message.add(Unpooled.wrappedBuffer(data, 0, data.length / 2));
    message.add(Unpooled.wrappedBuffer(data, data.length / 2, data.length - data.length / 2));
    int sizeBytes = message.measure(maxBytes);
    byte[] plain = ByteBufUtil.getBytes(message.inflate(HEAP, sizeBytes));
    assertThat(plain).hasSize(sizeBytes);
    return plain;
  }
}
