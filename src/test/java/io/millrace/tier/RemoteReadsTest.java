package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.Workers;
import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The downloads and the cache of a shard, for a partition with blocks of four batches of 1 MB. */
class RemoteReadsTest {
  private static final int BLOCKS = 12;
  private static final int BATCH_BYTES = 1_000_000;
  private static final InMemoryStore UPLOADED = new InMemoryStore();
  private static TierPointer pointer;

  private final InMemoryStore store = new InMemoryStore();
  private final ManualTime time = new ManualTime();
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final NodeTier node = TestTiers.node(store, time, () -> 0);
  private RemoteReads reads;
  private RemoteReads otherShard;

  @BeforeAll
  static void upload() throws IOException {
    PartitionLog.UploadPoint end =
        new PartitionLog.UploadPoint(4 * BLOCKS, 0, () -> ByteBuffer.allocate(0));
    RoundDraft round =
        RoundDraft.begin(
            TestTiers.node(UPLOADED, new ManualTime(), () -> 0),
            new TopicId(1, 1),
            new RoundDraft.Plan(
                TierPointer.request(0), end, 0, 0, Long.MAX_VALUE, false, RoundDraft.Erasing.NONE));
    ObjectDraft object = new ObjectDraft();
    for (int offset = 0; offset < 4 * BLOCKS; offset++) {
      object.add(batch(offset));
    }
    round.upload(object);
    object.clear();
    pointer = round.finish();
  }

  private static ReadOutcome.Batches batch(long offset) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, BATCH_BYTES + 100);
    builder.append(offset, null, ByteBuffer.allocate(BATCH_BYTES), List.of());
    ByteBuffer batch = builder.build();
    BatchHeader.setBaseOffset(batch, 0, offset);
    return new ReadOutcome.Batches(BufferSlice.of(batch));
  }

  private void open(int cacheBlocks) {
    store.objects().putAll(UPLOADED.objects());
    Workers workers = TestTiers.workers(tasks::add);
    long cacheBytes = (long) cacheBlocks * ObjectDraft.BLOCK_BYTES;
    TierLimits limits = new TierLimits(node, cacheBytes);
    reads = new RemoteReads(node, limits, workers, workers);
    otherShard = new RemoteReads(node, limits, workers, workers);
  }

  /** Reads, after the downloads of the manifest and of a block; the slice is released. */
  private ReadOutcome read(long offset, int maxBytes) throws IOException {
    for (int downloads = 0; ; downloads++) {
      ReadOutcome outcome =
          reads.read(
              pointer, new RemoteReads.Read(offset, maxBytes, 4 * BLOCKS, 4 * BLOCKS), () -> {});
      outcome = outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome;
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
      if (outcome instanceof ReadOutcome.Batches batches) {
        assertThat(batches.slice().baseOffset()).isEqualTo(offset);
        batches.slice().release();
      }
      if (!(outcome instanceof ReadOutcome.Pending) || downloads == 2) {
        return outcome;
      }
    }
  }

  private int files() throws IOException {
    return node.disk().list(node.cacheDirectory()).size();
  }

  @Test
  void shouldDownloadAheadOnlyForASequentialReader() throws IOException {
    // given
    open(100);

    // when // then
    read(0, 1);
    assertThat(store.count(InMemoryStore.Kind.RANGE)).isOne();
    read(1, BATCH_BYTES);
    assertThat(store.count(InMemoryStore.Kind.RANGE)).isEqualTo(9);
  }

  @Test
  void shouldReplayThroughASmallCacheWithOneDownloadOfEachBlockAndLeaveRoomForOthers()
      throws IOException {
    // given
    open(4);

    // when
    for (int offset = 0; offset < 4 * BLOCKS; offset++) {
      assertThat(read(offset, BATCH_BYTES)).isInstanceOf(ReadOutcome.Batches.class);
      assertThat(files()).isLessThanOrEqualTo(4);
      if (offset == 30) {
        assertThat(read(0, 1)).as("the read of another").isInstanceOf(ReadOutcome.Batches.class);
      }
    }

    // then
    assertThat(store.count(InMemoryStore.Kind.RANGE)).isEqualTo(BLOCKS + 1);
  }

  @Test
  void shouldKeepAnUnreadBlockForHalfAMinute() throws IOException {
    // given
    open(1);
    read(0, 1);

    // when // then
    assertThat(read(4, 1)).asString().contains("wait for room");
    time.advanceMs(30_001);
    assertThat(read(4, 1)).isInstanceOf(ReadOutcome.Batches.class);
    assertThat(files()).isOne();
  }

  @Test
  void shouldDownloadAgainIfAFileOfTheCacheIsGone() throws IOException {
    // given
    open(1);
    read(0, 1);

    // when
    node.disk().delete(node.cacheDirectory());

    // then
    assertThat(read(1, 1)).isInstanceOf(ReadOutcome.Batches.class);
  }

  @Test
  void shouldServeNothingOfAStoreThatIgnoresTheRange() throws IOException {
    // given
    open(1);
    String name =
        store.objects().keySet().stream()
            .filter(each -> each.endsWith(".records"))
            .findFirst()
            .orElseThrow();
    byte[] whole = store.objects().get(name);
    int second = whole.length / BLOCKS;

    // when
    byte[] shifted = new byte[2 * second];
    System.arraycopy(whole, 0, shifted, second, second);
    store.objects().put(name, shifted);

    // then
    assertThat(read(4, 1)).isInstanceOf(ReadOutcome.Unreadable.class);
    assertThat(files()).isZero();
  }

  @Test
  void shouldUploadNoBatchThatIsDamaged() throws IOException {
    // given
    ByteBuffer damaged = batch(0).slice().readAll().put(1_000, (byte) 1);
    ObjectDraft object = new ObjectDraft();
    object.add(new ReadOutcome.Batches(BufferSlice.of(damaged)));

    // when // then
    assertThatThrownBy(() -> object.upload(store, "name", 0))
        .hasMessageStartingWith("the local log is corrupt");
    assertThat(store.requests()).isEmpty();
  }

  @Test
  void shouldGiveTheWholeCacheToAnyShardButNoMoreToAll() throws IOException {
    // given
    open(2);
    assertThat(read(0, 1)).isInstanceOf(ReadOutcome.Batches.class);
    assertThat(read(4, 1)).isInstanceOf(ReadOutcome.Batches.class);
    reads = otherShard;

    // when
    ReadOutcome whileHeld = read(8, 1);
    time.advanceMs(31_000);

    // then
    assertThat(whileHeld).isInstanceOf(ReadOutcome.Pending.class);
    assertThat(read(8, 1)).isInstanceOf(ReadOutcome.Batches.class);
    assertThat(read(12, 1)).isInstanceOf(ReadOutcome.Batches.class);
    assertThat(files()).isEqualTo(2);
  }
}
