package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorStatus;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorPartitionTest {
  private static final Map<String, String> COMPACTED =
      Map.of(
          "cleanup.policy",
          "compact",
          "delete.retention.ms",
          "60000",
          "segment.bytes",
          "1024",
          "min.cleanable.dirty.ratio",
          "0");

  private final ModelSource source = new ModelSource(0);
  private MirrorFixture fixture = new MirrorFixture(Map.of(), Set.of());

  private ByteBuffer keyed(long producerId, int sequence) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.producer(producerId, (short) 0, sequence);
    builder.append(
        fixture.time.wallClockMs(),
        ByteBuffer.allocate(8).putLong(0, producerId),
        ByteBuffer.allocate(600),
        List.of());
    return builder.build();
  }

  @ParameterizedTest
  @CsvSource({"restart, 3", "failure, 3", "silence, 3", "restart, 1", "restart, 0"})
  void shouldStopIfARestoredSourceHasOtherRecordsInTheSameEpoch(String interruption, int written) {
    // given
    ModelSource restored = new ModelSource(0);
    restored.append(keyed(0, 0));
    source.append(keyed(0, 0));
    source.append(keyed(0, 1));
    fixture.catchUp(source::answer);
    IntStream.range(0, written).forEach(sequence -> restored.append(keyed(1, sequence)));

    // when
    switch (interruption) {
      case "restart" -> fixture.restart();
      case "failure" -> fixture.step(request -> new SourceReply.Failed(LagCause.UNREACHABLE, ""));
      default -> fixture.time.advanceMs(60_000);
    }
    boolean agreesAfterTheBreak = fixture.mirror.status().agreesWithSource();
    fixture.catchUp(restored::answer);

    // then
    assertThat(agreesAfterTheBreak).isFalse();
    assertThat(fixture.mirror.status().cause()).isEqualTo(LagCause.STOPPED);
    assertThat(fixture.batches()).isEqualTo(source.batches());
  }

  @ParameterizedTest
  @CsvSource({
    "compact, 86400000, 0, STOPPED",
    "delete, 60000, 0, STOPPED",
    "compact, 86400000, 600001, NONE"
  })
  void shouldStopIfItLearnsLateThatItHasPassedExpiredDeletions(
      String policy, String keptMs, long learnsAfterMs, LagCause cause) {
    // given
    fixture =
        new MirrorFixture(
            Map.of("cleanup.policy", policy, "delete.retention.ms", keptMs), Set.of());
    source.append(keyed(1, 0));
    fixture.catchUp(source::answer);
    source.append(keyed(1, 1));
    source.append(keyed(2, 0));
    source.batches().remove(1L);
    fixture.time.advanceMs(60_001);
    fixture.catchUp(source::answer);

    // when
    fixture.time.advanceMs(learnsAfterMs);
    fixture.follow(COMPACTED);

    // then
    assertThat(fixture.mirror.status().cause()).isEqualTo(cause);
  }

  @Test
  void shouldKeepItsRecordsUntilARestoredSourceIsCompared() {
    // given
    ModelSource restored = new ModelSource(0);
    IntStream.range(0, 3).forEach(sequence -> source.append(keyed(0, sequence)));
    IntStream.range(0, 4).forEach(sequence -> restored.append(keyed(1, sequence)));
    restored.deleteBefore(2);
    fixture.catchUp(source::answer);
    fixture.time.advanceMs(60_000);

    // when other partitions have filled the first reply
    fixture.step(
        request ->
            new SourceReply.Fetched(
                ByteBuffer.allocate(0), restored.end(), restored.start(), LagCause.NONE));
    fixture.catchUp(restored::answer);

    // then
    assertThat(fixture.mirror.status().reason()).contains("another record at offset 2");
    assertThat(fixture.log.startOffset()).isZero();
  }

  @Test
  void shouldNameAGapThatEndsWithinABatch() {
    // given
    source.append(TestBatches.of(10));
    fixture.catchUp(source::answer);
    source.append(TestBatches.of(30));
    source.deleteBefore(25);

    // when
    fixture.catchUp(source::answer);

    // then
    assertThat(fixture.mirror.status().gaps())
        .singleElement()
        .returns(10L, MirrorImage.Gap::fromOffset)
        .returns(25L, MirrorImage.Gap::endOffset);
  }

  @Test
  void shouldNotTakeTheFirstOwnBatchForADuplicateOfTheSources() {
    // given
    source.append(keyed(0, 0));
    fixture.catchUp(source::answer);
    assertThat(fixture.append(keyed(0, 0)).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);

    // when
    fixture.failOver();

    // then
    assertThat(fixture.append(keyed(0, 0)).baseOffset()).isEqualTo(1);
    fixture.restart();
    assertThat(fixture.append(keyed(0, 0)).baseOffset()).as("a true duplicate").isEqualTo(1);
  }

  @Test
  void shouldForgetTheSourcesProducersAlsoOnAReplicaOfTheCompactedLog() throws IOException {
    // given
    fixture = new MirrorFixture(COMPACTED, Set.of());
    source.append(keyed(0, 0));
    fixture.catchUp(source::answer);
    fixture.failOver();
    for (int round = 0; round < 3; round++) {
      fixture.append(keyed(9, 2 * round));
      fixture.append(keyed(9, 2 * round + 1));
      Batches.flush(fixture.log);
      CompactionDriver.compact(fixture.log, fixture.time.monotonicNanos());
      fixture.time.advanceMs(100_000);
    }

    // when
    fixture.rebuild();

    // then
    long end = fixture.log.endOffset();
    assertThat(fixture.append(keyed(0, 0)).baseOffset()).isEqualTo(end);
  }

  @Test
  void shouldAbortTheSourcesTransactionsAlsoIfAnEarlierLeaderOnlyBegan() {
    // given
    source.append(TestBatches.transactional(1, 0, 5, 0));
    fixture.catchUp(source::answer);
    fixture.appendOldMarker();

    // when
    fixture.failOver();

    // then
    assertThat(fixture.partition.lastStableOffset()).isEqualTo(3);
    assertThat(TransactionMarker.of(fixture.batches().get(2L), 0))
        .returns(false, TransactionMarker::isCommit);
    assertThat(fixture.append(keyed(0, 0)).baseOffset())
        .as("an older epoch of the same id")
        .isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"60000, NONE, 3", "60001, STOPPED, 1"})
  void shouldStopIfTheSourceMayHaveCompactedAnUnseenDeletion(
      long pauseMs, LagCause cause, long end) {
    // given
    fixture = new MirrorFixture(COMPACTED, Set.of());
    source.append(keyed(1, 0));
    fixture.catchUp(source::answer);
    source.append(keyed(1, 1));
    source.append(keyed(2, 0));
    source.batches().remove(1L);

    // when
    fixture.time.advanceMs(pauseMs);
    fixture.catchUp(source::answer);

    // then
    assertThat(fixture.mirror.status().cause()).isEqualTo(cause);
    assertThat(fixture.log.endOffset()).isEqualTo(end);
  }

  @Test
  void shouldStopAtAFormatOfOldKafka() {
    // given
    source.append(keyed(1, 0));
    source.batches().get(0L).put(16, (byte) 1);

    // when
    fixture.catchUp(source::answer);

    // then
    assertThat(fixture.mirror.status().reason()).contains("offset 0 has the record format v1");
    assertThat(fixture.mirror.isCopying()).isFalse();
  }

  /** The bytes are the compression and the length of the record. */
  @ParameterizedTest
  @CsvSource({"22, 0x34", "61, 0x02"})
  void shouldRefuseAMarkerThatCompactionCouldNotRead(int at, byte value) {
    // given
    ByteBuffer marker = new TransactionMarker(1, (short) 0, true, 0).toBatch(1).put(at, value);
    BatchHeader.updateCrc(marker, 0);
    source.append(marker);

    // when
    fixture.catchUp(source::answer);

    // then
    assertThat(fixture.mirror.status().cause()).isEqualTo(LagCause.INVALID_REPLY);
    assertThat(fixture.log.endOffset()).isZero();
  }

  @Test
  void shouldWaitAndNotStopForADeposedLeaderOfTheSource() {
    // given
    source.elect();
    source.append(keyed(1, 0));
    fixture.catchUp(source::answer);

    // when
    fixture.catchUp(new ModelSource(0)::answer);

    // then
    assertThat(fixture.mirror.status().reason()).contains("its broker is outdated");
    source.append(keyed(1, 1));
    fixture.catchUp(source::answer);
    assertThat(fixture.log.endOffset()).isEqualTo(2);
  }

  @Test
  void shouldTellItsLagInRecordsAndInTime() {
    // given
    IntStream.range(0, 3).forEach(sequence -> source.append(keyed(1, sequence)));
    source.limitReplies(1);
    fixture.step(source::answer);
    fixture.step(source::answer);

    // when
    fixture.time.advanceMs(7_000);
    fixture.step(source::answer); // Compares the last batch after this break.
    fixture.step(source::answer);

    // then
    MirrorStatus status = fixture.mirror.status();
    assertThat(status.end().lag()).isEqualTo(1);
    assertThat(status.behindMs(fixture.time.wallClockMs())).isEqualTo(7_000);
    fixture.step(source::answer);
    assertThat(fixture.mirror.status().behindMs(fixture.time.wallClockMs())).isZero();
  }

  @Test
  void shouldEndAMirrorWithoutAMarker() {
    // given
    source.append(keyed(0, 0));
    fixture.catchUp(source::answer);

    // when
    fixture.failOver();

    // then
    assertThat(fixture.log.endOffset()).isEqualTo(1);
  }

  @Test
  void shouldTellItsOwnProducerFromTheSourcesOfTheSameIdUnderANewLeader() throws IOException {
    // given
    source.append(keyed(0, 0));
    source.append(keyed(0, 1));
    source.append(new TransactionMarker(0, (short) 0, true, 50).toBatch(1));
    fixture.catchUp(source::answer);
    fixture.failOver();
    fixture.append(keyed(0, 0));

    // when
    fixture.rebuild();

    // then
    assertThat(fixture.append(keyed(0, 0)).baseOffset()).as("a true duplicate").isEqualTo(3);
    assertThat(fixture.append(keyed(0, 1)).baseOffset()).isEqualTo(4);
    assertThat(fixture.log.describe().producers().get(0).coordinatorEpoch()).isEqualTo(-1);
  }

  @Test
  void shouldStopGoingBackIfTheNewSiteHasCompactedItsOwnRecordsAtTheSameOffsets()
      throws IOException {
    // given
    MirrorFixture newSite = new MirrorFixture(COMPACTED, Set.of());
    source.append(keyed(1, 0));
    newSite.catchUp(source::answer);
    source.append(keyed(2, 0));
    fixture.catchUp(source::answer);
    newSite.failOver();
    IntStream.range(0, 10).forEach(sequence -> newSite.append(keyed(9, sequence)));
    Batches.flush(newSite.log);
    CompactionDriver.compact(newSite.log, newSite.time.monotonicNanos());
    assertThat(newSite.batches().get(1L)).matches(MirrorBatches::isHole);

    // when
    fixture.linkBack();
    fixture.catchUp(newSite::answer);

    // then
    assertThat(fixture.mirror.status().reason()).contains("offsets 1 to 1 here are not in");
    assertThat(fixture.batches()).isEqualTo(source.batches());
  }

  @Test
  void shouldKeepRecordsThatNeverArrivedAlsoIfCompactionHasEmptiedTheLastBatchHere() {
    // given
    fixture = new MirrorFixture(COMPACTED, Set.of());
    MirrorFixture newSite = new MirrorFixture(Map.of(), Set.of());
    source.append(keyed(1, 0));
    newSite.catchUp(source::answer);
    source.append(keyed(2, 0));
    source.append(BatchRewriter.inPlaceOf(2, 2, 0, 1));
    fixture.catchUp(source::answer);
    newSite.failOver(List.of(new MirrorImage.PartitionEnd(1, -1, -1)));
    newSite.append(TestBatches.of(10));
    Batches.flush(newSite.log);
    Batches.run(newSite.log.deleteRecordsBefore(11, Removal.Trim.DELETE_RECORDS));

    // when
    fixture.linkBack();
    fixture.catchUp(newSite::answer);

    // then
    assertThat(fixture.log.startOffset()).isZero();
    assertThat(fixture.mirror.status().reason()).contains("offsets 1 to 2 here are not in");
  }

  @Test
  void shouldStopIfTheSourceHasLostARecordAndCompactedTheOneInItsPlace() {
    // given
    source.append(keyed(1, 0));
    source.append(keyed(2, 0));
    fixture.catchUp(source::answer);

    // when
    source.electWithout(1);
    source.append(keyed(9, 0));
    source.append(keyed(9, 1));
    source.batches().remove(1L);
    fixture.catchUp(source::answer);

    // then
    assertThat(fixture.mirror.status().reason()).contains("offsets 1 to 1 here are not in");
    assertThat(fixture.log.endOffset()).isEqualTo(2);
  }

  @Test
  void shouldKeepItsRecordsIfTheFirstSegmentOfAnOlderReleaseBeginsAtTheirEnd() {
    // given
    source.append(TestBatches.of(150));
    fixture.catchUp(source::answer);
    fixture.linkBack();
    int epoch = MirrorFixture.FIRST_OWN_EPOCH;

    // when
    fixture.catchUp(
        request -> {
          if (request.checkedEpoch() != epoch) {
            return new SourceReply.EpochEnded(epoch, new EpochEnd(0, 150));
          }
          return request.offset() < 160
              ? new SourceReply.OutOfRange(160)
              : new SourceReply.Fetched(ByteBuffer.allocate(0), 160, 160, LagCause.NONE);
        });

    // then
    assertThat(fixture.log.startOffset()).isZero();
    assertThat(fixture.mirror.status().reason())
        .contains("offsets 0 to 149 here cannot be compared");
  }
}
