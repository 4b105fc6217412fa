package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.link.LagCause;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two logs that are batched and compressed each in its own way, with one planted difference. */
class RecordComparisonTest {
  private static final int END = 40;

  @ParameterizedTest
  @CsvSource({
    "nothing, nothing, false, ''",
    "nothing, key, false, has another key here",
    "nothing, value, true, has another value here",
    "nothing, tombstone, true, has another value here",
    "nothing, header, false, has other headers here",
    "nothing, timestamp, false, has another timestamp here",
    "nothing, absent, false, is missing here",
    "absent, nothing, false, exists only here",
    "absent, absent, false, ''",
    "nothing, absent, true, ''"
  })
  void shouldNameThePlantedOffset(
      String atSource, String here, boolean isCompacted, String expected) {
    for (int seed = 0; seed < END; seed++) {
      // given
      Random random = new Random(seed);
      List<ByteBuffer> theirs = log(random, seed, atSource);
      List<ByteBuffer> ours = log(random, seed, here);
      RecordComparison comparison = new RecordComparison(END, isCompacted);

      // when
      long offset = 0;
      while (offset < END) {
        try (FetchedRecords one = read(theirs, offset, random);
            FetchedRecords other = read(ours, offset, random)) {
          offset = comparison.compare(one, other);
        }
      }

      // then
      assertThat(comparison.difference())
          .as("seed %s", seed)
          .isEqualTo(expected.isEmpty() ? "" : "the record at offset " + seed + " " + expected);
      assertThat(comparison.oneSided()).isEqualTo(isCompacted && here.equals("absent") ? 1 : 0);
    }
  }

  private static List<ByteBuffer> log(Random random, int plantedAt, String planted) {
    List<ByteBuffer> batches = new ArrayList<>();
    int offset = 0;
    while (offset <= END) {
      try (RecordBatchBuilder batch =
          new RecordBatchBuilder(
              random.nextBoolean() ? CompressionType.NONE : CompressionType.GZIP, 256)) {
        for (int count = 1 + random.nextInt(6); batch.recordCount() < count; offset++) {
          append(batch, offset, offset == plantedAt ? planted : "nothing");
        }
        batches.add(batch.build().putInt(12, 0)); // The leader epoch, which a log sets.
      }
    }
    return batches;
  }

  private static void append(RecordBatchBuilder batch, int offset, String change) {
    if (!change.equals("absent")) {
      batch.appendAt(
          offset,
          change.equals("timestamp") ? 99 : offset,
          bytes(change.equals("key") ? 99 : offset),
          change.equals("tombstone") ? null : bytes(change.equals("value") ? 99 : offset),
          List.of(new RecordHeader("h", bytes(change.equals("header") ? 99 : offset))));
    }
  }

  private static ByteBuffer bytes(int number) {
    return ByteBuffer.allocate(4).putInt(0, number);
  }

  private static FetchedRecords read(List<ByteBuffer> log, long offset, Random random) {
    ByteBuffer reply = ByteBuffer.allocate(4_096);
    log.stream()
        .filter(batch -> BatchHeader.nextOffset(batch, 0) > offset)
        .limit(1 + random.nextInt(3))
        .forEach(batch -> reply.put(batch.duplicate()));
    return new FetchedRecords(
        new SourceReply.Fetched(reply.flip(), 2 * END, 0, LagCause.NONE), offset, 4_096);
  }
}
