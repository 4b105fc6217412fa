package io.millrace.verticle.shard;

import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.log.ReadOutcome;
import io.millrace.log.keys.IndexKey;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.StoredBatches;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.Partition;
import io.millrace.record.BatchRewriter;
import io.millrace.record.RecordReader;
import io.millrace.verticle.Outbox;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handler of key lookups; the record of a key is cut out of its batch on the read pool. */
final class KeysHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(KeysHandler.class);
  private static final KeyResult REMOVED =
      KeyResult.failed(
          ErrorCode.KEY_INDEX_BEHIND, "the key's record was removed after it was looked up; retry");

  private final ShardPartitions partitions;
  private final KeyIndexScheduler indexes;
  private final NodeKeyIndexes node;
  private final Tasks tasks;
  private final Outbox outbox;

  KeysHandler(
      ShardPartitions partitions,
      KeyIndexScheduler indexes,
      NodeKeyIndexes node,
      Tasks tasks,
      Outbox outbox) {
    this.partitions = partitions;
    this.indexes = indexes;
    this.node = node;
    this.tasks = tasks;
    this.outbox = outbox;
  }

  void handle(ShardRequest.FindKeys request) {
    List<IndexKey> keys =
        request.keys().stream().map(key -> node.keyOf(ByteBuffer.wrap(key.array()))).toList();
    PendingResults results = new PendingResults(request);
    for (int i = 0; i < request.partitions().size(); i++) {
      int position = i;
      find(request.partitions().get(i), keys, request, result -> results.set(position, result));
    }
  }

  private void find(
      PartitionId id,
      List<IndexKey> keys,
      ShardRequest.FindKeys request,
      Consumer<KeyResult> whenDone) {
    Partition partition = partitions.get(id).map(HostedPartition::partition).orElse(null);
    if (partition == null) {
      whenDone.accept(missing(id));
      return;
    }
    KeyIndex index = partition.keyIndex();
    if (index == null) {
      String reason = TopicSettings.withoutKeyIndex(partition.name().topic());
      whenDone.accept(KeyResult.failed(ErrorCode.INVALID_REQUEST, reason));
      return;
    }
    Consumer<KeyResult> whenFound = found -> whenDone.accept(withMisplacedKeys(id, index, found));
    if (request.withRecord() && keys.size() == 1) {
      index.findCommitted(keys.get(0), request.deadlineNanos(), whenFound);
    } else {
      index.find(keys, request.deadlineNanos(), whenFound);
    }
    if (index.hasLookups()) {
      indexes.readForLookups(partition);
    }
  }

  private KeyResult withMisplacedKeys(PartitionId id, KeyIndex index, KeyResult found) {
    if (found.error() != ErrorCode.KEY_INDEX_FULL
        && found.error() != ErrorCode.KEY_INDEX_INCOMPLETE) {
      return found;
    }
    return partitions
        .latestImage()
        .topic(id.topicId())
        .filter(topic -> index.hasMisplacedKeys(topic.partitions().size()))
        .map(topic -> KeyResult.failed(found.error(), found.reason() + KeyResult.MISPLACED_KEYS))
        .orElse(found);
  }

  private KeyResult missing(PartitionId id) {
    MissingPartitionError error = MissingPartitionError.of(partitions, id);
    return KeyResult.failed(error.error(), error.reason());
  }

  private void read(PartitionId id, ByteBuffer key, KeyResult found, Consumer<KeyResult> whenDone) {
    Partition partition = partitions.get(id).map(HostedPartition::partition).orElse(null);
    if (partition == null) {
      whenDone.accept(missing(id));
      return;
    }
    if (!tasks.hasRoom(Tasks.Pool.READ)) {
      whenDone.accept(KeyResult.failed(ErrorCode.THROTTLED, OffsetsHandler.TOO_MANY_READS));
      return;
    }
    long offset = found.offsets().get(0);
    ReadOutcome outcome = partition.log().read(offset, 1, partition.highWatermark());
    tasks.run(
        Tasks.Pool.READ,
        () -> recordAt(StoredBatches.load(outcome).bytes(), offset, key),
        record -> {
          KeyIndex index = partition.keyIndex();
          if (record.isEmpty() && index != null) {
            index.onMissing(offset);
          }
          whenDone.accept(record.map(found::withBatch).orElse(REMOVED));
        },
        failure -> {
          LOGGER.warn(
              "cannot read the record of a key: topic={} partition={} offset={} cause={}",
              partition.name().topic(),
              partition.name().partition(),
              offset,
              failure.getMessage());
          partition.checkHealth();
          // If the log is damaged, another replica takes over.
          OffsetResult health = partition.reader().earliest();
          whenDone.accept(
              health.error() == ErrorCode.NONE
                  ? KeyResult.failed(
                      ErrorCode.STORAGE_ERROR, "cannot read the record; see the server's log")
                  : KeyResult.failed(health.error(), health.reason()));
        });
  }

  /** The record at an offset of the first batch; empty if it is gone, or has another key. */
  private Optional<ByteBuffer> recordAt(ByteBuffer batches, long offset, ByteBuffer key) {
    if (!batches.hasRemaining()) {
      return Optional.empty();
    }
    try (RecordReader record = RecordReader.of(batches, 0, node.decompressionBytes())) {
      while (record.advance() && record.offset() <= offset) {
        if (record.offset() == offset && key.equals(record.key())) {
          return Optional.of(BatchRewriter.only(batches, 0, record));
        }
      }
    }
    return Optional.empty();
  }

  /** The results of one request; sends the reply when the last one is set. */
  private final class PendingResults {
    private final ShardRequest.FindKeys request;
    private final KeyResult[] results;
    private int missing;

    PendingResults(ShardRequest.FindKeys request) {
      this.request = request;
      this.missing = request.partitions().size();
      this.results = new KeyResult[missing];
    }

    void set(int position, KeyResult result) {
      results[position] = result;
      if (--missing > 0) {
        return;
      }
      int[] having =
          IntStream.range(0, results.length).filter(i -> results[i].hasFirstKey()).toArray();
      if (request.withRecord() && having.length == 1) {
        int only = having[0];
        read(
            request.partitions().get(only),
            ByteBuffer.wrap(request.keys().get(0).array()),
            results[only],
            withRecord -> {
              results[only] = withRecord;
              reply();
            });
      } else {
        reply();
      }
    }

    private void reply() {
      outbox.reply(
          request.replyTo(), new ShardReply.KeysFound(request.correlationId(), List.of(results)));
    }
  }
}
