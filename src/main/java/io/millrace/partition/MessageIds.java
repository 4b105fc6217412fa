package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.keys.StoredBatches;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.MessageStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message ids of a partition whose topic has {@code message.id.window.ms}. Only a leader has
 * any. It loads them from its whole log's tail, uncommitted records included, before it decides.
 *
 * <pre>
 *   Idle -- leads --> Seeking -- an old stamp, or an old segment --> Loading -- log end --> Ready
 *     ^------------------------ another role, epoch or window ------------------------------+
 * </pre>
 *
 * <p>Record timestamps come from clients, so the log's time index cannot find the window. Seeking
 * reads a block 1,024 offsets before the log's end, then 2,048, and so on, until it meets a stamp
 * that is older than the window.
 *
 * <p>Threading: the partition's owner thread; the tasks that it returns run on a pool.
 */
public final class MessageIds {
  private static final Logger LOG = LoggerFactory.getLogger(MessageIds.class);
  private static final int BLOCK_BYTES = 256 * 1024;
  private static final int FIRST_DISTANCE = 1_024;

  /** The time by which a stamp may be older than one before it, since leaders' clocks differ. */
  private static final long CLOCK_SKEW_MS = 60_000;

  /** The precision of a file's time on the coarsest file systems. */
  private static final long FILE_TIME_MS = 2_000;

  private sealed interface State {}

  private record Idle() implements State {}

  private record Seeking(long offset, long lowestOffset, long endOffset) implements State {}

  private record Loading(long offset, long endOffset) implements State {}

  private record Ready() implements State {}

  /** The stamps of consecutive batches, which end before an offset. */
  public record Block(List<MessageStamp> stamps, long endOffset) {}

  private final Partition partition;
  private final PartitionLog log;
  private final MessageIdMemory memory;
  private final TimeSource time;
  private final MessageIdTable table;
  private final BooleanSupplier isDiskFull;
  private State state = new Idle();
  private @Nullable LeaderRole role;
  private long windowMs;
  private @Nullable State reading;
  private String obstacle = "";

  private MessageIds(
      Partition partition,
      MessageIdMemory memory,
      TimeSource time,
      long secret,
      BooleanSupplier isDiskFull) {
    this.partition = partition;
    this.log = partition.log();
    this.memory = memory;
    this.time = time;
    this.isDiskFull = isDiskFull;
    this.table = new MessageIdTable(secret);
  }

  /** Makes a partition check message ids, until {@link #close}. */
  public static MessageIds open(
      Partition partition,
      MessageIdMemory memory,
      TimeSource time,
      long secret,
      BooleanSupplier isDiskFull) {
    MessageIds ids = new MessageIds(partition, memory, time, secret, isDiskFull);
    partition.setMessageIds(ids);
    return ids;
  }

  public void close() {
    reset(null);
    partition.setMessageIds(null);
  }

  /**
   * The offset from which retention and compaction must leave a replica's records, since a new
   * leader may need their ids; the largest long without a window.
   */
  public static long firstNeededOffset(Partition partition) {
    MessageIds ids = partition.messageIds();
    return ids == null ? Long.MAX_VALUE : ids.firstRecentOffset();
  }

  /**
   * As {@link #firstNeededOffset}, for retention. An automatic window yields to a full disk: the
   * leader still knows its ids, but a new one would not.
   */
  static long firstRetainedOffset(Partition partition) {
    MessageIds ids = partition.messageIds();
    return ids != null
            && AutomaticIdWindow.isIn(partition.settings())
            && ids.isDiskFull.getAsBoolean()
        ? Long.MAX_VALUE
        : firstNeededOffset(partition);
  }

  private long firstRecentOffset() {
    return log.firstOffsetWrittenSince(time.wallClockMs() - presentWindowMs() - FILE_TIME_MS);
  }

