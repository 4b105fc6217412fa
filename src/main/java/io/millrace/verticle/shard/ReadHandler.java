package io.millrace.verticle.shard;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.partition.FetchWatch;
import io.millrace.record.ReadResult;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The handler of read requests to a shard, which also keeps the watches of waiting reads. A watch
 * is only an entry here and at its partitions: it needs no timer and no request.
 *
 * <p>Threading: the shard's thread.
 */
final class ReadHandler {
  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Outbox outbox;
  private final Executor afterwards;
  private final int maxWaiting;
  private final Map<Caller, Waiting> waiting = new HashMap<>();

  /**
   * @param afterwards runs tasks after the present event
   * @param maxWaiting the most reads that may wait; more are answered THROTTLED
   */
  ReadHandler(
      ShardPartitions partitions, Tasks tasks, Outbox outbox, Executor afterwards, int maxWaiting) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.outbox = outbox;
    this.afterwards = afterwards;
    this.maxWaiting = maxWaiting;
  }

  void handle(ShardRequest.Read request) {
    new ReadPass(
            partitions, tasks, request.entries(), request.maxBytes(), pass -> done(request, pass))
        .run();
  }

  private void done(ShardRequest.Read request, ReadPass pass) {
    ShardRequest.WaitFor waitFor = request.waitFor();
    boolean enough = pass.isFailed() || pass.sizeBytes() >= waitFor.minBytes() || pass.isFull();
    if (waitFor.minBytes() <= 0 || enough) {
      answer(request, pass.results(), false);
    } else if (pass.isStale()) {
      // More records were committed during the disk read, which a watch would miss: read again.
      pass.release();
      handle(request);
    } else if (waiting.size() >= maxWaiting) {
      pass.release();
      answer(request, throttled(request), false);
    } else {
      watch(request, pass);
      if (waitFor.sole()) {
        // No other shard takes part, so the shard reads again itself when there is enough.
        pass.release();
      }
      answer(request, pass.results(), true);
    }
  }

  private void watch(ShardRequest.Read request, ReadPass pass) {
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
                afterwards.execute(() -> onNewRecords(request, pass, woken.watch.end()));
              }
            });
    waiting.put(key, new Waiting(watch, waitFor.untilNanos()));
    for (int i = 0; i < request.entries().size(); i++) {
      int entry = i;
      FetchRequest.Entry read = request.entries().get(i);
      partitions
          .get(read.partition())
          .ifPresent(hosted -> watch.watch(entry, hosted.partition(), read.isolation()));
    }
  }

  private void onNewRecords(ShardRequest.Read request, ReadPass before, BitSet changed) {
    if (request.waitFor().sole()) {
      before.again(changed, pass -> answer(request, pass.results(), false)).run();
    } else {
      outbox.reply(request.replyTo(), new ShardReply.Woken(request.correlationId()));
    }
  }

  private void answer(ShardRequest.Read request, List<ReadResult> results, boolean watching) {
    outbox.reply(
        request.replyTo(), new ShardReply.ReadDone(request.correlationId(), results, watching));
  }

  private static List<ReadResult> throttled(ShardRequest.Read request) {
    String reason =
        "too many fetches are waiting at this log shard (shard.waiting.fetches); retry later";
    return request.entries().stream()
        .map(e -> ReadResult.failed(ErrorCode.THROTTLED, reason))
        .toList();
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
