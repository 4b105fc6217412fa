package io.millrace.server;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait of a start step. It lasts as long as there is progress, and logs what it is for. Time is
 * counted in polls, so a process that was paused does not take the pause for a stall.
 *
 * <p>Threading: any thread that may block.
 */
final class StartWait {
  private static final Logger LOG = LoggerFactory.getLogger(StartWait.class);
  private static final long POLL_MS = 1_000;
  private static final int POLLS_PER_LINE = 10;

  private final long stallTimeoutMs;
  private final long pollMs;

  /**
   * The state of a step at one moment.
   *
   * @param what for the log: "opening the gateway"
   * @param work any number that changes with each bit of progress
   * @param needsOtherNodes whether the step waits for other nodes, which never fails
   */
  record Activity(String what, long work, boolean needsOtherNodes) {
    /** A task of this node whose only sign of progress is its end. */
    static Activity local(String what) {
      return new Activity(what, 0, false);
    }

    static Activity ofOtherNodes(String what) {
      return new Activity(what, 0, true);
    }
  }

  StartWait(long stallTimeoutMs) {
    this(stallTimeoutMs, POLL_MS);
  }

  StartWait(long stallTimeoutMs, long pollMs) {
    this.stallTimeoutMs = stallTimeoutMs;
    this.pollMs = pollMs;
  }

  /** As {@link #await(Future, Supplier)}, for an {@link Activity#local} task. */
  <T extends @Nullable Object> T await(Future<T> future, String what) throws Exception {
    return await(future, () -> Activity.local(what));
  }

  /**
   * The future's value.
   *
   * @param activity asked at each poll
   * @throws Exception the future's own failure, or a StreamException if the step has stalled
   */
  <T extends @Nullable Object> T await(Future<T> future, Supplier<Activity> activity)
      throws Exception {
    CompletableFuture<T> result = future.toCompletionStage().toCompletableFuture();
    long work = 0;
    long stalledMs = 0;
    for (long polls = 1; ; polls++) {
      try {
        return result.get(pollMs, TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof Exception cause ? cause : e;
      } catch (TimeoutException e) {
        Activity now = activity.get();
        stalledMs = now.needsOtherNodes() || now.work() != work ? 0 : stalledMs + pollMs;
        work = now.work();
        if (stalledMs >= stallTimeoutMs) {
          throw stalled(now);
        }
        if (polls % POLLS_PER_LINE == 0) {
          LOG.info("still starting after {} s: {}", polls * pollMs / 1_000, now.what());
        }
      }
    }
  }

  private StreamException stalled(Activity activity) {
    return new StreamException(
        ErrorCode.REQUEST_TIMED_OUT,
        "the start made no progress for %d ms while %s; remove the cause, or raise %s"
            .formatted(stallTimeoutMs, activity.what(), ServerSettings.START_STALL_TIMEOUT_MS));
  }
}
