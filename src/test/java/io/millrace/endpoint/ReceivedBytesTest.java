package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceivedBytesTest {
  @Test
  void shouldFreeSpilledBytesAndReturnThemInOrder(@TempDir Path folder) throws IOException {
    // given
    byte[] sent = new byte[100_000];
    new Random(1).nextBytes(sent);
    ByteBuf first = Unpooled.directBuffer().writeBytes(sent, 0, 70_000);
    ReceivedBytes received = new ReceivedBytes();
    received.add(first);
    received.add(Unpooled.directBuffer().writeBytes(sent, 70_000, 30_000));

    // when
    received.spill(folder);

    // then
    assertThat(first.refCnt()).isZero();
    assertThat(received.sizeBytes()).isEqualTo(sent.length);
    byte[] read = new byte[sent.length];
    received.moveTo(Unpooled.wrappedBuffer(read).clear());
    assertThat(read).isEqualTo(sent);
    assertThat(received.isEmpty()).isTrue();
    received.release();
    assertThat(folder).isEmptyDirectory();
  }
}
