package io.millrace.verticle.coordinator;

import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.coordinator.Coordinator;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.WorkerExecutor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of a coordinator on a node that need not lead it: a coordinator that only replays the
 * log of the first partition, and each record that is committed later.
 *
 * <p>Threading: the verticle's context. The coordinator is replayed on a worker, one part of the
 * log after the other.
 *
 * @param <C> the coordinator
 * @param <R> the records of its log
 */
public final class CoordinatorFollower<C extends Coordinator<R, ?>, R> {
  private static final long DECOMPRESSION_BUDGET_BYTES = 64L << 20;

  /** Also the time for which the state stays old if a fetch is lost, as when a leader restarts. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long RETRY_MS = 200;

  private final CoordinatorType<C, R, ?> type;
  private final LoopBus loop;
  private final PartitionClient partitions;
  private final LatestImage latest;
  private final WorkerExecutor worker;
  private final Listener<C> listener;
  private @Nullable Reading reading;

  /** The receiver of the state after each part of the log. */
  @FunctionalInterface
  public interface Listener<C> {
    /**
     * Called before the next part is replayed.
     *
     * @param endOffset the offset after the last replayed record
     */
    void onReplayed(C coordinator, long endOffset);
  }

  /**
   * Follows the log as soon as its topic exists.
   *
   * @param partitions reaches those of other nodes
   * @param worker runs one task after the other
   */
  public CoordinatorFollower(
      CoordinatorType<C, R, ?> type,
      LoopBus loop,
      PartitionClient partitions,
      LatestImage latest,
      WorkerExecutor worker,
      Listener<C> listener) {
    this.type = type;
    this.loop = loop;
    this.partitions = partitions;
    this.latest = latest;
    this.worker = worker;
    this.listener = listener;
    loop.onImage(changed -> onImage(changed.image()));
    onImage(latest.get());
  }

  private void onImage(ClusterImage image) {
    PartitionId partition =
        image.topic(type.topic()).map(topic -> topic.partitionId(0)).orElse(null);
    Reading present = reading;
    if (partition == null ? present == null : present != null && present.isOf(partition)) {
      return;
    }
    close();
    if (partition == null) {
      listener.onReplayed(type.factory().get(), 0);
    } else {
      reading = new Reading(partition);
      reading.fetch();
    }
  }

  /** Stops following. */
  public void close() {
    if (reading != null) {
      reading.close();
      reading = null;
    }
  }

  /** The reading of one topic, which ends when the topic is deleted. */
  private final class Reading {
    private final PartitionId partition;
    private C coordinator = type.factory().get();
    private long position;
    private boolean caughtUp;
    private PartitionClient.@Nullable Waiting waiting;
    private boolean closed;

    Reading(PartitionId partition) {
      this.partition = partition;
    }

    boolean isOf(PartitionId other) {
      return partition.equals(other);
    }

    void close() {
      closed = true;
      if (waiting != null) {
        waiting.cancel();
      }
    }

    /** Reads on: at once up to the end of the log, then as soon as there is more. */
    void fetch() {
      if (closed || loop.isClosed()) {
        return;
      }
      int maxBytes = type.limits().loadBytes();
      waiting =
          partitions.fetch(
              new FetchRequest(
                  List.of(new FetchRequest.Entry(partition, position, -1, maxBytes)),
                  caughtUp ? 1 : 0,
                  maxBytes,
                  latest.get().version(),
                  loop.nowNanos() + WAIT_NANOS),
              this::onReply);
    }

    private void onReply(FetchReply reply) {
      ReadResult result = reply.results().get(0);
      RecordSlice slice = result.slice().orElse(null);
      if (closed) {
        result.slice().ifPresent(RecordSlice::release);
      } else if (slice != null) {
        caughtUp = false;
        worker
            .executeBlocking(() -> replay(slice))
            .onComplete(
                done -> {
                  slice.release();
                  if (done.succeeded()) {
                    replayed(done.result());
                  } else {
                    retry();
                  }
                });
      } else if (result.error() == ErrorCode.NONE) {
        caughtUp = true;
        // Compaction may have removed all records before the end.
        replayed(Math.max(position, result.highWatermark()));
      } else {
        if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
          coordinator = type.factory().get();
          position = Math.max(0, result.logStartOffset());
        }
        retry();
      }
    }

    private long replay(RecordSlice slice) throws Exception {
      CoordinatorLog.Records<R> records =
          CompactedRecords.of(slice, type.codec(), position, DECOMPRESSION_BUDGET_BYTES);
      records.ended().forEach(coordinator::replayTransaction);
      records.records().forEach(coordinator::replay);
      records.pending().forEach(coordinator::replayTransaction);
      return records.nextOffset();
    }

    private void replayed(long endOffset) {
      if (!closed) {
        position = endOffset;
        listener.onReplayed(coordinator, endOffset);
        fetch();
      }
    }

    private void retry() {
      loop.later(RETRY_MS).onSuccess(now -> fetch());
    }
  }
}
