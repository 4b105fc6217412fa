package io.millrace.verticle.shard;

import io.millrace.log.Journal;
import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.partition.Partition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flushes of a shard that share one fsync of the {@link Journal}: small writes whose
 * acknowledgements wait. One group runs at a time, and the next gathers meanwhile. A partition that
 * is alone on the node syncs its segment.
 *
 * <p>Threading: the shard's thread.
 */
final class JointFlushes {
  private static final Logger LOG = LoggerFactory.getLogger(JointFlushes.class);

  private final Journal journal;
  private final Workers workers;
  private final AtomicInteger runningOnNode;
  private final Set<HostedPartition> waiting = new LinkedHashSet<>();
  private int running;

  /** The scheduler's way to begin the flush of one partition. */
  interface Starter {
    void begin(HostedPartition hosted, Workers workers, Journal.TailSink sink);
  }

  /**
   * @param runningOnNode the number of partitions in the running groups of all shards
   */
  JointFlushes(Journal journal, Workers workers, AtomicInteger runningOnNode) {
    this.journal = journal;
    this.workers = workers;
    this.runningOnNode = runningOnNode;
  }

  /** Lets a partition wait for the next group, if its flush is of that kind. */
  boolean offer(HostedPartition hosted) {
    if (!fits(hosted)) {
      return false;
    }
    waiting.add(hosted);
    return true;
  }

  private static boolean fits(HostedPartition hosted) {
    Partition partition = hosted.partition();
    return partition.isFlushAwaited()
        && !hosted.isClosing()
        && partition.log().hasOnlySmallTail()
        && partition.isFlushDue();
  }

  /** The number of partitions that wait or are being flushed. */
  int size() {
    return waiting.size() + running;
  }

  /** Begins the next group if it can, and returns the partitions that must be flushed alone. */
  List<HostedPartition> start(Starter starter) {
    if (running > 0 || waiting.isEmpty()) {
      return List.of();
    }
    boolean isLone = waiting.size() + runningOnNode.get() == 1;
    boolean mayJoin = waiting.size() == 1 || journal.isReady();
    Journal.Commit commit = journal.begin();
    FlushGroup group = new FlushGroup();
    List<HostedPartition> others = new ArrayList<>();
    for (HostedPartition hosted : waiting) {
      if (mayJoin && fits(hosted)) {
        starter.begin(
            hosted,
            group,
            isLone ? Journal.TailSink.NONE : commit.sinkFor(hosted.partition().id()));
      } else {
        others.add(hosted);
      }
    }
    waiting.clear();
    running = group.size();
    if (running > 0) {
      runningOnNode.addAndGet(running);
      group.start(workers, commit::sync, this::onEnded);
    }
    if (!isLone) {
      journal.maintenance().ifPresent(this::maintain);
    }
    return others;
  }

  private void maintain(LogTask<Boolean> task) {
    workers.run(
        task,
        isReady -> LOG.debug("the write-ahead log has room: {}", isReady),
        failure -> LOG.warn("cannot make room in the write-ahead log", failure));
  }

  private void onEnded() {
    runningOnNode.addAndGet(-running);
    running = 0;
  }
}
