package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.compaction.BatchCleaner.Verdict;
import io.millrace.log.keys.KeyDigest;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Control batches that this server never writes, but a link may copy. */
class BatchCleanerTest {
  private static final int MEMORY_BYTES = 1 << 20;
  private static final int ATTRIBUTES_AT = 21;
  private static final short TRANSACTIONAL_CONTROL = 0x30;

  private static Verdict judge(ByteBuffer batch) throws IOException {
    OffsetMap keys = new OffsetMap(MEMORY_BYTES, 10, new KeyDigest(1, 2));
    BatchCleaner cleaner = new BatchCleaner(keys, 10, 10, 1_000, 1_000, new long[0], MEMORY_BYTES);
    cleaner.transactions().beginSegment(() -> Optional.of(new HashSet<>()));
    return cleaner.judge(batch, 0, false);
  }

  @Test
  void shouldDropAMarkerThatKafkaHasLeftWithoutItsRecord() throws IOException {
    // given
    ByteBuffer marker = new TransactionMarker(7, (short) 1, false, 0).toBatch(500);
    ByteBuffer empty =
        BatchRewriter.keeping(marker, 0, new BitSet(), OptionalLong.empty(), MEMORY_BYTES);

    // when // then
    assertThat(judge(empty)).isInstanceOf(Verdict.Drop.class);
  }

  @Test
  void shouldKeepAControlBatchOfSeveralRecordsAsItIs() throws IOException {
    // given
    RecordBatchBuilder builder =
        new RecordBatchBuilder(CompressionType.NONE, BatchHeader.SIZE_BYTES);
    builder.producer(7, (short) 1, BatchHeader.NO_SEQUENCE);
    builder.append(500, ByteBuffer.allocate(4), ByteBuffer.allocate(6), List.of());
    builder.append(500, ByteBuffer.allocate(4), ByteBuffer.allocate(6), List.of());
    ByteBuffer batch = builder.build().putShort(ATTRIBUTES_AT, TRANSACTIONAL_CONTROL);
    BatchHeader.updateCrc(batch, 0);

    // when // then
    assertThat(judge(batch)).isInstanceOf(Verdict.Keep.class);
  }
}
