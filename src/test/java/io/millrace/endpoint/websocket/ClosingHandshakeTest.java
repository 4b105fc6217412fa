package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClosingHandshakeTest {
  private final ClosingHandshake closing = new ClosingHandshake();
  private final EmbeddedChannel channel = new EmbeddedChannel(closing);

  @Test
  void shouldEchoTheClientsFrameAndEnd() {
    // when
    channel.writeInbound(new CloseWebSocketFrame(4321, "done"));

    // then
    assertThat(onlySentFrame()).isEqualTo("4321 done");
    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldEndAtTheAnswerOrAfterAWait(boolean isAnswered) {
    // given
    channel.freezeTime();
    closing.begin(4000, "wrong");
    ChannelFuture stopped = channel.pipeline().close();
    assertThat(stopped.isDone()).isFalse();

    // when
    if (isAnswered) {
      channel.writeInbound(new CloseWebSocketFrame());
    } else {
      channel.advanceTimeBy(2, TimeUnit.SECONDS);
      channel.runPendingTasks();
    }

    // then
    assertThat(onlySentFrame()).isEqualTo("4000 wrong");
    assertThat(stopped.isSuccess()).isTrue();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void shouldNotHoldUpAStopForAClientThatDoesNotRead() {
    // given
    channel.freezeTime();
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext full) {}
            });
    ChannelFuture stopped = channel.pipeline().close();

    // when
    channel.advanceTimeBy(10, TimeUnit.SECONDS);
    channel.runPendingTasks();

    // then
    assertThat(stopped.isSuccess()).isTrue();
  }

  private String onlySentFrame() {
    assertThat(channel.outboundMessages()).hasSize(1);
    CloseWebSocketFrame frame = channel.readOutbound();
    try {
      return frame.statusCode() + " " + frame.reasonText();
    } finally {
      frame.release();
    }
  }
}
