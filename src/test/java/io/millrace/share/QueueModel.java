package io.millrace.share;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.Worker;
import io.millrace.share.state.ShareStateRecord;
import io.millrace.testing.SimulatedTime;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The invariants of a queue in one partition. It learns what producers, workers and operators have
 * asked for, what leaders have answered, and what the coordinator has committed.
 */
final class QueueModel {
  /** A queue looks at no more records at 64 KiB, and a scheduled run takes at least 10 bytes. */
  private static final int MAX_SCHEDULED_RUNS_AT_LIMIT = 65_536 / 10 + QueueWorld.MAX_BATCH_RECORDS;

  /** An answer this fast leaves no time for another delivery and its release to be stored. */
  private static final int PROMPT_MS = 6;

  private final SimulatedTime time;
  private final Rules rules;
  private final TreeMap<Long, Item> items = new TreeMap<>();
  private final Map<Long, OpaqueBytes> keyedPages = new HashMap<>();
  private Map<Long, OpaqueBytes> storedPages = new HashMap<>();
  private final Map<Long, Long> scheduledRuns = new HashMap<>();
  private final Set<Worker> disowned = new HashSet<>();
  private boolean hasState;
  private long beginOffset;
  private long start;
  private long end;

  /** The offset from which the stored state is about records that the log has lost. */
  private long lostFrom = Long.MAX_VALUE;

  private int lossEpoch;

  /** The settings by which the records that are produced now are judged. */
  static final class Rules {
    boolean isByKey;
    boolean schedules;
    boolean skipsAborted;
    boolean hasDeadLetterTopic;
    boolean hasSmallStateLimit;
    int lowestDeliveryLimit = Integer.MAX_VALUE;
    int deliveryLimit;
    long limitChangedMs;
    long backoffMs;
    long maxBackoffMs;
  }

  /** A record of the log. */
  private static final class Item {
    final long offset;
    final JobLog.Job job;
    final boolean isAborted;

    /** Whether it was in the log when one of the {@link Rules} was switched. */
    boolean isLoose;

    /** Whether retention or compaction has removed it. */
    boolean isGone;

    boolean mayBeAccepted;
    boolean mayBeRejected;
    boolean mayBePurged;
    int highestCount;

    /** The delivery counts that a release or a return has named. */
    final BitSet answeredCounts = new BitSet();

    Course course = new Course();

    Item(long offset, JobLog.Job job, boolean isAborted) {
      this.offset = offset;
      this.job = job;
      this.isAborted = isAborted;
    }

    boolean hasInvalidDue() {
      return QueueWorld.NO_TIME.equals(job.due());
    }
  }

  /** The course of a record since the last reset. */
  private static final class Course {
    /** The counts of its deliveries, without those that a worker has asked to return. */
    final BitSet deliveredCounts = new BitSet();

    int count;
    int storedCount;

    /** The count of its last delivery to a worker that may have held other records. */
    int sharedCount;

    boolean isStoredAsGiven;

    String holder = "";
    long fetch;
    long deliveredMs;
    long lockedUntilMs;
    boolean isLockEnded;
    int releasedCount = Integer.MAX_VALUE;
    long notBeforeMs;
    long settledMs = Long.MAX_VALUE;
    boolean isCopied;
    boolean isFinished;
  }

  QueueModel(SimulatedTime time, Rules rules) {
    this.time = time;
    this.rules = rules;
  }

  static void require(boolean holds, String invariant, String detail) {
    if (!holds) {
      throw new AssertionError(invariant + ": " + detail);
    }
  }

  private void require(boolean holds, String invariant, Item item, String detail) {
    if (!holds) {
      throw new AssertionError(
          "%s: offset %s %s (%s, delivery %s, at %s)"
              .formatted(
                  invariant, item.offset, detail, item.job, item.course.count, time.wallClockMs()));
    }
  }

  private Collection<Item> between(long first, long last) {
    return first > last ? List.of() : items.subMap(first, true, last, true).values();
  }

  /** The first offset that the committed state has not finished. */
  long start() {
    return start;
  }

  void onProduced(long firstOffset, List<JobLog.Job> jobs, boolean isAborted) {
    for (int i = 0; i < jobs.size(); i++) {
      items.put(firstOffset + i, new Item(firstOffset + i, jobs.get(i), isAborted));
    }
  }

  void onRemoved(long first, long last) {
    between(first, last).forEach(item -> item.isGone = true);
  }

  /** Called when the log has lost the offsets from this one on, before this leader epoch. */
  void onLost(long offset, int leaderEpoch) {
    items.tailMap(offset).clear();
    lostFrom = Math.min(lostFrom, offset);
    lossEpoch = leaderEpoch;
    start = Math.min(start, offset);
    end = Math.min(end, offset);
  }

