package io.millrace.verticle.shard;

import io.millrace.log.Journal;
import io.millrace.log.Workers;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.partition.Partition;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of fsyncs for a shard's partitions. An fsync starts at once if writes are
 * acknowledged only after it, otherwise when {@code flush.ms} has passed, longest due first. The
 * number of concurrent fsyncs is limited; records written meanwhile are covered by the partition's
 * next one. Small writes whose acknowledgements wait go to {@link JointFlushes}. Other awaited
 * fsyncs have threads of their own, so none waits behind those in the background.
 *
 * <p>A partition that was written to keeps its file open. If there are more open files than
 * allowed, all dirty partitions are flushed as soon as possible, and the files that have been clean
 * longest are closed.
 *
 * <p>Threading: the shard's thread. {@link #afterEvent} must follow each event.
 */
final class FlushScheduler {
  private static final Logger LOGGER = LoggerFactory.getLogger(FlushScheduler.class);

  /** The time of a task that runs several background fsyncs; a slow disk gets a thread for each. */
  private static final long GROUP_NANOS = 8_000_000;

  private static final int MAX_GROUP = 32;

  private final TimeSource time;
  private final int maxInFlight;
  private final Metrics.Timer delay;
  private final AppendFiles files;
  private final Workers pool;
  private final Workers awaitedPool;
  private final @Nullable JointFlushes joint;

  /** The partitions with unflushed writes, oldest write first. */
  private final Map<HostedPartition, Due> dirty = new LinkedHashMap<>();

  private final NavigableSet<Due> schedule = new TreeSet<>();

  /** Partitions that are flushed and still have an open file, longest clean first. */
  private final Set<HostedPartition> clean = new LinkedHashSet<>();

  /** Partitions whose acknowledgements wait for an fsync of their own. */
  private final TopicTurns awaited = new TopicTurns();

  /** Partitions whose flushes have left out new leader epochs, oldest first. */
  private final Set<HostedPartition> withUnstoredEpochs = new LinkedHashSet<>();

  private int inFlight;
  private int awaitedInFlight;
  private boolean isJointsTurn;
  private int flushingFiles;
  private long groupLimit = 1;
  private int countedFiles;
  private long lastNumber;

