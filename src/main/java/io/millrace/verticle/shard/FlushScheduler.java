package io.millrace.verticle.shard;

import io.millrace.log.Flush;
import io.millrace.log.WriteAheadLog;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.partition.Partition;
import io.millrace.verticle.shard.FlushQueue.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of fsyncs for a shard's partitions. {@link #route} decides how a partition is
 * flushed, when it joins the {@link FlushQueue} and again when its turn has come. Each route has a
 * limit of running flushes. Records written meanwhile are covered by the partition's next one.
 *
 * <p>A partition that was written to keeps its file open. If there are more open files than
 * allowed, all dirty partitions are flushed as soon as possible, and the files that have been clean
 * longest are closed.
 *
 * <p>Threading: the shard's thread. {@link #afterEvent} must follow each event.
 */
final class FlushScheduler {
  private static final Logger LOGGER = LoggerFactory.getLogger(FlushScheduler.class);

  /** The limit of a shared group, all of which a write must wait for if it has just missed it. */
  private static final int SHARED_BYTES = 4 << 20;

  /** The time of a task that runs several background fsyncs; a slow disk gets a thread for each. */
  private static final long GROUP_NANOS = 8_000_000;

  private static final int MAX_GROUP = 32;

  private final TimeSource time;
  private final int maxInBackground;
  private final Metrics.Timer delay;
  private final AppendFiles files;
  private final Tasks tasks;
  private final @Nullable WriteAheadLog wal;
  private final AtomicInteger awaitedOnNode;
  private final FlushQueue queue = new FlushQueue();

  /** Partitions that are flushed and still have an open file, longest clean first. */
  private final SequencedSet<HostedPartition> clean = new LinkedHashSet<>();

  /** Partitions whose flushes have left out new leader epochs, oldest first. */
  private final Set<HostedPartition> withUnstoredEpochs = new LinkedHashSet<>();

  private boolean isSharing;
  private int ownTasks;
  private int backgroundTasks;
  private int flushing;
  private long groupLimit = 1;
  private int countedFiles;

  /** A flush that has begun, with the time of its oldest write. */
  private record Running(HostedPartition hosted, Route route, long writtenNanos, Flush flush) {}

  /**
   * @param maxInBackground the most concurrent tasks for fsyncs that nobody waits for
   * @param files the node's count of partitions with a file open for appends
   * @param wal null if the node has no write-ahead log
   * @param awaitedOnNode the number of running awaited flushes of all shards
   */
  FlushScheduler(
      TimeSource time,
      Metrics metrics,
      int maxInBackground,
      AppendFiles files,
      Tasks tasks,
      @Nullable WriteAheadLog wal,
      AtomicInteger awaitedOnNode) {
    this.time = time;
    this.maxInBackground = maxInBackground;
    this.files = files;
    this.tasks = tasks;
    this.wal = wal;
    this.awaitedOnNode = awaitedOnNode;
    this.delay =
        metrics.timer(
            "millrace.log.flush.delay",
            "Latency from a write to the end of the fsync that covers it.");
  }

  /** A lone partition has nobody to share with, and a large tail is not worth a second write. */
  private Route route(HostedPartition hosted) {
    Partition partition = hosted.partition();
    if (!partition.isFlushAwaited() || !partition.isFlushDue()) {
      return Route.LATER;
    }
    boolean isAlone = awaitedOnNode.get() == 0 && !queue.hasAwaitedBesides(hosted);
    int tailBytes = partition.log().smallTailBytes();
    return wal != null && !isAlone && tailBytes > 0 && wal.admits(partition.id(), tailBytes)
        ? Route.SHARED
        : Route.OWN;
  }

  private static boolean needsFlush(HostedPartition hosted) {
    // The end of a flush queues the partition again.
    return hosted.partition().isDirty()
        && hosted.partition().offline().isEmpty()
        && !hosted.isClosing()
        && !hosted.isFlushing();
  }

  /** Called when the partition may have been written to, or its fsync may be due earlier. */
  void touched(HostedPartition hosted) {
    if (needsFlush(hosted)) {
      clean.remove(hosted);
      Route route = route(hosted);
      queue.put(hosted, route);
      if (route == Route.LATER && hosted.partition().isFlushDue()) {
        startBackground();
      }
    }
  }

  /** The first partition on a route that still belongs there; those before it are moved. */
  private @Nullable HostedPartition next(Route route) {
    for (HostedPartition first = queue.first(route); first != null; first = queue.first(route)) {
      if (!needsFlush(first)) {
        queue.remove(first);
        continue;
      }
      queue.put(first, route(first));
      if (first.equals(queue.first(route))) {
        return first;
      }
    }
    return null;
  }

  /** Starts the awaited fsyncs of the partitions that the last events have written to. */
  void afterEvent() {
    startOwn(); // The first partition of an event has seemed alone, and may move.
    while (wal != null && !isSharing && queue.first(Route.SHARED) != null) {
      startShared(wal);
      startOwn();
    }
  }

