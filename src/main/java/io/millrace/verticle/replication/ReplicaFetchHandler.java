package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.log.ReadOutcome;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.TimeSource;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.partition.FetchWatch;
import io.millrace.partition.Partition;
import io.millrace.partition.ReplicaRead;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.RecordSlice;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import io.millrace.verticle.Outbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The handler of followers' fetches. A fetch waits if there are no records and no errors. It is
 * then only an entry here and at its partitions; the next append wakes it, and it is answered
 * without records when its time is over. An idle fetch waits in {@link IdleFetches} instead.
 *
 * <p>A new high watermark goes with the next records, or alone after a short wait for them: under
 * load, a reply of its own would double the round trips. Only if consumers read from followers is
 * it sent at once.
 *
 * <p>A reply may exceed its limit by one large batch. Partitions whose batches did not fit come
 * first in it, which is the order of the follower's next fetch.
 *
 * <p>Threading: the shard's thread.
 */
public final class ReplicaFetchHandler {
  private static final long HIGH_WATERMARK_WAIT_NANOS = 20_000_000;

  /** The time after which a reply leaves with the records so far, before its follower gives up. */
  private static final long MAX_DISK_NANOS = 500_000_000;

  /** The share of a reply that a partition with a backlog gets, however many others have one. */
  private static final int MIN_TURN_BYTES = 1 << 20;

  private final LeaderLogs partitions;
  private final PendingDeletions deletions;
  private final Outbox outbox;
  private final TimeSource time;
  private final Executor afterwards;
  private final boolean followersServeReads;
  private final Set<Pass> waiting = new LinkedHashSet<>();
  private final IdleFetches idle;

  /**
   * @param shard the shard's number, from 0
   * @param settings the broker's
   */
  public ReplicaFetchHandler(
      int shard,
      LeaderLogs partitions,
      PendingDeletions deletions,
      Outbox outbox,
      TimeSource time,
      Executor afterwards,
      SettingValues settings) {
    this.partitions = partitions;
    this.deletions = deletions;
    this.outbox = outbox;
    this.time = time;
    this.afterwards = afterwards;
    this.followersServeReads = !settings.get(KafkaSettings.REPLICA_SELECTOR_CLASS).isEmpty();
    this.idle =
        new IdleFetches(
            shard,
            FetchLoop.maxIdleNanos(settings),
            partitions,
            deletions,
            outbox,
            time,
            afterwards,
            (some, whenRead) -> new Pass(some, time.monotonicNanos(), false, whenRead).run());
  }

  public void handle(ReplicaFetchRequest request) {
    idle.onFetch(request);
    deletions.onFetch(request);
    new Pass(request, time.monotonicNanos(), true, null).run();
  }

  /**
   * Answers the fetches whose wait time is over, or whose follower lacks a high watermark or a log
   * start offset.
   */
  public void expire() {
    deletions.settle();
    idle.onTick();
    if (waiting.isEmpty()) {
      return;
    }
    long now = time.monotonicNanos();
    for (Pass pass : List.copyOf(waiting)) {
      if (now - pass.request.waitUntilNanos() >= 0
          || (now - pass.begunNanos >= HIGH_WATERMARK_WAIT_NANOS && pass.hasNewHighWatermark())
          || deletions.hasNewsFor(pass.request)) {
        waiting.remove(pass);
        pass.again(false);
      }
    }
  }

  /**
   * One pass over the partitions of a fetch, in order; continues later if records must be read from
   * disk.
   */
  private final class Pass {
    private final ReplicaFetchRequest request;
    private final long begunNanos;
    private final boolean mayWait;

    /** The receiver of the results, if they are a part of an idle fetch. */
    private final @Nullable Consumer<List<ReplicaFetchReply.Result>> whenRead;

    private final List<ReplicaFetchReply.Result> results = new ArrayList<>();
    private Optional<FetchWatch> watch = Optional.empty();
    private long sizeBytes;
    private long limitBytes;
    private int withheld;
    private boolean isFull;
    private boolean hasNews;
    private boolean readNewHighWatermark;

