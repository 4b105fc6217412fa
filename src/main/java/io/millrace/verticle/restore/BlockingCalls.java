package io.millrace.verticle.restore;

import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.Retry;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.TierChange;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareSnapshot;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.tier.backup.Catalog;
import io.netty.buffer.Unpooled;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The requests of a restore to its cluster. Each may be executed twice, and is repeated for a while
 * if its error can pass; then, or else, the error is thrown as a StreamException.
 *
 * <p>Threading: the restore's thread, which they block.
 */
final class BlockingCalls {
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long RETRY_MS = 100;
  private static final int QUEUE_ATTEMPTS = 10;
  private static final GroupRequest.Member NOBODY = new GroupRequest.Member("", Optional.empty());

  private final Context context;
  private final NodeClients clients;
  private final TimeSource time;
  private final Wait wait;

  /** The blocking of the restore's thread, which a simulation replaces. */
  interface Wait {
    <T> T forResult(CompletableFuture<T> result)
        throws ExecutionException, InterruptedException, TimeoutException;
  }

  BlockingCalls(Context context, NodeClients clients, TimeSource time) {
    this(context, clients, time, BlockingCalls::inRealTime);
  }

  BlockingCalls(Context context, NodeClients clients, TimeSource time, Wait wait) {
    this.context = context;
    this.clients = clients;
    this.time = time;
    this.wait = wait;
  }

  /** Waits for a limited time, since a context that is closed answers nothing. */
  private static <T> T inRealTime(CompletableFuture<T> result)
      throws ExecutionException, InterruptedException, TimeoutException {
    return result.get(3 * TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
  }

  /** The node's image, which has the changes of all calls that have returned. */
  ClusterImage image() {
    return clients.image();
  }

  /** An image with all changes that any node has confirmed, such as a deletion just now. */
  ClusterImage currentImage() {
    execute(new ControllerCommand.CommitTier(List.of())); // Its answer has the newest version.
    return image();
  }

  TopicImage topic(TopicName name) {
    return image()
        .topic(name)
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic '" + name + "' was deleted during the restore"));
  }

  void execute(ControllerCommand<?> command) {
    call(() -> clients.metadata().execute(command));
  }

  void change(TierChange change) {
    execute(new ControllerCommand.ChangeTier(change));
  }

  /** Appends records to a partition, as one batch. */
  void append(PartitionId partition, List<Catalog.SchemaEntry> records) {
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 1024)) {
      records.forEach(
          each -> builder.append(time.wallClockMs(), each.key(), each.value(), List.of()));
      ByteBuffer batch = builder.build();
      call(() -> append(partition, batch));
    }
  }

  private Future<BatchResult> append(PartitionId partition, ByteBuffer batch) {
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(partition, new OwnedBuffer(Unpooled.copiedBuffer(batch)));
    return clients
        .append(entry, deadlineNanos())
        .map(
            done -> {
              if (done.error() != ErrorCode.NONE) {
                throw new StreamException(done.error(), done.reason());
              }
              return done;
            });
  }

  void commit(String group, List<OffsetCommit> offsets) {
    call(
        () ->
            ask(new GroupRequest.CommitOffsets(group, NOBODY, GroupRequest.NO_GENERATION, offsets))
                .map(
                    reply -> {
                      reply.partitions().forEach(each -> each.error().requireNone());
                      return reply;
                    }));
  }

  void resetQueue(String group, Map<PartitionId, Long> starts) {
    call(() -> ask(new GroupRequest.ResetShareOffsets(group, starts)));
  }

  /**
   * Gives a queue that was reset its state, as a leader would. It begins again if the real leader
   * takes the state over meanwhile.
   */
  void restoreQueue(String group, PartitionId id, long start, List<ShareSnapshot> writes) {
    for (int attempt = 1; ; attempt++) {
      try {
        long epoch = call(() -> takeQueue(group, id, start)).stateEpoch();
        long sequence = 0;
        for (ShareSnapshot part : writes) {
          ShareStateRequest.Write write =
              new ShareStateRequest.Write(
                  group, id, epoch, ++sequence, part.progress(), part.pages());
          call(() -> clients.askQueueState(write, deadlineNanos()));
        }
        return;
      } catch (StreamException e) {
        if (e.code() != ErrorCode.FENCED_STATE_EPOCH || attempt == QUEUE_ATTEMPTS) {
          throw e;
        }
        resetQueue(group, Map.of(id, start));
      }
    }
  }

  private Future<ShareStateReply.Loaded> takeQueue(String group, PartitionId id, long start) {
    int leaderEpoch = image().partition(id).map(PartitionImage::leaderEpoch).orElse(-1);
    return clients.askQueueState(
        new ShareStateRequest.Load(group, id, leaderEpoch, start), deadlineNanos());
  }

  private <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    return clients.askGroup(request, this::deadlineNanos);
  }

  private long deadlineNanos() {
    return time.monotonicNanos() + ATTEMPT_NANOS;
  }

  /** Makes a request on the context, and returns its answer. */
  <T> T call(Supplier<Future<T>> request) {
    // An attempt that fails within the timeout is followed by another.
    long endNanos = time.monotonicNanos() + TIMEOUT_NANOS + TimeUnit.MILLISECONDS.toNanos(RETRY_MS);
    Retry retry = new Retry(RETRY_MS, time::monotonicNanos, this::later);
    Supplier<Future<T>> attempt = () -> Future.succeededFuture().compose(start -> request.get());
    Promise<T> done = Promise.promise();
    context.runOnContext(
        now -> retry.until(endNanos, BlockingCalls::isRetriable, attempt).onComplete(done));
    try {
      return wait.forResult(done.future().toCompletionStage().toCompletableFuture());
    } catch (ExecutionException e) {
      throw StreamException.of(Objects.requireNonNull(e.getCause()));
    } catch (TimeoutException e) {
      throw new StreamException(
          ErrorCode.REQUEST_TIMED_OUT, "the cluster does not answer; repeat the restore", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StreamException(
          ErrorCode.SHUTTING_DOWN, "the node is stopping; repeat the restore", e);
    }
  }

  private Future<Long> later(long delayMs) {
    return Future.future(due -> context.owner().setTimer(delayMs, due::complete));
  }

  private static boolean isRetriable(ErrorCode code) {
    return (code.retriable() || code == ErrorCode.UNKNOWN_OUTCOME)
        && code != ErrorCode.SHUTTING_DOWN
        && code != ErrorCode.FENCED_STATE_EPOCH;
  }
}
