package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import org.junit.jupiter.api.Test;

class AcceptPaceTest {
  @Test
  void shouldIgnoreConnectionsThatWereClosedForLackOfAnEventLoop() {
    EmbeddedChannel listening = new EmbeddedChannel();
    AcceptPace.applyTo(new EmbeddedChannel(listening, DefaultChannelId.newInstance(), true, false));
    Channel refused = new NioSocketChannel();
    refused.unsafe().closeForcibly();

    for (int i = 0; i < 100; i++) {
      listening.writeInbound(refused);
    }

    assertThat(listening.config().isAutoRead()).isTrue();
  }
}