    Pass(
        ReplicaFetchRequest request,
        long begunNanos,
        boolean mayWait,
        @Nullable Consumer<List<ReplicaFetchReply.Result>> whenRead) {
      this.request = request;
      this.begunNanos = begunNanos;
      this.mayWait = mayWait;
      this.whenRead = whenRead;
      this.limitBytes = request.maxBytes();
    }

    void run() {
      while (results.size() < request.entries().size()) {
        if (!readNext(request.entries().get(results.size()))) {
          return;
        }
      }
      long now = time.monotonicNanos();
      hasNews |= (servesReads() || request.isIdle()) && readNewHighWatermark;
      if (whenRead != null) {
        deletions.onReply(request.replica(), results);
        whenRead.accept(results);
      } else if (request.isIdle() && !hasNews) {
        idle.add(request, results);
      } else if (hasNews || !mayWait || now - request.waitUntilNanos() >= 0) {
        int heldMs = (int) ((now - begunNanos) / 1_000_000);
        deletions.onReply(request.replica(), results);
        outbox.reply(
            request.replyTo(),
            new ReplicaFetchReply(request.correlationId(), mayWait ? 0 : heldMs, results));
      } else {
        waitForNews();
      }
    }

    private boolean servesReads() {
      return followersServeReads || request.hasReaders();
    }

    boolean hasNewHighWatermark() {
      return readNewHighWatermark || watch.filter(FetchWatch::hasChanges).isPresent();
    }

    private void waitForNews() {
      // A move of a high watermark counts as one byte, a batch as its header at least.
      FetchWatch news =
          new FetchWatch(
              servesReads() ? 1 : BatchHeader.SIZE_BYTES,
              () -> {
                waiting.remove(this);
                // After the event, so that several appends in one event wake a follower once.
                afterwards.execute(() -> again(false));
              });
      watch = Optional.of(news);
      waiting.add(this);
      for (ReplicaFetchRequest.Entry entry : request.entries()) {
        partitions.get(entry.partition()).ifPresent(news::watchAsReplica);
      }
    }

    private void again(boolean thenWait) {
      watch.ifPresent(FetchWatch::end);
      new Pass(request, begunNanos, thenWait, null).run();
    }

    /** Reads one entry; false if the pass continues later. */
    private boolean readNext(ReplicaFetchRequest.Entry entry) {
      Partition partition = partitions.get(entry.partition()).orElse(null);
      if (partition == null) {
        add(partitions.missing(entry));
        return true;
      }
      ReplicaFetch fetch =
          new ReplicaFetch(
              entry.leaderEpoch(),
              entry.fetchOffset(),
              entry.durableOffset(),
              entry.lastFetchedEpoch(),
              entry.highWatermark());
      if (mayWait) { // Only the first pass may.
        partition
            .replication()
            .onFetchArrived(request.replica(), request.brokerEpoch(), entry.highWatermark());
      }
      int most = (int) Math.max(sizeBytes == 0 ? 1 : 0, limitBytes - sizeBytes);
      if (entry.fetchOffset() < partition.highWatermark()) {
        // No write waits for records that are committed, so those take turns.
        int turnBytes = Math.max(MIN_TURN_BYTES, request.maxBytes() / request.entries().size());
        most = isFull ? 0 : Math.min(most, turnBytes);
      }
      ReplicaRead read =
          partition
              .replication()
              .onReplicaFetch(
                  request.replica(), request.brokerEpoch(), request.imageVersion(), fetch, most);
      if (read.batches() instanceof ReadOutcome.Cold cold && !isFull) {
        readCold(partition, entry, read.answer(), cold);
        return false;
      }
      take(partition, entry, read.answer(), read.batches());
      return true;
    }

    private void readCold(
        Partition partition,
        ReplicaFetchRequest.Entry entry,
        ReplicaReply answer,
        ReadOutcome.Cold cold) {
      hasNews = true; // Earlier partitions may get records meanwhile, which no watch would notice.
      if (!partitions.hasRoomToRead()) {
        fail(
            entry,
            ErrorCode.THROTTLED,
            "too many disk reads are waiting (log.read.queue.max); retry later");
        run();
        return;
      }
      partitions
          .readers()
          .run(
              cold.task().within(roomBytes(), Long.MAX_VALUE),
              outcome -> {
                if (outcome instanceof ReadOutcome.Nothing
                    || (sizeBytes > 0 && time.monotonicNanos() - begunNanos > MAX_DISK_NANOS)) {
                  isFull = true;
                }
                take(partition, entry, answer, outcome);
                run();
              },
              failure -> {
                fail(
                    entry,
                    ErrorCode.STORAGE_ERROR,
                    "cannot read the records from disk; see the server's log");
                run();
              });
    }

