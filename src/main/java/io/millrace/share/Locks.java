package io.millrace.share;

import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.Worker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The locks on the given records of a partition. {@link LockPages} stores them. */
final class Locks {
  private final TreeMap<Long, Lock> byFirstOffset = new TreeMap<>();
  private final Consumer<Lock> whenChanged;

  /** No lock ends earlier; absent while none runs. */
  private OptionalLong firstDeadlineNanos = OptionalLong.empty();

  /**
   * A lock on a range of records.
   *
   * @param owner null if another leader gave them out, and did not store it
   * @param isSpared whether its records are delivered again if it ends unanswered, even at the
   *     limit
   * @param isRunning false until the records are sent, which is when it begins
   * @param durationMs as its worker was told, who renews it by that
   * @param isInherited whether its deadline is from an earlier leader, and so includes the grace
   */
  record Lock(
      long firstOffset,
      long lastOffset,
      int deliveryCount,
      boolean isSpared,
      @Nullable Worker owner,
      boolean isRunning,
      int durationMs,
      long deadlineNanos,
      boolean isInherited) {
    Lock of(long first, long last) {
      return new Lock(
          first,
          last,
          deliveryCount,
          isSpared,
          owner,
          isRunning,
          durationMs,
          deadlineNanos,
          isInherited);
    }

    Lock until(long nanos, int toldMs) {
      return new Lock(
          firstOffset, lastOffset, deliveryCount, isSpared, owner, true, toldMs, nanos, false);
    }

    Lock inherited(@Nullable Worker storedOwner, long nanos) {
      return new Lock(
          firstOffset,
          lastOffset,
          deliveryCount,
          isSpared,
          storedOwner,
          true,
          durationMs,
          nanos,
          true);
    }

    /** Whether it was taken on this connection of the worker. */
    boolean isOfConnection(Worker worker) {
      return worker.connectionId() == 0 ? isOf(worker) : worker.equals(owner);
    }

    long length() {
      return lastOffset - firstOffset + 1;
    }

    boolean isOf(Worker worker) {
      return owner != null && owner.memberId().equals(worker.memberId());
    }
  }

  /**
   * @param whenChanged is told of each lock that is added or removed
   */
  Locks(Consumer<Lock> whenChanged) {
    this.whenChanged = whenChanged;
  }

  Collection<Lock> all() {
    return byFirstOffset.values();
  }

  /** Adds a lock, or replaces the one on exactly its records. */
  void put(Lock lock) {
    byFirstOffset.put(lock.firstOffset(), lock);
    noteDeadline(lock);
    whenChanged.accept(lock);
  }

  private void noteDeadline(Lock lock) {
    if (lock.isRunning()
        && (firstDeadlineNanos.isEmpty()
            || lock.deadlineNanos() - firstDeadlineNanos.getAsLong() < 0)) {
      firstDeadlineNanos = OptionalLong.of(lock.deadlineNanos());
    }
  }

  /** The locks among these offsets in order, cut to them. */
  List<Lock> find(long first, long last) {
    Long before = byFirstOffset.floorKey(first);
    List<Lock> found = new ArrayList<>(2);
    for (Lock lock :
        byFirstOffset.subMap(before == null ? first : before, true, last, true).values()) {
      if (lock.lastOffset() >= first) {
        found.add(lock.of(Math.max(first, lock.firstOffset()), Math.min(last, lock.lastOffset())));
      }
    }
    return found;
  }

  /**
   * The locks that an acknowledgement is about; its other parts are added to the refused. The
   * records below the start are done already, so only their renewal is refused.
   */
  List<Lock> held(Worker worker, Acknowledgement of, long start, List<Acknowledgement> refused) {
    boolean isByOwner = of.deliveryCount() == Acknowledgement.BY_OWNER;
    List<Lock> held = find(of.firstOffset(), of.lastOffset());
    held.removeIf(
        lock ->
            !lock.isRunning()
                || (of.type() == AcknowledgeType.UNSENT && lock.owner() != null)
                || !(isByOwner ? lock.isOf(worker) : lock.deliveryCount() == of.deliveryCount()));
    long next =
        of.type() == AcknowledgeType.RENEW ? of.firstOffset() : Math.max(start, of.firstOffset());
    for (Lock lock : held) {
      if (next < lock.firstOffset()) {
        refused.add(of.of(next, lock.firstOffset() - 1));
      }
      next = lock.lastOffset() + 1;
    }
    if (next <= of.lastOffset()) {
      refused.add(of.of(next, of.lastOffset()));
    }
    return held;
  }

  /** The running locks that pass a test. */
  List<Lock> running(Predicate<Lock> test) {
    return byFirstOffset.values().stream().filter(Lock::isRunning).filter(test).toList();
  }

  /** Removes a lock, or a part of one. */
  void remove(Lock part) {
    Lock whole = Objects.requireNonNull(byFirstOffset.floorEntry(part.firstOffset())).getValue();
    if (whole.firstOffset() < part.firstOffset()) {
      put(whole.of(whole.firstOffset(), part.firstOffset() - 1));
    } else {
      byFirstOffset.remove(whole.firstOffset());
      whenChanged.accept(whole);
    }
    if (whole.lastOffset() > part.lastOffset()) {
      put(whole.of(part.lastOffset() + 1, whole.lastOffset()));
    }
  }

  /** Removes the locks that have ended, and returns them. */
  List<Lock> expire(long nowNanos) {
    if (firstDeadlineNanos.isEmpty() || firstDeadlineNanos.getAsLong() - nowNanos > 0) {
      return List.of();
    }
    List<Lock> ended = running(lock -> lock.deadlineNanos() - nowNanos <= 0);
    ended.forEach(this::remove);
    firstDeadlineNanos = OptionalLong.empty();
    byFirstOffset.values().forEach(this::noteDeadline);
    return ended;
  }

  /** The number of ranges. */
  int size() {
    return byFirstOffset.size();
  }
}
