package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.AppendOutcome.Unverified;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.ManualTime;
import io.millrace.log.NioDisk;
import io.millrace.log.ReadOutcome;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.status.LogDescription;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions in a stored log: markers, the aborted index, and what a start finds. */
class TransactionLogTest {
  private static final int MANY = 40;

  @TempDir Path parent;
  private final ManualTime time = new ManualTime();
  private Path directory;
  private Logs logs;
  private SegmentedLog log;

  @BeforeEach
  void open() {
    directory = parent.resolve("flights-3");
    logs = Logs.at(directory, time).with("segment.bytes", "1024");
    log = logs.open();
  }

  private AppendOutcome write(long producer, int epoch, int sequence, String... values) {
    return log.append(
        Batches.transactional(time.wallClockMs(), producer, epoch, sequence, values),
        0,
        AppendOrigin.VERIFIED_CLIENT);
  }

  private AppendOutcome end(
      AppendOrigin origin, long producer, int epoch, boolean isCommit, int coordinatorEpoch) {
    ByteBuffer marker =
        new TransactionMarker(producer, (short) epoch, isCommit, coordinatorEpoch)
            .toBatch(time.wallClockMs());
    return log.append(marker, 0, origin);
  }

  private void abort(long producer, int epoch) {
    assertThat(end(AppendOrigin.MARKER, producer, epoch, false, 1)).isInstanceOf(Appended.class);
  }

  private static ErrorCode error(AppendOutcome outcome) {
    return ((Refused) outcome).error();
  }

  private List<AbortedTransaction> aborted(long offset, int maxBytes) {
    ReadOutcome outcome =
        log.readCommitted(offset, maxBytes, log.lastStableOffset(log.endOffset()));
    if (outcome instanceof ReadOutcome.Cold cold) {
      outcome = Batches.run(cold.task());
    }
    ReadOutcome.Batches batches = (ReadOutcome.Batches) outcome;
    batches.slice().release();
    return batches.aborted();
  }

  /** One aborted transaction after the other, over several segments. */
  private void abortMany() {
    for (int i = 0; i < MANY; i++) {
      write(i, 0, 0, "aborted-" + i);
      abort(i, 1);
    }
  }

  private void assertManyAborted() {
    for (int i = 0; i < MANY; i++) {
      assertThat(aborted(2 * i, 1)).containsExactly(new AbortedTransaction(i, 2 * i));
    }
  }

