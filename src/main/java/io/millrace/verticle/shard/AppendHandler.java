package io.millrace.verticle.shard;

import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.log.Preparation;
import io.millrace.log.keys.KeyRecall;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.partition.ErasureRules;
import io.millrace.partition.KeyIndex;
import io.millrace.partition.MessageIds;
import io.millrace.partition.Partition;
import io.millrace.partition.TransactionalAppend;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.MessageStamp;
import io.millrace.verticle.Outbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

  /** A request up to this size does not wait for a turn. */
  private static final int SMALL_REQUEST_BYTES = 64 * 1024;

  /** Rough times for a byte of a batch, with the slowest codec. */
  private static final long READ_NANOS = 1;

  private static final long DECOMPRESS_NANOS = 8;
  private static final long COMPRESS_NANOS = 32;

  /** Clients give up after 30 s and resend, so a later append could be a duplicate. */
  private static final long MAX_SCHEMA_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final AppendTurns turns;
  private final RegistryReads registry;
  private final ShardPartitions partitions;
  private final FlushScheduler flushes;
  private final Outbox outbox;
  private final TimeSource time;
  private final BatchCheck check;
  private final NodeKeyIndexes keyIndexes;
  private final LongConsumer onWrite;
  private final long maxErasureBytes;
  private final List<PendingResults> withUnsentResults = new ArrayList<>();
  private boolean isStopping;

  /**
   * @param onWrite receives the duration of each write in nanoseconds
   */
  AppendHandler(
      ShardEnvironment environment,
      ShardPartitions partitions,
      FlushScheduler flushes,
      Outbox outbox,
      AppendTurns turns,
      Consumer<Runnable> handBack,
      LongConsumer onWrite) {
    this.turns = turns;
    this.partitions = partitions;
    this.flushes = flushes;
    this.outbox = outbox;
    this.time = environment.time();
    this.check = environment.check();
    this.registry = new RegistryReads(check, handBack, turns::resume);
    this.keyIndexes = environment.keyIndexes();
    this.onWrite = onWrite;
    this.maxErasureBytes = environment.settings().get(LogSettings.LOG_ERASURE_PENDING_BYTES);
  }

  void handle(ShardRequest.Append request) {
    PendingResults gather = new PendingResults(request);
    List<ProduceRequest.Entry> entries = request.entries();
    boolean isBulk = request.sizeBytes() > SMALL_REQUEST_BYTES;
    for (int i = 0; i < entries.size(); i++) {
      turns.add(entries.get(i).partition(), new Write(gather, i, isBulk));
    }
  }

  /** Answers the requests that are answered in parts with the results of the last event. */
  void afterEvent() {
    withUnsentResults.forEach(PendingResults::sendPart);
    withUnsentResults.clear();
  }

  /** Ends all waiting for the schema registry. */
  void stop() {
    isStopping = true;
    turns.resume();
  }

  /** A batch of a request. It owns the batch's memory from {@link #begin} on. */
  private final class Write implements AppendTurns.Write {
    private final PendingResults gather;
    private final int index;
    private final ProduceRequest.Entry entry;
    private final boolean isBulk;
    private boolean isOwned;
    private boolean isPrepared;
    private long costNanos = -1;
    private @Nullable Preparation preparation;
    private @Nullable EarlyCheck earlyCheck;
    private @Nullable KeyRecall recall;

    Write(PendingResults gather, int index, boolean isBulk) {
      this.gather = gather;
      this.index = index;
      this.entry = gather.request.entries().get(index);
      this.isBulk = isBulk;
    }

    @Override
    public int bulkBytes() {
      return isBulk ? entry.batch().sizeBytes() : 0;
    }

    @Override
    public long begin() {
      if (costNanos < 0) {
        costNanos = take();
      }
      if (earlyCheck != null) {
        earlyCheck.use(registry.checkFor(gather.registryRead));
      }
      return costNanos;
    }

    private long take() {
      isOwned = entry.batch().take();
      HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
      if (!isOwned
          || hosted == null
          || isOfServer(hosted, entry)
          || entry.origin() == AppendOrigin.ERASURE) {
        return 0;
      }
      try {
        return plan(hosted.partition(), entry.batch().bytes());
      } catch (RuntimeException e) {
        fail(e);
        return 0;
      }
    }

    private long plan(Partition partition, ByteBuffer bytes) {
      if (entry.origin() == AppendOrigin.MESSAGE_IDS) {
        MessageStamp.setTime(bytes, time.wallClockMs());
      }
      KeyIndex keys = partition.keyIndex();
      if (keys != null
          && entry.clientCondition().orElse(null) instanceof ClientCondition.KeyOffset) {
        recall = keys.recall(bytes);
      }
      preparation = partition.log().preparationOf(bytes);
      if (preparation != null) {
        preparation.onExpansion(entry.batch()::setExpansionBytes);
      }
      if (BatchCheck.readsRecords(partition.settings())
          && bytes.remaining() >= BatchHeader.SIZE_BYTES) {
        earlyCheck = new EarlyCheck(partition);
      }
      if (preparation == null && earlyCheck == null) {
        return 0;
      } else if (preparation != null && preparation.recompresses()) {
        return bytes.remaining() * COMPRESS_NANOS;
      }
      boolean isPlain =
          BatchHeader.compressionId(bytes, bytes.position()) == CompressionType.NONE.id();
      return bytes.remaining() * (isPlain ? READ_NANOS : DECOMPRESS_NANOS);
    }

    @Override
    public boolean readsDisk() {
      return recall != null && !isPrepared;
    }

    @Override
    public void prepare() {
      if (recall != null && !isPrepared) {
        recall.run();
      }
      if (isOwned && earlyCheck != null) {
        earlyCheck.run(entry.batch().bytes());
      }
      if (isOwned && preparation != null && !isPrepared) {
        preparation.run();
      }
      isPrepared = true;
    }

    /** A batch without a sequence waits for a new schema, since a resend would be overtaken. */
    @Override
    public boolean postpones() {
      if (!isOwned || earlyCheck == null || entry.origin() == AppendOrigin.DEAD_LETTERS) {
        return false;
      }
      ByteBuffer bytes = entry.batch().bytes();
      if (BatchHeader.producerId(bytes, bytes.position()) >= 0 || !mayWait()) {
        return false;
      }
      try {
        earlyCheck.run(bytes);
        if (earlyCheck.isUnsure()) {
          registry.ask();
        }
        return earlyCheck.isUnsure();
      } catch (RuntimeException e) {
        fail(e);
        return false;
      }
    }

    @Override
    public boolean canResume() {
      if (registry.hasCompleted(gather.registryRead) || !mayWait()) {
        return true;
      }
      registry.ask();
      return false;
    }

    private boolean mayWait() {
      long nowNanos = time.monotonicNanos();
      return !isStopping
          && nowNanos - gather.arrivalNanos < MAX_SCHEMA_WAIT_NANOS
          && gather.request.deadlineNanos() - nowNanos >= 0;
    }

    @Override
    public void append() {
      if (!isOwned) {
        gather.failed(index, ErrorCode.REQUEST_TIMED_OUT, "the sender cancelled the request");
        return;
      }
      try {
        passOn();
        release();
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    private void passOn() {
      HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
      if (hosted == null) {
        MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
        gather.failed(index, error.error(), error.reason());
        return;
      }
      ByteBuffer bytes = entry.batch().bytes();
      BatchResult refused =
          refuse(hosted, entry, bytes, gather.request, earlyCheck == null ? check : earlyCheck);
      if (refused != null) {
        gather.done(index, hosted.partition(), refused);
      } else if (entry.transaction().isPresent()) {
        isOwned = false; // Its memory is released once it is appended, which may be later.
        hosted.partition().append(new InTransaction(hosted, this));
      } else if (!AppendHandler.this.append(hosted, this, bytes.rewind(), originInLog(entry))) {
        gather.failed(
            index,
            hosted.partition(),
            ErrorCode.INVALID_RECORD,
            "the batch begins a transaction, but the request has no transactional id");
      }
    }

    @Override
    public void fail(Exception cause) {
      LOGGER.error("unexpected error in an append to {}", entry.partition(), cause);
      release();
      gather.failed(index, ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
    }

    private void release() {
      if (recall != null) {
        recall.end();
        recall = null;
      }
      if (isOwned) {
        isOwned = false;
        entry.batch().release();
      }
    }
  }

  /**
   * The check of one batch before its append, whose verdict holds while the topic keeps its
   * settings.
   */
  private final class EarlyCheck implements BatchCheck {
    private final TopicName checkedTopic;
    private final SettingValues checkedSettings;
    private BatchCheck current = check;
    private boolean hasRun;
    private @Nullable BatchResult verdict;

    EarlyCheck(Partition partition) {
      this.checkedTopic = partition.name().topic();
      this.checkedSettings = partition.settings();
    }

    /** Sets the check for the next run, and drops a verdict that was not final. */
    void use(BatchCheck next) {
      current = next;
      hasRun &= !isUnsure();
    }

    void run(ByteBuffer batch) {
      if (!hasRun) {
        verdict = current.refuse(checkedTopic, checkedSettings, batch);
        hasRun = true;
      }
    }

    boolean isUnsure() {
      return verdict != null && verdict.error() == ErrorCode.THROTTLED;
    }

    @Override
    public @Nullable BatchResult refuse(TopicName topic, SettingValues settings, ByteBuffer batch) {
      return hasRun && settings.equals(checkedSettings)
          ? verdict
          : current.refuse(topic, settings, batch);
    }
  }

  /** Whatever the topic demands by now, the transactions that it has taken must end. */
  private static boolean isOfServer(HostedPartition hosted, ProduceRequest.Entry entry) {
    return entry.condition().isPresent()
        || (entry.origin().isMarker() && !hosted.partition().name().topic().isInternal());
  }

  /** To the log, dead letters and writes with message ids are the records of a client. */
  private static AppendOrigin originInLog(ProduceRequest.Entry entry) {
    return entry.origin() == AppendOrigin.DEAD_LETTERS || entry.origin() == AppendOrigin.MESSAGE_IDS
        ? AppendOrigin.CLIENT
        : entry.origin();
  }

  /** Why a batch does not go to its partition; null if it does. */
  private @Nullable BatchResult refuse(
      HostedPartition hosted,
      ProduceRequest.Entry entry,
      ByteBuffer bytes,
      ShardRequest.Append request,
      BatchCheck ofRecords) {
    TopicName topic = hosted.partition().name().topic();
    boolean isOfServer = isOfServer(hosted, entry);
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
    } else if (entry.origin() == AppendOrigin.ERASURE) {
      return ErasureRules.refuse(hosted.partition(), bytes, maxErasureBytes);
    }
    BatchResult ofIds = MessageIds.refuse(hosted.partition(), entry.origin(), bytes);
    return ofIds != null || isOfServer || entry.origin() == AppendOrigin.DEAD_LETTERS
        ? ofIds
        : ofRecords.refuse(topic, hosted.partition().settings(), bytes);
  }

  /** Appends a batch; false if it would begin a transaction that is not verified. */
  private boolean append(
      HostedPartition hosted, Write write, ByteBuffer bytes, AppendOrigin origin) {
    ProduceRequest.Entry entry = write.entry;
    PendingResults gather = write.gather;
    int index = write.index;
    int sizeBytes = bytes.remaining();
    Partition partition = hosted.partition();
    long endBefore = partition.log().endOffset();
    long begun = time.monotonicNanos();
    boolean isDone = true;
    try {
      BatchResult.Listener listener = batchResult -> gather.done(index, partition, batchResult);
      isDone =
          entry.clientCondition().isPresent()
              ? partition.append(
                  bytes,
                  entry.clientCondition().get(),
                  write.preparation,
                  countingConflicts(listener))
              : partition.append(
                  bytes,
                  gather.request.acks(),
                  origin,
                  entry.condition(),
                  gather.request.acks() == Acks.NONE
                      ? TopicSplits.NO_COUNT
                      : entry.partitionCount(),
                  write.preparation,
                  listener);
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
    private final Write write;
    private final ProducerIdAndEpoch producer;

    InTransaction(HostedPartition hosted, Write write) {
      this.hosted = hosted;
      this.entry = write.entry;
      this.write = write;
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
      return write.gather.request.deadlineNanos();
    }

    @Override
    public boolean append(boolean isVerified) {
      AppendOrigin verified =
          transaction().version() == TransactionVersion.V1
              ? AppendOrigin.VERIFIED_OLD_CLIENT
              : AppendOrigin.VERIFIED_CLIENT;
      AppendOrigin origin = isVerified ? verified : AppendOrigin.CLIENT;
      boolean isDone = AppendHandler.this.append(hosted, write, entry.batch().bytes(), origin);
      if (isDone) {
        entry.batch().release();
      }
      return isDone;
    }

    @Override
    public void refuse(ErrorCode error, String reason) {
      entry.batch().release();
      write.gather.failed(write.index, hosted.partition(), error, reason);
    }
  }

  /** The results of one request; sends the reply when the last one is set, or in parts. */
  private final class PendingResults {
    private final ShardRequest.Append request;
    private final @Nullable BatchResult[] results;
    private final long arrivalNanos = time.monotonicNanos();
    private final long registryRead = registry.next();
    private @Nullable List<ShardReply.EntryResult> unsent;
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

    void sendPart() {
      outbox.reply(
          request.replyTo(),
          new ShardReply.PartlyAppended(request.correlationId(), Objects.requireNonNull(unsent)));
      unsent = null;
    }

    private void set(int index, BatchResult result) {
      if (results[index] != null) {
        return; // Only after a broken invariant: keep the first result.
      }
      results[index] = result;
      if (request.isAnsweredInParts()) {
        if (unsent == null) {
          unsent = new ArrayList<>(missing);
          withUnsentResults.add(this);
        }
        missing--;
        unsent.add(new ShardReply.EntryResult(index, result));
      } else if (--missing == 0) {
        @SuppressWarnings("NullAway") // none is missing
        List<BatchResult> all = Collections.unmodifiableList(Arrays.asList(results));
        outbox.reply(request.replyTo(), new ShardReply.Appended(request.correlationId(), all));
      }
    }
  }
}
