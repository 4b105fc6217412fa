package io.millrace.log.scrub;

import io.millrace.model.PartitionId;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the scrubbers of a node read: one log at a time, at the node's whole rate, by
 * partition id. That order is the same after a restart, and with any number of shards, so one
 * position says what is left of the cycle.
 *
 * <p>Threading: thread-safe.
 */
public final class ScrubCycle {
  /** The position is saved after so many bytes, which is about what a restart repeats. */
  static final int SAVE_BYTES = 16 << 20;

  /** The pause after a cycle in which all records were hot. */
  private static final long IDLE_NANOS = 10_000_000_000L;

  private static final Comparator<PartitionId> ORDER =
      Comparator.<PartitionId>comparingLong(id -> id.topicId().mostSignificantBits())
          .thenComparingLong(id -> id.topicId().leastSignificantBits())
          .thenComparingInt(PartitionId::partition);

  private final NavigableSet<PartitionId> logs = new TreeSet<>(ORDER);
  private @Nullable ScrubPosition position;

  /** The receiver of positions to save; null unless the cycle is running. */
  private @Nullable Consumer<ScrubPosition> saver;

  private long notBeforeNanos;
  private long unsavedBytes;
  private int logsSinceRead;

  /**
   * Starts the cycle. Call it once the node's logs are open, since it passes those that are not.
   *
   * @param newSaver runs on the read pool, and may block
   * @param nowNanos monotonic
   */
  public synchronized void start(
      Optional<ScrubPosition> saved, Consumer<ScrubPosition> newSaver, long nowNanos) {
    position = saved.orElse(null);
    saver = newSaver;
    notBeforeNanos = nowNanos;
  }

  /** Stops the cycle. Call it before the node closes its logs, or they would lose their turn. */
  public synchronized void stop() {
    saver = null;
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
    if (position == null) {
      position = ScrubPosition.startOf(logs.first());
    } else if (!logs.contains(position.partition())) {
      position = after(position.partition());
    }
    return Optional.ofNullable(position);
  }

  /** Ends the turn of a log, if it still has it. */
  synchronized void pass(PartitionId partition, long nowNanos) {
    if (!hasTurn(partition)) {
      return;
    }
    position = after(partition);
    // One more than there are logs: the first one may have reached its end, and begins again.
    if (++logsSinceRead > logs.size()) {
      logsSinceRead = 0;
      notBeforeNanos = nowNanos + IDLE_NANOS;
    }
  }

  /** Moves past a piece that was verified, if its log still has the turn. */
  synchronized void advance(ScrubPosition next, int pieceBytes) {
    unsavedBytes += pieceBytes;
    logsSinceRead = 0;
    if (hasTurn(next.partition())) {
      position = next;
    }
  }

  /** The blocking task that saves this position; it does nothing until enough was read. */
  synchronized Runnable saving(ScrubPosition reached) {
    Consumer<ScrubPosition> target = saver;
    if (target == null || unsavedBytes < SAVE_BYTES) {
      return () -> {};
    }
    unsavedBytes = 0;
    return () -> target.accept(reached);
  }

  /** Sets the monotonic time of the node's next read. */
  synchronized void pauseUntil(long nanos) {
    notBeforeNanos = nanos;
  }

  private boolean hasTurn(PartitionId partition) {
    return position != null && position.partition().equals(partition);
  }

  private @Nullable ScrubPosition after(PartitionId partition) {
    if (logs.isEmpty()) {
      return null;
    }
    PartitionId next = logs.higher(partition);
    return ScrubPosition.startOf(next == null ? logs.first() : next);
  }
}