  void onRulesSwitched() {
    items.values().forEach(item -> item.isLoose = true);
  }

  void onPurgeAsked(long first, long last) {
    between(first, last).forEach(item -> item.mayBePurged = true);
  }

  /** Called when acknowledgements or a release reach a node, where they may take effect. */
  void onAsked(Worker worker, ShareRequest.Entry entry) {
    for (Acknowledgement each : entry.acknowledgements()) {
      if (each.type() == AcknowledgeType.DISOWN) {
        onDisowned(worker.inFetch(each.firstOffset()));
        continue;
      }
      for (Item item : between(each.firstOffset(), each.lastOffset())) {
        item.mayBeAccepted |= each.type() == AcknowledgeType.ACCEPT;
        item.mayBeRejected |= each.type() == AcknowledgeType.REJECT;
        if (each.type() == AcknowledgeType.RELEASE || each.type().returns()) {
          item.answeredCounts.set(each.deliveryCount());
        }
        if (each.type().returns()) {
          item.course.deliveredCounts.clear(each.deliveryCount());
        }
        item.course.isLockEnded |=
            each.type() != AcknowledgeType.RENEW && isAbout(worker, each, item.course);
      }
    }
    if (entry.action() == ShareRequest.Action.LEAVE
        || entry.action() == ShareRequest.Action.DISCONNECT) {
      boolean keeps = entry.action() == ShareRequest.Action.DISCONNECT && rules.isByKey;
      for (Item item : between(start, end)) {
        item.course.isLockEnded |=
            item.course.holder.equals(worker.memberId()) && (!keeps || item.isLoose);
      }
    }
  }

  private void onDisowned(Worker fetch) {
    if (disowned.add(fetch)) {
      for (Item item : between(start, end)) {
        Course course = item.course;
        if (course.holder.equals(fetch.memberId()) && course.fetch == fetch.connectionId()) {
          course.isLockEnded = true;
          course.deliveredCounts.clear(course.count);
        }
      }
    }
  }

  /** Whether the worker ignores the answer to this fetch. */
  boolean isDisowned(Worker fetch) {
    return disowned.contains(fetch);
  }

  private static boolean isAbout(Worker worker, Acknowledgement acknowledgement, Course course) {
    return acknowledgement.deliveryCount() == Acknowledgement.BY_OWNER
        ? course.holder.equals(worker.memberId())
        : course.count == acknowledgement.deliveryCount();
  }

  /** Called when a node has answered acknowledgements that reached it at this time. */
  void onAcknowledged(
      Worker worker, ShareRequest.Entry entry, ShareResult.Acknowledged result, long askedMs) {
    if (result.acknowledgeError() != ErrorCode.NONE) {
      return;
    }
    for (Acknowledgement each : entry.acknowledgements()) {
      boolean isByOwner = each.deliveryCount() == Acknowledgement.BY_OWNER;
      for (Item item : between(each.firstOffset(), each.lastOffset())) {
        if (result.refused().stream()
            .noneMatch(
                part ->
                    isByOwner
                        || (part.firstOffset() <= item.offset
                            && item.offset <= part.lastOffset()))) {
          onApplied(worker, each, item, askedMs, result.renewedMs());
        }
      }
    }
  }

  private void onApplied(Worker worker, Acknowledgement of, Item item, long askedMs, int lockMs) {
    Course course = item.course;
    if (of.type() == AcknowledgeType.ACCEPT || of.type() == AcknowledgeType.REJECT) {
      course.settledMs = Math.min(course.settledMs, time.wallClockMs());
    } else if (of.type() == AcknowledgeType.RENEW
        && isAbout(worker, of, course)
        && course.count == course.storedCount) {
      course.lockedUntilMs = Math.max(course.lockedUntilMs, askedMs + lockMs);
    } else if (of.type().returns()) {
      // A slow answer may come after the next worker has released the record.
      boolean isPrompt = time.wallClockMs() - askedMs <= PROMPT_MS;
      require(
          course.isFinished
              || !isPrompt
              || course.storedCount == of.deliveryCount() - (course.isStoredAsGiven ? 0 : 1),
          "ReturnKeepsCount",
          item,
          "is stored with count " + course.storedCount);
    } else if (of.type() == AcknowledgeType.RELEASE && of.deliveryCount() > 0) {
      long backoffMs = backoffMs(of.deliveryCount());
      course.releasedCount = of.deliveryCount();
      course.notBeforeMs =
          askedMs + (of.delayMs() == Acknowledgement.BACKOFF ? backoffMs : of.delayMs());
    }
  }

  private long backoffMs(int count) {
    return Math.min(rules.maxBackoffMs, rules.backoffMs << Math.min(20, count - 1));
  }

