package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.log.Batches;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.model.BatchResult;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.link.LagCause;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.CompressionType;
import io.millrace.record.OldPromotionMarker;
import io.millrace.record.PromotionMarker;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Any replies of a source: the mirror takes or refuses each, its log opens again with what it had,
 * and it can be failed over. The replies are near to right ones, or no CRC would ever match.
 */
class MirrorPartitionFuzzTest {
  private static final int MAX_STEPS = 12;
  private static final int MAX_BATCHES = 4;

  /** The first bytes of the fields of a header, and of a marker's key and value. */
  private static final int[] FIELDS = {8, 12, 16, 21, 22, 23, 27, 35, 43, 51, 53, 57, 61, 69, 73};

  @FuzzTest
  void shouldStoreOnlyWhatItsLogCanOpenAgain(FuzzedDataProvider data) throws IOException {
    boolean isCompacted = data.consumeBoolean();
    MirrorFixture fixture =
        new MirrorFixture(
            Map.of(
                "segment.bytes", "1024",
                "index.interval.bytes", "100",
                "min.cleanable.dirty.ratio", "0",
                "cleanup.policy", isCompacted ? "compact,delete" : "delete"),
            data.consumeBoolean() ? Set.of("retention.ms") : Set.of());
    for (int step = 0; step < MAX_STEPS && data.remainingBytes() > 0; step++) {
      long endBefore = fixture.log.endOffset();
      fixture.step(request -> reply(request, data));
      assertThat(fixture.log.endOffset()).isGreaterThanOrEqualTo(endBefore);
      assertThat(fixture.mirror.status().reason().isEmpty())
          .isEqualTo(fixture.mirror.status().cause() == LagCause.NONE);
    }

    List<Object> stored = stored(fixture);
    fixture.restart();
    assertThat(stored(fixture)).as("after a restart").isEqualTo(stored);
    if (fixture.log.firstOffset() == 0) {
      fixture.rebuild();
      assertThat(stored(fixture)).as("from the segments alone").isEqualTo(stored);
    }
    if (isCompacted) {
      CompactionDriver.compact(fixture.log, fixture.time.monotonicNanos());
    }
    checkFailover(fixture);
  }

  private static List<Object> stored(MirrorFixture fixture) {
    assertThat(fixture.log.damage()).isEmpty();
    assertThat(fixture.partition.offline()).isEmpty();
    return List.of(
        fixture.batches(),
        fixture.log.endOffset(),
        fixture.log.latestEpoch(),
        fixture.partition.lastStableOffset(),
        fixture.partition.mirror().openTransactions());
  }

  /** Nothing of the source's producers may be left. */
  private static void checkFailover(MirrorFixture fixture) {
    fixture.failOver();
    long end = fixture.log.endOffset();
    assertThat(fixture.partition.lastStableOffset()).isEqualTo(end);
    assertThat(fixture.log.describe().producers()).isEmpty();
    RecordBatchBuilder own = new RecordBatchBuilder(CompressionType.NONE, 128);
    own.producer(0, (short) 0, 0);
    own.append(fixture.time.wallClockMs(), new byte[1], new byte[1], List.of());
    assertThat(fixture.append(own.build()))
        .returns(ErrorCode.NONE, BatchResult::error)
        .returns(end, BatchResult::baseOffset);
  }

  private static SourceReply reply(SourceRequest request, FuzzedDataProvider data) {
    int epoch = Math.max(0, request.lastEpoch());
    if (request.checkedEpoch() == SourceRequest.UNCHECKED || isRare(data)) {
      // The fetcher passes on no epoch below -1.
      return new SourceReply.EpochEnded(
          Math.max(-1, (int) near(epoch, data)),
          new EpochEnd((int) near(epoch, data), near(request.offset(), data)));
    } else if (isRare(data)) {
      return new SourceReply.OutOfRange(Math.max(0, near(request.offset() + 1, data)));
    }
    ByteBuffer bytes = ByteBuffer.allocate(MAX_BATCHES * 1_024);
    long next = request.offset();
    for (int left = data.consumeInt(0, MAX_BATCHES); left > 0; left--) {
      ByteBuffer batch = batch(data);
      BatchHeader.setBaseOffset(batch, 0, near(next, data));
      BatchHeader.setLeaderEpoch(
          batch, 0, (int) near(Math.max(epoch, request.checkedEpoch()), data));
      change(batch, data);
      next = BatchHeader.nextOffset(batch, 0);
      bytes.put(batch);
    }
    bytes.flip();
    if (isRare(data)) {
      bytes.limit(data.consumeInt(0, bytes.limit()));
    }
    return new SourceReply.Fetched(bytes, near(next, data), near(0, data), LagCause.NONE);
  }

  private static ByteBuffer batch(FuzzedDataProvider data) {
    int producer = data.consumeInt(0, 2);
    int count = data.consumeInt(1, 4);
    return switch (data.consumeInt(0, 7)) {
      case 0 -> TestBatches.of(count);
      case 1 -> TestBatches.of(count, producer, 0);
      case 2 -> TestBatches.transactional(count, producer, 0, 0);
      case 3 -> new TransactionMarker(producer, (short) 0, count % 2 == 0, 1).toBatch(1);
      case 4 -> OldPromotionMarker.toBatch();
      case 5 -> PromotionMarker.abort(producer, (short) 0, 1);
      case 6 -> BatchRewriter.inPlaceOf(0, count - 1, 0, 1);
      default -> Batches.sized(1, count, 200);
    };
  }

  /** Overwrites some bytes, mostly those of a field, and mostly mends the CRC. */
  private static void change(ByteBuffer batch, FuzzedDataProvider data) {
    int size = batch.limit();
    while (isRare(data)) {
      int at = data.consumeBoolean() ? data.consumeInt(0, size) : data.pickValue(FIELDS);
      int length = Math.min(data.consumeInt(1, Long.BYTES), size - at);
      if (length > 0) {
        batch.put(at, data.consumeBytes(length));
      }
    }
    if (BatchHeader.sizeBytes(batch, 0) == size && !isRare(data)) {
      BatchHeader.updateCrc(batch, 0);
    }
  }

  private static long near(long right, FuzzedDataProvider data) {
    if (!isRare(data)) {
      return right;
    }
    return data.consumeBoolean() ? data.consumeLong() : right + data.consumeInt(-8, 8);
  }

  /** False once the input is used up. */
  private static boolean isRare(FuzzedDataProvider data) {
    return data.consumeInt(0, 5) == 5;
  }
}
