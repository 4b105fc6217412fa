package io.millrace.log.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome;
import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.ErasureCheckpoint;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.CompressionType;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.StoredRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The erasure of records from one log, and its pending markers. */
final class ErasureRunTest {
  private static final Path DIRECTORY = Path.of("/data/flights-3");
  private static final Path CHECKPOINT = DIRECTORY.resolve(ErasureCheckpoint.FILE_NAME);
  private static final Map<String, String> PLAIN = Map.of("cleanup.policy", "delete");
  private static final Map<String, String> ERASABLE =
      Map.of("cleanup.policy", "delete", "erasure.enable", "true");

  private final ManualTime time = new ManualTime();
  private SimulatedDisk disk = new SimulatedDisk();
  private KeyedLog log;

  @BeforeEach
  void open() throws IOException {
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory(DIRECTORY.getParent());
    disk.syncDirectory(DIRECTORY.getRoot());
    log = new KeyedLog(disk, DIRECTORY, time, ERASABLE);
  }

  private long mark(ByteBuffer marker) {
    return ((AppendOutcome.Appended) log.log().append(marker, 0, AppendOrigin.ERASURE))
        .baseOffset();
  }

  private long markKey(String key) {
    return mark(
        ErasureMarker.ofKey(
            UTF_8.encode(key), Erasure.Tag.ANY, true, List.of(), time.wallClockMs()));
  }

  /** Does what a shard does with the pending markers. */
  private void erase() throws IOException {
    SegmentedLog segmented = log.log();
    ErasureRun run = new ErasureRun(segmented, segmented.erasures().pending());
    for (int steps = 0; run.state() != ErasureRun.State.DONE; steps++) {
      assertThat(steps).as("steps in state %s", run.state()).isLessThan(1_000);
      Batches.flush(segmented);
      step(run, false);
    }
    segmented.erasures().onErased(run.endOffset());
    segmented.maintainErasures().run();
  }

  private void step(ErasureRun run, boolean isCompacting) throws IOException {
    LogTask<Runnable> step = run.next(log.log().durableEndOffset(), isCompacting);
    Runnable result = step.run();
    run.endStep();
    result.run();
  }

  /** The records as {@code offset:key=value}, without fillers. */
  private List<String> records() {
    List<String> seen = new ArrayList<>();
    for (long next = 0; next < log.log().endOffset(); ) {
      var found = (ReadOutcome.Batches) Batches.read(log.log(), next, 1 << 20, Long.MAX_VALUE);
      long end = found.slice().nextOffset();
      try (var all = new StoredRecords(Batches.bytesOf(found.slice()), next, end, 1 << 20)) {
        for (; all.hasMore(); all.skip()) {
          seen.add(describe(all.current()));
        }
      }
      next = end;
    }
    seen.removeIf(record -> record.contains("filler"));
    return seen;
  }

  private static String describe(RecordReader record) {
    String key = record.key() == null ? "" : UTF_8.decode(record.key()).toString();
    String value = record.value() == null ? "" : "=" + UTF_8.decode(record.value());
    return record.offset() + ":" + (record.isErasure() ? "marker" : key + value);
  }