  /**
   * Called when a node answers with records.
   *
   * @param earliestMs their locks began between this time and now
   */
  void onDelivered(
      Worker worker, AcquiredRecords range, int lockMs, long askedMs, long earliestMs) {
    long nowMs = time.wallClockMs();
    int count = range.deliveryCount();
    Collection<Item> delivered = between(range.firstOffset(), range.lastOffset());
    require(delivered.size() == range.count(), "OnlyRecords", range + " has a marker");
    for (Item item : delivered) {
      Course course = item.course;
      require(course.storedCount >= count, "CountNeverBack", item, "leaves before it is stored");
      require(!course.deliveredCounts.get(count), "CountNeverBack", item, "repeats " + count);
      require(course.settledMs >= earliestMs, "AcceptedNeverAgain", item, "is delivered again");
      course.deliveredCounts.set(count);
      if (count < course.count) {
        require(course.deliveredMs >= earliestMs, "CountNeverBack", item, "has count " + count);
        continue;
      }
      require(!isLocked(course), "OneWorkerPerLock", item, "is held by " + course.holder);
      require(
          count <= course.releasedCount || nowMs >= course.notBeforeMs,
          "NeverEarly",
          item,
          "is retried before " + course.notBeforeMs);
      require(
          course.count == 0
              || course.isLockEnded
              || nowMs >= course.lockedUntilMs + backoffMs(course.count),
          "NeverEarly",
          item,
          "is retried without a backoff after its lock");
      if (!item.isLoose) {
        checkRules(item, count, askedMs);
      }
      course.count = count;
      course.holder = worker.memberId();
      course.fetch = worker.connectionId();
      course.deliveredMs = nowMs;
      course.lockedUntilMs = earliestMs + lockMs;
      course.isLockEnded = earliestMs < nowMs; // The worker may have ended it meanwhile.
    }
  }

  /** Called for a delivery to a worker whose hand is known, while the limit is certain. */
  void checkIsolation(AcquiredRecords range, boolean isAlone) {
    int count = range.deliveryCount();
    int limit = rules.deliveryLimit;
    for (Item item : between(range.firstOffset(), range.lastOffset())) {
      if (limit == 1 || count > limit) {
        require(isAlone, "LastAttemptAlone", item, "may have neighbours");
      } else if (count < limit || item.course.releasedCount == count - 1) {
        require(!isAlone, "OthersFlow", item, "holds up its worker without a cause");
      }
      item.course.sharedCount = isAlone ? 0 : count;
    }
  }

  private boolean isLocked(Course course) {
    return !course.isLockEnded && time.wallClockMs() < course.lockedUntilMs;
  }

  private void checkRules(Item item, int count, long askedMs) {
    require(!(item.isAborted && rules.skipsAborted), "OnlyRecords", item, "was aborted");
    String due = item.job.due();
    if (rules.schedules && due != null && !item.hasInvalidDue()) {
      require(time.wallClockMs() >= Long.parseLong(due), "NeverEarly", item, "is not due");
    }
    String key = item.job.key();
    if (!rules.isByKey || key == null || item.course.isFinished) {
      return;
    }
    for (Item other : between(start, end)) {
      // A new leader cannot read the key of a record that the log has removed.
      if (other != item && key.equals(other.job.key()) && !other.isGone) {
        require(!isLocked(other.course), "OneWorkerPerKey", item, "meets " + other.offset);
        require(
            other.offset > item.offset
                || other.course.isFinished
                || mayBeOvertaken(other, count > 1 || item.course.count > 0, askedMs),
            "KeyInOrder",
            item,
            "overtakes " + other.offset);
      }
    }
  }

  /** A scheduled record takes its turn when it is due, but not from a record that has begun. */
  private boolean mayBeOvertaken(Item item, boolean byRetry, long askedMs) {
    String due = item.job.due();
    return due != null
        && (byRetry || item.isLoose || item.hasInvalidDue() || Long.parseLong(due) > askedMs);
  }

  void onDeadLetter(long offset) {
    Item item = items.get(offset);
    if (item != null) {
      // The copy of a lost record may arrive when another has its offset.
      require(
          mayBeDead(item) || lossEpoch > 0, "OnlyDeadLetters", item, "is copied without a cause");
      item.course.isCopied = true;
    }
  }

  private boolean mayBeDead(Item item) {
    // A neighbour may have crashed the worker, so only an answer can end such an attempt.
    boolean isSpared =
        item.course.sharedCount == item.highestCount
            && item.highestCount == rules.lowestDeliveryLimit
            && item.highestCount > 1
            && !item.answeredCounts.get(item.highestCount)
            && !item.answeredCounts.get(Acknowledgement.BY_OWNER);
    return item.mayBeRejected
        || (item.highestCount >= rules.lowestDeliveryLimit && !isSpared)
        || item.hasInvalidDue();
  }

