package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.Worker;
import io.millrace.share.Locks.Lock;
import io.millrace.share.ShareMeters.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A queue in one partition (KIP-932): the rules by which its records are locked, acknowledged,
 * retried and given up. It changes its state at once; {@link StateWriter} stores the changes, and
 * nobody outside learns of one before that.
 *
 * <p>Invariants: a record is GIVEN exactly while it has a lock; its delivery count never goes back.
 */
final class SharePartition {
  private static final Set<RecordState> ONLY_GIVEN = Set.of(RecordState.GIVEN);

  /**
   * A purge leaves the records that a worker has, and those that are on their way to the
   * dead-letter topic.
   */
  static final Set<RecordState> IN_HAND = Set.of(RecordState.GIVEN, RecordState.MOVING);

  /** The number of records that may be skipped to purge one that was not looked at. */
  private static final long MAX_SKIPPED = 1 << 20;

  private static final int LOCK_BYTES = 150;

  private final Backlog backlog;
  private final Locks locks = new Locks();
  private final TimeSource time;
  private final ShareMeters meters;
  private final Obstacles obstacles;
  private ShareConfig config;
  private ShareProgress stored;
  private int longestLockMs;
  private long deadLetters;

  /** Whether the stored state has an end, but no epoch by which to check it. */
  private boolean lacksLogEpoch;

  /** The highest offset of the last round of {@link #onTime}; -1 if it had none. */
  private long lastDueOffset = -1;

  /**
   * Takes over the stored state.
   *
   * @param logEndOffset below it, the log still has the records that the state is about
   * @param graceMs how long an earlier leader may still renew locks
   */
  SharePartition(
      ShareProgress stored,
      List<SharePage> pages,
      long logEndOffset,
      long graceMs,
      ShareConfig config,
      TimeSource time,
      ShareMeters meters) {
    this.backlog = new Backlog(stored.endOffset(), pages);
    this.stored = stored;
    this.config = config;
    this.time = time;
    this.meters = meters;
    this.obstacles = new Obstacles(time);
    this.longestLockMs = stored.longestLockMs();
    this.deadLetters = stored.deadLetters();
    this.lacksLogEpoch = stored.logEpoch() < 0 && stored.endOffset() > 0;
    backlog.truncateTo(logEndOffset);
    backlog.order(config.isByKey());
    long deadlineNanos = inMs(longestLockMs + graceMs);
    for (Run run : backlog.runs().find(RecordState.GIVEN, 0, Runs.NONE, Long.MAX_VALUE)) {
      locks.put(
          new Lock(
              run.firstOffset(), run.lastOffset(), run.deliveryCount(), null, true, deadlineNanos));
    }
  }

  Backlog backlog() {
    return backlog;
  }

  ShareConfig config() {
    return config;
  }

  Obstacles obstacles() {
    return obstacles;
  }

  long deadLetters() {
    return deadLetters;
  }

  void configure(ShareConfig next) {
    if (next.isByKey() != config.isByKey()) {
      backlog.order(next.isByKey());
    }
    config = next;
  }

  /**
   * Finishes what the log has deleted. A record keeps its lock, and with it its key, until that
   * ends.
   */
  void onLogStart(long offset) {
    if (backlog.start() < offset) {
      long unread = Math.max(0, offset - backlog.end());
      meters.add(Event.DELETED, unread + backlog.finishExcept(0, offset - 1, ONLY_GIVEN));
      backlog.extendTo(offset);
      backlog.onKeysKnown(offset);
    }
  }

  /**
   * Makes records available whose time has come, the earliest first, until so many wait. It waits
   * until those of its last round are taken: workers get the lowest offsets first, so records that
   * fall due later could overtake the others for ever.
   */
  void onTime(int wanted) {
    Runs runs = backlog.runs();
    long waiting = runs.count(RecordState.AVAILABLE);
    if (runs.earliestDueMs() == Page.NEVER
        || !runs.find(RecordState.AVAILABLE, lastDueOffset, lastDueOffset, 1).isEmpty()) {
      return;
    }
    lastDueOffset = -1;
    long nowMs = time.wallClockMs();
    while (waiting < wanted
        && runs.earliestDueMs() <= nowMs
        && runs.changedPages() < StateWriter.MAX_CHANGED_PAGES) {
      for (Run run : runs.due(nowMs)) {
        backlog.offer(run);
        waiting += run.length();
        lastDueOffset = Math.max(lastDueOffset, run.lastOffset());
      }
    }
  }

  /** The number of records that may still be locked. */
  long freeLocks() {
    return config.maxLocks() - backlog.runs().count(RecordState.GIVEN);
  }

