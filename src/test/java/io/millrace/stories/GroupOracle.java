package io.millrace.stories;

import io.millrace.stories.Application.Commits;
import io.millrace.stories.Application.Settings;
import io.millrace.stories.Application.Start;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The expectations of a group's only member, over several runs. Each run begins at the group's
 * commit, or else as {@code docs/reference/start-positions.md} says. Where the application cannot
 * know whether something was committed, both outcomes are right.
 */
final class GroupOracle extends StreamOracle {
  private static final int NONE = -1;
  private static final long MINUTE_MS = 60_000;

  /** The past of the group in one partition. */
  private static final class Past {
    int storedStart = NONE;

    /** Whether that start is offset 0 of a partition that is new to the group, and not an end. */
    boolean isNew;

    long mayBeUsedSinceMs = Long.MAX_VALUE;
    boolean isUsed;
    boolean hasExpired;

    /** The bounds of the commit that it may have. */
    int lowestCommit = Integer.MAX_VALUE;

    int highestCommit = NONE;
    boolean isCommitted;

    // These are of the present run.
    boolean isAssigned;
    int repeatsFrom = Integer.MAX_VALUE;
    int lastOffset = NONE;

    void mayHaveCommit(int lowest, int highest) {
      lowestCommit = Math.min(lowestCommit, lowest);
      highestCommit = Math.max(highestCommit, highest);
    }
  }

  private final Map<Log, Past> pasts = new HashMap<>();
  private final Set<Log> newerThanGroup = new HashSet<>();
  private final boolean isJavaScript;
  private final LongSupplier clockMs;
  private boolean isRunning;
  private boolean hadCommitAtStart;
  private Log lastLog;

  GroupOracle(Settings settings, boolean isJavaScript, LongSupplier clockMs) {
    super(settings);
    this.isJavaScript = isJavaScript;
    this.clockMs = clockMs;
  }

  private boolean isAutomatic() {
    return settings.commits() == Commits.AUTOMATICALLY;
  }

  private Past pastOf(Log log) {
    return pasts.computeIfAbsent(log, missing -> new Past());
  }

  @Override
  void onCreated(Log log) {
    if (hasAskedFor(log.topic)) {
      pastOf(log).storedStart = 0;
      pastOf(log).isNew = true;
      if (isRunning) {
        begin(log);
      }
    } else if (hasBegun() && log.partition == 0) {
      newerThanGroup.add(log);
    }
  }

  @Override
  void onSubscribing(List<String> names, boolean isPattern) {
    for (Log log : logs()) {
      if (names.contains(log.topic)
          && !hasAskedFor(log.topic)
          && settings.start() == Start.DEFAULT) {
        Past past = pastOf(log);
        past.isNew = newerThanGroup.contains(topics.get(log.topic).get(0));
        past.storedStart = past.isNew ? 0 : log.size();
      }
    }
    askFor(names, isPattern);
    isRunning = topics.keySet().containsAll(names);
    hadCommitAtStart = logs().stream().anyMatch(log -> pastOf(log).isCommitted);
    if (isRunning) {
      logs().stream().filter(log -> hasAskedFor(log.topic)).forEach(this::begin);
    }
  }

  private void begin(Log log) {
    Past past = pastOf(log);
    Place place = new Place(past.lowestCommit, past.highestCommit);
    if (!past.isCommitted) {
      Place fresh = withoutCommit(log);
      place.allowedFrom = Math.min(place.allowedFrom, fresh.allowedFrom);
      place.dueFrom = Math.max(place.dueFrom, fresh.dueFrom);
    }
    places.put(log, place);
    if (isAutomatic()) {
      past.mayHaveCommit(place.allowedFrom, place.dueFrom);
    }
    if (!past.isNew || log.size() > 0) {
      past.mayBeUsedSinceMs = Math.min(past.mayBeUsedSinceMs, clockMs.getAsLong());
    }
  }

  private Place withoutCommit(Log log) {
    Past past = pastOf(log);
    int stored = past.storedStart;
    int asked = asAsked(log);
    if (stored == NONE) {
      return new Place(asked, asked);
    }
    boolean hasExpired =
        past.hasExpired && logs().stream().allMatch(each -> pastOf(each).highestCommit == NONE);
    // A start at the end comes with a gap for all since the stored start.
    boolean maySkipSilently = settings.start() != Start.DEFAULT && mayHaveExpired(log);
    return new Place(hasExpired ? asked : stored, maySkipSilently ? asked : stored);
  }

