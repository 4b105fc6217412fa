package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.EarlierSegment;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.Removal;
import io.millrace.partition.PartitionLogs;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that starts at offset 20, and gets the records before that back. */
final class EarlierSegmentTest {
  private StorageNode node;
  private SegmentedLog log;
  private List<String> all;

  @BeforeEach
  void start() throws IOException {
    node = StorageNode.withRecords();
    log = (SegmentedLog) node.log(ID);
    all = Batches.valuesFrom(log, 0);
  }

  private EarlierSegment deleteAndWrite() throws IOException {
    List<ByteBuffer> batches = new ArrayList<>();
    for (long offset = 0; offset < 20; ) {
      RecordSlice slice = ((ReadOutcome.Batches) Batches.read(log, offset, 1, 20)).slice();
      offset = slice.nextOffset();
      batches.add(Batches.bytesOf(slice));
    }
    delete(20);
    EarlierSegment segment = log.earlierSegment();
    segment.begin(0, 1);
    for (ByteBuffer batch : batches) {
      segment.append(batch);
    }
    segment.finish();
    return segment;
  }

  private void delete(long offset) throws IOException {
    node.logs
        .deletingBefore(ID, offset, log.deleteRecordsBefore(offset, Removal.Trim.RETENTION))
        .run();
    Batches.flush(log);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void shouldHaveEitherStartAfterAPowerLoss(int steps) throws IOException {
    // given
    EarlierSegment segment = deleteAndWrite();
    LogTask<?> outdated = node.logs.checkpoint(Map.of(ID, new PartitionLogs.Progress(35, 35, 20)));
    assertThat(segment.storeEpochs()).isFalse();
    List<Runnable> protocol =
        List.of(
            () -> Batches.flush(log),
            () -> {
              assertThat(segment.storeEpochs()).isTrue();
              Batches.run(segment.place()).run();
            },
            () -> {
              log.lowerStart(0);
              Batches.run(node.logs.lowerStart(ID, 0));
            },
            () -> Batches.run(outdated));

    // when
    protocol.subList(0, steps).forEach(Runnable::run);
    node.losePower();

    // then
    SegmentedLog opened = (SegmentedLog) node.start(ALONE);
    assertThat(opened.startOffset()).isEqualTo(steps < 3 ? 20 : 0);
    opened.lowerStart(0);
    assertThat(Batches.valuesFrom(opened, opened.startOffset()))
        .isEqualTo(all.subList(steps < 2 ? 20 : 0, all.size()));
    assertThat(opened.damage()).isEmpty();
  }

  @Test
  void shouldNotFitAfterRetention() throws IOException {
    // given
    EarlierSegment segment = deleteAndWrite();
    assertThat(segment.fits()).isTrue();

    // when
    delete(30);

    // then
    assertThat(segment.fits()).isFalse();
  }
}