  private long presentWindowMs() {
    return partition.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS);
  }

  /** The refusal of a batch that its writer may not send to this partition; otherwise null. */
  public static @Nullable BatchResult refuse(
      Partition partition, AppendOrigin origin, ByteBuffer batch) {
    boolean hasIds = origin == AppendOrigin.MESSAGE_IDS;
    if (partition.messageIds() == null) {
      if (!hasIds) {
        return null;
      }
      // The writer's node can know of an automatic window before this one does.
      return BatchResult.failed(
          partition.settings().isGiven(TopicSettings.MESSAGE_ID_WINDOW_MS)
              ? ErrorCode.INVALID_REQUEST
              : ErrorCode.THROTTLED,
          TopicSettings.withoutMessageIds(partition.name().topic()));
    }
    return !hasIds && MessageStamp.isStamped(batch, batch.position())
        ? BatchResult.failed(
            ErrorCode.INVALID_RECORD,
            "the batch's producer id is reserved for message ids; get one from the server")
        : null;
  }

  /** Follows the partition's role and window, and forgets the ids that have left the window. */
  public void maintain() {
    // A mirror's leader appends batches without this check, until it is promoted.
    LeaderRole present = partition.mirror().readOnly().isPresent() ? null : partition.leading();
    if (present != role || windowMs != presentWindowMs()) {
      reset(present);
    }
    forgetBefore(time.wallClockMs() - windowMs);
  }

  private void reset(@Nullable LeaderRole present) {
    forgetBefore(Long.MAX_VALUE);
    role = present;
    windowMs = presentWindowMs();
    obstacle = "";
    long endOffset = log.endOffset();
    state = present == null ? new Idle() : seek(FIRST_DISTANCE, firstRecentOffset(), endOffset);
  }

  private void forgetBefore(long timeMs) {
    long before = table.size();
    table.removeBefore(timeMs);
    memory.add((table.size() - before) * MessageIdTable.ENTRY_BYTES);
  }

  private static State seek(long distance, long lowestOffset, long endOffset) {
    return endOffset - distance > lowestOffset
        ? new Seeking(endOffset - distance, lowestOffset, endOffset)
        : load(lowestOffset, endOffset);
  }

  private static State load(long offset, long endOffset) {
    return offset < endOffset ? new Loading(offset, endOffset) : new Ready();
  }

  /**
   * The task that reads the next block, if one is needed and none is running. Its outcome goes to
   * {@link #onRead} or {@link #onReadFailed}.
   */
  public Optional<LogTask<Block>> nextRead() {
    long wanted =
        state instanceof Seeking seeking
            ? seeking.offset()
            : state instanceof Loading loading ? loading.offset() : -1;
    if (wanted < 0 || reading != null) {
      return Optional.empty();
    } else if (!memory.hasRoomToLoad()) {
      obstacle = ", and waits for memory (message.id.memory.bytes)";
      return Optional.empty();
    }
    reading = state;
    long offset = Math.max(wanted, log.firstOffset());
    ReadOutcome outcome = offset < log.endOffset() ? log.readForReplica(offset, BLOCK_BYTES) : null;
    long decompressionBytes = memory.decompressionBytes();
    return Optional.of(
        () -> outcome == null ? new Block(List.of(), offset) : read(outcome, decompressionBytes));
  }

  private static Block read(ReadOutcome outcome, long decompressionBytes) throws IOException {
    ByteBuffer batches = StoredBatches.load(outcome).bytes();
    List<MessageStamp> stamps = new ArrayList<>();
    long endOffset = -1;
    try {
      for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
        endOffset = BatchHeader.nextOffset(batches, at);
        if (MessageStamp.isStamped(batches, at)) {
          stamps.addAll(MessageStamp.allOf(batches, at, decompressionBytes));
        }
      }
    } catch (StreamException e) {
      throw new IOException("the batch before offset " + endOffset + ": " + e.getMessage(), e);
    }
    if (endOffset < 0) {
      throw new IOException("the log has changed during the read");
    }
    return new Block(stamps, endOffset);
  }

  /** Takes a block, unless the role has changed since its read began. */
  @SuppressWarnings("ReferenceEquality") // An equal state of a later role may have another log.
  public void onRead(Block block) {
    State asked = reading;
    reading = null;
    if (asked != state) {
      return;
    }
    obstacle = "";
    long nowMs = time.wallClockMs();
    if (state instanceof Seeking at) {
      long oldMs = nowMs - windowMs - CLOCK_SKEW_MS;
      state =
          block.stamps().stream().anyMatch(stamp -> stamp.timeMs() < oldMs)
              ? load(at.offset(), at.endOffset())
              : seek(2 * (at.endOffset() - at.offset()), at.lowestOffset(), at.endOffset());
    } else if (state instanceof Loading at) {
      for (MessageStamp stamp : block.stamps()) {
        if (stamp.timeMs() >= nowMs - windowMs) {
          // A stamp from the future would keep all later ones in memory.
          add(stamp.at(Math.min(stamp.timeMs(), nowMs + CLOCK_SKEW_MS), stamp.offset()));
        }
      }
      state = load(block.endOffset(), at.endOffset());
    }
  }

  /** Called when a read has failed; {@link #nextRead} repeats it. */
  public void onReadFailed(IOException cause) {
    reading = null;
    if (obstacle.isEmpty() && role != null && role == partition.leading()) {
      LOG.warn(
          "cannot read message ids, retrying: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          cause.getMessage());
    }
    obstacle = ", and cannot read " + cause.getMessage();
    partition.checkHealth();
  }

  private void add(MessageStamp stamp) {
    table.add(stamp);
    memory.add(MessageIdTable.ENTRY_BYTES);
  }

  /** The check of a batch with message ids; null for any other batch. */
  static @Nullable Check checkOf(
      Partition partition, ByteBuffer batch, PartitionLog.Precondition condition) {
    MessageIds ids = partition.messageIds();
    return ids != null && MessageStamp.isStamped(batch, batch.position())
        ? ids.new Check(condition)
        : null;
  }

  static BatchResult resultOf(Partition partition, AppendOutcome.Repeated first) {
    boolean hasAppendTime =
        partition.settings().get(TopicSettings.MESSAGE_TIMESTAMP_TYPE)
            == TopicSettings.TimestampType.LOG_APPEND_TIME;
    return BatchResult.repeated(
        first.index(),
        first.isSame() ? first.firstOffset() : -1,
        hasAppendTime ? first.timeMs() : -1);
  }

  /** The check of one batch, which precedes its condition. */
  final class Check implements PartitionLog.Precondition {
    private final PartitionLog.Precondition condition;
    private List<MessageStamp> stamps = List.of();
    private long baseOffset;

    Check(PartitionLog.Precondition condition) {
      this.condition = condition;
    }

    @Override
    public @Nullable AppendOutcome check(ByteBuffer batch) {
      if (!(state instanceof Ready) || role != partition.leading()) {
        return throttled("the leader is loading the message ids of its log" + obstacle);
      }
      baseOffset = BatchHeader.baseOffset(batch, batch.position());
      stamps = MessageStamp.allOf(batch, batch.position(), 0);
      for (int index = 0; index < stamps.size(); index++) {
        MessageStamp first = table.find(stamps.get(index));
        if (first != null) {
          boolean isSame = first.content() == stamps.get(index).content();
          return new AppendOutcome.Repeated(index, isSame, first.offset(), first.timeMs());
        }
      }
      return memory.isFull()
          ? throttled("the leader's memory for message ids is full (message.id.memory.bytes)")
          : condition.check(batch);
    }

    void onAppended(AppendOutcome.Appended appended) {
      for (MessageStamp stamp : stamps) {
        long timeMs = appended.logAppendTimeMs() < 0 ? stamp.timeMs() : appended.logAppendTimeMs();
        add(stamp.at(timeMs, appended.baseOffset() + stamp.offset() - baseOffset));
      }
    }
  }

  private static AppendOutcome throttled(String reason) {
    return new AppendOutcome.Refused(ErrorCode.THROTTLED, reason + "; nothing was written");
  }
}