  private void startShared(WriteAheadLog log) {
    List<Running> group = new ArrayList<>();
    Map<PartitionId, Flush> flushes = new LinkedHashMap<>();
    long leftBytes = Math.min(SHARED_BYTES, log.roomBytes());
    for (HostedPartition next = next(Route.SHARED); next != null; next = next(Route.SHARED)) {
      leftBytes -= next.partition().log().smallTailBytes();
      if (leftBytes < 0 && !group.isEmpty()) {
        break;
      }
      group.add(begin(next, Route.SHARED));
      flushes.put(next.partition().id(), group.getLast().flush());
    }
    isSharing = !group.isEmpty();
    if (isSharing) {
      log.submit(flushes, durableEnds -> tasks.handBack(() -> onAnswer(group, durableEnds)));
    }
  }

  private void onAnswer(List<Running> group, Map<PartitionId, Long> durableEnds) {
    isSharing = false;
    for (Running running : group) {
      Long end = durableEnds.get(running.hosted().partition().id());
      if (end == null) {
        syncOwn(running);
      } else {
        Events.guard(() -> flushed(running, end));
      }
    }
  }

  private void startOwn() {
    for (HostedPartition next = next(Route.OWN);
        next != null && ownTasks < Tasks.MAX_AWAITED_FLUSHES;
        next = next(Route.OWN)) {
      syncOwn(begin(next, Route.OWN));
    }
  }

  private void syncOwn(Running running) {
    ownTasks++;
    sync(Tasks.Pool.AWAITED_FLUSH, List.of(running), () -> ownTasks--);
  }

  /** Small fsyncs that are due go along, which spares waking a thread for each. */
  private void startBackground() {
    while (backgroundTasks < maxInBackground) {
      List<Running> group = new ArrayList<>();
      for (HostedPartition next = nextDue(); next != null; next = nextDue()) {
        boolean isSmall = next.partition().log().smallTailBytes() > 0;
        if (isSmall || group.isEmpty()) {
          group.add(begin(next, Route.LATER));
        }
        if (!isSmall || group.size() >= groupLimit) {
          break;
        }
      }
      if (group.isEmpty()) {
        return;
      }
      backgroundTasks++;
      long beganNanos = time.monotonicNanos();
      sync(
          Tasks.Pool.FLUSH,
          group,
          () -> {
            backgroundTasks--;
            long nanosEach = (time.monotonicNanos() - beganNanos) / group.size();
            groupLimit = Math.min(MAX_GROUP, GROUP_NANOS / Math.max(1, nanosEach));
            run();
          });
    }
  }

  private @Nullable HostedPartition nextDue() {
    HostedPartition first = next(Route.LATER);
    if (first != null && tooManyOpen() > 0) {
      first.partition().requestFlush();
    }
    return first != null && first.partition().isFlushDue() ? first : null;
  }

  private Running begin(HostedPartition hosted, Route route) {
    queue.remove(hosted);
    count(route, 1);
    return new Running(hosted, route, hosted.partition().dirtySinceNanos(), hosted.beginFlush());
  }

  private void count(Route route, int change) {
    flushing += change;
    if (route != Route.LATER) {
      awaitedOnNode.addAndGet(change);
    }
  }

  /** Runs flushes one after the other as one task; {@code whenEnded} follows their reports. */
  private void sync(Tasks.Pool pool, List<Running> group, Runnable whenEnded) {
    Consumer<List<Runnable>> report =
        outcomes -> {
          outcomes.forEach(Events::guard);
          whenEnded.run();
        };
    tasks.run(
        pool,
        () -> group.stream().map(this::attempt).toList(),
        report,
        failure ->
            report.accept(
                group.stream().<Runnable>map(one -> () -> failed(one, failure)).toList()));
  }

  private Runnable attempt(Running running) {
    return WorkerTasks.attempt(
        running.flush(), end -> flushed(running, end), failure -> failed(running, failure));
  }

  private void flushed(Running running, long durableEndOffset) {
    HostedPartition hosted = running.hosted();
    count(running.route(), -1);
    delay.recordNanos(time.monotonicNanos() - running.writtenNanos());
    hosted.endFlush(() -> hosted.partition().onFlushed(durableEndOffset));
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

  private void failed(Running running, IOException failure) {
    Partition partition = running.hosted().partition();
    count(running.route(), -1);
    running.hosted().endFlush(() -> partition.onFailed(failure));
    touched(running.hosted()); // If nothing is lost, for example on a full disk, it is retried.
    if (partition.offline().isPresent()) {
      LOGGER.error(
          "taking partition offline, fsync failed: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          failure.getMessage());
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
    queue.remove(hosted);
    clean.remove(hosted);
    withUnstoredEpochs.remove(hosted);
  }

  /** Starts the background fsyncs that are due. */
  void run() {
    for (int left = tooManyOpen(); left > 0 && !clean.isEmpty(); left--) {
      clean.removeFirst().partition().log().closeIdleFiles();
    }
    storeEpochs();
    startBackground();
  }

  private int tooManyOpen() {
    int before = countedFiles;
    countedFiles = queue.size() + flushing + clean.size();
    return files.update(before, countedFiles);
  }

  /** Each costs its partition two more fsyncs, so only a few do it at a time. */
  private void storeEpochs() {
    Iterator<HostedPartition> oldestFirst = withUnstoredEpochs.iterator();
    for (int left = maxInBackground; left > 0 && oldestFirst.hasNext(); left--) {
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
}