    /** The size of the largest batch that the reply takes; any, while it has only small ones. */
    private int roomBytes() {
      return 2 * sizeBytes <= spareBytes()
          ? Integer.MAX_VALUE
          : (int) Math.max(0, limitBytes - sizeBytes);
    }

    /** The room for small batches beside a large one, without which they would wait for each. */
    private int spareBytes() {
      return Math.max(0, Math.min(request.maxBytes(), ReplicaFetchRequest.BASE_BYTES));
    }

    private void fail(ReplicaFetchRequest.Entry entry, ErrorCode error, String reason) {
      add(ReplicaFetchReply.Result.failed(entry.partition(), error, reason, entry.fetchOffset()));
    }

    private void take(
        Partition partition,
        ReplicaFetchRequest.Entry entry,
        ReplicaReply answer,
        ReadOutcome batches) {
      if (batches instanceof ReadOutcome.Damaged damaged) {
        partition.checkHealth();
        fail(entry, ErrorCode.STORAGE_ERROR, damaged.reason());
        return;
      }
      Optional<RecordSlice> slice = Optional.empty();
      if (batches instanceof ReadOutcome.Batches found) {
        RecordSlice read = found.slice();
        try {
          read = answer.isComparison() ? headerOnly(read) : read;
        } catch (IOException e) {
          fail(
              entry,
              ErrorCode.STORAGE_ERROR,
              "cannot read the batch to compare: " + e.getMessage());
          return;
        }
        slice = fit(read);
        isFull |= slice.isEmpty();
        hasNews = true;
      }
      hasNews |= partition.replication().tellStart(request.replica(), answer);
      readNewHighWatermark |= answer.highWatermark() > entry.highWatermark();
      if (sizeBytes > 0 && slice.isEmpty() && entry.fetchOffset() < partition.log().endOffset()) {
        results.add(withheld++, result(entry, answer, slice));
      } else {
        add(result(entry, answer, slice));
      }
    }

    /** Counts the batches if the reply has room for them, and releases them otherwise. */
    private Optional<RecordSlice> fit(RecordSlice read) {
      if (read.sizeBytes() > roomBytes()) {
        read.release();
        return Optional.empty();
      }
      sizeBytes += read.sizeBytes();
      if (sizeBytes > Math.max(limitBytes, ReplicaFetchRequest.BASE_BYTES)) {
        limitBytes = (long) read.sizeBytes() + spareBytes();
      }
      return Optional.of(read);
    }

    private void add(ReplicaFetchReply.Result result) {
      hasNews |=
          result.error() != ErrorCode.NONE
              || result.divergingEndOffset() != ReplicaFetchReply.NOT_DIVERGING;
      results.add(result);
    }
  }

  /** The header in place of a batch, which is released: a restarted follower compares no more. */
  private static RecordSlice headerOnly(RecordSlice batch) throws IOException {
    try {
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
      batch.readFully(header, 0);
      // The length, after the base offset, makes it a whole batch for the follower's codec.
      header.putInt(Long.BYTES, BatchHeader.SIZE_BYTES - BatchHeader.LENGTH_PREFIX_BYTES);
      return BufferSlice.covering(
          header.flip(), batch.baseOffset(), batch.nextOffset(), batch.offsetCount());
    } finally {
      batch.release();
    }
  }

  private static ReplicaFetchReply.Result result(
      ReplicaFetchRequest.Entry entry, ReplicaReply answer, Optional<RecordSlice> slice) {
    return new ReplicaFetchReply.Result(
        entry.partition(),
        answer.error(),
        answer.reason(),
        answer.leaderEpoch(),
        answer.fetchOffset(),
        answer.highWatermark(),
        answer.logStartOffset(),
        answer.diverging().map(EpochEnd::leaderEpoch).orElse(-1),
        answer.diverging().map(EpochEnd::endOffset).orElse(ReplicaFetchReply.NOT_DIVERGING),
        slice);
  }
}