  private boolean mayHaveExpired(Log log) {
    Past past = pastOf(log);
    return past.storedStart != NONE
        && !hadCommitAtStart
        && clockMs.getAsLong() - past.mayBeUsedSinceMs >= MINUTE_MS;
  }

  /** The member has all partitions of its topics. */
  void onAssigned() {
    for (Log log : places.keySet()) {
      Past past = pastOf(log);
      past.isAssigned = true;
      past.isUsed |= !past.isNew;
    }
  }

  @Override
  void onWriting(Log log, Written record) {
    super.onWriting(log, record);
    if (places.containsKey(log)) {
      Past past = pastOf(log);
      past.mayBeUsedSinceMs = Math.min(past.mayBeUsedSinceMs, clockMs.getAsLong());
    }
  }

  /** More than a minute is about to pass. */
  void beforeMinute() {
    pasts.values().forEach(past -> past.hasExpired = past.isUsed);
  }

  /** The connection is about to be lost, so what is not committed may come again. */
  void beforeLoss() {
    for (Log log : logs()) {
      Past past = pastOf(log);
      past.repeatsFrom = Math.min(past.repeatsFrom, past.isCommitted ? past.lowestCommit : 0);
    }
  }

  @Override
  boolean mayRepeat(Log log, int offset) {
    Past past = pastOf(log);
    return offset >= Math.max(past.repeatsFrom, past.isCommitted ? 0 : past.storedStart);
  }

  /** A member with a timestamp starts there again on its next connection. */
  @Override
  boolean isOptional(Log log, Written record) {
    return settings.start() == Start.TIMESTAMP
        && record.timestampMs() < settings.timestampMs()
        && pastOf(log).repeatsFrom != Integer.MAX_VALUE
        && mayHaveExpired(log);
  }

  @Override
  boolean maySkip(Log log) {
    return mayHaveExpired(log);
  }

  @Override
  void judge(Log log, int offset, boolean isRemoval) {
    super.judge(log, offset, isRemoval);
    Past past = pastOf(log);
    past.isAssigned = true;
    // Records do not count while the group has a commit, which may go with its topic later.
    past.isUsed |=
        !past.isNew || logs().stream().allMatch(each -> pastOf(each).highestCommit == NONE);
    past.lastOffset = offset;
    lastLog = log;
    if (isAutomatic()) {
      past.mayHaveCommit(offset, offset + 1);
    }
  }

  @Override
  void judgeGap(Log log, long fromOffset, long toOffset) {
    super.judgeGap(log, fromOffset, toOffset);
    if (isAutomatic()) {
      pastOf(log).mayHaveCommit((int) toOffset, (int) toOffset);
    }
  }

  /** The partition of the last record of this run; null if there was none. */
  Log lastLog() {
    return lastLog;
  }

  int lastOffsetIn(Log log) {
    return pastOf(log).lastOffset;
  }

  void onCommit(Log log, int offset, boolean isConfirmed) {
    Past past = pastOf(log);
    if (isConfirmed) {
      past.isCommitted = true;
      past.lowestCommit = past.highestCommit = offset;
    } else {
      past.mayHaveCommit(offset, offset);
    }
  }

  /**
   * @param isClean whether the member had its connection throughout, and has left its group
   * @param hasFinished whether it has let its loop finish the last record
   */
  void onStopped(boolean isClean, boolean hasFinished) {
    for (Log log : logs()) {
      Past past = pastOf(log);
      if (isClean && past.isAssigned && isAutomatic()) {
        past.isCommitted = true;
        if (past.lastOffset != NONE) {
          // A loop has not processed the record in its hand.
          past.lowestCommit =
              past.lastOffset + (isJavaScript && !hasFinished && log == lastLog ? 0 : 1);
        }
      }
      past.isAssigned = false;
      past.repeatsFrom = Integer.MAX_VALUE;
      past.lastOffset = NONE;
    }
    places.clear();
    isRunning = false;
    lastLog = null;
  }
}
