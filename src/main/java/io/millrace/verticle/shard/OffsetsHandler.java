package io.millrace.verticle.shard;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.partition.OffsetLookup;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionTier;
import io.millrace.tier.DamagedObjectException;
import io.millrace.verticle.Outbox;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The handler of offset lookups. Searches by timestamp run on the read pool, a few at a time. */
final class OffsetsHandler {
  static final String TOO_MANY_READS =
      "too many disk reads are waiting (log.read.queue.max); retry later";

  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Outbox outbox;

  OffsetsHandler(ShardPartitions partitions, Tasks tasks, Outbox outbox) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.outbox = outbox;
  }

  void handle(ShardRequest.FindOffsets request) {
    new Lookups(request).proceed();
  }

  /** The lookups of one request. */
  private final class Lookups {
    private final ShardRequest.FindOffsets request;
    private final OffsetResult[] results;
    private int next;
    private int searches;
    private boolean isStarting;

    Lookups(ShardRequest.FindOffsets request) {
      this.request = request;
      this.results = new OffsetResult[request.entries().size()];
    }

    void proceed() {
      if (isStarting) {
        return; // A refused search calls back at once.
      }
      isStarting = true;
      while (next < results.length && searches < ReadBudget.MAX_CONCURRENT_READS) {
        start(next++);
      }
      isStarting = false;
      if (searches == 0) {
        outbox.reply(
            request.replyTo(),
            new ShardReply.OffsetsFound(request.correlationId(), List.of(results)));
      }
    }

    private void start(int position) {
      OffsetsRequest.Entry entry = request.entries().get(position);
      HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
      if (hosted == null) {
        MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
        results[position] = OffsetResult.failed(error.error(), error.reason());
        return;
      }
      OffsetLookup lookup = lookUp(hosted.partition(), entry);
      if (lookup instanceof OffsetLookup.Search search) {
        // A remote search holds a downloaded block, so no other starts beside it.
        int weight = search.isRemote() ? ReadBudget.MAX_CONCURRENT_READS : 1;
        searches += weight;
        search(
            tasks,
            hosted.partition(),
            search,
            entry.isolation(),
            found -> {
              results[position] = found;
              searches -= weight;
              proceed();
            });
      } else {
        results[position] = ((OffsetLookup.Found) lookup).result();
      }
    }
  }

  private static OffsetLookup lookUp(Partition partition, OffsetsRequest.Entry entry) {
    long timestampMs = entry.timestampMs();
    if (timestampMs == OffsetsRequest.EARLIEST) {
      return new OffsetLookup.Found(partition.reader().earliest());
    } else if (timestampMs == OffsetsRequest.EARLIEST_LOCAL
        && entry.leaderEpoch() == OffsetsRequest.DOWNLOAD_TO_START) {
      partition.tier().missingStart().request();
      return new OffsetLookup.Found(partition.tier().startOfReplica());
    } else if (timestampMs == OffsetsRequest.EARLIEST_LOCAL) {
      return new OffsetLookup.Found(
          entry.leaderEpoch() == OffsetsRequest.ANY_REPLICA
              ? partition.tier().startOfReplica()
              : partition.reader().earliestLocal());
    } else if (timestampMs == OffsetsRequest.LATEST) {
      return new OffsetLookup.Found(
          entry.leaderEpoch() == OffsetsRequest.UPLOAD_TO_END
              ? partition.tier().uploadToEnd()
              : partition.reader().latest(entry.isolation()));
    } else if (timestampMs == OffsetsRequest.MAX_TIMESTAMP) {
      return partition.reader().byNewestTimestamp();
    } else if (timestampMs == OffsetsRequest.END_OF_EPOCH) {
      return new OffsetLookup.Found(partition.reader().endOfEpoch(entry.leaderEpoch()));
    } else if (entry.leaderEpoch() == OffsetsRequest.SPLIT_BOUNDARY) {
      return new OffsetLookup.Found(partition.fence().boundary((int) timestampMs));
    } else if (entry.leaderEpoch() == OffsetsRequest.TIME_IN_HISTORY) {
      return new OffsetLookup.Found(
          partition.reader().timeInHistory(timestampMs, entry.isolation()));
    }
    return partition.reader().byTimestamp(timestampMs);
  }

  /** Runs a search on the pool for reads, or on that for downloads. */
  static void search(
      Tasks tasks,
      Partition partition,
      OffsetLookup.Search search,
      Isolation isolation,
      Consumer<OffsetResult> whenFound) {
    Tasks.Pool pool = search.isRemote() ? Tasks.Pool.DOWNLOAD : Tasks.Pool.READ;
    if (!tasks.hasRoom(pool)) {
      whenFound.accept(OffsetResult.failed(ErrorCode.THROTTLED, TOO_MANY_READS));
      return;
    }
    long localStart = partition.log().startOffset();
    tasks.run(
        pool,
        search.task(),
        found ->
            whenFound.accept(
                partition.tier().mayHaveMissed(found, localStart)
                    ? OffsetResult.failed(ErrorCode.OFFSET_NOT_AVAILABLE, PartitionTier.MOVED)
                    : partition.reader().finishLookup(found, isolation)),
        failure -> whenFound.accept(failed(search, failure)));
  }

  private static OffsetResult failed(OffsetLookup.Search search, IOException failure) {
    if (!search.isRemote()) {
      return OffsetResult.failed(
          ErrorCode.STORAGE_ERROR, "cannot read the offset from disk; see the server's log");
    }
    return OffsetResult.failed(
        DamagedObjectException.isLasting(failure)
            ? ErrorCode.STORAGE_ERROR
            : ErrorCode.OFFSET_NOT_AVAILABLE,
        "cannot search remote data: " + failure.getMessage());
  }
}