  /** Locks available records of these batches for a fetch. The locks begin with {@link #onSent}. */
  List<AcquiredRecords> lock(Demand demand, long from, List<Batch> batches) {
    List<AcquiredRecords> locked = new ArrayList<>(2);
    long left = Math.min(demand.recordsLeft(), freeLocks());
    long wholeUntil = -1;
    long last = batches.get(batches.size() - 1).lastOffset();
    for (Run run : backlog.runs().find(RecordState.AVAILABLE, from, last, Long.MAX_VALUE)) {
      OptionalInt portion = config.portion(run.deliveryCount(), demand.limits().maxRecords());
      long until =
          Math.min(
              run.lastOffset(), Math.max(wholeUntil, run.firstOffset() + Math.max(0, left) - 1));
      if (until < run.firstOffset()) {
        break;
      } else if (portion.isPresent()) {
        if (demand.isEmpty() && locked.isEmpty()) {
          locked.add(
              lock(
                  demand.worker(),
                  run,
                  Math.min(until, run.firstOffset() + portion.getAsInt() - 1)));
          demand.close();
        }
        break;
      } else if (demand.limits().wholeBatches()) {
        wholeUntil = batches.get(Batch.indexOf(batches, until)).lastOffset();
        until = Math.min(run.lastOffset(), wholeUntil);
      }
      locked.add(lock(demand.worker(), run, until));
      left -= until - run.firstOffset() + 1;
    }
    return locked;
  }

  private AcquiredRecords lock(Worker worker, Run run, long last) {
    int count = Math.min(run.deliveryCount() + 1, RunCodec.MAX_DELIVERY_COUNT);
    longestLockMs = locks.size() == 0 ? config.lockMs() : Math.max(longestLockMs, config.lockMs());
    backlog.runs().put(new Run(run.firstOffset(), last, RecordState.GIVEN, count));
    locks.put(new Lock(run.firstOffset(), last, count, worker, false, 0));
    return new AcquiredRecords(run.firstOffset(), last, count);
  }

  /** Begins the locks of records that leave now, for a time that the stored state covers. */
  void onSent(List<AcquiredRecords> records, int lockMs) {
    long deadlineNanos = inMs(lockMs);
    for (AcquiredRecords range : records) {
      locks
          .find(range.firstOffset(), range.lastOffset())
          .forEach(lock -> locks.put(lock.until(deadlineNanos)));
      meters.add(Event.DELIVERED, range.count());
    }
  }

  /** Frees locked records that cannot be sent. */
  void onUnsent(List<AcquiredRecords> records) {
    for (AcquiredRecords range : records) {
      locks
          .find(range.firstOffset(), range.lastOffset())
          .forEach(lock -> settle(lock, AcknowledgeType.UNDELIVERED, 0));
    }
  }

  /**
   * Applies acknowledgements, and returns the parts that the worker does not hold. If one of those
   * is by owner, none is applied, as Kafka's clients expect.
   */
  List<Acknowledgement> acknowledge(Worker worker, List<Acknowledgement> acknowledgements) {
    expireLocks();
    long start = backlog.start();
    List<Acknowledgement> refused = new ArrayList<>(0);
    for (Acknowledgement each : acknowledgements) {
      if (each.deliveryCount() == Acknowledgement.BY_OWNER) {
        held(worker, each, start, refused);
      }
    }
    if (!refused.isEmpty()) {
      return refused;
    }
    for (Acknowledgement each : acknowledgements) {
      held(worker, each, start, refused).forEach(lock -> settle(lock, each.type(), each.delayMs()));
    }
    return refused;
  }

