package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NioDiskFileTest {
  @Test
  void shouldLeaveNoLargeDirectBufferBehind(@TempDir Path directory) throws IOException {
    // given
    byte[] written = new byte[20_000_000];
    for (int i = 0; i < written.length; i++) {
      written[i] = (byte) (i % 251);
    }
    ByteBuffer read = ByteBuffer.allocate(written.length + 10).position(3);
    long beforeBytes = directBytes();

    // when
    try (DiskFile file = new NioDisk().open(directory.resolve("a.log"), true)) {
      file.write(ByteBuffer.wrap(written), 5);
      assertThat(file.read(read, 5)).isEqualTo(written.length);
    }

    // then
    assertThat(read.flip().position(3)).isEqualTo(ByteBuffer.wrap(written));
    assertThat(directBytes() - beforeBytes).isLessThan(written.length / 2);
  }

  private static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
