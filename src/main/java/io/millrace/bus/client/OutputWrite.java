package io.millrace.bus.client;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.Backoff;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.KeyHash;
import io.millrace.record.OutputChange;
import io.millrace.record.OutputRecord;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One change of an output. It decides by the key's latest record, and the leader appends only if
 * that still is the latest. So an attempt can be repeated after any failure, and needs neither a
 * producer id nor a message id. Permissions are not checked.
 *
 * <p>Threading: the event loop of its clients.
 */
public final class OutputWrite {
  /** A leader that has not answered by then may be gone. */
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Backoff BACKOFF = new Backoff(1, 100);

  private final NodeClients clients;
  private final TimeSource time;
  private final LongFunction<? extends Future<?>> later;
  private final Target target;
  private final OutputChange change;
  private final Promise<OutputRecord> done = Promise.promise();
  private Supplier<Future<?>> guard = Future::succeededFuture;
  private int failures;

  /**
   * An output, and the limits of a write to it.
   *
   * @param maxBatchBytes more records are appended in several batches
   */
  public record Target(TopicImage topic, ByteBuffer key, int maxBatchBytes, long deadlineNanos) {}

  /**
   * @param later completes after so many milliseconds
   */
  public OutputWrite(
      NodeClients clients,
      TimeSource time,
      LongFunction<? extends Future<?>> later,
      Target target,
      OutputChange change) {
    this.clients = clients;
    this.time = time;
    this.later = later;
    this.target = target;
    this.change = change;
  }

  /** The partition of an output. Such a topic never gets more. */
  public static PartitionId partitionOf(TopicImage topic, ByteBuffer key) {
    return topic.partitionId(KeyHash.partitionFor(key, topic.partitions().size()));
  }

  /** The latest committed record of an output; empty if the key is absent. */
  public static Future<Optional<OutputRecord>> latest(
      KeyClient keys, TopicImage topic, ByteBuffer key, long deadlineNanos) {
    OptionalInt partition = OptionalInt.of(partitionOf(topic, key).partition());
    return keys.latest(topic, partition, key, deadlineNanos)
        .map(
            latest ->
                latest instanceof LatestRecord.Found found
                    ? Optional.ofNullable(OutputRecord.firstOf(found.batch()))
                    : Optional.empty());
  }

  /** Adds a check that runs between each lookup and its append. */
  public OutputWrite guardedBy(Supplier<Future<?>> check) {
    guard = check;
    return this;
  }

  /**
   * Makes the change; completes with the output's latest record, which is committed.
   *
   * @param guess an open record that may be the latest, which saves the lookup; null if none is
   *     known
   */
  public Future<OutputRecord> run(@Nullable OutputRecord guess) {
    follow(guess == null ? lookUp() : Future.succeededFuture().compose(_ -> apply(guess)));
    return done.future();
  }

  private Future<OutputRecord> lookUp() {
    return latest(clients.keys(), target.topic(), target.key(), target.deadlineNanos())
        .compose(latest -> apply(latest.orElse(null)));
  }

  private void follow(Future<OutputRecord> attempt) {
    attempt.onComplete(
        done::complete,
        cause -> {
          ErrorCode code = StreamException.of(cause).code();
          long pauseMs = BACKOFF.delayMs(++failures);
          long leftNanos = target.deadlineNanos() - time.monotonicNanos();
          if (!isRetried(code)) {
            done.fail(cause);
          } else if (leftNanos <= TimeUnit.MILLISECONDS.toNanos(pauseMs)) {
            String text = "the write may or may not be stored; repeat it: " + cause.getMessage();
            done.fail(new StreamException(ErrorCode.UNKNOWN_OUTCOME, text, cause));
          } else if (code == ErrorCode.APPEND_CONDITION_FAILED) {
            follow(lookUp());
          } else {
            later.apply(pauseMs).onComplete(_ -> follow(lookUp()), done::fail);
          }
        });
  }

  private boolean isRetried(ErrorCode code) {
    return (code.retriable()
            || code == ErrorCode.UNKNOWN_OUTCOME
            || code == ErrorCode.APPEND_CONDITION_FAILED)
        && clients.image().topic(target.topic().id()).isPresent();
  }

  private Future<OutputRecord> apply(@Nullable OutputRecord latest) {
    List<OutputRecord> records = change.after(latest);
    return records.isEmpty()
        ? Future.succeededFuture(latest)
        : guard
            .get()
            .compose(_ -> append(latest == null ? KeyOffsets.ABSENT : latest.offset(), records));
  }

  private Future<OutputRecord> append(long latestOffset, List<OutputRecord> records) {
    ByteBuffer batch = batchOf(records);
    int count = BatchHeader.recordCount(batch, 0);
    // A writer that never pauses must not keep out its successor, or a cancellation.
    boolean isUrgent = !(change instanceof OutputChange.Write);
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            partitionOf(target.topic(), target.key()),
            new OwnedBuffer(Unpooled.wrappedBuffer(batch)),
            new ClientCondition.KeyOffset(latestOffset, isUrgent));
    long nowNanos = time.monotonicNanos();
    return clients
        .append(entry, nowNanos + Math.min(ATTEMPT_NANOS, target.deadlineNanos() - nowNanos))
        .compose(
            result -> {
              if (result.error() != ErrorCode.NONE) {
                throw new StreamException(result.error(), result.reason());
              }
              OutputRecord last = records.get(count - 1).writtenAt(result.baseOffset() + count - 1);
              return count == records.size()
                  ? Future.succeededFuture(last)
                  : append(last.offset(), records.subList(count, records.size()));
            });
  }

  /** A batch of as many of the records as fit, at least one. */
  private ByteBuffer batchOf(List<OutputRecord> records) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      for (OutputRecord record : records) {
        List<RecordHeader> headers = record.headers();
        if (batch.recordCount() > 0
            && batch.sizeWithBytes(target.key(), record.value(), headers)
                > target.maxBatchBytes()) {
          break;
        }
        batch.append(time.wallClockMs(), target.key(), record.value(), headers);
      }
      return batch.build();
    }
  }
}