  private String allBytes() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : disk.files(DIRECTORY)) {
      all.append(UTF_8.decode(ByteBuffer.wrap(disk.bytes(file))));
    }
    return all.toString();
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void shouldRemoveOnlyTheEarlierRecordsOfTheKey(CompressionType compression) throws IOException {
    // given
    log.append(compression, 7, 0, "ann=secret", "bob=1", "bob=2", "bob");
    try (RecordBatchBuilder keyless = new RecordBatchBuilder(CompressionType.NONE, 128)) {
      keyless.append(time.wallClockMs(), null, UTF_8.encode("x"), List.of());
      log.log().append(keyless.build(), 0);
    }
    log.roll();
    long second = log.log().endOffset();
    log.append(compression, 7, 4, "ann=secret");
    markKey("ann");
    log.append("ann=new");

    // when
    erase();
    log.reopenWithoutAnyCheckpoint();

    // then
    assertThat(records())
        .containsExactly(
            "1:bob=1", "2:bob=2", "3:bob", "4:=x", second + 1 + ":marker", second + 2 + ":ann=new");
    assertThat(allBytes()).doesNotContain("secret");
    assertThat(log.log().erasures().pending()).isEmpty();
    assertThat(log.append(compression, 7, 4, "ann=secret"))
        .isInstanceOf(AppendOutcome.Duplicate.class);
  }

  @Test
  void shouldNotRollOrWriteALogThatLacksTheKey() throws IOException {
    // given
    log.append("bob=1");
    markKey("ann");

    // when
    erase();

    // then
    assertThat(log.log().segments()).hasSize(1);
    assertThat(disk.operations()).noneMatch(each -> each.path().toString().endsWith(".cleaned"));
  }

  @Test
  void shouldWaitForAnOpenTransactionAndForACompaction() throws IOException {
    // given
    try (RecordBatchBuilder open = new RecordBatchBuilder(CompressionType.NONE, 128)) {
      open.producer(9, (short) 0, 0).transactional();
      open.append(time.wallClockMs(), UTF_8.encode("ann"), UTF_8.encode("secret"), List.of());
      log.append("ann=first");
      log.roll();
      log.log().append(open.build(), 0, AppendOrigin.VERIFIED_CLIENT);
    }
    markKey("ann");
    ErasureRun run = new ErasureRun(log.log(), log.log().erasures().pending());
    List<ErasureRun.State> states = new ArrayList<>();

    // when
    for (boolean isCompacting : List.of(true, false)) {
      for (int i = 0; i < 20; i++) {
        Batches.flush(log.log());
        step(run, isCompacting);
      }
      states.add(run.state());
    }

    // then
    assertThat(states)
        .containsExactly(ErasureRun.State.AWAITING_COMPACTION, ErasureRun.State.AWAITING_SEGMENT);
    assertThat(allBytes()).doesNotContain("first").contains("secret");
  }

  static List<Loss> losses() {
    return List.of(
        Loss.ALL_DROPPED, Loss.NAMES_DROPPED, Loss.BYTES_DROPPED, Loss.TORN, Loss.NOTHING_LOST);
  }

  @ParameterizedTest
  @MethodSource("losses")
  void shouldCompleteAfterAPowerLossAtAnyStep(Loss loss) throws IOException {
    // given
    log.append("ann=secret", "bob=1");
    log.roll();
    log.append("bob=2", "ann=secret");
    markKey("ann");
    Batches.flush(log.log());
    List<String> expected = records().stream().filter(one -> !one.contains("ann")).toList();
    List<SimulatedDisk> crashes = new ArrayList<>();
    SimulatedDisk running = disk;
    running.observe(operation -> crashes.add(running.afterPowerLoss(loss, crashes.size())));
    erase();
    crashes.add(running.afterPowerLoss(loss, 0));

    for (SimulatedDisk crashed : crashes) {
      // when
      disk = crashed;
      log = KeyedLog.afterPowerLoss(disk, DIRECTORY, time, PLAIN);
      if (!log.log().erasures().pending().isEmpty()) {
        erase();
      }

      // then
      assertThat(records()).isEqualTo(expected);
      assertThat(allBytes()).doesNotContain("secret");
    }
    assertThat(crashes).hasSizeGreaterThan(20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldFindItsMarkersWithoutAnIntactCheckpoint(boolean isMissing) throws IOException {
    // given
    log.append("ann=secret");
    long offset = markKey("ann");
    log.roll();
    if (isMissing) {
      disk.delete(CHECKPOINT);
    } else {
      disk.flipByte(CHECKPOINT, 15);
    }

    // when
    log.reopen();

    // then
    assertThat(log.log().erasures().pending())
        .extracting(Erasure::markerOffset)
        .containsExactly(offset);
  }

  @Test
  void shouldForgetATruncatedMarkerAndFindTheNextAtItsOffset() throws IOException {
    // given
    log.append("ann=1", "bob=1");
    long offset = markKey("ann");
    log.append("cy=1");
    log.log().maintainErasures().run();

    // when
    log.log().truncateTo(offset, Removal.Cut.DIVERGED).run();
    markKey("bob");
    log.append("cy=2", "cy=3");
    log.reopenWithoutAnyCheckpoint();
    erase();

    // then
    assertThat(records()).containsExactly("0:ann=1", "2:marker", "3:cy=2", "4:cy=3");
  }

  @Test
  void shouldApplyMoreMarkersThanFitIntoMemory() throws IOException {
    // given
    String padding = "k".repeat(1 << 20);
    log.append("ann=secret");
    for (int i = 0; i < 9; i++) {
      markKey(padding + i);
    }
    markKey("ann");
    assertThat(log.log().erasures().pending()).hasSize(8);

    // when
    erase();
    assertThat(log.log().erasures().erasedBelow(Long.MAX_VALUE)).isEqualTo(9);
    erase();

    // then
    assertThat(log.log().erasures().erasedBelow(11)).isEqualTo(11);
    assertThat(records()).doesNotContain("0:ann=secret");
  }

  @Test
  void shouldNeverTakeAProducersRecordForAMarker() {
    // given
    log.log().configure(TopicSettings.of(PLAIN));
    log.append("ann=1");

    // when
    AppendOutcome before = log.log().append(imitation(), 0);
    log.log().configure(TopicSettings.of(ERASABLE));
    AppendOutcome after = log.log().append(imitation(), 0);
    AppendOutcome whole =
        log.log().append(ErasureMarker.ofOffset(0, null, List.of(), time.wallClockMs()), 0);
    log.reopen();

    // then
    assertThat(List.of(before, after)).hasOnlyElementsOfType(AppendOutcome.Appended.class);
    assertThat(((AppendOutcome.Refused) whole).error()).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(log.log().erasures().pending()).isEmpty();
    assertThat(records()).containsExactly("0:ann=1", "1:ann", "2:ann");
  }

  private ByteBuffer imitation() {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 128)) {
      batch.appendErasureAt(
          0,
          time.wallClockMs(),
          UTF_8.encode("ann"),
          List.of(RecordHeader.ofText(ErasureMarker.HEADER, "key")));
      return batch.build();
    }
  }

  @Test
  void shouldKeepMarkersAndTheKeyOfOneErasedRecordWhenCompactedLater() throws IOException {
    // given
    log.append("room=1", "room=secret");
    mark(ErasureMarker.ofOffset(1, UTF_8.encode("room"), List.of(), time.wallClockMs()));
    markKey("ann");
    log.append("ann=new");
    erase();

    // when
    log = new KeyedLog(disk, DIRECTORY, time, Map.of("delete.retention.ms", "0"));
    log.roll();
    log.compact();
    log.roll();
    log.compact();

    // then
    assertThat(log.log().compactedEndOffset()).isGreaterThan(4);
    assertThat(records()).containsExactly("0:room=1", "2:marker", "3:marker", "4:ann=new");
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void shouldStoreForwardedMarkersAsOrdinaryRecords(CompressionType compression)
      throws IOException {
    // given
    log.log()
        .configure(TopicSettings.of(Map.of("cleanup.policy", "compact", "erasure.enable", "true")));

    // when
    forward(compression, 0, "ann", "", "bob");
    forward(compression, 3, "");
    log.reopenWithoutAnyCheckpoint();

    // then
    assertThat(forward(compression, 3, "")).isInstanceOf(AppendOutcome.Duplicate.class);
    assertThat(forward(compression, 4, "cy")).isInstanceOf(AppendOutcome.Appended.class);
    assertThat(records()).containsExactly("0:ann", "2:bob", "4:cy");
    var first = (ReadOutcome.Batches) Batches.read(log.log(), 0, 1, Long.MAX_VALUE);
    try (RecordReader record = RecordReader.of(Batches.bytesOf(first.slice()), 0, 1 << 20)) {
      assertThat(record.advance()).isTrue();
      assertThat(record.headers()).containsExactly(RecordHeader.ofText("trace", "1"));
    }
  }

  /** Writes markers in a transaction; an empty key stands for none. */
  private AppendOutcome forward(CompressionType compression, int sequence, String... keys) {
    List<RecordHeader> headers =
        Stream.of(ErasureMarker.HEADER, "trace", ErasureMarker.KEY_HEADER)
            .map(name -> RecordHeader.ofText(name, "1"))
            .toList();
    try (RecordBatchBuilder batch = new RecordBatchBuilder(compression, 128)) {
      batch.producer(7, (short) 0, sequence).transactional();
      for (String key : keys) {
        batch.append(time.wallClockMs(), key.isEmpty() ? null : UTF_8.encode(key), null, headers);
      }
      return log.log().append(batch.build(), 0, AppendOrigin.VERIFIED_CLIENT);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldCompactOtherKeysNoEarlierThanWithoutTheErasure(boolean growsOld) throws IOException {
    // given
    log.log()
        .configure(
            TopicSettings.of(
                Map.of(
                    "cleanup.policy",
                    "compact",
                    "erasure.enable",
                    "true",
                    "segment.bytes",
                    "4096",
                    "segment.ms",
                    "60000",
                    "min.cleanable.dirty.ratio",
                    "0")));
    log.append("ann=secret");
    log.append("bob=1", "bob=2");
    markKey("ann");

    // when
    erase();
    CompactionDriver.compact(log.log(), time.monotonicNanos());

    // then
    assertThat(records()).containsExactly("1:bob=1", "2:bob=2", "3:marker");
    if (growsOld) {
      time.advanceMs(60_001);
    } else {
      log.append("filler=" + "x".repeat(4_000));
    }
    Batches.flush(log.log());
    CompactionDriver.compact(log.log(), time.monotonicNanos());
    assertThat(records()).containsExactly("2:bob=2", "3:marker");
  }
}
