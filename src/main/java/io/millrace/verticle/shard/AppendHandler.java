package io.millrace.verticle.shard;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.partition.Partition;
import io.millrace.partition.TransactionalAppend;
import io.millrace.record.BatchHeader;
import io.millrace.verticle.Outbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of append requests to a shard: appends the batches and answers when all of them are
 * acknowledged.
 */
final class AppendHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(AppendHandler.class);

  private final ShardPartitions partitions;
  private final FlushScheduler flushes;
  private final Outbox outbox;
  private final TimeSource time;
  private final BatchCheck check;
  private final NodeKeyIndexes keyIndexes;
  private final LongConsumer onWrite;

  /**
   * @param onWrite receives the duration of each write in nanoseconds
   */
  AppendHandler(
      ShardEnvironment environment,
      ShardPartitions partitions,
      FlushScheduler flushes,
      Outbox outbox,
      LongConsumer onWrite) {
    this.partitions = partitions;
    this.flushes = flushes;
    this.outbox = outbox;
    this.time = environment.time();
    this.check = environment.check();
    this.keyIndexes = environment.keyIndexes();
    this.onWrite = onWrite;
  }

  void handle(ShardRequest.Append request) {
    PendingResults gather = new PendingResults(request);
    List<ProduceRequest.Entry> entries = request.entries();
    for (int i = 0; i < entries.size(); i++) {
      append(entries.get(i), request, gather, i);
    }
  }

  private void append(
      ProduceRequest.Entry entry, ShardRequest.Append request, PendingResults gather, int index) {
    OwnedBuffer batch = entry.batch();
    if (!batch.take()) {
      gather.failed(index, ErrorCode.REQUEST_TIMED_OUT, "the sender cancelled the request");
      return;
    }
    HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
    BatchResult refused = hosted == null ? null : refuse(hosted, entry, request);
    if (hosted != null && refused == null && entry.transaction().isPresent()) {
      hosted
          .partition()
          .append(new InTransaction(hosted, entry, request.deadlineNanos(), gather, index));
      return; // Its memory is released once it is appended, which may be later.
    }
    try {
      if (hosted == null) {
        MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
        gather.failed(index, error.error(), error.reason());
      } else if (refused != null) {
        gather.done(index, hosted.partition(), refused);
      } else if (!append(hosted, entry, originInLog(entry), request.acks(), gather, index)) {
        gather.failed(
            index,
            hosted.partition(),
            ErrorCode.INVALID_RECORD,
            "the batch begins a transaction, but the request has no transactional id");
      }
    } finally {
      batch.release();
    }
  }

  /** To the log, dead letters are the records of a client. */
  private static AppendOrigin originInLog(ProduceRequest.Entry entry) {
    return entry.origin() == AppendOrigin.DEAD_LETTERS ? AppendOrigin.CLIENT : entry.origin();
  }

  /** Why a batch does not go to its partition; null if it does. */
  private @Nullable BatchResult refuse(
      HostedPartition hosted, ProduceRequest.Entry entry, ShardRequest.Append request) {
    TopicName topic = hosted.partition().name().topic();
    // Whatever the topic demands by now, the transactions that it has taken must end.
    boolean isOfServer =
        entry.condition().isPresent() || (entry.origin().isMarker() && !topic.isInternal());
    if (!isOfServer && hosted.partition().isWrittenByServer()) {
      return BatchResult.failed(
          ErrorCode.INVALID_TOPIC,
          "topic '" + topic + "' is internal: only the server writes to it");
    } else if (request.deadlineNanos() - time.monotonicNanos() < 0) {
      return BatchResult.failed(
          ErrorCode.REQUEST_TIMED_OUT, "the deadline passed before the batch was written");
    } else if (entry.transaction().isPresent() && request.acks() != Acks.ALL) {
      return BatchResult.failed(
          ErrorCode.INVALID_REQUIRED_ACKS, ErrorCode.INVALID_REQUIRED_ACKS.sentence());
    } else if (entry.clientCondition().isPresent() && request.acks() != Acks.ALL) {
      return BatchResult.failed(ErrorCode.INVALID_REQUEST, "a conditional append needs acks=all");
    }
    return isOfServer || entry.origin() == AppendOrigin.DEAD_LETTERS
        ? null
        : check.refuse(topic, hosted.partition().settings(), entry.batch().bytes());
  }

  /** Appends a batch; false if it would begin a transaction that is not verified. */
  private boolean append(
      HostedPartition hosted,
      ProduceRequest.Entry entry,
      AppendOrigin origin,
      Acks acks,
      PendingResults gather,
      int index) {
    ByteBuffer bytes = entry.batch().bytes();
    int sizeBytes = bytes.remaining();
    Partition partition = hosted.partition();
    long endBefore = partition.log().endOffset();
    long begun = time.monotonicNanos();
    boolean isDone = true;
    try {
      BatchResult.Listener listener = batchResult -> gather.done(index, partition, batchResult);
      isDone =
          entry.clientCondition().isPresent()
              ? partition.append(bytes, entry.clientCondition().get(), countingConflicts(listener))
              : partition.append(bytes, acks, origin, entry.condition(), listener);
    } catch (RuntimeException e) {
      // An invariant is broken, so the partition's state is no longer reliable.
      LOGGER.error("taking partition offline after an unexpected error: {}", partition.name(), e);
      partition.onFailed(new IOException("an invariant of the log is broken: " + e, e));
      gather.failed(
          index, partition, ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
    }
    onWrite.accept(time.monotonicNanos() - begun);
    long records = partition.log().endOffset() - endBefore;
    if (records > 0) {
      hosted.meters().appended(sizeBytes, records);
      flushes.touched(hosted);
    }
    return isDone;
  }

  private BatchResult.Listener countingConflicts(BatchResult.Listener listener) {
    return result -> {
      if (result.error() == ErrorCode.APPEND_CONDITION_FAILED) {
        keyIndexes.onConflict();
      }
      listener.onProduced(result);
    };
  }

  /** A batch of a transaction, which owns its memory until it is appended or refused. */
  private final class InTransaction implements TransactionalAppend {
    private final HostedPartition hosted;
    private final ProduceRequest.Entry entry;
    private final long deadlineNanos;
    private final PendingResults gather;
    private final int index;
    private final ProducerIdAndEpoch producer;

    InTransaction(
        HostedPartition hosted,
        ProduceRequest.Entry entry,
        long deadlineNanos,
        PendingResults gather,
        int index) {
      this.hosted = hosted;
      this.entry = entry;
      this.deadlineNanos = deadlineNanos;
      this.gather = gather;
      this.index = index;
      this.producer = producerOf(entry.batch().bytes());
    }

    /** The log refuses a batch without a whole header. */
    private static ProducerIdAndEpoch producerOf(ByteBuffer batch) {
      int at = batch.position();
      return batch.remaining() < BatchHeader.SIZE_BYTES
          ? ProducerIdAndEpoch.NONE
          : new ProducerIdAndEpoch(
              BatchHeader.producerId(batch, at), BatchHeader.producerEpoch(batch, at));
    }

    @Override
    public ProducerIdAndEpoch producer() {
      return producer;
    }

    @Override
    public ProducerTransaction transaction() {
      return entry.transaction().orElseThrow();
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public boolean append(boolean isVerified) {
      AppendOrigin verified =
          transaction().version() == TransactionVersion.V1
              ? AppendOrigin.VERIFIED_OLD_CLIENT
              : AppendOrigin.VERIFIED_CLIENT;
      AppendOrigin origin = isVerified ? verified : AppendOrigin.CLIENT;
      boolean isDone = AppendHandler.this.append(hosted, entry, origin, Acks.ALL, gather, index);
      if (isDone) {
        entry.batch().release();
      }
      return isDone;
    }

    @Override
    public void refuse(ErrorCode error, String reason) {
      entry.batch().release();
      gather.failed(index, hosted.partition(), error, reason);
    }
  }

  /** The results of one request; sends the reply when the last one is set. */
  private final class PendingResults {
    private final ShardRequest.Append request;
    private final @Nullable BatchResult[] results;
    private int missing;

    PendingResults(ShardRequest.Append request) {
      this.request = request;
      this.missing = request.entries().size();
      this.results = new BatchResult[missing];
    }

    /** Sets a result; it includes the log start offset, also on error. */
    void done(int index, Partition partition, BatchResult result) {
      set(index, result.withLogStartOffset(partition.logStartOffset()));
    }

    void failed(int index, Partition partition, ErrorCode error, String reason) {
      done(index, partition, BatchResult.failed(error, reason));
    }

    /** Sets the error for a partition that is not on this shard. */
    void failed(int index, ErrorCode error, String reason) {
      set(index, BatchResult.failed(error, reason));
    }

    private void set(int index, BatchResult result) {
      if (results[index] != null) {
        return; // Only after a broken invariant: keep the first result.
      }
      results[index] = result;
      if (--missing == 0) {
        @SuppressWarnings("NullAway") // none is missing
        List<BatchResult> all = Collections.unmodifiableList(Arrays.asList(results));
        outbox.reply(request.replyTo(), new ShardReply.Appended(request.correlationId(), all));
      }
    }
  }
}
