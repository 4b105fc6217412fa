package io.millrace.cli.records;

import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.QueueRecord;
import io.millrace.client.QueueWorker;
import io.millrace.client.QueueWorkerSettings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The work of {@code consume --queue}: it accepts a record only after it is written out. */
final class QueueCopy {
  /** Few enough for a slow reader of the output to take them within their lock. */
  static final String LOCKED_RECORDS = "100";

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

  private final Output output;
  private final Consumer<String> notes;
  private final BooleanSupplier isStopped;
  private volatile boolean isCaughtUp;

  /** The destination of the records. */
  interface Output {
    /** Writes and flushes them; returns false if nobody reads any more. */
    boolean write(List<ConsumerRecord> records) throws InterruptedException;
  }

  QueueCopy(Output output, Consumer<String> notes, BooleanSupplier isStopped) {
    this.isStopped = isStopped;
    this.output = output;
    this.notes = notes;
  }

  /**
   * Copies records until there are none, unless it follows. It locks no more than it is to write,
   * since each delivery uses up an attempt.
   */
  void run(Vertx vertx, Map<String, String> settings, List<String> topics, long max, boolean follow)
      throws InterruptedException {
    int most = QueueWorkerSettings.of(settings).get(QueueWorkerSettings.MAX_LOCKED_RECORDS);
    QueueWorker reactive =
        QueueWorker.create(vertx, settings)
            .caughtUpHandler(nothing -> isCaughtUp = true)
            .exceptionHandler(failure -> notes.accept(String.valueOf(failure.getMessage())));
    try (BlockingQueueWorker worker = BlockingQueueWorker.of(reactive)) {
      long left = Math.max(0, max);
      worker.limit((int) Math.min(most, left));
      worker.subscribe(topics);
      while (left > 0 && !isStopped.getAsBoolean()) {
        boolean isLast = isCaughtUp && !follow;
        List<QueueRecord> polled = worker.poll(isLast ? Duration.ZERO : POLL_TIMEOUT);
        List<QueueRecord> records = polled.subList(0, (int) Math.min(left, polled.size()));
        if (records.isEmpty()) {
          if (isLast) {
            return;
          }
        } else if (output.write(records.stream().map(QueueRecord::record).toList())) {
          left -= records.size();
          worker.limit((int) Math.min(most, left));
          accept(worker, records);
        } else {
          return;
        }
      }
    }
  }

  private void accept(BlockingQueueWorker worker, List<QueueRecord> records)
      throws InterruptedException {
    records.forEach(QueueRecord::accept);
    try {
      worker.flush();
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_RECORD_STATE && e.code() != ErrorCode.UNKNOWN_OUTCOME) {
        throw e;
      }
      notes.accept("records that were written may be delivered again; " + e.getMessage());
    }
  }
}