  /** Called for each committed record of this partition; a head is the last of its batch. */
  void onStored(ShareStateRecord record, boolean isReset) {
    if (record instanceof ShareStateRecord.PageStored page) {
      keyedPages.compute(page.number(), (number, before) -> page.value());
      return;
    }
    ShareStateRecord.Head head =
        Objects.requireNonNull(((ShareStateRecord.HeadStored) record).value());
    if (isReset || !hasState) {
      hasState = true;
      beginOffset = head.progress().startOffset();
      start = 0;
      end = 0;
      storedPages.clear();
      scheduledRuns.clear();
      items.values().forEach(item -> item.course = isReset ? restarted(item.course) : item.course);
    }
    if (head.leaderEpoch() >= lossEpoch && head.sequence() > 0 && lostFrom != Long.MAX_VALUE) {
      lostFrom = Long.MAX_VALUE;
      storedPages.replaceAll((number, runs) -> OpaqueBytes.EMPTY);
    }
    onHead(head);
  }

  /** A copy that the last leader has appended still counts after a reset. */
  private static Course restarted(Course before) {
    Course course = new Course();
    course.isCopied = before.isCopied;
    return course;
  }

  private void onHead(ShareStateRecord.Head head) {
    long nextStart = Math.min(lostFrom, head.progress().startOffset());
    long nextEnd = Math.min(lostFrom, head.progress().endOffset());
    require(nextStart >= start, "StartNeverBack", "from " + start + " to " + nextStart);
    require(nextEnd >= end, "StartNeverBack", "the end goes from " + end + " to " + nextEnd);
    Map<Long, OpaqueBytes> pages = new HashMap<>(keyedPages);
    head.pages().forEach(page -> pages.put(page.number(), page.runs()));
    for (long number = start / SharePage.OFFSETS; number * SharePage.OFFSETS < nextEnd; number++) {
      OpaqueBytes runs = pages.getOrDefault(number, OpaqueBytes.EMPTY);
      if (!runs.equals(storedPages.getOrDefault(number, OpaqueBytes.EMPTY))
          || runs.size() == 0
          || (number + 1) * SharePage.OFFSETS > end) {
        onPage(number, RunCodec.decode(number, runs), nextStart, nextEnd);
      }
    }
    storedPages = pages;
    start = nextStart;
    end = nextEnd;
    long scheduled = scheduledRuns.values().stream().mapToLong(Long::longValue).sum();
    require(
        !rules.hasSmallStateLimit || scheduled <= MAX_SCHEDULED_RUNS_AT_LIMIT,
        "StateWithinBudget",
        scheduled + " scheduled runs are stored");
  }

  private void onPage(long number, List<Run> runs, long nextStart, long nextEnd) {
    long first = number * SharePage.OFFSETS;
    Run[] byOffset = new Run[SharePage.OFFSETS];
    runs.forEach(
        run ->
            Arrays.fill(
                byOffset,
                (int) (run.firstOffset() - first),
                (int) (run.lastOffset() + 1 - first),
                run));
    scheduledRuns.put(
        number, runs.stream().filter(run -> run.state() == RecordState.SCHEDULED).count());
    for (Item item : between(first, Math.min(first + SharePage.OFFSETS, nextEnd) - 1)) {
      Run run = byOffset[(int) (item.offset - first)];
      Course course = item.course;
      if (run != null) {
        require(item.offset >= nextStart, "NothingSkipped", item, "is below the start");
        require(!course.isFinished, "AcceptedNeverAgain", item, "is unfinished again");
        // Only a delivery that no worker has got, or that its worker returns, is taken back.
        boolean mayGoBack =
            course.isStoredAsGiven && !course.deliveredCounts.get(course.storedCount);
        require(
            run.deliveryCount() >= course.storedCount - (mayGoBack ? 1 : 0),
            "CountNeverBack",
            item,
            "is " + run);
        course.isStoredAsGiven = run.state() == RecordState.GIVEN;
        course.storedCount = run.deliveryCount();
        item.highestCount = Math.max(item.highestCount, run.deliveryCount());
      } else if (!course.isFinished) {
        require(mayBeFinished(item), "NothingSkipped", item, "is finished without a cause");
        course.isFinished = true;
      }
    }
  }

  private boolean mayBeFinished(Item item) {
    return item.offset < beginOffset
        || item.isGone
        || item.mayBeAccepted
        || item.mayBePurged
        || item.course.isCopied
        || (item.isAborted && (rules.skipsAborted || item.isLoose))
        || (mayBeDead(item) && (!rules.hasDeadLetterTopic || item.isLoose));
  }
}
