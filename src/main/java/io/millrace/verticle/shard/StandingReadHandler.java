package io.millrace.verticle.shard;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.partition.FetchWatch;
import io.millrace.partition.SessionWatch;
import io.millrace.record.ReadResult;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The standing reads of a shard, by which event loops follow the ends of its partitions. A loop
 * that is ready gets the new records of all its partitions in one message. Each read then continues
 * behind them, until it fails or is ended.
 *
 * <p>Threading: the shard's thread.
 */
final class StandingReadHandler {
  /** The most bytes of one message. The partitions that it leaves out come first in the next. */
  static final int ROUND_BYTES = 8 << 20;

  /** Quiet partitions are read this often, since they do not report a lost lease. */
  static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Outbox outbox;
  private final Executor afterwards;
  private final TimeSource time;
  private final Map<Caller, Reader> readers = new HashMap<>();

  /** A standing read, whose entry has the next offset. */
  private static final class Read {
    final long id;
    FetchRequest.Entry entry;
    boolean isDue;
    boolean isEnded;

    Read(ShardRequest.StandingRead begun) {
      this.id = begun.id();
      this.entry = begun.entry();
    }
  }

  /**
   * @param afterwards runs tasks after the present event
   */
  StandingReadHandler(
      ShardPartitions partitions,
      Tasks tasks,
      Outbox outbox,
      Executor afterwards,
      TimeSource time) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.outbox = outbox;
    this.afterwards = afterwards;
    this.time = time;
  }

  void handle(ShardRequest.Follow request) {
    readers
        .computeIfAbsent(
            Caller.of(request), _ -> new Reader(request.replyTo(), request.correlationId()))
        .update(request);
  }

  /** Called about every second. */
  void onUpkeepTick() {
    readers.values().forEach(Reader::repeatIfDue);
  }

  /** The reads of one loop and isolation level, at most one for each partition. */
  private final class Reader {
    private final Address<ReplyBatch> address;
    private final long correlationId;
    private final SessionWatch<Read> watch = new SessionWatch<>();
    private final Map<PartitionId, Read> reads = new HashMap<>();
    private List<Read> due = new ArrayList<>();
    private @Nullable FetchWatch wake;
    private long repeatedNanos = time.monotonicNanos();

    /** False from the start of a round until the loop has taken it. */
    private boolean isReady = true;

    Reader(Address<ReplyBatch> address, long correlationId) {
      this.address = address;
      this.correlationId = correlationId;
    }

    void update(ShardRequest.Follow request) {
      for (ShardRequest.StandingRead ended : request.ended()) {
        Read read = reads.get(ended.entry().partition());
        if (read != null && read.id == ended.id()) {
          end(read);
        }
      }
      request.begun().forEach(begun -> begin(new Read(begun)));
      isReady |= request.hasTakenRound();
      proceed();
    }

    private void begin(Read read) {
      Read replaced = reads.put(read.entry.partition(), read);
      if (replaced != null) {
        replaced.isEnded = true;
      }
      partitions
          .get(read.entry.partition())
          .ifPresent(hosted -> watch.watch(hosted.partition(), read.entry.isolation(), read));
      markDue(read);
    }

    private void end(Read read) {
      read.isEnded = true;
      reads.remove(read.entry.partition());
      watch.forget(read.entry.partition());
    }

    private void markDue(Read read) {
      if (!read.isDue) {
        read.isDue = true;
        due.add(read);
      }
    }

    void repeatIfDue() {
      if (time.monotonicNanos() - repeatedNanos >= REPEAT_NANOS) {
        repeatedNanos = time.monotonicNanos();
        watch.onAllChanged();
        proceed();
      }
    }

    private void proceed() {
      if (!isReady) {
        return;
      }
      watch.takeChanged(this::markDue);
      due.removeIf(read -> read.isEnded);
      if (due.isEmpty()) {
        awaitRecords();
        return;
      }
      List<Read> round = due;
      List<FetchRequest.Entry> entries = new ArrayList<>(round.size());
      for (Read read : round) {
        read.isDue = false;
        entries.add(read.entry);
      }
      due = new ArrayList<>(round.size());
      isReady = false;
      ReadBudget budget =
          new ReadBudget(ROUND_BYTES, ShardRequest.Turn.FIRST, Long.MAX_VALUE, () -> false);
      new ReadPass(partitions, tasks, entries, budget, pass -> push(round, pass.results())).run();
    }

    private void awaitRecords() {
      if (wake == null) {
        // After the event, so that its commits make one round.
        wake = new FetchWatch(1, () -> afterwards.execute(this::onWoken));
        wake.watch(watch);
      }
    }

    private void onWoken() {
      Objects.requireNonNull(wake).end();
      wake = null;
      proceed();
    }

    private void push(List<Read> round, List<ReadResult> results) {
      List<ShardReply.News> news = new ArrayList<>(round.size());
      List<Read> unfinished = new ArrayList<>();
      for (int i = 0; i < round.size(); i++) {
        Read read = round.get(i);
        ReadResult result = results.get(i);
        if (read.isEnded) {
          result.releaseRecords();
        } else if (result.error() != ErrorCode.NONE) {
          end(read);
          news.add(new ShardReply.News(read.id, result));
        } else if (result.slice().isPresent()) {
          read.entry = read.entry.at(result.slice().get().nextOffset());
          news.add(new ShardReply.News(read.id, result));
          if (result.isCutShort(read.entry.offset())) {
            unfinished.add(read);
          }
        } else if (!news.isEmpty() && result.isOmitted(read.entry.offset())) {
          markDue(read);
        }
      }
      unfinished.forEach(this::markDue);
      if (news.isEmpty()) {
        isReady = true;
        proceed();
      } else {
        outbox.reply(address, new ShardReply.Pushed(correlationId, news));
      }
    }
  }
}
