package io.millrace.verticle;

import io.millrace.bus.client.BusKeyClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.record.RecordSlice;
import java.util.HashMap;
import java.util.Map;

/**
 * The handler of other nodes' requests to this node's shards. A request can cover several shards:
 * it is split over them, and answered as if there were only one.
 *
 * <p>Threading: the verticle's context.
 */
final class PeerRequests {
  /** A longer reply would block the connection for too long. */
  private static final int MAX_READ_BYTES = 512 * 1024;

  private final PartitionClient partitions;
  private final ShareClient shares;
  private final BusKeyClient keys;
  private final SievedReads sieved;
  private final Outbox outbox;
  private final TimeSource time;
  private final Map<Caller, PartitionClient.Waiting> waiting = new HashMap<>();

  PeerRequests(
      PartitionClient partitions,
      ShareClient shares,
      BusKeyClient keys,
      SievedReads sieved,
      Outbox outbox,
      TimeSource time) {
    this.keys = keys;
    this.sieved = sieved;
    this.shares = shares;
    this.partitions = partitions;
    this.outbox = outbox;
    this.time = time;
  }

  void handle(ShardRequest request) {
    switch (request) {
      case ShardRequest.Append append -> append(append);
      case ShardRequest.Read read -> read(read);
      case ShardRequest.SievedRead read -> sieved.read(read);
      case ShardRequest.ChangeSieve change -> sieved.change(change.change());
      case ShardRequest.Forget forget -> {
        sieved.forget(Caller.of(forget));
        PartitionClient.Waiting forgotten = waiting.remove(Caller.of(forget));
        if (forgotten != null) {
          forgotten.cancel();
        }
      }
      case ShardRequest.FindOffsets find -> find(find);
      case ShardRequest.FindKeys find -> find(find);
      case ShardRequest.ListKeys list ->
          keys.list(
                  list.partitions(),
                  list.prefix(),
                  list.after(),
                  list.limit(),
                  list.imageVersion(),
                  list.deadlineNanos())
              .onSuccess(
                  pages -> reply(list, new ShardReply.KeysListed(list.correlationId(), pages)));
      case ShardRequest.ReadRows read ->
          keys.read(read.entries(), read.maxBytes(), read.imageVersion(), read.deadlineNanos())
              .onSuccess(rows -> reply(read, new ShardReply.RowsRead(read.correlationId(), rows)));
      case ShardRequest.DeleteRecords delete -> delete(delete);
      case ShardRequest.DescribeLogs describe -> describe(describe);
      case ShardRequest.Share share -> share(share);
      case ShardRequest.InspectShares inspect ->
          shares
              .inspect(inspect.groupId(), inspect.entries(), inspect.deadlineNanos())
              .onSuccess(
                  found ->
                      reply(
                          inspect, new ShardReply.SharesInspected(inspect.correlationId(), found)));
      case ShardRequest.Joined _,
          ShardRequest.SessionRead _,
          ShardRequest.Follow _,
          ShardRequest.EndSession _ ->
          throw new IllegalArgumentException(
              "not for a node's gateway: " + request.getClass().getSimpleName());
    }
  }

  /**
   * A fetch from a queue is answered also when it is forgotten, since records may be locked for it.
   */
  private void share(ShardRequest.Share share) {
    ShareRequest asked = share.request();
    Caller sent = Caller.of(share);
    Watch watch = new Watch();
    waiting.put(sent, watch);
    ShareClient.Pending pending =
        shares.exchange(
            new ShareRequest(
                asked.worker(),
                asked.entries(),
                asked.limits().withAtMost(Integer.MAX_VALUE, MAX_READ_BYTES),
                asked.maxWaitMs(),
                asked.imageVersion(),
                asked.deadlineNanos(),
                asked.reason()),
            results -> {
              waiting.remove(sent, watch);
              reply(share, new ShardReply.Shared(share.correlationId(), results));
            });
    watch.fetch = pending::finish;
  }

  private void reply(ShardRequest request, ShardReply reply) {
    outbox.reply(request.replyTo(), reply);
    outbox.flush();
  }

  private void append(ShardRequest.Append append) {
    partitions.produce(
        new ProduceRequest(
            append.entries(), append.acks(), append.imageVersion(), append.deadlineNanos()),
        done -> reply(append, new ShardReply.Appended(append.correlationId(), done.results())));
  }

