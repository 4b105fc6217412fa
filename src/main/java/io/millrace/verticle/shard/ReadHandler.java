package io.millrace.verticle.shard;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.partition.FetchWatch;
import io.millrace.partition.SessionWatch;
import io.millrace.record.ReadResult;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The handler of read requests to a shard, which also keeps the watches of waiting reads. A watch
 * is only an entry here and at its partitions: it needs no timer and no request.
 *
 * <p>Threading: the shard's thread.
 */
final class ReadHandler {
  private static final ReadResult THROTTLED =
      ReadResult.failed(
          ErrorCode.THROTTLED,
          "too many fetches are waiting at this log shard (shard.waiting.fetches); retry later");

  /** The largest read that leaves a watch with its records: fetches list them until it ends. */
  private static final int MAX_UNSENT_ENTRIES = 32;

  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Outbox outbox;
  private final Executor afterwards;
  private final TimeSource time;
  private final int maxWaiting;
  private final long maxDiskNanos;
  private final Map<Caller, Waiting> waiting = new HashMap<>();

  /**
   * @param afterwards runs tasks after the present event
   */
  ReadHandler(
      ShardPartitions partitions,
      Tasks tasks,
      Outbox outbox,
      Executor afterwards,
      TimeSource time,
      SettingValues settings) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.outbox = outbox;
    this.afterwards = afterwards;
    this.time = time;
    this.maxWaiting = settings.get(ServerSettings.SHARD_WAITING_FETCHES);
    // A slow disk would otherwise time out every fetch of many partitions.
    this.maxDiskNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ServerSettings.FETCH_GRACE_MS)) / 4;
  }

  /**
   * Reads a request's entries.
   *
   * @param session the watch of the request's session, whose changed partitions are read as well
   */
  void handle(ShardRequest.Read request, @Nullable SessionWatch<FetchRequest.Entry> session) {
    Round round = new Round(request, session);
    round.read(pass -> done(round, pass));
  }

  private ReadBudget budget(ShardRequest.Read request) {
    long beganNanos = time.monotonicNanos();
    // A reader without a limit expects records from every partition.
    boolean mayOmit = request.maxBytes() < Integer.MAX_VALUE;
    return new ReadBudget(
        request.maxBytes(),
        request.turn(),
        Long.MAX_VALUE,
        () -> mayOmit && time.monotonicNanos() - beganNanos > maxDiskNanos);
  }

  private void done(Round round, ReadPass pass) {
    ShardRequest.WaitFor waitFor = round.request.waitFor();
    boolean enough = pass.isFailed() || pass.sizeBytes() >= waitFor.minBytes() || pass.isCutShort();
    if (waitFor.minBytes() <= 0 || enough) {
      boolean watching = watchesForNextFetch(round, pass);
      if (watching) {
        watch(round, pass);
      }
      round.answer(pass.results(), watching);
    } else if (pass.isStale() || round.isStale()) {
      // More records were committed during the disk read, which a watch would miss: read again.
      pass.release();
      handle(round.request, round.session);
    } else if (waiting.size() >= maxWaiting) {
      pass.release();
      round.answer(Collections.nCopies(pass.results().size(), THROTTLED), false);
    } else {
      watch(round, pass);
      if (waitFor.sole()) {
        // No other shard takes part, so the shard reads again itself when there is enough.
        pass.release();
      }
      round.answer(pass.results(), true);
    }
  }

  /**
   * Whether a session's next fetch would only come to start a watch, which then starts now. Such
   * watches leave half of the limit to reads that have to wait.
   */
  private boolean watchesForNextFetch(Round round, ReadPass pass) {
    ShardRequest.WaitFor waitFor = round.request.waitFor();
    return round.session != null
        && !waitFor.sole()
        && waitFor.wakeBytes() == 1
        && waiting.size() < maxWaiting / 2
        && pass.results().size() <= MAX_UNSENT_ENTRIES
        && pass.isAtEnd()
        && !round.isStale();
  }

  private void watch(Round round, ReadPass pass) {
    ShardRequest.Read request = round.request;
    Caller key = Caller.of(request);
    ShardRequest.WaitFor waitFor = request.waitFor();
    long wakeBytes = waitFor.sole() ? waitFor.minBytes() - pass.sizeBytes() : waitFor.wakeBytes();
    FetchWatch watch =
        new FetchWatch(
            Math.max(1, wakeBytes),
            () -> {
              Waiting woken = waiting.remove(key);
              if (woken != null) {
                // After the event, so that several appends in one event wake a reader once.
                afterwards.execute(() -> onNewRecords(round, pass, woken.watch.end()));
              }
            });
    waiting.put(key, new Waiting(watch, waitFor.untilNanos()));
    if (round.session != null) {
      watch.watch(round.session);
      return;
    }
    for (int i = 0; i < request.entries().size(); i++) {
      int entry = i;
      FetchRequest.Entry read = request.entries().get(i);
      partitions
          .get(read.partition())
          .ifPresent(hosted -> watch.watch(entry, hosted.partition(), read.isolation()));
    }
  }

  private void onNewRecords(Round round, ReadPass before, BitSet changed) {
    ShardRequest.Read request = round.request;
    if (!request.waitFor().sole()) {
      outbox.reply(request.replyTo(), new ShardReply.Woken(request.correlationId()));
    } else if (round.session == null) {
      before.again(changed, budget(request), pass -> round.answer(pass.results(), false)).run();
    } else {
      Round next = new Round(request, round.session);
      next.read(pass -> next.answer(pass.results(), false));
    }
  }

  /** The partitions that a request reads now: its entries, and the news of its session. */
  private final class Round {
    final ShardRequest.Read request;
    final @Nullable SessionWatch<FetchRequest.Entry> session;
    private final List<FetchRequest.Entry> news;
    private final long changes;

    Round(ShardRequest.Read request, @Nullable SessionWatch<FetchRequest.Entry> session) {
      this.request = request;
      this.session = session;
      this.news = session == null ? List.of() : without(session.changed(), request.entries());
      this.changes = session == null ? 0 : session.changes();
    }

    void read(Consumer<ReadPass> whenDone) {
      List<FetchRequest.Entry> entries = request.entries();
      if (!news.isEmpty()) {
        entries = new ArrayList<>(entries);
        entries.addAll(news);
      }
      new ReadPass(partitions, tasks, entries, budget(request), whenDone).run();
    }

    boolean isStale() {
      return session != null && session.changes() != changes;
    }

    void answer(List<ReadResult> results, boolean watching) {
      ShardReply.ReadDone done =
          new ShardReply.ReadDone(request.correlationId(), results, watching);
      outbox.reply(
          request.replyTo(), session == null ? done : new ShardReply.SessionReadDone(done, news));
    }
  }

  private static List<FetchRequest.Entry> without(
      List<FetchRequest.Entry> all, List<FetchRequest.Entry> others) {
    if (all.isEmpty() || others.isEmpty()) {
      return all;
    }
    Set<PartitionId> left = new HashSet<>();
    for (FetchRequest.Entry entry : others) {
      left.add(entry.partition());
    }
    List<FetchRequest.Entry> rest = new ArrayList<>(all);
    rest.removeIf(entry -> left.contains(entry.partition()));
    return rest;
  }

  void forget(ShardRequest.Forget request) {
    Waiting forgotten = waiting.remove(Caller.of(request));
    if (forgotten != null) {
      forgotten.watch.end();
    }
  }

  /**
   * Removes watches whose reader has stopped waiting by now, as a crashed reader never cancels
   * them.
   */
  void expire(long nowNanos) {
    List<FetchWatch> expired = new ArrayList<>();
    Iterator<Waiting> each = waiting.values().iterator();
    while (each.hasNext()) {
      Waiting next = each.next();
      if (next.untilNanos - nowNanos < 0) {
        expired.add(next.watch);
        each.remove();
      }
    }
    expired.forEach(FetchWatch::end);
  }

  private record Waiting(FetchWatch watch, long untilNanos) {}
}
