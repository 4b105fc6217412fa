package io.millrace.verticle.shard;

import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.log.ReadOutcome;
import io.millrace.log.keys.StoredBatches;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.Partition;
import io.millrace.record.BatchRewriter;
import io.millrace.record.ErasureFilter;
import io.millrace.record.RecordReader;
import io.millrace.verticle.Outbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of the two steps that list a table's rows. The first lists keys from the index. The
 * second reads the records that the endpoint has chosen from the keys of all partitions.
 */
final class RowsHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(RowsHandler.class);

  private final ShardPartitions partitions;
  private final KeyIndexScheduler indexes;
  private final long decompressionBytes;
  private final Tasks tasks;
  private final Outbox outbox;

  RowsHandler(
      ShardPartitions partitions,
      KeyIndexScheduler indexes,
      long decompressionBytes,
      Tasks tasks,
      Outbox outbox) {
    this.partitions = partitions;
    this.indexes = indexes;
    this.decompressionBytes = decompressionBytes;
    this.tasks = tasks;
    this.outbox = outbox;
  }

  void handle(ShardRequest.ListKeys request) {
    RowsHandler.<PartitionId, KeyPage>gather(
        request.partitions(),
        (id, whenDone) -> list(id, request, whenDone),
        pages ->
            outbox.reply(
                request.replyTo(), new ShardReply.KeysListed(request.correlationId(), pages)));
  }

  void handle(ShardRequest.ReadRows request) {
    RowsHandler.<RowOffsets, RowBatches>gather(
        request.entries(),
        (entry, whenDone) -> new Read(entry, request.maxBytes(), whenDone).proceed(),
        all ->
            outbox.reply(request.replyTo(), new ShardReply.RowsRead(request.correlationId(), all)));
  }

  /** Starts a step for each entry, and passes on the results in the order of the entries. */
  private static <E, R> void gather(
      List<E> entries, BiConsumer<E, Consumer<R>> step, Consumer<List<R>> whenAll) {
    Map<Integer, R> results = new TreeMap<>();
    for (int i = 0; i < entries.size(); i++) {
      int position = i;
      step.accept(
          entries.get(i),
          result -> {
            results.put(position, result);
            if (results.size() == entries.size()) {
              whenAll.accept(List.copyOf(results.values()));
            }
          });
    }
  }

  private @Nullable Partition partition(PartitionId id) {
    return partitions.get(id).map(HostedPartition::partition).orElse(null);
  }

  private void list(PartitionId id, ShardRequest.ListKeys request, Consumer<KeyPage> whenDone) {
    Partition partition = partition(id);
    if (partition == null) {
      MissingPartitionError missing = MissingPartitionError.of(partitions, id);
      whenDone.accept(KeyPage.failed(missing.error(), missing.reason()));
      return;
    }
    KeyIndex index = partition.keyIndex();
    if (index == null) {
      String reason = TopicSettings.withoutKeyIndex(partition.name().topic());
      whenDone.accept(KeyPage.failed(ErrorCode.INVALID_REQUEST, reason));
      return;
    }
    index.list(
        ByteBuffer.wrap(request.prefix().array()),
        request.after().map(key -> ByteBuffer.wrap(key.array())).orElse(null),
        request.limit(),
        request.deadlineNanos(),
        whenDone);
    if (index.hasLookups()) {
      indexes.readForLookups(partition);
    }
  }

  /** The read of one partition's rows. It loads one batch at a time, and takes all its rows. */
  private final class Read {
    private final RowOffsets wanted;
    private final int maxBytes;
    private final Consumer<RowBatches> whenDone;
    private final Map<Long, ByteBuffer> loaded = new HashMap<>();
    private final List<ByteBuffer> rows = new ArrayList<>();
    private long loadedBytes;

    Read(RowOffsets wanted, int maxBytes, Consumer<RowBatches> whenDone) {
      this.wanted = wanted;
      this.maxBytes = maxBytes;
      this.whenDone = whenDone;
    }

    void proceed() {
      Partition partition = partition(wanted.partition());
      if (partition == null) {
        MissingPartitionError missing = MissingPartitionError.of(partitions, wanted.partition());
        fail(missing.error(), missing.reason());
        return;
      }
      OffsetResult health = partition.reader().earliest();
      if (health.error() != ErrorCode.NONE) {
        fail(health.error(), health.reason());
        return;
      }
      for (long offset : wanted.offsets().subList(rows.size(), wanted.offsets().size())) {
        ByteBuffer row = loaded.get(offset);
        if (row != null) {
          rows.add(row);
        } else if (loadedBytes < maxBytes || rows.isEmpty()) {
          load(partition, offset);
          return;
        } else {
          break;
        }
      }
      whenDone.accept(new RowBatches(ErrorCode.NONE, "", rows));
    }

    private void load(Partition partition, long offset) {
      if (!tasks.hasRoom(Tasks.Pool.READ)) {
        fail(ErrorCode.THROTTLED, OffsetsHandler.TOO_MANY_READS);
        return;
      }
      ReadOutcome outcome = partition.log().read(offset, 1, partition.highWatermark());
      Set<Long> others = Set.copyOf(wanted.offsets().subList(rows.size(), wanted.offsets().size()));
      long roomBytes = maxBytes - loadedBytes;
      ErasureFilter erased = partition.log().erasures().filter(partition.highWatermark());
      tasks.run(
          Tasks.Pool.READ,
          () -> rowsIn(StoredBatches.load(outcome).bytes(), offset, others, roomBytes, erased),
          found -> {
            loaded.putAll(found);
            found.values().forEach(row -> loadedBytes += row.remaining());
            if (found.containsKey(offset)) {
              proceed();
            } else {
              Optional.ofNullable(partition.keyIndex()).ifPresent(index -> index.onMissing(offset));
              fail(
                  ErrorCode.KEY_INDEX_BEHIND,
                  "a record was removed after its key was listed; retry");
            }
          },
          failure -> onFailure(partition, offset, failure));
    }

    private void onFailure(Partition partition, long offset, IOException failure) {
      LOGGER.warn(
          "cannot read a row: topic={} partition={} offset={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          offset,
          failure.getMessage());
      partition.checkHealth();
      // If the log is corrupt, another replica takes over.
      OffsetResult health = partition.reader().earliest();
      if (health.error() == ErrorCode.NONE) {
        fail(ErrorCode.STORAGE_ERROR, "cannot read a row; see the server's log");
      } else {
        fail(health.error(), health.reason());
      }
    }

    private void fail(ErrorCode error, String reason) {
      whenDone.accept(RowBatches.failed(error, reason));
    }
  }

  /**
   * The record at an offset of the first batch, and those at the other offsets while there is room.
   */
  private Map<Long, ByteBuffer> rowsIn(
      ByteBuffer batches, long offset, Set<Long> others, long roomBytes, ErasureFilter erased) {
    Map<Long, ByteBuffer> found = new HashMap<>();
    if (!batches.hasRemaining()) {
      return found;
    }
    long sizeBytes = 0;
    try (RecordReader record = RecordReader.of(batches, 0, decompressionBytes)) {
      while (found.size() < others.size() && record.advance()) {
        if (record.offset() == offset
            || (sizeBytes < roomBytes && others.contains(record.offset()))) {
          ByteBuffer row =
              erased.hides(record.key(), record.offset())
                  ? ByteBuffer.allocate(0)
                  : BatchRewriter.only(batches, 0, record);
          found.put(record.offset(), row);
          sizeBytes += row.remaining();
        }
      }
    }
    return found;
  }
}
