package io.millrace.verticle.restore;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.TimeSource;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.partition.storage.TrashCopies;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of a node on one {@link CopyOrder}: it copies, waits until all other nodes have copied
 * too, and places the logs. It gives up when nobody asks for it any more, and then leaves no files.
 *
 * <p>Threading: runs once on a thread that it may block; the other methods are for any thread.
 */
final class CopyJob implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyJob.class);

  /** Longer than the restore waits for another node between two questions. */
  private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final CopyOrder order;
  private final TrashCopies copies;
  private final TimeSource time;
  private final CountDownLatch decided;
  private volatile long askedNanos;
  private volatile boolean isCancelled;
  private volatile boolean isPlaced;
  private volatile @Nullable List<CopiedLog> copied;
  private volatile @Nullable String failure;

  CopyJob(CopyOrder order, TrashCopies copies, TimeSource time, CountDownLatch decided) {
    this.decided = decided;
    this.order = order;
    this.copies = copies;
    this.time = time;
    this.askedNanos = time.monotonicNanos();
  }

  CopyOrder order() {
    return order;
  }

  @Override
  public void run() {
    try (TrashCopies.Copying copying = copies.begin(order)) {
      copied = copying.copy(this::isGivenUp);
      boolean isDecided = false;
      while (!isDecided && !isGivenUp()) {
        isDecided = decided.await(1, TimeUnit.SECONDS);
      }
      if (isDecided && !isCancelled) {
        copying.place();
        isPlaced = true;
      } else {
        failure = "the copy was given up; repeat the restore";
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "cannot copy the records for topic {}: {}",
          order.name(),
          e.getMessage(),
          e instanceof IOException ? null : e);
      failure = "cannot copy the records: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = "it is stopping; repeat the restore";
    }
  }

  private boolean isGivenUp() {
    return isCancelled || time.monotonicNanos() - askedNanos > ABANDONED_NANOS;
  }

  boolean isActive() {
    return !isPlaced && failure == null && !isGivenUp();
  }

  void cancel() {
    isCancelled = true;
    decided.countDown();
  }

  /** The reply to {@link RestoreSteps#STATUS}. */
  JsonObject status() {
    List<CopiedLog> logs = copied;
    return reply(logs == null ? null : RestoreSteps.ofCopies(logs));
  }

  /** The reply to {@link RestoreSteps#PLACE}. */
  JsonObject place() {
    decided.countDown();
    return reply(isPlaced ? new JsonObject() : null);
  }

  private JsonObject reply(@Nullable JsonObject result) {
    askedNanos = time.monotonicNanos();
    if (failure != null) {
      return JsonObject.of(RestoreSteps.ERROR, failure);
    }
    return result == null ? JsonObject.of(RestoreSteps.PENDING, "it is copying") : result;
  }
}
