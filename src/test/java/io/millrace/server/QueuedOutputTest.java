package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class QueuedOutputTest {
  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final Semaphore reader = new Semaphore(0);
  private final AtomicLong counted = new AtomicLong();
  private final AtomicLong told = new AtomicLong();

  private final PrintStream stalled =
      new PrintStream(written) {
        @Override
        public void write(byte[] bytes, int offset, int length) {
          reader.acquireUninterruptibly();
          super.write(bytes, offset, length);
        }
      };

  @Test
  void shouldDropAndCountTheLinesThatAStalledReaderLeavesNoRoomFor() throws IOException {
    // given
    QueuedOutput output = new QueuedOutput(stalled, 8, told::addAndGet);
    output.countIn(counted::addAndGet);
    output.start();

    // when
    for (String line : List.of("one\n", "two\n", "lost\n", "gone\n")) {
      output.write(line.getBytes(StandardCharsets.UTF_8));
    }
    output.awaitWritten(1);
    assertThat(written.size()).isZero();
    reader.release(3);
    output.awaitWritten(Await.LIMIT.toMillis());
    output.write("a line beyond the limit\n".getBytes(StandardCharsets.UTF_8));
    output.awaitWritten(Await.LIMIT.toMillis());

    // then
    assertThat(written).hasToString("one\ntwo\na line beyond the limit\n");
    assertThat(counted).hasValue(2);
    assertThat(told).hasValue(2);
  }
}
