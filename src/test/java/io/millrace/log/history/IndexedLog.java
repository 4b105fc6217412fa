package io.millrace.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.keys.KeyHint;
import io.millrace.model.keys.KeyRanges;
import io.millrace.record.BufferSlice;
import io.millrace.record.CommittedSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.millrace.record.TransactionMarker;
import io.millrace.schema.format.SchemaPrefix;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A log with its index on a simulated disk, the model of its records, and reads as a shard does
 * them.
 */
final class IndexedLog {
  static final Path DATA = Path.of("/data");
  static final PartitionId ID = new PartitionId(new TopicId(1, 2), 3);

  /**
   * The key of each record that was written and not truncated, with {@code #} if a header names its
   * schema.
   */
  final NavigableMap<Long, String> written = new TreeMap<>();

  final Set<Long> aborted = new HashSet<>();
  SimulatedDisk disk = new SimulatedDisk();
  SegmentedLog log;
  KeyHistoryFolder folder;
  KeyHistoryIndex index;
  long remoteStartOffset = Long.MAX_VALUE;
  long readBytes;
  int ordinaryReads;

  private final ManualTime time = new ManualTime();
  private final int segmentBytes;
  private final int sortBytes;
  private int epoch;
  private long producerId;

  IndexedLog(int segmentBytes, int sortBytes) throws IOException {
    this.segmentBytes = segmentBytes;
    this.sortBytes = sortBytes;
    disk.createDirectories(DATA.resolve("t-3"));
    disk.syncDirectory(DATA);
    disk.syncDirectory(DATA.getParent());
    open(LastStop.CLEAN, OpenRequest.UNKNOWN_OFFSET);
  }

