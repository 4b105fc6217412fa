package io.millrace.log.scrub;

import io.millrace.model.PartitionId;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the scrubbers of a node read: one log at a time, at the node's whole rate, by
 * partition id. That order is the same after a restart, and with any number of shards, so one
 * position says what is left of the cycle. A cycle begins at most once a day.
 *
 * <p>Threading: thread-safe.
 */
public final class ScrubCycle {
  /** The position is saved after so many bytes, which is about what a restart repeats. */
  static final int SAVE_BYTES = 16 << 20;

  /** The least time between the starts of two cycles that read something. */
  static final long PERIOD_NANOS = TimeUnit.DAYS.toNanos(1);

  /** The pause after a cycle in which all records were hot. */
  private static final long IDLE_NANOS = 10_000_000_000L;

  private static final Comparator<PartitionId> ORDER =
      Comparator.<PartitionId>comparingLong(id -> id.topicId().mostSignificantBits())
          .thenComparingLong(id -> id.topicId().leastSignificantBits())
          .thenComparingInt(PartitionId::partition);

  private final NavigableSet<PartitionId> logs = new TreeSet<>(ORDER);
  private @Nullable ScrubPosition position;

  /** The receiver of positions to save; null unless the cycle is running. */
  private @Nullable Consumer<ScrubProgress> saver;

  private long notBeforeNanos;
  private long unsavedBytes;
  private long cycleStartNanos;
  private boolean hasRead;

  /** The monotonic start of the next cycle; empty during a cycle. */
  private OptionalLong nextCycleNanos = OptionalLong.empty();

  /**
   * Starts the cycle. Call it once the node's logs are open, since it passes those that are not.
   *
   * @param newSaver runs on the read pool and in {@link #stop}, and may block
   * @param nowNanos monotonic
   */
  public synchronized void start(
      Optional<ScrubProgress> saved, Consumer<ScrubProgress> newSaver, long nowNanos) {
    position = saved.map(ScrubProgress::position).orElse(null);
    cycleStartNanos = saved.map(ScrubProgress::cycleStartNanos).orElse(nowNanos);
    hasRead = saved.isPresent();
    nextCycleNanos = hasRead ? OptionalLong.empty() : OptionalLong.of(nowNanos);
    saver = newSaver;
    notBeforeNanos = nowNanos;
  }

  /**
   * Stops the cycle and saves its progress, which blocks. Call it before the node closes its logs,
   * or they would lose their turn.
   */
  public void stop() {
    Runnable save;
    synchronized (this) {
      save = position != null && unsavedBytes > 0 && hasRead ? saveTask(position) : () -> {};
      saver = null;
    }
    save.run();
  }

  synchronized void add(PartitionId partition) {
    logs.add(partition);
  }

  synchronized void remove(PartitionId partition) {
    logs.remove(partition);
  }

  /** The position that the owner of its log may read now. */
  synchronized Optional<ScrubPosition> due(long nowNanos) {
    if (saver == null || logs.isEmpty() || nowNanos - notBeforeNanos < 0) {
      return Optional.empty();
    }
    if (nextCycleNanos.isEmpty() && position != null && !logs.contains(position.partition())) {
      pass(position.partition(), nowNanos);
    }
    if (nextCycleNanos.isPresent()) {
      if (nowNanos - nextCycleNanos.getAsLong() < 0) {
        return Optional.empty();
      }
      nextCycleNanos = OptionalLong.empty();
      cycleStartNanos = nowNanos;
      hasRead = false;
      position = ScrubPosition.startOf(logs.first());
    }
    return Optional.ofNullable(position);
  }

  /** Ends the turn of a log, if it still has it. The turn of the last log ends the cycle. */
  synchronized void pass(PartitionId partition, long nowNanos) {
    if (!hasTurn(partition)) {
      return;
    }
    PartitionId next = logs.higher(partition);
    if (next != null) {
      position = ScrubPosition.startOf(next);
    } else {
      position = ScrubPosition.endOf(partition);
      nextCycleNanos =
          OptionalLong.of(hasRead ? cycleStartNanos + PERIOD_NANOS : nowNanos + IDLE_NANOS);
    }
  }

  /** Moves past a piece that was verified, if its log still has the turn. */
  synchronized void advance(ScrubPosition next, int pieceBytes) {
    unsavedBytes += pieceBytes;
    hasRead = true;
    if (hasTurn(next.partition())) {
      position = next;
    }
  }

  /**
   * The blocking task that saves this position. It does so at the start of a cycle, and then
   * whenever enough was read.
   */
  synchronized Runnable saving(ScrubPosition reached) {
    return hasRead && unsavedBytes < SAVE_BYTES ? () -> {} : saveTask(reached);
  }

  private Runnable saveTask(ScrubPosition reached) {
    Consumer<ScrubProgress> target = saver;
    if (target == null) {
      return () -> {};
    }
    unsavedBytes = 0;
    ScrubProgress progress = new ScrubProgress(reached, cycleStartNanos);
    return () -> target.accept(progress);
  }

  /** Sets the monotonic time of the node's next read. */
  synchronized void pauseUntil(long nanos) {
    notBeforeNanos = nanos;
  }

  private boolean hasTurn(PartitionId partition) {
    return nextCycleNanos.isEmpty() && position != null && position.partition().equals(partition);
  }
}
