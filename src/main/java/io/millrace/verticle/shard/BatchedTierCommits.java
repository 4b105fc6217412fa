package io.millrace.verticle.shard;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.TierPointer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commits of all shards of a node, in one command a second, so that uploads cost the metadata
 * log little. One command is under way at a time, which keeps their order. Leaders wait for their
 * commits, so only a few for each partition can queue.
 *
 * <p>Threading: any thread.
 */
public final class BatchedTierCommits implements TierCommits, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BatchedTierCommits.class);
  private static final long INTERVAL_MS = 1_000;

  private final Function<ControllerCommand.CommitTier, Future<ControllerResult.PartitionsDone>>
      controller;
  private final Timer timer;
  private final List<Waiting> waiting = new ArrayList<>();
  private List<Waiting> sent = List.of();
  private boolean isBusy;
  private boolean isClosed;

  /** The scheduler of tasks on the thread on which the controller's client is used. */
  @FunctionalInterface
  public interface Timer {
    void after(long delayMs, Runnable task);
  }

  private record Waiting(TierCommit commit, CompletableFuture<ErrorCode> answer) {}

  public BatchedTierCommits(
      Function<ControllerCommand.CommitTier, Future<ControllerResult.PartitionsDone>> controller,
      Timer timer) {
    this.controller = controller;
    this.timer = timer;
  }

  @Override
  public synchronized CompletionStage<ErrorCode> commit(
      PartitionId partition, int leaderEpoch, TierPointer next) {
    if (isClosed) {
      return CompletableFuture.completedFuture(ErrorCode.SHUTTING_DOWN);
    }
    Waiting one =
        new Waiting(new TierCommit(partition, leaderEpoch, next), new CompletableFuture<>());
    waiting.add(one);
    if (!isBusy) {
      isBusy = true;
      timer.after(0, this::send);
    }
    return one.answer();
  }

  private void send() {
    List<Waiting> batch = take();
    if (batch.isEmpty()) {
      return;
    }
    execute(batch.stream().map(Waiting::commit).toList())
        .onComplete(
            done -> {
              timer.after(
                  batch.size() == TierPointer.MAX_PER_COMMAND ? 0 : INTERVAL_MS, this::send);
              for (int i = 0; i < batch.size(); i++) {
                batch
                    .get(i)
                    .answer()
                    .complete(
                        done.succeeded() ? codeOf(done.result().get(i)) : codeOf(done.cause()));
              }
            });
  }

  private synchronized List<Waiting> take() {
    List<Waiting> first = waiting.subList(0, Math.min(waiting.size(), TierPointer.MAX_PER_COMMAND));
    sent = List.copyOf(first);
    first.clear();
    isBusy = !sent.isEmpty();
    return sent;
  }

  private Future<List<PartitionResult>> execute(List<TierCommit> commits) {
    return Future.succeededFuture()
        .compose(start -> controller.apply(new ControllerCommand.CommitTier(commits)))
        .map(ControllerResult.PartitionsDone::results)
        .onFailure(error -> LOG.debug("no answer to a commit of pointers: {}", error.toString()));
  }

  private static ErrorCode codeOf(PartitionResult result) {
    if (result.error() != ErrorCode.NONE) {
      LOG.debug("pointer refused: partition={} cause={}", result.partition(), result.reason());
    }
    return result.error();
  }

  private static ErrorCode codeOf(Throwable error) {
    return error instanceof StreamException known ? known.code() : ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  /** Answers all open and later commits with SHUTTING_DOWN. */
  @Override
  public void close() {
    List<Waiting> open = new ArrayList<>();
    synchronized (this) {
      isClosed = true;
      open.addAll(sent);
      open.addAll(waiting);
      waiting.clear();
    }
    open.forEach(one -> one.answer().complete(ErrorCode.SHUTTING_DOWN));
  }
}