  @Test
  void shouldAskForTheCoordinatorBeforeATransactionBegins() {
    // given
    long now = time.wallClockMs();

    // when // then
    assertThat(log.append(Batches.transactional(now, 9, 2, 0, "a"), 0))
        .isEqualTo(new Unverified(9, (short) 2));
    assertThat(log.append(Batches.transactional(now, 9, 2, 1, "b"), 0))
        .isEqualTo(new Unverified(9, (short) 2));
    assertThat(write(9, 2, 0, "a")).isEqualTo(new Appended(0, 0, -1));
    assertThat(log.append(Batches.transactional(now, 9, 2, 1, "b"), 0))
        .isEqualTo(new Appended(1, 1, -1));
    assertThat(log.append(Batches.transactional(now, 9, 2, 0, "a"), 0))
        .isEqualTo(new AppendOutcome.Duplicate(0, 0, -1));
    assertThat(error(log.append(Batches.transactional(now, 9, 1, 0, "old"), 0)))
        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(error(log.append(Batches.idempotent(now, 9, (short) 2, 2, "plain"), 0)))
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @Test
  void shouldTakeAMarkerOfTheNewProtocolOnlyWithARaisedEpoch() {
    // given
    write(9, 2, 0, "a");

    // when // then
    assertThat(error(end(AppendOrigin.MARKER, 9, 2, true, 1)))
        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(end(AppendOrigin.MARKER, 9, 3, true, 1)).isInstanceOf(Appended.class);
    assertThat(end(AppendOrigin.MARKER, 9, 3, true, 1)).isInstanceOf(Appended.class);
    assertThat(error(write(9, 2, 1, "late"))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(write(9, 3, 0, "next")).isInstanceOf(Appended.class);
  }

  @Test
  void shouldKeepSequencesAfterAMarkerWithTheSameEpoch() {
    // given
    write(9, 2, 0, "a");

    // when // then
    assertThat(error(end(AppendOrigin.OLD_MARKER, 9, 1, true, 1)))
        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    assertThat(end(AppendOrigin.OLD_MARKER, 9, 2, true, 1)).isInstanceOf(Appended.class);
    assertThat(error(write(9, 2, 5, "gap"))).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(write(9, 2, 1, "next")).isInstanceOf(Appended.class);
  }

  @Test
  void shouldFenceAnOlderCoordinator() {
    // given
    write(9, 2, 0, "a");
    end(AppendOrigin.MARKER, 9, 3, true, 7);

    // when // then
    assertThat(error(end(AppendOrigin.MARKER, 9, 4, false, 6)))
        .isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    assertThat(end(AppendOrigin.MARKER, 9, 4, false, 7)).isInstanceOf(Appended.class);
  }

  @Test
  void shouldTakePositionsWithoutASequence() {
    // given
    ByteBuffer positions = Batches.transactional(time.wallClockMs(), 9, 2, -1, "position");

    // when
    AppendOutcome first = log.append(positions.duplicate(), 0, AppendOrigin.COORDINATOR);
    AppendOutcome second = log.append(positions.duplicate(), 0, AppendOrigin.COORDINATOR);

    // then
    assertThat(first).isEqualTo(new Appended(0, 0, -1));
    assertThat(second).isEqualTo(new Appended(1, 1, -1));
    assertThat(log.lastStableOffset(2)).isZero();
  }

  @Test
  void shouldTakeMarkersWhateverTheTopicAllows() {
    // given
    log.configure(
        logs.with("max.message.bytes", "10")
            .with("compression.type", "zstd")
            .with("cleanup.policy", "compact")
            .with("message.timestamp.after.max.ms", "0")
            .request()
            .topicSettings());

    // when // then
    assertThat(end(AppendOrigin.MARKER, 9, 3, true, 7)).isEqualTo(new Appended(0, 0, -1));
    assertThat(error(log.append(Batches.of(time.wallClockMs(), "a"), 0, AppendOrigin.MARKER)))
        .isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @Test
  void shouldKeepTheTransactionOfABatchThatIsCompressedAgain() {
    // given
    log.configure(logs.with("compression.type", "lz4").request().topicSettings());

    // when
    write(9, 0, 0, "a", "b");

    // then
    ReadOutcome.Batches read = (ReadOutcome.Batches) Batches.read(log, 0, 1 << 20, 2);
    ByteBuffer stored = Batches.bytesOf(read.slice());
    assertThat(BatchHeader.compressionId(stored, 0)).isEqualTo(3);
    assertThat(BatchHeader.isTransactional(stored, 0)).isTrue();
    assertThat(log.lastStableOffset(2)).isZero();
  }

  @Test
  void shouldTellReadersWhatWasAborted() {
    // given
    write(1, 0, 0, "a");
    write(2, 0, 0, "b");
    abort(2, 1);
    end(AppendOrigin.MARKER, 1, 1, true, 1);
    write(3, 0, 0, "c");

    // when // then
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(4);
    assertThat(aborted(0, 1 << 20)).containsExactly(new AbortedTransaction(2, 1));
    assertThat(aborted(0, 1)).isEmpty();
    assertThat(aborted(3, 1)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLEAN", "PROCESS_DIED", "MACHINE_DIED"})
  void shouldKnowAbortedTransactionsAfterARestart(LastStop stop) {
    // given
    abortMany();
    long open = log.endOffset();
    write(99, 0, 0, "open");
    long recoveryPoint = stop == LastStop.CLEAN ? log.endOffset() : 31;
    if (stop == LastStop.CLEAN) {
      Batches.run(log.close());
    }

    // when
    log = logs.after(stop, recoveryPoint).open();

    // then
    assertThat(log.damage()).isEmpty();
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(open);
    assertManyAborted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLEAN", "PROCESS_DIED", "MACHINE_DIED"})
  void shouldKnowAbortedTransactionsThatAnOlderTableLacks(LastStop stop) throws IOException {
    // given
    Path table = directory.resolve("aborted");
    List<byte[]> olderTables = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      write(i, 0, 0, "aborted-" + i);
      abort(i, 1);
      Batches.run(log.close());
      if (i % Seeds.sample(13, 1) == 0) {
        olderTables.add(Files.readAllBytes(table));
      }
      log = logs.open();
    }

    for (byte[] older : olderTables) {
      Batches.run(log.close());
      Files.write(table, older);

      // when
      log = logs.after(stop, 2 * MANY).open();

      // then
      assertManyAborted();
    }
  }

  @Test
  void shouldRebuildADamagedAbortedIndex() throws IOException {
    // given
    abortMany();
    Batches.run(log.close());
    List<Path> indexes;
    try (var files = Files.list(directory)) {
      indexes = files.filter(file -> file.toString().endsWith(".txnindex")).sorted().toList();
    }
    assertThat(indexes).hasSizeGreaterThan(3);

    for (Path damaged : List.of(indexes.get(2), directory.resolve("aborted"))) {
      byte[] bytes = Files.readAllBytes(damaged);
      bytes[13] ^= 1;
      Files.write(damaged, bytes);

      // when
      log = logs.after(LastStop.CLEAN, log.endOffset()).open();

      // then
      assertManyAborted();
      Batches.run(log.close());
    }
    Files.delete(indexes.get(1));
    log = logs.after(LastStop.CLEAN, log.endOffset()).open();
    assertManyAborted();
  }

  @Test
  void shouldForgetWhatATruncationRemoves() {
    // given
    abortMany();
    write(99, 0, 0, "open");

    // when
    Batches.run(log.truncateTo(41, Cut.DIVERGED));
    write(20, 0, 1, "goes on");
    end(AppendOrigin.MARKER, 20, 1, true, 1);

    // then
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(43);
    assertThat(aborted(38, 1)).containsExactly(new AbortedTransaction(19, 38));
    assertThat(aborted(40, 1 << 20)).isEmpty();
    Batches.run(log.close());
    log = logs.after(LastStop.CLEAN, log.endOffset()).open();
    assertThat(aborted(40, 1 << 20)).isEmpty();
  }

  @Test
  void shouldKeepTheIndexOfTheSegmentsThatStay() {
    // given
    abortMany();
    Batches.flush(log);

    // when
    Batches.run(log.deleteRecordsBefore(50, Trim.DELETE_RECORDS));

    // then
    assertThat(log.firstOffset()).isPositive();
    assertThat(aborted(50, 1)).containsExactly(new AbortedTransaction(25, 50));
    Batches.run(log.close());
    log = logs.after(LastStop.CLEAN, log.endOffset()).open();
    assertThat(aborted(50, 1)).containsExactly(new AbortedTransaction(25, 50));
  }

  @Test
  void shouldReplicateTransactions() {
    // given
    abortMany();
    write(99, 0, 0, "open");
    SegmentedLog follower = Logs.at(parent.resolve("flights-4"), time).open();

    // when
    while (follower.endOffset() < log.endOffset()) {
      ReadOutcome read = log.readForReplica(follower.endOffset(), 1 << 20);
      ReadOutcome.Batches batches =
          (ReadOutcome.Batches)
              (read instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : read);
      follower.appendAsFollower(Batches.bytesOf(batches.slice()), 0);
    }
    log = follower;

    // then
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(2 * MANY);
    assertManyAborted();
  }

  @Test
  void shouldTakeBatchesAndWhatIsAbortedFromTheSameSegment() throws IOException {
    // given
    SegmentView old = viewOfOneAborted("old", new AbortedEntry(1, 0, 1, 2));
    SegmentView compacted = viewOfOneAborted("compacted", new AbortedEntry(2, 0, 1, 2));
    ColdReader before = cold(old);
    ColdReader after = cold(old);

    // when
    ReadOutcome.Batches first = (ReadOutcome.Batches) before.run();
    old.log().markReplaced(compacted);
    ReadOutcome.Batches second = (ReadOutcome.Batches) after.run();

    // then
    assertThat(first.aborted()).containsExactly(new AbortedTransaction(1, 0));
    assertThat(second.aborted()).containsExactly(new AbortedTransaction(2, 0));
    first.slice().release();
    second.slice().release();
  }

  private SegmentView viewOfOneAborted(String name, AbortedEntry aborted) {
    SegmentedLog one = Logs.at(parent.resolve(name), time).open();
    one.append(Batches.of(time.wallClockMs(), "a", "b"), 0);
    int size = (int) one.sizeBytes();
    Batches.run(one.close());
    return SegmentView.of(
        new Segment(new NioDisk(), parent.resolve(name), 0, 0, size, 2),
        EpochTable.EMPTY.with(0, 0),
        new AbortedLookup(List.of(), 0, AbortedTransactions.NONE.with(aborted)));
  }

  @Test
  void shouldReadAgainIfASegmentIsReplacedBeforeItsFileOfAbortedTransactionsIsRead()
      throws IOException {
    // given
    SegmentView compacted = viewOfOneAborted("compacted", new AbortedEntry(2, 0, 1, 2));
    SegmentView old = viewOfOneAborted("old", new AbortedEntry(1, 0, 1, 2));
    Disk disk = new NioDisk();
    Disk replacing =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> {
                  old.log().markReplaced(compacted);
                  return disk.open(parent.resolve("nothing"), true);
                });
    AbortedLookup stored =
        new AbortedLookup(
            List.of(new AbortedFile(replacing, parent, 0)), 5, AbortedTransactions.NONE);
    SegmentView large =
        new SegmentView(
            old.log(), old.offsets(), old.times(), 0, 2, old.sizeBytes(), 0, old.epochs(), stored);

    // when
    ReadOutcome.Batches read = (ReadOutcome.Batches) cold(large).run();

    // then
    assertThat(read.aborted()).containsExactly(new AbortedTransaction(2, 0));
    read.slice().release();
  }

  private static ColdReader cold(SegmentView view) {
    return new ColdReader(List.of(view), 0, 1 << 20, 2, 2, true, damage -> {});
  }

  private void appendKeyed(long producer, int epoch, int sequence, boolean isTransactional) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 128);
    builder.producer(producer, (short) epoch, sequence);
    if (isTransactional) {
      builder.transactional();
    }
    byte[] key = {0, 0, 0, 0}; // As that of a marker.
    builder.append(time.wallClockMs(), key, "value".getBytes(StandardCharsets.UTF_8), List.of());
    assertThat(log.append(builder.build(), 0, AppendOrigin.VERIFIED_CLIENT))
        .isInstanceOf(Appended.class);
  }

  @Test
  void shouldRemoveAllOfAbortedTransactions() throws IOException {
    // given
    Batches.run(log.close());
    directory = parent.resolve("compacted");
    logs =
        Logs.at(directory, time)
            .with("segment.bytes", "1024")
            .with("cleanup.policy", "compact")
            .with("delete.retention.ms", "1000")
            .with("min.cleanable.dirty.ratio", "0");
    log = logs.open();
    for (int i = 0; i < MANY; i++) {
      appendKeyed(2, 0, i, false);
      appendKeyed(1, i, 0, true);
      abort(1, i + 1);
    }
    Batches.flush(log);

    // when
    CompactionDriver.compact(log, 0);

    // then
    assertThat(aborted(0, 1 << 20)).isEmpty();
    assertThat(markers()).as("some are in the active segment").isEqualTo(MANY);

    // when
    time.advanceMs(1000);
    CompactionDriver.compact(log, 0);

    // then
    assertThat(markers()).isLessThan(8);
    Batches.run(log.close());
    log = logs.after(LastStop.CLEAN, log.endOffset()).open();
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(log.endOffset());
    assertThat(error(write(1, MANY - 1, 1, "late"))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  private int markers() throws IOException {
    int markers = 0;
    for (SegmentDescription segment : log.segments()) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment.log()));
      for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        markers += BatchHeader.isControl(bytes, at) ? 1 : 0;
      }
    }
    return markers;
  }

