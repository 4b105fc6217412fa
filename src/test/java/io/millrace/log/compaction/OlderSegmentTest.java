package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AlsoAsWindows;
import io.millrace.log.Disk;
import io.millrace.log.ManualTime;
import io.millrace.log.TestDisks;
import io.millrace.log.inspect.VerifyResult;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.LossAcceptance;
import io.millrace.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of a compacted log that are put back from a backup. */
@AlsoAsWindows
final class OlderSegmentTest {
  @TempDir Path directory;
  @TempDir Path aside;
  private final Disk disk = TestDisks.local();
  private final ManualTime time = new ManualTime();
  private KeyedLog log;

  @BeforeEach
  void write() {
    log = new KeyedLog(disk, directory, time, Map.of("delete.retention.ms", "1000"));
    log.append("ann=secret", "bob=1");
    log.roll();
    log.compact();
    log.append("ann");
    log.roll();
    log.append("cy=1");
  }

  /** Removes the deleted key and its tombstone, stops, and puts these files back as they were. */
  private void compactAndPutBack(String namePattern) throws IOException {
    Map<Path, byte[]> backup = new HashMap<>();
    for (String name : disk.list(directory)) {
      if (name.matches(namePattern)) {
        backup.put(directory.resolve(name), Files.readAllBytes(directory.resolve(name)));
      }
    }
    assertThat(backup).isNotEmpty();
    log.compact();
    time.advanceMs(1_000);
    log.compact();
    log.log().close().run();
    assertThat(LogSurvey.of(disk, directory).gaps()).isEmpty();
    for (Map.Entry<Path, byte[]> file : backup.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
  }

  @Test
  void shouldNameASegmentFromBeforeItsCompaction() throws IOException {
    // when
    compactAndPutBack(".*(log|index)");

    // then
    String finding = SegmentFiles.log(directory, 0) + " is stale";
    assertThat(LogSurvey.of(disk, directory).gaps()).singleElement().asString().contains(finding);
    assertThat(VerifyResult.of(disk, directory).damage())
        .singleElement()
        .asString()
        .contains(finding);
  }

  @Test
  void shouldSetItAsideWhenTheLossIsAccepted() throws IOException {
    // given
    compactAndPutBack(".*(log|index)");

    // when
    new LossAcceptance(disk, directory, (from, end, size) -> aside)
        .run(0, log.log().endOffset(), 0);

    // then
    assertThat(LogSurvey.of(disk, directory).gaps()).isEmpty();
    assertThat(SegmentFiles.log(aside, 0)).isNotEmptyFile();
    log.reopenWithoutAnyCheckpoint();
    assertThat(log.readFrom(0)).singleElement().asString().endsWith("cy=1");
  }

  @Test
  void shouldAcceptSegmentsThatWereCompactedAfterTheLastCheckpoint() throws IOException {
    // when
    compactAndPutBack("compaction");

    // then
    assertThat(LogSurvey.of(disk, directory).gaps()).isEmpty();
    assertThat(VerifyResult.of(disk, directory).damage()).isEmpty();
  }
}
