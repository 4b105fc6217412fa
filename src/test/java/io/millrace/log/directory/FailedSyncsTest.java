package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.log.NioDisk;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedSyncsTest {

  @Test
  void shouldNotTakeTheInterruptOfAStopForAFailedFsync(@TempDir Path directory) {
    // given
    FailedSyncs disk = new FailedSyncs(new NioDisk(), directory);

    // when
    Thread.currentThread().interrupt();
    Throwable failure = catchThrowable(() -> disk.syncDirectory(directory));
    Thread.interrupted();

    // then
    assertThat(failure).isInstanceOf(ClosedByInterruptException.class);
    assertThat(disk.hasFailed()).isFalse();
  }
}