  void open(LastStop stop, long startOffset) throws IOException {
    SettingValues settings =
        TopicSettings.of(
            Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0.0",
                "segment.bytes",
                "" + segmentBytes));
    log =
        SegmentedLog.open(
            new OpenRequest(
                disk,
                DATA.resolve("t-3"),
                TopicPartition.of("t", 3),
                ID.topicId(),
                settings,
                LogLimits.DEFAULTS,
                time,
                stop,
                OpenRequest.UNKNOWN_OFFSET,
                startOffset));
    folder = new KeyHistoryFolder(disk, DATA, name -> Optional.of(ID));
    index =
        new KeyHistoryIndex(folder, ID, new KeyHistoryIndex.Sizes(1, 1_500, sortBytes, 1 << 20));
  }

  /**
   * @param commits null outside a transaction
   */
  void append(CompressionType compression, Boolean commits, List<String> keys) {
    RecordBatchBuilder batch = new RecordBatchBuilder(compression, 256);
    long offset = log.endOffset();
    for (String key : keys) {
      RecordHeader schema = new RecordHeader(SchemaPrefix.KEY_HEADER, ByteBuffer.allocate(5));
      batch.append(
          time.wallClockMs(),
          bytes(key),
          bytes("value " + offset),
          key.endsWith("#") ? List.of(schema) : List.of());
      if (Boolean.FALSE.equals(commits)) {
        aborted.add(offset);
      }
      written.put(offset++, key);
    }
    if (commits == null) {
      log.append(batch.build(), epoch);
    } else {
      log.append(
          batch.producer(++producerId, (short) 0, 0).transactional().build(),
          epoch,
          AppendOrigin.VERIFIED_CLIENT);
      log.append(
          new TransactionMarker(producerId, (short) 1, commits, 0).toBatch(time.wallClockMs()),
          epoch,
          AppendOrigin.MARKER);
      offset++;
    }
    assertThat(log.endOffset()).isEqualTo(offset);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The keys of these texts, of which one that ends with {@code *} is a prefix. */
  static KeyRanges ranges(boolean withEncoded, List<String> texts) {
    return new KeyRanges(
        texts.stream()
            .map(
                text ->
                    new KeyRanges.Range(
                        OpaqueBytes.of(bytes(text.replace("*", ""))), text.endsWith("*")))
            .toList(),
        withEncoded);
  }

  void truncate(long offset) {
    Batches.run(log.truncateTo(offset, Removal.Cut.UNCLEAN));
    written.tailMap(log.endOffset()).clear();
    aborted.removeIf(each -> each >= log.endOffset());
    epoch++;
  }

  void deleteBefore(long offset) {
    Batches.flush(log);
    Batches.run(log.deleteRecordsBefore(offset, Removal.Trim.DELETE_RECORDS));
  }

  /** Compacts; the model then forgets the records that are gone. */
  void compact() throws IOException {
    Batches.flush(log);
    CompactionDriver.compact(log, time.monotonicNanos());
    written
        .keySet()
        .retainAll(scan(Isolation.UNCOMMITTED, log.startOffset(), log.endOffset()).keySet());
  }

  KeyHistoryIndex.Source source(boolean isIdle) {
    return new KeyHistoryIndex.Source(
        log.snapshots(0, 0, Integer.MAX_VALUE), log.endOffset(), remoteStartOffset, true, isIdle);
  }

  void settle() throws IOException {
    for (int steps = 0; index.update(source(true), true); steps++) {
      assertThat(steps).isLessThan(10_000);
    }
  }

  List<Path> files() {
    return disk.files(folder.directoryOf(ID));
  }

  /** The keys of a range by ordinary reads. */
  NavigableMap<Long, String> scan(Isolation isolation, long from, long end) throws IOException {
    NavigableMap<Long, String> found = new TreeMap<>();
    for (long offset = from; offset < end; ) {
      ReadOutcome outcome = log.readCommitted(offset, 1 << 20, log.endOffset());
      var read =
          (ReadOutcome.Batches)
              (outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome);
      ReadResult result =
          ReadResult.failed(ErrorCode.NONE, "")
              .committed(end, isolation == Isolation.COMMITTED ? read.aborted() : List.of(), true);
      addAll(CommittedSlice.of(result, read.slice()), offset, found);
      offset = read.slice().nextOffset();
      read.slice().release();
    }
    return found.headMap(end, false);
  }

  KeyedRead plan(KeyHint hint, Isolation isolation, long from, long end, int replyBytes) {
    return new KeyedRead(
        index,
        source(true).segments(),
        hint,
        isolation,
        from,
        end,
        new KeyedRead.Budget(replyBytes));
  }

  /**
   * The keys that reads by the index return. The model stands in for one offset where they cannot
   * go on.
   */
  NavigableMap<Long, String> read(
      KeyHint hint, Isolation isolation, long fromOffset, int replyBytes) throws IOException {
    NavigableMap<Long, String> found = new TreeMap<>();
    for (long from = fromOffset, end = hint.endOffset(); from < end; ) {
      KeyedRead.Result result = plan(hint, isolation, from, end, replyBytes).run().orElse(null);
      if (result == null) {
        long offset = hint.isBackward() ? --end : from++;
        found.putAll(written.subMap(offset, offset + 1));
        ordinaryReads++;
        continue;
      }
      // Another node learns the range from the batches alone.
      RecordSlice sent = BufferSlice.of(result.slice().readAll());
      assertThat(hint.isBackward() ? sent.nextOffset() : sent.baseOffset())
          .isEqualTo(hint.isBackward() ? end : from);
      addAll(sent, 0, found);
      readBytes += result.summary().readBytes();
      if (hint.isBackward()) {
        end = sent.baseOffset();
      } else {
        from = sent.nextOffset();
      }
    }
    return found;
  }

  private static void addAll(RecordSlice slice, long from, Map<Long, String> found)
      throws IOException {
    try (StoredRecords records = StoredRecords.of(slice, from, 1 << 20)) {
      for (; records.hasMore(); records.skip()) {
        records.requireUndamaged();
        RecordReader record = records.current();
        String key = StandardCharsets.ISO_8859_1.decode(record.key()).toString();
        if (found.put(record.offset(), key) != null
            || !record.value().equals(ByteBuffer.wrap(bytes("value " + record.offset())))) {
          throw new AssertionError("repeated or wrong: " + record.offset());
        }
      }
    }
  }
}