  @Test
  void shouldKeepOnlyTheNewestAbortedTransactionsInMemory() {
    // given
    int count = AbortedIndex.MAX_IN_MEMORY + 100;
    log.configure(logs.with("segment.bytes", "100000").request().topicSettings());
    for (int i = 0; i < count; i++) {
      write(1, i, 0, "aborted");
      abort(1, i + 1);
    }

    // when // then
    for (boolean again : new boolean[] {false, true}) {
      for (int i = 0; i < count; i += 97) {
        assertThat(aborted(2 * i, 1)).containsExactly(new AbortedTransaction(1, 2 * i));
      }
      if (!again) {
        Batches.run(log.close());
        log = logs.after(LastStop.CLEAN, log.endOffset()).open();
      }
    }
    Batches.run(log.truncateTo(101, Cut.DIVERGED));
    assertThat(aborted(98, 1)).containsExactly(new AbortedTransaction(1, 98));
    assertThat(log.lastStableOffset(log.endOffset())).isEqualTo(100);
  }

  /** A batch of the old protocol as it arrives, before its coordinator is asked. */
  private void arrive(long producer, int sequence) {
    assertThat(log.append(Batches.transactional(time.wallClockMs(), producer, 0, sequence, "v"), 0))
        .isInstanceOf(Unverified.class);
  }

