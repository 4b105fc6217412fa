package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BusSilenceTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @Test
  void shouldCloseAConnectionOnlyAfterAMinuteWithoutBytes() {
    // given
    channel.freezeTime();
    channel.pipeline().addLast(new BusSilence());
    assertThat(isOpenAfter(59)).isTrue();

    // when
    channel.writeInbound("ping");

    // then
    assertThat(isOpenAfter(59)).isTrue();
    assertThat(isOpenAfter(2)).isFalse();
  }

  private boolean isOpenAfter(int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
    return channel.isOpen();
  }
}
