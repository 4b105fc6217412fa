package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.scrub.Verification;
import io.millrace.partition.TestBatches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerificationTest {
  @TempDir Path directory;

  @Test
  void shouldReadEveryByteAndFindDamageEvenInTheBatchThatWasJustWritten() throws IOException {
    // given
    SegmentedLog log = Logs.at(directory, new ManualTime()).open();
    for (int i = 0; i < 5; i++) {
      log.append(TestBatches.of(3), 0);
    }
    Verification intact = verify(log);
    assertThat(intact.hasPassed()).isTrue();
    assertThat(intact.verifiedBytes()).isEqualTo(log.sizeBytes());

    // when
    Path segment = directory.resolve("0".repeat(20) + ".log");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[(int) log.sizeBytes() - 2] ^= 4;
    Files.write(segment, bytes, StandardOpenOption.WRITE);

    // then
    assertThat(verify(log).hasPassed()).isFalse();
    assertThat(log.damagedFrom()).hasValue(0);
    log.close().run();
  }

  private static Verification verify(SegmentedLog log) throws IOException {
    Verification verification = new Verification(log);
    boolean advances = true;
    while (advances && !verification.hasPassed()) {
      advances = verification.onRead(verification.next(100).run());
    }
    return verification;
  }
}
