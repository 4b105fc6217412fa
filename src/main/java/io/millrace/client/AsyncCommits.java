package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unanswered commits of {@link BlockingConsumer#commitAsync}.
 *
 * <p>Threading: the polling thread; commits complete on the loop.
 */
final class AsyncCommits {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.BLOCKING_CONSUMER);

  private final EventLoop loop;
  private CompletableFuture<?> allAnswered = CompletableFuture.completedFuture(true);
  private @Nullable Started last;

  /** The arguments of a commit; see {@link WaitingCommits#commit}. */
  record Request(
      Map<TopicPartition, CommittedOffset> offsets, int generation, boolean isExplicit) {}

  private record Started(
      Request request, CompletableFuture<Map<TopicPartition, CommittedOffset>> result) {}

  AsyncCommits(EventLoop loop) {
    this.loop = loop;
  }

  /**
   * Starts a commit, unless it repeats the last one and that is unanswered. A loop that commits
   * after each empty poll would otherwise fill {@code max.queued.requests} in an outage.
   */
  CompletableFuture<Map<TopicPartition, CommittedOffset>> start(
      Request request, Supplier<Future<Map<TopicPartition, CommittedOffset>>> commit) {
    if (last == null || last.result().isDone() || !last.request().equals(request)) {
      CompletableFuture<Map<TopicPartition, CommittedOffset>> result = new LoopFuture<>(loop);
      allAnswered = CompletableFuture.allOf(allAnswered, result).handle((done, failure) -> true);
      last = new Started(request, result);
      commit
          .get()
          .onComplete(
              result::complete,
              cause -> {
                LOG.warn("An asynchronous commit has failed: {}", ClientExceptions.reason(cause));
                result.completeExceptionally(ClientExceptions.of(cause));
              });
    }
    return last.result().copy();
  }

  /**
   * Notes a blocking commit, which later requests must follow even if they repeat an earlier one.
   */
  void onOtherCommit() {
    last = null;
  }

  /** Waits until all are answered, or the time is up. Their failures are in their own futures. */
  void await(long timeoutMs) {
    allAnswered
        .thenApply(done -> true)
        .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
        .join();
  }
}