  /** The time of a partition's next fsync; the number keeps equal times in order. */
  private record Due(long nanos, long number, HostedPartition hosted) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return nanos == other.nanos
          ? Long.compare(number, other.number)
          : Long.signum(nanos - other.nanos);
    }
  }

  /**
   * @param maxInFlight the most concurrent fsyncs in the background
   * @param files the node's count of partitions with a file open for appends
   * @param joint null without a journal
   */
  FlushScheduler(
      TimeSource time,
      Metrics metrics,
      int maxInFlight,
      AppendFiles files,
      Tasks tasks,
      @Nullable JointFlushes joint) {
    this.pool = tasks.on(Tasks.Pool.FLUSH);
    this.awaitedPool = tasks.on(Tasks.Pool.AWAITED_FLUSH);
    this.joint = joint;
    this.time = time;
    this.files = files;
    this.maxInFlight = maxInFlight;
    this.delay =
        metrics.timer(
            "millrace.log.flush.delay",
            "Latency from a write to the end of the fsync that covers it.");
  }

  /** Starts the awaited fsyncs of the partitions that the last events have written to. */
  void afterEvent() {
    List<HostedPartition> alone = joint == null ? List.of() : joint.start(this::beginIn);
    for (HostedPartition hosted : alone) {
      if (hosted.partition().isDirty() && !hosted.isClosing()) {
        beginOrSchedule(hosted);
      }
    }
    beginAwaited();
  }

  private void beginAwaited() {
    while (awaitedInFlight < Tasks.MAX_AWAITED_FLUSHES) {
      HostedPartition next =
          joint != null && (isJointsTurn || awaited.isEmpty()) ? joint.nextWithoutRoom() : null;
      isJointsTurn = next == null;
      if (next == null && awaited.isEmpty()) {
        return;
      }
      next = next == null ? awaited.remove() : next;
      if (!next.isClosing() && next.partition().isFlushDue()) {
        beginAlone(next);
      } else {
        touched(next);
      }
    }
  }

  private void beginAlone(HostedPartition hosted) {
    FlushGroup group = new FlushGroup();
    beginIn(hosted, group, Journal.TailSink.NONE);
    awaitedInFlight++;
    group.start(awaitedPool, () -> {}, () -> awaitedInFlight--);
  }

  /** Called when the partition may have been written to, or its fsync may be due earlier. */
  void touched(HostedPartition hosted) {
    if (!hosted.partition().isDirty() || hosted.isClosing() || hosted.isFlushing()) {
      return; // The end of a flush calls this again.
    }
    clean.remove(hosted);
    if (joint != null && joint.offer(hosted)) {
      unschedule(hosted);
    } else {
      beginOrSchedule(hosted);
    }
  }

  private void beginOrSchedule(HostedPartition hosted) {
    boolean isDue = hosted.partition().isFlushDue();
    if (isDue && hosted.partition().isFlushAwaited()) {
      unschedule(hosted);
      awaited.add(hosted);
    } else if (isDue && inFlight < maxInFlight) {
      begin(hosted);
    } else {
      schedule(hosted);
    }
  }

  private void schedule(HostedPartition hosted) {
    long nanos = hosted.partition().flushDueNanos();
    Due before = dirty.get(hosted);
    if (before != null && before.nanos() == nanos) {
      return;
    }
    if (before != null) {
      schedule.remove(before);
    }
    Due due = new Due(nanos, ++lastNumber, hosted);
    dirty.put(hosted, due);
    schedule.add(due);
  }

  private void unschedule(HostedPartition hosted) {
    Due due = dirty.remove(hosted);
    if (due != null) {
      schedule.remove(due);
    }
  }

  /**
   * Called after old segments may have been deleted. The leader epochs on the disk follow with a
   * flush, which a partition without appends would never have.
   */
  void onDeleted(HostedPartition hosted) {
    if (!hosted.partition().isDirty() && !hosted.isClosing()) {
      hosted.partition().requestFlush();
    }
    touched(hosted);
  }

  void forget(HostedPartition hosted) {
    unschedule(hosted);
    clean.remove(hosted);
    withUnstoredEpochs.remove(hosted);
  }

  private int tooManyOpen() {
    int before = countedFiles;
    int awaitedFiles = awaited.size() + awaitedInFlight + (joint == null ? 0 : joint.size());
    countedFiles = dirty.size() + flushingFiles + clean.size() + awaitedFiles;
    return files.update(before, countedFiles);
  }

  private void closeLongestClean() {
    Iterator<HostedPartition> longest = clean.iterator();
    for (int left = tooManyOpen(); left > 0 && longest.hasNext(); left--) {
      longest.next().partition().log().closeIdleFiles();
      longest.remove();
    }
  }

  /** Starts the fsyncs that are due. */
  void run() {
    closeLongestClean();
    storeEpochs();
    while (inFlight < maxInFlight) {
      HostedPartition due = tooManyOpen() > 0 ? oldestToClose() : longestDue();
      if (due == null) {
        return;
      }
      begin(due);
    }
  }

  /** Each costs its partition two more fsyncs, so only a few do it at a time. */
  private void storeEpochs() {
    Iterator<HostedPartition> oldestFirst = withUnstoredEpochs.iterator();
    for (int left = maxInFlight; left > 0 && oldestFirst.hasNext(); left--) {
      HostedPartition hosted = oldestFirst.next();
      Partition partition = hosted.partition();
      if (partition.offline().isEmpty() && partition.log().hasUnstoredEpochs()) {
        partition.log().requireEpochs();
        partition.requestFlush();
        touched(hosted);
      } else if (!hosted.isFlushing()) {
        oldestFirst.remove();
      }
    }
  }

  /** Null if no fsync is due. Looks at no partition whose time has not come. */
  private @Nullable HostedPartition longestDue() {
    while (!schedule.isEmpty() && time.monotonicNanos() - schedule.first().nanos() >= 0) {
      HostedPartition hosted = schedule.first().hosted();
      if (hosted.partition().isFlushDue()) {
        return hosted;
      } else if (needsFlush(hosted)) {
        schedule(hosted);
      } else {
        unschedule(hosted);
      }
    }
    return null;
  }

  /** The partition with the oldest write that can be flushed now; null if there is none. */
  private @Nullable HostedPartition oldestToClose() {
    Iterator<Due> oldestFirst = dirty.values().iterator();
    while (oldestFirst.hasNext()) {
      Due due = oldestFirst.next();
      due.hosted().partition().requestFlush();
      if (due.hosted().partition().isFlushDue()) {
        return due.hosted();
      } else if (!needsFlush(due.hosted())) {
        oldestFirst.remove();
        schedule.remove(due);
      }
    }
    return null;
  }

  private static boolean needsFlush(HostedPartition hosted) {
    return hosted.partition().isDirty() && hosted.partition().offline().isEmpty();
  }

  /** Small background fsyncs that are due go along, which spares waking a thread for each. */
  private void begin(HostedPartition first) {
    FlushGroup group = new FlushGroup();
    boolean isShared = mayShareTask(first);
    beginIn(first, group, Journal.TailSink.NONE);
    while (isShared && group.size() < groupLimit) {
      HostedPartition next = longestDue();
      if (next == null || !mayShareTask(next)) {
        break;
      }
      beginIn(next, group, Journal.TailSink.NONE);
    }
    inFlight++;
    flushingFiles += group.size();
    long beganNanos = time.monotonicNanos();
    group.start(
        pool,
        () -> {},
        () -> {
          inFlight--;
          flushingFiles -= group.size();
          long nanosEach = (time.monotonicNanos() - beganNanos) / group.size();
          groupLimit = Math.min(MAX_GROUP, GROUP_NANOS / Math.max(1, nanosEach));
          run();
        });
  }

  private static boolean mayShareTask(HostedPartition hosted) {
    return !hosted.partition().isFlushAwaited() && hosted.partition().log().smallTailBytes() > 0;
  }

  private void beginIn(HostedPartition hosted, Workers group, Journal.TailSink sink) {
    unschedule(hosted);
    long writtenNanos = hosted.partition().dirtySinceNanos();
    hosted.flush(
        group, sink, end -> flushed(hosted, writtenNanos, end), failure -> failed(hosted, failure));
  }

  private void flushed(HostedPartition hosted, long writtenNanos, long durableEndOffset) {
    delay.recordNanos(time.monotonicNanos() - writtenNanos);
    hosted.partition().onFlushed(durableEndOffset);
    if (!hosted.isClosing()) {
      clean.add(hosted);
      if (hosted.partition().log().hasUnstoredEpochs()) {
        withUnstoredEpochs.add(hosted);
      } else {
        withUnstoredEpochs.remove(hosted);
      }
    }
    touched(hosted);
  }

  private void failed(HostedPartition hosted, IOException failure) {
    hosted.partition().onFailed(failure);
    if (hosted.partition().offline().isEmpty()) {
      touched(hosted); // Nothing is lost, for example on a full disk: retry.
      return;
    }
    LOGGER.error(
        "taking partition offline, fsync failed: topic={} partition={} cause={}",
        hosted.partition().name().topic(),
        hosted.partition().name().partition(),
        failure.getMessage());
  }
}
