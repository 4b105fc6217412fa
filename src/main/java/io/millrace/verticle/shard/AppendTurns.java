package io.millrace.verticle.shard;

import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The order in which a shard appends batches. Within a partition it is the order of arrival. Most
 * batches are appended at once, but four kinds let the shard's other events pass:
 *
 * <ul>
 *   <li>A batch whose records take long to validate or compress goes to a worker first. A partition
 *       has one task at a time, so partitions take turns in the pool. So does a batch whose
 *       condition needs a key from disk.
 *   <li>Large requests get {@link #TURN_BYTES} at a time. Then the events that have arrived
 *       meanwhile run, and the next partition continues.
 *   <li>A batch that postpones its append stays first in its partition until {@link #resume}.
 *   <li>So does a batch whose partition is held, since its leader is handing over.
 * </ul>
 *
 * <p>Waiting batches keep their admission, which limits their number and size.
 *
 * <p>Threading: the shard's thread.
 */
final class AppendTurns {
  static final int TURN_BYTES = 512 * 1024;

  /** Work up to this costs about as much as the way to a worker and back. */
  static final long CHEAP_NANOS = 250_000;

  /** Cheap work adds up too, so it gets a quarter of each such period. */
  private static final long PERIOD_NANOS = 4_000_000;

  /** A task takes further batches of its partition up to these limits. */
  private static final long TASK_NANOS = 2_000_000;

  private static final int TASK_BATCHES = 32;

  private final Tasks tasks;
  private final Consumer<Runnable> later;
  private final TimeSource time;
  private final Map<PartitionId, Line> lines = new HashMap<>();
  private final ArrayDeque<Line> awaitingTurn = new ArrayDeque<>();
  private final ArrayDeque<Line> postponed = new ArrayDeque<>();
  private final ArrayDeque<Line> held = new ArrayDeque<>();
  private Predicate<PartitionId> isHeld = partition -> false;
  private long turnBytes;
  private long periodStartNanos;
  private long spentNanos;
  private @Nullable Runnable whenIdle;

  /** One batch. Exactly one of {@link #append} and {@link #fail} is called; neither throws. */
  interface Write {
    /** The batch's size if it belongs to a large request; otherwise 0. */
    int bulkBytes();

    /**
     * Makes the batch ready for the calls below; returns the estimated time of {@link #prepare} in
     * nanoseconds.
     */
    long begin();

    /** Whether {@link #prepare} has to be called, and waits for the disk. */
    default boolean readsDisk() {
      return false;
    }

    /** Does the work on the records, on a worker. Without this call, {@link #append} does it. */
    void prepare();

    /**
     * Whether the append has to wait. If so, this batch and those behind it start again with {@link
     * #begin}.
     */
    default boolean postpones() {
      return false;
    }

    /** Whether a postponed batch can start again. */
    default boolean canResume() {
      return true;
    }

    void append();

    void fail(Exception cause);
  }

  /** The waiting batches of a partition, which has a task, awaits its turn or is postponed. */
  private record Line(PartitionId partition, ArrayDeque<Write> writes) {}

  /**
   * @param later runs a task on the shard's thread, after the events that wait for it
   */
  AppendTurns(Tasks tasks, Consumer<Runnable> later, TimeSource time) {
    this.tasks = tasks;
    this.later = later;
    this.time = time;
    this.periodStartNanos = time.monotonicNanos();
  }

  /** Sets the partitions whose batches wait; {@link #resume} must follow the end of a hold. */
  void holdWhile(Predicate<PartitionId> holds) {
    isHeld = holds;
  }

  void add(PartitionId partition, Write write) {
    Line line = lines.isEmpty() ? null : lines.get(partition);
    if (line != null) {
      line.writes().add(write);
    } else if (isHeld.test(partition)) {
      line = open(partition);
      line.writes().add(write);
      held.add(line);
    } else if (!hasTurn(write)) {
      line = open(partition);
      line.writes().add(write);
      awaitingTurn.add(line);
    } else {
      long costNanos = write.begin();
      if (write.readsDisk() || !trySpend(costNanos)) {
        prepare(open(partition), write, costNanos);
      } else if (write.postpones()) {
        postpone(open(partition), List.of(write));
      } else {
        append(write);
      }
    }
  }

  /**
   * Continues the partitions that are not held any more, or whose postponed batch can start again.
   */
  void resume() {
    for (int left = held.size(); left > 0; left--) {
      advance(held.remove());
    }
    for (int left = postponed.size(); left > 0; left--) {
      Line line = postponed.remove();
      if (line.writes().element().canResume()) {
        advance(line);
      } else {
        postponed.add(line);
      }
    }
  }

  private void postpone(Line line, List<Write> begun) {
    for (int i = begun.size() - 1; i >= 0; i--) {
      line.writes().addFirst(begun.get(i));
    }
    postponed.add(line);
  }

  /** Runs the action as soon as no batch waits. */
  void whenIdle(Runnable action) {
    whenIdle = lines.isEmpty() ? null : action;
    if (lines.isEmpty()) {
      action.run();
    }
  }

  private Line open(PartitionId partition) {
    Line line = new Line(partition, new ArrayDeque<>(2));
    lines.put(partition, line);
    return line;
  }

  private boolean hasTurn(Write write) {
    return write.bulkBytes() == 0 || turnBytes < TURN_BYTES;
  }

  private boolean trySpend(long costNanos) {
    if (costNanos == 0) {
      return true;
    }
    long nowNanos = time.monotonicNanos();
    if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      spentNanos = 0;
    }
    if (costNanos > CHEAP_NANOS || spentNanos >= PERIOD_NANOS / 4) {
      return false;
    }
    spentNanos += costNanos;
    return true;
  }

  private void append(Write write) {
    boolean wasOver = turnBytes >= TURN_BYTES;
    turnBytes += write.bulkBytes();
    write.append();
    if (!wasOver && turnBytes >= TURN_BYTES) {
      later.accept(this::nextTurn);
    }
  }

  private void nextTurn() {
    turnBytes = 0;
    while (turnBytes < TURN_BYTES && !awaitingTurn.isEmpty()) {
      advance(awaitingTurn.remove());
    }
  }

  private void advance(Line line) {
    while (!line.writes().isEmpty()) {
      if (isHeld.test(line.partition())) {
        held.add(line);
        return;
      } else if (!hasTurn(line.writes().element())) {
        awaitingTurn.add(line);
        return;
      }
      Write write = line.writes().remove();
      long costNanos = write.begin();
      if (write.readsDisk() || !trySpend(costNanos)) {
        prepare(line, write, costNanos);
        return;
      } else if (write.postpones()) {
        postpone(line, List.of(write));
        return;
      }
      append(write);
    }
    lines.remove(line.partition());
    if (whenIdle != null) {
      whenIdle(whenIdle);
    }
  }

  private void prepare(Line line, Write first, long firstNanos) {
    List<Write> writes = new ArrayList<>(List.of(first));
    long costNanos = firstNanos;
    while (costNanos < TASK_NANOS && writes.size() < TASK_BATCHES && !line.writes().isEmpty()) {
      Write next = line.writes().remove();
      // Their appends follow in one event, at about a nanosecond for each byte.
      costNanos += next.begin() + next.bulkBytes();
      writes.add(next);
    }
    tasks.run(
        writes.stream().anyMatch(Write::readsDisk) ? Tasks.Pool.READ : Tasks.Pool.PREPARE,
        () -> {
          writes.forEach(Write::prepare);
          return true;
        },
        done -> {
          if (isHeld.test(line.partition())) {
            writes.reversed().forEach(line.writes()::addFirst);
            held.add(line);
            return;
          }
          for (int i = 0; i < writes.size(); i++) {
            if (writes.get(i).postpones()) {
              postpone(line, writes.subList(i, writes.size()));
              return;
            }
            append(writes.get(i));
          }
          advance(line);
        },
        failure -> {
          writes.forEach(write -> write.fail(failure));
          advance(line);
        });
  }
}
