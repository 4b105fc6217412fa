package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/** The memory that slow downloads of public files take. */
final class DownloadTest {
  private final ArrayDeque<Promise<Void>> unsent = new ArrayDeque<>();
  private final Buffer received = Buffer.buffer();
  private int ends;

  private Future<?> write(Buffer piece) {
    assertThat(unsent).as("pieces that wait").isEmpty();
    assertThat(piece.length()).isLessThanOrEqualTo(Download.PIECE_BYTES);
    received.appendBuffer(piece);
    unsent.add(Promise.promise());
    return unsent.element().future();
  }

  @Test
  void shouldSendAWholeFileWithOnePieceWaiting() throws IOException {
    // given
    Buffer content = new ManualFiles().read("assets/sections.json", false).content();

    // when
    new Download(content, this::write, () -> ends++, Runnable::run).sendFrom(0);
    while (!unsent.isEmpty()) {
      unsent.remove().complete();
    }

    // then
    assertThat(received.equals(content)).isTrue();
    assertThat(ends).isOne();
  }

  @Test
  void shouldStopWhenTheClientHasLeft() {
    // given
    new Download(Buffer.buffer(new byte[50_000]), this::write, () -> ends++, Runnable::run)
        .sendFrom(0);

    // when
    unsent.remove().fail("closed");

    // then
    assertThat(received.length()).isEqualTo(Download.PIECE_BYTES);
    assertThat(ends).isZero();
  }

  @Test
  void shouldShareOneCopyOfAFileOfTheManual() throws IOException {
    // given
    ManualFiles files = new ManualFiles();
    Buffer first = files.read("assets/sections.json", false).content();

    // when
    Buffer second = files.read("assets/sections.json", false).content();

    // then
    assertThat(second).isSameAs(first);
    assertThat(files.read("assets//sections.json", false)).isNull();
    assertThat(files.read("assets/sections.json", true).content().length())
        .isLessThan(first.length());
  }
}
