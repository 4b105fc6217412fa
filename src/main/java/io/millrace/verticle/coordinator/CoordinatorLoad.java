package io.millrace.verticle.coordinator;

import io.millrace.coordinator.Coordinator;
import io.millrace.model.limit.Permits;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * One load of a coordinator's state from its log, from the start to the high watermark, including
 * its wait for a slot. Records are replayed in small portions, so that requests to other
 * coordinators are handled in between.
 *
 * <p>Threading: its coordinator's thread.
 */
final class CoordinatorLoad<C extends Coordinator<R, ?>, R> {
  private static final int PIECE_RECORDS = 1_000;

  private final CoordinatorLog<R> log;
  private final int leaderEpoch;
  private final Supplier<C> factory;
  private final Permits slots;
  private final Executor nextPass;
  private final Listener<C, R> listener;
  private C coordinator;
  private long startOffset;
  private long recordCount;
  private long unknownCount;
  private boolean holdsSlot;
  private boolean cancelled;

  /**
   * Creates a load; {@link #start} runs it.
   *
   * @param factory creates an empty coordinator
   * @param nextPass runs a task on the same thread after other waiting events
   */
  CoordinatorLoad(
      CoordinatorLog<R> log,
      int leaderEpoch,
      Supplier<C> factory,
      Permits slots,
      Executor nextPass,
      Listener<C, R> listener) {
    this.log = log;
    this.leaderEpoch = leaderEpoch;
    this.factory = factory;
    this.slots = slots;
    this.nextPass = nextPass;
    this.listener = listener;
    this.coordinator = factory.get();
  }

  /** The receiver of the outcome, called once unless the load was cancelled. */
  interface Listener<C, R> {
    void onLoaded(Loaded<C, R> loaded);

    void onFailed(String reason);
  }

  /**
   * A coordinator with the complete state of its log.
   *
   * @param startOffset where the log begins; above 0 if records were deleted, not just compacted
   * @param recordCount the number of records in the log
   * @param unknownCount the number of records that were skipped because a newer release wrote them
   */
  record Loaded<C, R>(
      C coordinator,
      CoordinatorLog.End<R> end,
      long startOffset,
      long recordCount,
      long unknownCount) {}

  void start() {
    slots.acquire(
        () -> {
          holdsSlot = true;
          if (cancelled) {
            releaseSlot();
          } else {
            readFrom(0);
          }
        });
  }

  /** Cancels the load; the listener is not called any more. */
  void cancel() {
    cancelled = true;
    coordinator.close();
    releaseSlot();
  }

  private void releaseSlot() {
    if (holdsSlot) {
      holdsSlot = false;
      slots.release();
    }
  }

  private void fail(String reason) {
    coordinator.close();
    releaseSlot();
    listener.onFailed(reason);
  }

  private void readFrom(long offset) {
    log.read(offset, leaderEpoch, this::onChunk);
  }

  private void onChunk(CoordinatorLog.Chunk<R> chunk) {
    if (cancelled) {
      return;
    }
    switch (chunk) {
      case CoordinatorLog.Records<R> records -> {
        recordCount += records.recordCount();
        unknownCount += records.unknownCount();
        replay(records, 0);
      }
      case CoordinatorLog.End<R> end -> {
        releaseSlot();
        listener.onLoaded(new Loaded<>(coordinator, end, startOffset, recordCount, unknownCount));
      }
      case CoordinatorLog.Gone<R> gone -> {
        // The log start has moved past the read position: start again with an empty coordinator.
        coordinator.close();
        coordinator = factory.get();
        recordCount = 0;
        unknownCount = 0;
        startOffset = gone.logStartOffset();
        readFrom(startOffset);
      }
      case CoordinatorLog.Unreadable<R> unreadable -> fail(unreadable.reason());
    }
  }

  private void replay(CoordinatorLog.Records<R> chunk, int from) {
    if (cancelled) {
      return;
    }
    List<R> records = chunk.records();
    int to = Math.min(records.size(), from + PIECE_RECORDS);
    try {
      if (from == 0) {
        chunk.ended().forEach(coordinator::replayTransaction);
      }
      records.subList(from, to).forEach(coordinator::replay);
      if (to == records.size()) {
        chunk.pending().forEach(coordinator::replayTransaction);
      }
      coordinator.countMemory();
    } catch (RuntimeException e) {
      fail("its records are inconsistent: " + e);
      return;
    }
    if (to < records.size()) {
      nextPass.execute(() -> replay(chunk, to));
    } else {
      readFrom(chunk.nextOffset());
    }
  }
}