  /**
   * The locks that an acknowledgement is about. What is below the start is done already, so only
   * its renewal is refused.
   */
  private List<Lock> held(
      Worker worker, Acknowledgement of, long start, List<Acknowledgement> refused) {
    boolean isByOwner = of.deliveryCount() == Acknowledgement.BY_OWNER;
    List<Lock> held = locks.find(of.firstOffset(), of.lastOffset());
    held.removeIf(
        lock ->
            !lock.isRunning()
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

  private void settle(Lock lock, AcknowledgeType type, long delayMs) {
    locks.remove(lock);
    switch (type) {
      case ACCEPT -> {
        meters.add(Event.ACCEPTED, lock.length());
        backlog.finish(lock.firstOffset(), lock.lastOffset());
      }
      case RELEASE -> {
        meters.add(Event.RELEASED, lock.length());
        retry(
            lock,
            delayMs == Acknowledgement.BACKOFF
                ? config.retryDelayMs(lock.deliveryCount())
                : delayMs,
            DeadLetterCause.RELEASED);
      }
      case REJECT -> {
        meters.add(Event.REJECTED, lock.length());
        giveUp(runOf(lock), DeadLetterCause.REJECTED);
      }
      case RENEW -> {
        longestLockMs = Math.max(longestLockMs, config.lockMs());
        // Never shorter: the worker may miss the answer, and rely on the time that it was told.
        long deadlineNanos = inMs(config.lockMs());
        locks.put(deadlineNanos - lock.deadlineNanos() > 0 ? lock.until(deadlineNanos) : lock);
      }
      case UNDELIVERED -> backlog.offer(runOf(lock));
    }
  }

  /**
   * Releases the records of a worker that leaves, or those of one of its connections. In key order
   * the latter stay locked: the worker may still be at work.
   */
  void release(Worker worker, boolean hasLeft) {
    if (hasLeft || !config.isByKey()) {
      locks
          .running(lock -> hasLeft ? lock.isOf(worker) : worker.equals(lock.owner()))
          .forEach(lock -> settle(lock, AcknowledgeType.RELEASE, 0));
    }
  }

  /** Ends the locks whose time is over; returns whether there were any. */
  boolean expireLocks() {
    List<Lock> ended = locks.expire(time.monotonicNanos());
    for (Lock lock : ended) {
      meters.add(Event.EXPIRED, lock.length());
      if (lock.owner() != null) {
        obstacles.note(
            ShareObstacle.EXPIRED_LOCKS,
            "worker %s did not acknowledge offset %s within its lock"
                .formatted(lock.owner().memberId(), lock.firstOffset()));
      }
      retry(lock, 0, DeadLetterCause.EXPIRED);
    }
    return !ended.isEmpty();
  }

  private void retry(Lock lock, long delayMs, DeadLetterCause atLimit) {
    if (lock.deliveryCount() >= config.deliveryLimit()) {
      giveUp(runOf(lock), atLimit);
    } else if (delayMs > 0) {
      backlog
          .runs()
          .put(
              new Run(
                  lock.firstOffset(),
                  lock.lastOffset(),
                  RecordState.DELAYED,
                  lock.deliveryCount(),
                  time.wallClockMs() + delayMs));
    } else {
      backlog.offer(runOf(lock));
    }
  }

  /** Makes records dead letters. */
  void giveUp(Run run, DeadLetterCause cause) {
    if (config.deadLetterTopic().isPresent()) {
      backlog
          .runs()
          .put(
              new Run(
                  run.firstOffset(),
                  run.lastOffset(),
                  RecordState.MOVING,
                  run.deliveryCount(),
                  cause.id()));
    } else {
      onDead(run);
    }
  }

  /** Finishes dead letters that are in their topic, or need not be. */
  void onDead(Run run) {
    deadLetters += run.length();
    meters.add(Event.DEAD, run.length());
    backlog.finish(run.firstOffset(), run.lastOffset());
  }

  /** Finishes dead letters that the log no longer has. */
  void onDeleted(Run run) {
    meters.add(Event.DELETED, run.length());
    backlog.finish(run.firstOffset(), run.lastOffset());
  }

  /** Notes a record whose due time cannot be read. */
  void onInvalidDueTime(long offset) {
    meters.add(Event.INVALID_DUE_TIME, 1);
    obstacles.note(
        ShareObstacle.INVALID_DUE_TIME,
        "at offset %s, %s; the record %s"
            .formatted(
                offset,
                DeadLetterCause.INVALID_DUE_TIME.sentence(),
                config.deadLetterTopic().isPresent()
                    ? "is a dead letter"
                    : "is delivered without a delay"));
  }

  /**
   * Finishes the records in a range of the log that nobody has in hand; returns the number of
   * offsets.
   *
   * @throws StreamException LIMIT_EXCEEDED if the range is too far ahead of the queue
   */
  long purge(long first, long last) {
    long end = backlog.end();
    if (first > last) {
      return 0;
    } else if (first - end > MAX_SKIPPED) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "offset %s is more than %s records ahead of the queue, which is at %s; purge it when the workers have come closer"
              .formatted(first, MAX_SKIPPED, end));
    } else if (first > end) {
      backlog.runs().put(new Run(end, first - 1, RecordState.UNREAD, 0));
    }
    long count =
        backlog.finishExcept(first, last, IN_HAND) + Math.max(0, last + 1 - Math.max(first, end));
    backlog.extendTo(last + 1);
    meters.add(Event.PURGED, count);
    return count;
  }

  /** Whether the stored state differs from this one. */
  boolean isChanged() {
    return lacksLogEpoch
        || backlog.runs().changedPages() > 0
        || backlog.end() != stored.endOffset()
        || longestLockMs > stored.longestLockMs()
        || deadLetters != stored.deadLetters();
  }

  /** The progress to store, with {@link Runs#takeChanges}. */
  ShareProgress takeProgress(int logEpoch) {
    lacksLogEpoch = false;
    stored =
        new ShareProgress(
            backlog.start(),
            backlog.end(),
            logEpoch,
            longestLockMs,
            backlog.runs().count(),
            deadLetters);
    return stored;
  }

  /** An estimate of its heap. */
  long sizeBytes() {
    return backlog.sizeBytes() + (long) LOCK_BYTES * locks.size();
  }

  private static Run runOf(Lock lock) {
    return new Run(lock.firstOffset(), lock.lastOffset(), RecordState.GIVEN, lock.deliveryCount());
  }

  private long inMs(long delayMs) {
    return time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }
}