  private AppendOutcome writeOld(long producer, int sequence) {
    return log.append(
        Batches.transactional(time.wallClockMs(), producer, 0, sequence, "v"),
        0,
        AppendOrigin.VERIFIED_OLD_CLIENT);
  }

  @Test
  void shouldLetAForgottenProducerOfTheOldProtocolGoOnWithItsSequence() {
    // given
    arrive(9, 17);

    // when // then
    assertThat(writeOld(9, 17)).isInstanceOf(Appended.class);
    assertThat(writeOld(9, 17)).isInstanceOf(AppendOutcome.Duplicate.class);
    assertThat(writeOld(9, 18)).isInstanceOf(Appended.class);
    assertThat(error(writeOld(9, 20))).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void shouldLetItGoOnAfterATransactionThatWroteNothingHere() {
    // given
    arrive(9, 17);
    end(AppendOrigin.OLD_MARKER, 9, 0, false, 1);

    // when
    arrive(9, 18);

    // then
    assertThat(writeOld(9, 18)).isInstanceOf(Appended.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 17})
  void shouldNotLetABatchOvertakeOneWhoseCoordinatorDidNotAnswer(int first) {
    // given
    arrive(9, first);

    // when
    arrive(9, first + 1);

    // then
    assertThat(error(writeOld(9, first + 1))).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID);
    assertThat(writeOld(9, first)).isInstanceOf(Appended.class);
    assertThat(writeOld(9, first + 1)).isInstanceOf(Appended.class);
  }

