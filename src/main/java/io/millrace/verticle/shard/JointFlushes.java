package io.millrace.verticle.shard;

import io.millrace.log.Journal;
import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flushes of a shard that share one fsync of the {@link Journal}: small writes whose
 * acknowledgements wait. One group runs at a time, and the next gathers meanwhile. A partition that
 * is alone on the node syncs its segment. While the journal is full, the partitions keep waiting,
 * and are handed out to be synced alone.
 *
 * <p>Threading: the shard's thread.
 */
final class JointFlushes {
  private static final Logger LOG = LoggerFactory.getLogger(JointFlushes.class);

  /** The limit of a group, all of which a write must wait for if it has just missed it. */
  private static final int GROUP_BYTES = 4 << 20;

  private final Journal journal;
  private final Workers workers;
  private final AtomicInteger runningOnNode;
  private final TopicTurns waiting = new TopicTurns();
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
        && partition.log().smallTailBytes() > 0
        && partition.isFlushDue();
  }

  /** The number of partitions that wait or are being flushed. */
  int size() {
    return waiting.size() + running;
  }

  /** Begins the next group if it can, and returns the partitions that must be flushed alone. */
  List<HostedPartition> start(Starter starter) {
    if (running > 0 || waiting.isEmpty()) {
      return new ArrayList<>();
    }
    boolean isLone = waiting.size() + runningOnNode.get() == 1;
    long roomBytes = isLone ? GROUP_BYTES : Math.min(GROUP_BYTES, journal.roomBytes());
    Journal.Commit commit = journal.begin();
    FlushGroup group = new FlushGroup();
    List<HostedPartition> others = new ArrayList<>();
    for (HostedPartition next = waiting.peek(); next != null; next = waiting.peek()) {
      if (!fits(next)) {
        others.add(waiting.remove());
        continue;
      }
      roomBytes -= next.partition().log().smallTailBytes();
      if (roomBytes < 0) {
        break;
      }
      starter.begin(
          waiting.remove(),
          group,
          isLone ? Journal.TailSink.NONE : commit.sinkFor(next.partition().id()));
    }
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

  /** After {@link #start}, removes a partition for which it had no room; null if there is none. */
  @Nullable HostedPartition nextWithoutRoom() {
    return running == 0 && !waiting.isEmpty() ? waiting.remove() : null;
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