  private void read(ShardRequest.Read read) {
    partitions.fetch(
        new FetchRequest(
            read.entries(),
            FetchRequest.AT_ONCE,
            maxBytes(read),
            read.imageVersion(),
            read.deadlineNanos()),
        found -> {
          long sizeBytes = sizeBytes(found);
          boolean watch = !isFailed(found) && sizeBytes < read.waitFor().minBytes();
          reply(read, new ShardReply.ReadDone(read.correlationId(), found.results(), watch));
          if (watch) {
            watch(read, sizeBytes);
          }
        });
  }

  /** Starts a second fetch that waits until there are enough new records. */
  private void watch(ShardRequest.Read read, long hasBytes) {
    ShardRequest.WaitFor waitFor = read.waitFor();
    Caller sent = Caller.of(read);
    FetchRequest more =
        new FetchRequest(
            read.entries(),
            (int) Math.min(Integer.MAX_VALUE, hasBytes + waitFor.wakeBytes()),
            maxBytes(read),
            read.imageVersion(),
            waitFor.untilNanos());
    // Register the watch before the fetch starts, since an immediate reply removes it again.
    Watch watch = new Watch();
    waiting.put(sent, watch);
    watch.fetch =
        partitions.fetch(
            more,
            found -> {
              if (waiting.remove(sent, watch)) {
                news(read, found);
              } else {
                release(found);
              }
            });
  }

  private void news(ShardRequest.Read read, FetchReply found) {
    boolean late = read.waitFor().untilNanos() - time.monotonicNanos() <= 0;
    if (read.waitFor().sole()) {
      reply(read, new ShardReply.ReadDone(read.correlationId(), found.results(), false));
      return;
    }
    release(found);
    if (!late) {
      reply(read, new ShardReply.Woken(read.correlationId()));
    }
  }

  private static int maxBytes(ShardRequest.Read read) {
    return Math.min(read.maxBytes(), MAX_READ_BYTES);
  }

  private static void release(FetchReply found) {
    found.results().forEach(result -> result.slice().ifPresent(RecordSlice::release));
  }

  private static boolean isFailed(FetchReply found) {
    return found.results().stream().anyMatch(result -> result.error() != ErrorCode.NONE);
  }

  private static long sizeBytes(FetchReply found) {
    return found.results().stream()
        .mapToLong(result -> result.slice().map(RecordSlice::sizeBytes).orElse(0))
        .sum();
  }

  private void find(ShardRequest.FindOffsets find) {
    partitions
        .offsets(new OffsetsRequest(find.entries(), find.imageVersion(), find.deadlineNanos()))
        .onSuccess(
            found ->
                reply(find, new ShardReply.OffsetsFound(find.correlationId(), found.results())));
  }

  private void find(ShardRequest.FindKeys find) {
    keys.askOnce(
            find.partitions(),
            find.keys(),
            find.withRecord(),
            find.imageVersion(),
            find.deadlineNanos())
        .onSuccess(found -> reply(find, new ShardReply.KeysFound(find.correlationId(), found)));
  }

  private void delete(ShardRequest.DeleteRecords delete) {
    partitions
        .deleteRecords(delete.partition(), delete.beforeOffset(), delete.deadlineNanos())
        .onSuccess(start -> reply(delete, deleted(delete, ErrorCode.NONE, "", start)))
        .onFailure(
            failure -> {
              ErrorCode code =
                  failure instanceof StreamException known
                      ? known.code()
                      : ErrorCode.UNKNOWN_SERVER_ERROR;
              reply(delete, deleted(delete, code, String.valueOf(failure.getMessage()), -1));
            });
  }

  private static ShardReply deleted(
      ShardRequest.DeleteRecords delete, ErrorCode error, String reason, long start) {
    return new ShardReply.RecordsDeleted(delete.correlationId(), error, reason, start);
  }

  private void describe(ShardRequest.DescribeLogs describe) {
    partitions
        .describeLogs(describe.partitions(), describe.deadlineNanos())
        .onSuccess(
            logs ->
                reply(
                    describe,
                    new ShardReply.LogsDescribed(describe.correlationId(), logs.results())));
  }

  /** Cancels all waiting fetches. */
  void close() {
    waiting.values().forEach(PartitionClient.Waiting::cancel);
    waiting.clear();
    sieved.close();
  }

  /** A waiting fetch, or one that is about to start. */
  private static final class Watch implements PartitionClient.Waiting {
    private PartitionClient.@org.jspecify.annotations.Nullable Waiting fetch;

    @Override
    public void cancel() {
      if (fetch != null) {
        fetch.cancel();
      }
    }
  }
}
