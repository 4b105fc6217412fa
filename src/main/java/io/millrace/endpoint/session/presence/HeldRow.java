package io.millrace.endpoint.session.presence;

import io.millrace.bus.client.Retry;
import io.millrace.bus.presence.RowOwner;
import io.millrace.bus.presence.RowWrites;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordHeader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A row that this node has to delete. Its value is not kept, since the client can send it again.
 *
 * <p>Each write names the record that it replaces. So one that is delayed cannot replace the write
 * of the client's next connection. After a conflict, the client has to repeat its update, which
 * proves that it still uses this connection.
 */
final class HeldRow {
  private static final int OVERHEAD_BYTES = 512;

  /** The time in which no client gives a new connection up for another. */
  private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The errors of a leader that cannot check a condition for the moment. */
  private static final Set<ErrorCode> NOT_CHECKED =
      Set.of(ErrorCode.KEY_INDEX_BEHIND, ErrorCode.NOT_LEADER_OR_FOLLOWER);

  final RowName name;
  final TopicImage topic;
  final PartitionId partition;
  final RowOwner owner;

  /** The person in whose share the row counts; empty for an anonymous client. */
  final String person;

  /** The last change, with its offset. Each change waits for the one before it. */
  private Future<Long> last = Future.succeededFuture(-1L);

  private boolean isInDoubt;
  private boolean isNew = true;
  private long expectedOffset = KeyOffsets.ABSENT;

  HeldRow(RowName name, TopicImage topic, RowOwner owner, boolean isAnonymous) {
    this.person = isAnonymous ? "" : name.person();
    this.name = name;
    this.topic = topic;
    this.partition = name.partitionIn(topic);
    this.owner = owner;
  }

  long sizeBytes() {
    return OVERHEAD_BYTES + name.topic().length() + 2L * name.key().remaining();
  }

  /** Writes a value, or a tombstone for null. */
  Future<Long> write(
      RowWrites writes, Retry retry, @Nullable ByteBuffer value, BooleanSupplier isConnected) {
    boolean isFirst = isNew;
    isNew = false;
    long beganNanos = writes.time().monotonicNanos();
    BooleanSupplier isFresh =
        () -> isFirst && writes.time().monotonicNanos() - beganNanos < TAKEOVER_NANOS;
    List<RecordHeader> headers = value == null ? List.of() : name.headers(owner);
    LongFunction<Future<BatchResult>> put =
        offset ->
            retry.until(
                writes.deadlineNanos(),
                error -> NOT_CHECKED.contains(error) && isConnected.getAsBoolean(),
                () -> writes.putAt(partition, name.key(), value, headers, offset));
    last =
        last.transform(before -> put.apply(expectedOffset))
            .compose(
                result ->
                    mayTakeOver(result, isFresh.getAsBoolean()) && isConnected.getAsBoolean()
                        ? put.apply(result.actualOffset())
                        : Future.succeededFuture(result))
            .map(result -> onResult(result, value == null))
            .recover(
                cause ->
                    lacksIndex(cause)
                        ? writes.put(partition, name.key(), value, headers)
                        : Future.failedFuture(cause))
            .andThen(done -> isInDoubt |= done.failed());
    return last;
  }

  /** A new connection replaces the row of the last one, and any connection a missing row. */
  private static boolean mayTakeOver(BatchResult result, boolean isFresh) {
    return result.error() != ErrorCode.NONE && (isFresh || result.actualOffset() < 0);
  }

  private long onResult(BatchResult result, boolean isTombstone) {
    if (result.error() != ErrorCode.NONE) {
      expectedOffset = result.actualOffset();
      throw new StreamException(
          ErrorCode.THROTTLED, "another write has changed the presence row; send it again");
    }
    expectedOffset = isTombstone ? KeyOffsets.ABSENT : result.baseOffset();
    return result.baseOffset();
  }

  /** Whether the leader cannot check a condition, which must not end the row. */
  private static boolean lacksIndex(Throwable cause) {
    ErrorCode code = StreamException.of(cause).code();
    return code == ErrorCode.KEY_INDEX_FULL || code == ErrorCode.KEY_INDEX_INCOMPLETE;
  }

  Future<Long> lastChange() {
    return last;
  }

  /** Whether a write has failed, so that the log may have it, or may still get it. */
  boolean isInDoubt() {
    return isInDoubt;
  }

  /** Deletes the row unless another connection has rewritten it. */
  Future<Boolean> delete(RowWrites writes) {
    return last.transform(
        written ->
            isInDoubt
                ? writes.deleteOwn(topic, partition, name.key(), owner)
                : writes.deleteAt(partition, name.key(), written.result()));
  }
}