  @Test
  void shouldNotCallABatchADuplicateOfOneThatWasAborted() {
    // given
    writeOld(9, 0);
    end(AppendOrigin.OLD_MARKER, 9, 0, false, 1);

    // when // then
    assertThat(error(writeOld(9, 0))).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(writeOld(9, 1)).isInstanceOf(Appended.class);
    assertThat(writeOld(9, 1)).isInstanceOf(AppendOutcome.Duplicate.class);
    assertThat(error(writeOld(9, 0))).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  /** Clients take DUPLICATE_SEQUENCE_NUMBER for success, and would commit without the batch. */
  @Test
  void shouldNotCallABatchADuplicateThatWasOvertakenOnItsWay() {
    // given
    arrive(9, 18);
    writeOld(9, 18);

    // when // then
    assertThat(error(writeOld(9, 17))).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  }

  @Test
  void shouldExpectEachTransactionOfTheNewProtocolToBeginAtZero() {
    // given
    arrive(9, 17);

    // when // then
    assertThat(error(write(9, 0, 17, "v"))).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID);
  }

  @Test
  void shouldRememberTheFirstBatchesOfFewUnknownProducers() {
    // when
    for (int producer = 0; producer <= FirstSequences.MAX_PRODUCERS; producer++) {
      arrive(producer, 17);
    }

    // then
    assertThat(error(writeOld(0, 17))).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID);
    assertThat(writeOld(1, 17)).isInstanceOf(Appended.class);
  }

  @Test
  void shouldTellWhenEachProducerWroteLast() {
    // given
    long startMs = time.wallClockMs();

    // when
    log.append(Batches.idempotent(startMs - 3, 7, (short) 0, 0, "plain"), 0);
    log.append(
        Batches.transactional(startMs - 2, 8, 0, 0, "open"), 0, AppendOrigin.VERIFIED_CLIENT);
    log.append(
        Batches.transactional(startMs - 1, 9, 0, 0, "ended"), 0, AppendOrigin.VERIFIED_CLIENT);
    abort(9, 1);

    // then
    assertThat(log.describe().producers())
        .extracting(LogDescription.ActiveProducer::lastTimestampMs)
        .containsExactly(startMs - 3, startMs - 2, startMs);
  }

  @ParameterizedTest
  @EnumSource(LastStop.class)
  void shouldTellAfterAStartWhenAnOpenTransactionWroteLast(LastStop stop) {
    // given
    long lastMs = time.wallClockMs() - 5;
    log.append(Batches.transactional(lastMs - 1, MANY, 0, 0, "a"), 0, AppendOrigin.VERIFIED_CLIENT);
    log.append(Batches.transactional(lastMs, MANY, 0, 1, "b"), 0, AppendOrigin.VERIFIED_CLIENT);
    abortMany();
    long end = log.endOffset();
    Batches.run(log.close());

    // when
    log = logs.after(stop, end).open();

    // then
    assertThat(log.describe().producers())
        .filteredOn(producer -> producer.producerId() == MANY)
        .extracting(LogDescription.ActiveProducer::lastTimestampMs)
        .containsExactly(lastMs);
  }
}
