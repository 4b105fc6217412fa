package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.Hand;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.Worker;
import io.millrace.share.Locks.Lock;
import io.millrace.share.ShareMeters.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A queue in one partition (KIP-932): the rules by which its records are locked, acknowledged,
 * retried and given up. It changes its state at once; {@link StateWriter} stores the changes, and
 * nobody outside learns of one before that.
 *
 * <p>Invariants: a record is GIVEN exactly while it has a lock; its delivery count goes back only
 * by the delivery that is returned.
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
  private final DeadLetters letters;
  private final Locks locks;
  private final LockPages lockPages;
  private final DisownedFetches disowned = new DisownedFetches();
  private final FailureReasons reasons = new FailureReasons();
  private final Suspects suspects = new Suspects();
  private final Postponements postponed;
  private final TimeSource time;
  private final ShareMeters meters;
  private final Obstacles obstacles;
  private BooleanSupplier hasOutputs = () -> false;
  private ShareConfig config;
  private ShareProgress stored;
  private int longestLockMs;
  private long deadLetters;

  /** Whether the stored state has an end, but no epoch by which to check it. */
  private boolean lacksLogEpoch;

  /**
   * Takes over the stored state.
   *
   * @param logEndOffset below it, the log still has the records that the state is about
   * @param graceMs how long an earlier leader may still renew locks
   */
  SharePartition(
      String groupId,
      ShareProgress stored,
      List<SharePage> pages,
      long logEndOffset,
      long graceMs,
      ShareConfig config,
      TimeSource time,
      ShareMeters meters) {
    this.backlog =
        new Backlog(stored.endOffset(), pages.stream().filter(SharePage::isOfUnfinished).toList());
    this.postponed = new Postponements(backlog, time);
    this.letters = new DeadLetters(pages, stored, time);
    this.lockPages = new LockPages(time, graceMs);
    this.locks = new Locks(lockPages::onChanged);
    this.stored = stored;
    this.config = config;
    this.time = time;
    this.meters = meters;
    this.obstacles = new Obstacles(time);
    this.longestLockMs = stored.longestLockMs();
    this.deadLetters = stored.deadLetters();
    this.lacksLogEpoch = stored.logEpoch() < 0 && stored.endOffset() > 0;
    backlog.truncateTo(logEndOffset);
    letters.truncateTo(backlog.end());
    backlog.order(config.isByKey());
    if (config.schedules()) {
      backlog.lookAgain(); // Schedules may have begun while no leader had the state.
    }
    long deadlineNanos = inMs(longestLockMs + graceMs);
    for (Run run :
        letters.withAttempts(
            backlog.runs().find(RecordState.GIVEN, 0, Runs.NONE, Long.MAX_VALUE))) {
      // The last leader may have died before it sent them. A limit of 1 promises no second run.
      boolean isSpared =
          config.deliveryLimit() > 1 && run.deliveryCount() <= config.deliveryLimit();
      locks.put(
          new Lock(
              run.firstOffset(),
              run.lastOffset(),
              letters.earlierDeliveries(run.firstOffset()) + run.deliveryCount(),
              isSpared,
              null,
              true,
              longestLockMs,
              deadlineNanos,
              true));
    }
    lockPages.load(groupId, pages, locks);
  }

  /** Notes the time that has passed; returns whether that is to be stored. */
  boolean ageLocks() {
    disowned.expire(time.monotonicNanos());
    lockPages.tick(locks, longestLockMs);
    return lockPages.isDue();
  }

  DisownedFetches disowned() {
    return disowned;
  }

  Backlog backlog() {
    return backlog;
  }

  DeadLetters letters() {
    return letters;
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
    if (next.schedules() && !config.schedules()) {
      backlog.lookAgain();
    }
    config = next;
  }

  /**
   * Finishes what the log has deleted. A record keeps its lock, and with it its key, until that
   * ends.
   */
  void onLogStart(long offset) {
    letters.onLogStart(offset);
    if (backlog.start() < offset) {
      long unread = Math.max(0, offset - backlog.end());
      restoreLetters(backlog.start(), offset - 1, ONLY_GIVEN);
      onRemoved(unread + backlog.finishExcept(0, offset - 1, ONLY_GIVEN));
      backlog.extendTo(offset);
      backlog.onKeysKnown(offset);
    }
  }

  /**
   * Makes dead letters again of the unfinished redelivered records that the log has removed, so
   * that their copies can still be requeued. The caller finishes them.
   *
   * @param kept the states of the records that stay unfinished
   */
  void restoreLetters(long first, long last, Set<RecordState> kept) {
    for (Run settled : letters.find(RecordState.SETTLED, first, last)) {
      for (Run run :
          backlog.runs().find(null, settled.firstOffset(), settled.lastOffset(), Long.MAX_VALUE)) {
        if (!kept.contains(run.state())) {
          letters.put(settled.of(run.firstOffset(), run.lastOffset()).in(RecordState.DEAD));
        }
      }
    }
  }

  /** Counts unfinished offsets that the log has removed. */
  void onRemoved(long count) {
    meters.add(Event.DELETED, count);
    letters.onRemoved(count);
  }

  /** The number of records that may still be locked. */
  long freeLocks() {
    return config.maxLocks() - backlog.runs().count(RecordState.GIVEN);
  }

  /** Locks available records of these batches for a fetch. The locks begin with {@link #onSent}. */
  List<AcquiredRecords> lock(FetchBudget budget, long from, long until, List<Batch> batches) {
    long last = Math.min(until, batches.get(batches.size() - 1).lastOffset());
    List<Run> available =
        letters.withAttempts(
            backlog.runs().find(RecordState.AVAILABLE, from, last, Long.MAX_VALUE));
    if (budget.limits().hand() == Hand.HOLDING && config.deliveryLimit() > 1) {
      available = postponed.pass(available, config.deliveryLimit());
    }
    List<AcquiredRecords> locked = new ArrayList<>(2);
    for (Run run : budget.choose(available, batches, config, suspects, freeLocks())) {
      locked.add(lock(budget, run));
      if (budget.hasMetLastAttempt()) {
        postponed.onIsolated(run.firstOffset());
      }
    }
    return locked;
  }

  /** Called when a worker that holds nothing asks for records. */
  void onIdleWorker() {
    postponed.recall();
  }

  private AcquiredRecords lock(FetchBudget budget, Run run) {
    long last = run.lastOffset();
    // A neighbour may crash the worker.
    boolean isSpared = budget.limits().hand() != Hand.UNKNOWN && !budget.hasMetLastAttempt();
    int count =
        Math.min(
            letters.earlierDeliveries(run.firstOffset()) + run.deliveryCount() + 1,
            RunCodec.MAX_DELIVERY_COUNT);
    longestLockMs = locks.size() == 0 ? config.lockMs() : Math.max(longestLockMs, config.lockMs());
    backlog.runs().put(new Run(run.firstOffset(), last, RecordState.GIVEN, count));
    locks.put(
        new Lock(run.firstOffset(), last, count, isSpared, budget.worker(), false, 0, 0, false));
    return new AcquiredRecords(run.firstOffset(), last, count);
  }

  /** Begins the locks of records that leave now, for a time that the stored state covers. */
  void onSent(List<AcquiredRecords> records, int lockMs) {
    long deadlineNanos = inMs(lockMs);
    for (AcquiredRecords range : records) {
      locks
          .find(range.firstOffset(), range.lastOffset())
          .forEach(lock -> locks.put(lock.until(deadlineNanos, lockMs)));
      meters.add(Event.DELIVERED, range.count());
    }
  }

  /** Frees locked records that cannot be sent. */
  void onUnsent(List<AcquiredRecords> records) {
    for (AcquiredRecords range : records) {
      locks
          .find(range.firstOffset(), range.lastOffset())
          .forEach(lock -> settle(lock, range.acknowledge(AcknowledgeType.UNDELIVERED)));
    }
  }

  /**
   * Applies acknowledgements, and returns the parts that the worker does not hold. If one of those
   * is by owner, none is applied, as Kafka's clients expect.
   */
  List<Acknowledgement> acknowledge(Worker worker, List<Acknowledgement> sent) {
    expireLocks();
    List<Acknowledgement> acknowledgements = new ArrayList<>(sent.size());
    // The delivery that a replaced stream names may be another worker's by now.
    boolean isReplaced = disowned.isReplaced(worker);
    for (Acknowledgement each : sent) {
      if (each.type() == AcknowledgeType.DISOWN) {
        disown(worker, each);
      } else {
        acknowledgements.add(isReplaced ? each.byOwner() : each);
      }
    }
    long start = backlog.start();
    List<Acknowledgement> refused = new ArrayList<>(0);
    for (Acknowledgement each : acknowledgements) {
      if (each.deliveryCount() == Acknowledgement.BY_OWNER) {
        locks.held(worker, each, start, refused);
      }
    }
    if (!refused.isEmpty()) {
      return refused;
    }
    for (Acknowledgement each : acknowledgements) {
      locks.held(worker, each, start, refused).forEach(lock -> settle(lock, each));
    }
    return refused.isEmpty() ? refused : refused.stream().flatMap(this::withoutDone).toList();
  }

  /** The parts of a refusal that stand: a repeated accept succeeds for records that are done. */
  private Stream<Acknowledgement> withoutDone(Acknowledgement refused) {
    long first = refused.firstOffset();
    long last = refused.lastOffset();
    if (!refused.isRepeatedAccept()
        || last >= backlog.end()
        || !letters.find(null, first, last).isEmpty()) {
      return Stream.of(refused);
    }
    return backlog.runs().find(null, first, last, Long.MAX_VALUE).stream()
        .map(run -> refused.of(run.firstOffset(), run.lastOffset()));
  }

  private void disown(Worker worker, Acknowledgement fetches) {
    disowned.add(worker, fetches, time.monotonicNanos());
    for (Lock lock : locks.running(each -> each.isOf(worker))) {
      if (DisownedFetches.covers(fetches, lock.owner())
          && disowned.countReturn(lock.firstOffset())) {
        settle(lock, fetches);
      }
    }
  }

  private void settle(Lock lock, Acknowledgement by) {
    locks.remove(lock);
    if (by.type() != AcknowledgeType.RENEW && !by.type().returns()) {
      suspects.remove(lock.firstOffset(), lock.lastOffset());
    }
    switch (by.type()) {
      case ACCEPT -> {
        meters.add(Event.ACCEPTED, lock.length());
        backlog.finish(lock.firstOffset(), lock.lastOffset());
      }
      case RELEASE -> {
        meters.add(Event.RELEASED, lock.length());
        if (by.isAbandoned()) {
          onUnanswered(lock, DeadLetterCause.RELEASED);
        } else if (attemptsOf(lock) >= config.deliveryLimit()) {
          giveUp(runOf(lock), DeadLetterCause.RELEASED, by.reason());
        } else {
          retry(lock, lock.deliveryCount(), by.delayMs());
        }
      }
      case REJECT -> {
        meters.add(Event.REJECTED, lock.length());
        giveUp(runOf(lock), DeadLetterCause.REJECTED, by.reason());
      }
      case RENEW -> {
        lockPages.requireWrite();
        longestLockMs = Math.max(longestLockMs, config.lockMs());
        // Never shorter: the worker may miss the answer, and rely on the time that it was told.
        long deadlineNanos = inMs(Math.max(lock.durationMs(), config.lockMs()));
        locks.put(
            deadlineNanos - lock.deadlineNanos() > 0
                ? lock.until(deadlineNanos, lock.durationMs())
                : lock);
      }
      case UNDELIVERED, UNSENT, DISOWN ->
          retry(lock, lock.deliveryCount() - 1, Math.max(0, by.delayMs()));
    }
  }

  /**
   * Releases the records of a worker that leaves, or those of one of its connections. In key order
   * the latter stay locked: the worker may still be at work. So do those of a stream that it has
   * replaced.
   */
  void release(Worker worker, boolean hasLeft) {
    if (!disowned.isReplaced(worker) && (hasLeft || !config.isByKey())) {
      for (Lock lock :
          locks.running(each -> hasLeft ? each.isOf(worker) : each.isOfConnection(worker))) {
        locks.remove(lock);
        meters.add(Event.RELEASED, lock.length());
        onUnanswered(lock, DeadLetterCause.RELEASED);
      }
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
      onUnanswered(lock, DeadLetterCause.EXPIRED);
    }
    return !ended.isEmpty();
  }

  private int attemptsOf(Lock lock) {
    return lock.deliveryCount() - letters.earlierDeliveries(lock.firstOffset());
  }

  private void onUnanswered(Lock lock, DeadLetterCause atLimit) {
    if (attemptsOf(lock) + 1 == config.deliveryLimit()) {
      suspects.add(lock.firstOffset(), lock.lastOffset());
    } else {
      suspects.remove(lock.firstOffset(), lock.lastOffset());
    }
    if (attemptsOf(lock) >= config.deliveryLimit() && !lock.isSpared()) {
      giveUp(runOf(lock), atLimit);
    } else {
      retry(lock, lock.deliveryCount(), Acknowledgement.BACKOFF);
    }
  }

  private void retry(Lock lock, int count, long askedMs) {
    long delayMs =
        askedMs == Acknowledgement.BACKOFF ? config.retryDelayMs(attemptsOf(lock)) : askedMs;
    Run delayed =
        new Run(
            lock.firstOffset(),
            lock.lastOffset(),
            RecordState.DELAYED,
            count,
            time.wallClockMs() + delayMs);
    if (delayMs > 0) {
      backlog.runs().put(delayed);
    } else {
      backlog.offer(delayed);
    }
  }

  /** The text that a worker gave for a record that is MOVING; empty if none is known. */
  String reasonOf(long offset) {
    return reasons.of(offset);
  }

  void giveUp(Run run, DeadLetterCause cause, String reason) {
    // A request has one reason, also for the records that the program itself has answered.
    reasons.put(run, reason.equals(Acknowledgement.ABANDONED) ? "" : reason);
    giveUp(run, cause);
  }

  /** Sets the test of whether dead letters end outputs, for which they are MOVING like copies. */
  void endOutputsIf(BooleanSupplier test) {
    hasOutputs = test;
  }

  /** Makes records dead letters. */
  void giveUp(Run run, DeadLetterCause cause) {
    if (config.deadLetterTopic().isPresent() || hasOutputs.getAsBoolean()) {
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
    letters.onDead(run, reasons.in(run));
    reasons.remove(run);
    deadLetters += run.length();
    meters.add(Event.DEAD, run.length());
    backlog.finish(run.firstOffset(), run.lastOffset());
  }

  /** Finishes dead letters that the log no longer has. */
  void onDeleted(Run run) {
    reasons.remove(run);
    restoreLetters(run.firstOffset(), run.lastOffset(), Set.of());
    onRemoved(run.length());
    backlog.finish(run.firstOffset(), run.lastOffset());
  }

  /** Notes a record whose due time cannot be read. */
  void onInvalidDueTime(long offset) {
    meters.add(Event.INVALID_DUE_TIME, 1);
    obstacles.note(
        ShareObstacle.INVALID_DUE_TIME,
        "at offset %s, %s; the record is a dead letter"
            .formatted(offset, DeadLetterCause.INVALID_DUE_TIME.sentence()));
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
    if (count > 0) {
      longestLockMs = Math.max(longestLockMs, 1); // See ShareProgress.isInUse.
    }
    meters.add(Event.PURGED, count);
    return count;
  }

  /** Whether the stored state differs from this one. */
  boolean isChanged() {
    return lacksLogEpoch
        || letters.isChanged()
        || lockPages.isDue()
        || backlog.runs().changedPages() > 0
        || backlog.end() != stored.endOffset()
        || longestLockMs > stored.longestLockMs()
        || deadLetters != stored.deadLetters();
  }

  /** The pages to store. */
  List<SharePage> takePages() {
    return lockPages.addChangesTo(letters.addChangesTo(backlog.runs().takeChanges()), locks);
  }

  /** The progress to store, with {@link #takePages}. */
  ShareProgress takeProgress(int logEpoch) {
    lacksLogEpoch = false;
    suspects.remove(0, backlog.start() - 1); // Purged or deleted.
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
    return backlog.sizeBytes()
        + reasons.sizeBytes()
        + suspects.sizeBytes()
        + postponed.sizeBytes()
        + (long) LOCK_BYTES * locks.size();
  }

  private static Run runOf(Lock lock) {
    return new Run(lock.firstOffset(), lock.lastOffset(), RecordState.GIVEN, lock.deliveryCount());
  }

  private long inMs(long delayMs) {
    return time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }
}
