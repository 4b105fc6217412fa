package io.millrace.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.ScrapedMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metric of direct memory, whichever way the JVM's options let Netty allocate. */
final class DirectMemoryIT {
  private static final int BYTES = 32 << 20;

  /** A process that holds a buffer, and prints its metrics. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) {
      try (MicrometerMetrics metrics = new MicrometerMetrics(1, Integer.MAX_VALUE)) {
        ByteBuf held = UnpooledByteBufAllocator.DEFAULT.directBuffer(BYTES);
        System.out.print(metrics.scrape());
        held.release();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"allow", "deny"})
  void shouldCountABufferOnce(String unsafeAccess) throws Exception {
    // when
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=" + unsafeAccess,
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    // then
    assertThat(java.waitFor()).isZero();
    assertThat(ScrapedMetrics.values(printed).get("jvm_buffer_memory_used_bytes{id=\"direct\"}"))
        .isBetween(1.0 * BYTES, 1.5 * BYTES);
  }
}
