package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AlsoAsWindows;
import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.TestDisks;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.CompressionType;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retention by time in a log that is compacted too. */
@AlsoAsWindows
final class CompactedRetentionTest {
  private static final long DAY_MS = 86_400_000;
  private static final Map<String, String> TEN_DAYS =
      Map.of("cleanup.policy", "compact,delete", "retention.ms", "10d", "segment.ms", "1d");

  @TempDir Path directory;
  private final ManualTime time = new ManualTime();

  @ParameterizedTest
  @CsvSource({"1d", "365d"})
  void shouldDeleteOldRowsWhileNewOnesKeepComing(String segmentMs) {
    // given
    KeyedLog log = log(SettingPairs.over(TEN_DAYS, "segment.ms", segmentMs));
    // when
    for (int day = 0; day < 20; day++) {
      writeDay(log, day);
      retain(log, Long.MAX_VALUE);
    }
    // then
    assertThat(keys(log)).first().isEqualTo("day10");
    assertThat(log.log().firstOffset())
        .as("their files are gone")
        .isEqualTo(log.log().startOffset());
  }

  @Test
  void shouldDeleteTheExpiredRowsOfASegmentThatWasMergedWithoutARetention() {
    // given
    KeyedLog log = mergedOverTwentyDays(TEN_DAYS);
    assertThat(log.log().retentionDueMs()).isLessThan(time.wallClockMs());
    // when
    retain(log, Long.MAX_VALUE);
    // then
    assertThat(keys(log)).hasSize(10).first().isEqualTo("day10");
  }

  @Test
  void shouldMoveTheStartWithinASegmentOnlyOncePerSegmentAge() {
    // given
    KeyedLog log = mergedOverTwentyDays(SettingPairs.over(TEN_DAYS, "segment.ms", "3d"));
    retain(log, Long.MAX_VALUE);
    // when
    time.advanceMs(2 * DAY_MS);
    retain(log, Long.MAX_VALUE);
    List<String> soon = keys(log);
    time.advanceMs(2 * DAY_MS);
    retain(log, Long.MAX_VALUE);
    // then
    assertThat(soon).first().isEqualTo("day10");
    assertThat(keys(log)).first().isEqualTo("day14");
  }

  @Test
  void shouldKeepTheRowsOfAMergedSegmentThatAQueueNeeds() {
    // given
    KeyedLog log = mergedOverTwentyDays(SettingPairs.over(TEN_DAYS, "queue.retention.ms", "17d"));
    // when
    retain(log, 0);
    // then
    assertThat(keys(log)).first().isEqualTo("day3");
  }

  @Test
  void shouldKeepTheRowsOfAMergedSegmentThatIsNotStable() {
    // given
    KeyedLog log = mergedOverTwentyDays(TEN_DAYS);
    // when
    Batches.run(log.log().enforceRetention(time.wallClockMs(), 1, Long.MAX_VALUE));
    // then
    assertThat(keys(log)).hasSize(20);
  }

  @Test
  void shouldCountTheAgeOfAnImportFromItsAppendAndNotFromItsCompaction() throws IOException {
    // given
    KeyedLog log = log(Map.of("cleanup.policy", "compact,delete"));
    for (String record : List.of("a=1", "a=2")) {
      log.log().append(KeyedLog.batch(CompressionType.NONE, -1, -1, 1_000, record), 0);
    }
    log.roll();
    Path file = directory.resolve("00000000000000000000.log");
    FileTime appended = FileTime.fromMillis(time.wallClockMs());
    Files.setLastModifiedTime(file, appended);
    time.advanceMs(6 * DAY_MS);
    // when
    log.compact();
    retain(log, Long.MAX_VALUE);
    // then
    assertThat(log.readFrom(0)).containsExactly("1:a=2");
    assertThat(Files.getLastModifiedTime(file)).isEqualTo(appended);
    time.advanceMs(2 * DAY_MS);
    retain(log, Long.MAX_VALUE);
    assertThat(keys(log)).isEmpty();
  }

  private KeyedLog log(Map<String, String> settings) {
    return new KeyedLog(TestDisks.local(), directory, time, settings);
  }

  private KeyedLog mergedOverTwentyDays(Map<String, String> laterSettings) {
    KeyedLog log = log(Map.of());
    for (int day = 0; day < 20; day++) {
      writeDay(log, day);
    }
    assertThat(log.log().segments()).hasSize(2);
    log.log().configure(TopicSettings.of(laterSettings));
    return log;
  }

  private void writeDay(KeyedLog log, int day) {
    log.append("day" + day + "=1");
    log.append("day" + day + "=2");
    log.roll();
    log.compact();
    time.advanceMs(DAY_MS);
  }

  private void retain(KeyedLog log, long neededOffset) {
    Batches.run(log.log().enforceRetention(time.wallClockMs(), Long.MAX_VALUE, neededOffset));
  }

  private static List<String> keys(KeyedLog log) {
    return log.readFrom(log.log().startOffset()).stream()
        .map(record -> record.replaceAll(".*:|=.*", ""))
        .toList();
  }
}
