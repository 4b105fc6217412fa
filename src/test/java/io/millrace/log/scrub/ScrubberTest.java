package io.millrace.log.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.NioDisk;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScrubberTest {
  private static final int PIECE_BYTES = 100;
  private static final int POSITION_FRAME_BYTES = 52;
  private static final long SECOND = 1_000_000_000L;
  private static final long DAY = 86_400 * SECOND;

  @TempDir Path directory;
  private ScrubCycle cycle = new ScrubCycle();
  private Scrubber scrubber = new Scrubber(1_000, PIECE_BYTES, cycle);
  private final List<Object> released = new ArrayList<>();
  private final List<String> found = new ArrayList<>();
  private long now;
  private long wallClockShiftMs;
  private final TimeSource time =
      new TimeSource() {
        @Override
        public long wallClockMs() {
          return now / 1_000_000 + wallClockShiftMs;
        }

        @Override
        public long monotonicNanos() {
          return now;
        }
      };

  @BeforeEach
  void startCycle() {
    ScrubPositionFile file = new ScrubPositionFile(new NioDisk(), directory, time);
    cycle.start(file.read(), file::write, now);
  }

  @Test
  void shouldCheckEverythingColdOfEveryLogInTurn() throws IOException {
    // given
    FakeLog one = new FakeLog(30, 100);
    FakeLog two = new FakeLog(20, 100);
    scrubber.add(id(1), one.asLog());
    scrubber.add(id(2), two.asLog());
    // when
    List<String> checked = check(5);
    // then
    assertThat(checked).containsExactly("1@0", "1@10", "1@20", "2@0", "2@10");
    assertThat(released).hasSize(5);
  }

  @Test
  void shouldBeginACycleADayAfterTheStartOfTheLast() throws IOException {
    // given
    restartWith(20, 1, 2);
    check(4);

    // when / then
    assertRestsUntil(SECOND + DAY);
    assertThat(check(4)).containsExactly("1@0", "1@10", "2@0", "2@10");
    assertRestsUntil(SECOND + 2 * DAY);
  }

  @Test
  void shouldNotRestAfterACycleOfMoreThanADay() throws IOException {
    // given
    restartWith(20, 1);
    check(1);

    // when
    now += DAY;

    // then
    assertThat(check(2)).containsExactly("1@10", "1@0");
  }

  @Test
  void shouldKeepItsPositionAndItsRestOverACleanRestart() throws IOException {
    // given
    scrubber.add(id(1), new FakeLog(30, 100).asLog());
    check(2);

    // when
    cycle.stop();
    restartWith(30, 1);

    // then
    assertThat(check(1)).containsExactly("1@20");
    cycle.stop();
    // The monotonic clock of the next process has another origin.
    now += 5 * DAY;
    wallClockShiftMs -= 5 * DAY / 1_000_000;
    restartWith(30, 1);
    assertRestsUntil(SECOND + 6 * DAY);
    assertThat(check(1)).containsExactly("1@0");
  }

  @Test
  void shouldRestAfterAKillOnceItHasRepeatedTheUnsavedPieces() throws IOException {
    // given
    scrubber.add(id(1), new FakeLog(20, 100).asLog());
    check(2);

    // when
    restartWith(20, 1);

    // then
    assertThat(check(2)).containsExactly("1@0", "1@10");
    assertRestsUntil(SECOND + DAY);
  }

  @Test
  void shouldNotRestIfTheClockWasSetBack() throws IOException {
    // given
    restartWith(20, 1);
    check(2);
    cycle.stop();

    // when
    wallClockShiftMs = -3_600_000;
    restartWith(20, 1);

    // then
    assertThat(check(1)).containsExactly("1@0");
  }

  @Test
  void shouldResumeFromAFileWithoutTheStartOfItsCycle() throws IOException {
    // given
    restartWith(20, 1, 2);
    check(4);
    Path file = directory.resolve(ScrubPositionFile.NAME);

    // when
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), POSITION_FRAME_BYTES));
    restartWith(20, 1, 2);

    // then
    assertThat(check(2)).containsExactly("2@10", "1@0");
  }

  /** Leaves the clock so that the next check is at that time. */
  private void assertRestsUntil(long nanos) {
    assertThat(scrubber.next(now + SECOND)).isEmpty();
    assertThat(scrubber.next(nanos - 1)).isEmpty();
    now = nanos - SECOND;
  }

  @Test
  void shouldKeepToItsRate() throws IOException {
    // given
    scrubber.add(id(1), new FakeLog(1_000, 100).asLog());
    // when
    scrubber.checked(scrubber.next(0).orElseThrow().task().run(), SECOND);
    // then
    assertThat(scrubber.next(SECOND + SECOND / 10 - 1)).isEmpty();
    assertThat(scrubber.next(SECOND + SECOND / 10)).isPresent();
    assertThat(scrubber.next(2 * SECOND)).isEmpty();
  }

  @Test
  void shouldHandOutNothingWhenItIsOffOrNothingIsCold() {
    // given
    Scrubber off = new Scrubber(0, PIECE_BYTES, cycle);
    off.add(id(1), new FakeLog(30, 100).asLog());
    FakeLog hot = new FakeLog(30, 100);
    hot.hotFrom = 0;
    scrubber.add(id(1), hot.asLog());
    // when / then
    assertThat(off.next(0)).isEmpty();
    assertThat(scrubber.next(0)).isEmpty();
    assertThat(released).isNotEmpty();
  }

  @Test
  void shouldSayWhatIsDamagedAndLeaveThatLogAlone() throws IOException {
    // given
    FakeLog damaged = new FakeLog(30, 100);
    damaged.damagedAt = 10;
    scrubber.add(id(1), damaged.asLog());
    scrubber.add(id(2), new FakeLog(10, 100).asLog());
    // when
    List<String> checked = check(3);
    now += DAY;
    checked.addAll(check(1));
    // then
    assertThat(checked).containsExactly("1@0", "1@10", "2@0", "2@0");
    assertThat(found).containsExactly("CRC");
  }

  @Test
  void shouldReportAFailedReadButNotADeletedFile() {
    // given
    FakeLog log = new FakeLog(30, 100);
    scrubber.add(id(1), log.asLog());
    // when
    scrubber.next(0).orElseThrow();
    Optional<String> deleted = scrubber.failed(new NoSuchFileException("0.log"), 0);
    scrubber.next(SECOND).orElseThrow();
    Optional<String> failed = scrubber.failed(new IOException("Input/output error"), SECOND);
    // then
    assertThat(deleted).isEmpty();
    assertThat(failed).get().asString().contains("Input/output error");
    assertThat(scrubber.next(60 * SECOND)).isEmpty();
  }

  @Test
  void shouldTakeBackAPieceOfALogThatIsGone() throws IOException {
    // given
    scrubber.add(id(1), new FakeLog(30, 100).asLog());
    scrubber.add(id(2), new FakeLog(30, 100).asLog());
    check(1);
    Scrubber.Piece piece = scrubber.next(now + SECOND).orElseThrow();
    // when
    scrubber.remove(id(1));
    scrubber.checked(piece.task().run(), now);
    // then
    assertThat(check(2)).containsExactly("2@0", "2@10");
    assertThatThrownBy(() -> scrubber.failed(new IOException(), now))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void shouldStartAtTheLogStartOffset() throws IOException {
    // given
    FakeLog log = new FakeLog(30, 100);
    log.start = 20;
    scrubber.add(id(1), log.asLog());
    // when / then
    assertThat(check(1)).containsExactly("1@20");
    now += DAY;
    assertThat(check(1)).containsExactly("1@20");
  }

  @Test
  void shouldMoveOnFromALogThatKeepsGrowing() throws IOException {
    // given
    FakeLog growing = new FakeLog(20, 100);
    scrubber.add(id(1), growing.asLog());
    scrubber.add(id(2), new FakeLog(10, 100).asLog());
    check(1);

    // when
    growing.end = 1_000;

    // then
    assertThat(check(2)).containsExactly("1@10", "2@0");
  }

  @Test
  void shouldResumeAfterAKillInWhateverOrderTheLogsOpen() throws IOException {
    // given
    restartWith(30, 1, 2, 3);
    assertThat(check(5)).endsWith("2@10");
    // when
    restartWith(1_000, 3, 1, 2);
    // then
    assertThat(check(3)).containsExactly("2@10", "2@20", "3@0");
  }

  @Test
  void shouldResumeWithTheNextLogIfItsOwnIsGoneOrShorter() throws IOException {
    // given
    restartWith(30, 1, 2, 3);
    check(5);
    // when / then
    restartWith(30, 1, 3);
    assertThat(check(1)).containsExactly("3@0");
    restartWith(10, 1, 2, 3);
    assertThat(check(1)).containsExactly("3@0");
  }

  @Test
  void shouldBeginAgainIfAnyByteOfThePositionIsCorruptOrMissing() throws IOException {
    // given
    restartWith(30, 1, 2);
    check(5);
    Path file = directory.resolve(ScrubPositionFile.NAME);
    byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length; at++) {
      byte[] flipped = intact.clone();
      flipped[at] = (byte) ~flipped[at];
      for (byte[] corrupt :
          List.of(flipped, Arrays.copyOf(intact, at == POSITION_FRAME_BYTES ? 0 : at))) {
        // when
        Files.write(file, corrupt);
        restartWith(30, 1, 2);
        // then
        assertThat(check(1)).containsExactly("1@0");
      }
    }
  }

  @Test
  void shouldScrubAlthoughThePositionCannotBeSaved() throws IOException {
    // given
    Files.createDirectory(directory.resolve(ScrubPositionFile.NAME));
    // when
    restartWith(20, 1, 2);
    // then
    assertThat(check(3)).containsExactly("1@0", "1@10", "2@0");
  }

  @Test
  void shouldReadNothingWhileTheNodeClosesItsLogs() {
    // given
    restartWith(30, 1, 2);
    // when
    cycle.stop();
    scrubber.remove(id(1));
    // then
    assertThat(scrubber.next(SECOND)).isEmpty();
  }

  /** Opens logs whose batches are so large that each position is saved. */
  private void restartWith(long endOffset, int... partitions) {
    cycle = new ScrubCycle();
    scrubber = new Scrubber(ScrubCycle.SAVE_BYTES, PIECE_BYTES, cycle);
    for (int partition : partitions) {
      scrubber.add(id(partition), new FakeLog(endOffset, ScrubCycle.SAVE_BYTES).asLog());
      assertThat(scrubber.next(now)).as("while logs are being opened").isEmpty();
    }
    startCycle();
  }

  private List<String> check(int pieces) throws IOException {
    List<String> checked = new ArrayList<>();
    while (checked.size() < pieces) {
      now += SECOND;
      Scrubber.Piece piece = scrubber.next(now).orElseThrow();
      ReadOutcome outcome = piece.task().run();
      checked.add(piece.partition().partition() + "@" + FakeLog.lastRead);
      scrubber.checked(outcome, now).ifPresent(found::add);
    }
    return checked;
  }

  private static PartitionId id(int partition) {
    return new PartitionId(new TopicId(1, 1), partition);
  }

  /** A log of cold batches of ten records and 100 bytes. */
  private final class FakeLog {
    private static long lastRead;

    private long end;
    private final int batchBytes;
    private long start;
    private long hotFrom = Long.MAX_VALUE;
    private long damagedAt = -1;

    FakeLog(long end, int batchBytes) {
      this.end = end;
      this.batchBytes = batchBytes;
    }

    PartitionLog asLog() {
      return (PartitionLog)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {PartitionLog.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "startOffset" -> start;
                    case "durableEndOffset" -> end;
                    case "damage" -> Optional.empty();
                    case "read" -> read((long) arguments[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                  });
    }

    private ReadOutcome read(long offset) {
      if (offset >= hotFrom) {
        return new ReadOutcome.Batches(slice(offset));
      }
      return new ReadOutcome.Cold(
          () -> {
            lastRead = offset;
            return offset == damagedAt
                ? new ReadOutcome.Damaged("CRC")
                : new ReadOutcome.Batches(slice(offset));
          });
    }

    private RecordSlice slice(long offset) {
      return (RecordSlice)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {RecordSlice.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "sizeBytes" -> batchBytes;
                    case "nextOffset" -> offset + 10;
                    case "release" -> released.add(offset) ? null : null;
                    default -> throw new UnsupportedOperationException(method.getName());
                  });
    }
  }
}
