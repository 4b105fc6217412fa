package io.millrace.log.segment;

import io.millrace.log.LogTask;
import io.millrace.model.Removal.Cut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The truncation or reset of a log that is in progress, if there is one. Until its task completes,
 * the log accepts no appends, serves no reads, and answers with the values that it will have then.
 *
 * <p>Threading: the log's owner thread; the tasks change the log on a pool thread.
 */
final class PendingTruncation {
  /** The values of the log after a truncation; the size is that before it. */
  private record Result(long endOffset, int latestEpoch, long sizeBytes) {}

  /** A blocking change of the log. */
  private interface Change {
    void run() throws IOException;
  }

  private final LogState state;
  private volatile @Nullable Result result;

  PendingTruncation(LogState state) {
    this.state = state;
  }

  boolean isRunning() {
    return result != null;
  }

  long endOffset() {
    Result next = result;
    return next != null ? next.endOffset : state.endOffset();
  }

  int latestEpoch() {
    Result next = result;
    return next != null ? next.latestEpoch : state.epochs().latest();
  }

  long sizeBytes() {
    Result next = result;
    return next != null ? next.sizeBytes : state.segments().sizeBytes();
  }

  LogTask<?> truncateTo(long offset, Cut reason) {
    if (offset < state.startOffset()) {
      throw new IllegalArgumentException(
          "truncation to offset " + offset + ", the log starts at " + state.startOffset());
    }
    return offset >= state.endOffset()
        ? state::endOffset
        : begin(
            truncated(offset),
            () ->
                new Truncation(state, offset, reason)
                    .run()
                    .ifPresent(state.health()::reportUnrecovered));
  }

  private Result truncated(long offset) {
    return new Result(
        offset, state.epochs().truncatedTo(offset).latest(), state.segments().sizeBytes());
  }

  /** Removes whole segments, from the first damaged one on. */
  LogTask<?> cutDamage(long damagedFrom) {
    if (damagedFrom < state.segments().first().baseOffset()) {
      return reset(damagedFrom, ByteBuffer.allocate(0), Cut.DAMAGED, state.health()::onDamageCut);
    }
    long end = Math.min(damagedFrom, state.endOffset());
    state.setStartOffset(Math.min(state.startOffset(), end));
    return begin(
        truncated(end),
        () -> {
          Optional<LogDamage> earlier = new Truncation(state, end, Cut.DAMAGED).run();
          state.health().onDamageCut();
          earlier.ifPresent(state.health()::reportUnrecovered);
        });
  }

  LogTask<?> startOverAt(long offset, ByteBuffer producers, Cut reason) {
    if (offset <= state.endOffset()) {
      throw new IllegalArgumentException(
          "reset to offset " + offset + ", the log ends at " + state.endOffset());
    }
    return reset(offset, producers, reason, () -> {});
  }

  private LogTask<?> reset(long offset, ByteBuffer producers, Cut reason, Runnable whenDone) {
    state.setStartOffset(offset);
    return begin(
        new Result(offset, EpochTable.NO_EPOCH, 0),
        () -> {
          new LogReset(state, offset, producers).run(reason);
          whenDone.run();
        });
  }

  private LogTask<?> begin(Result next, Change change) {
    result = next;
    return () -> {
      synchronized (state.pending()) {
        try {
          state.pending().beforeTruncation();
          change.run();
        } catch (IOException e) {
          state.pending().truncationFailed();
          throw e;
        }
      }
      result = null;
      return state.endOffset();
    };
  }
}
