package io.millrace.verticle.shard;

import io.millrace.bus.Admission;
import io.millrace.log.scrub.ScrubCycle;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.limit.ByteRateLimit;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.system.OpenFiles;
import io.millrace.partition.MessageIdMemory;
import io.millrace.verticle.replication.FetchWindows;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The limits and rates that hold for all shards of a node together. One shard may use all of each.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeLimits {
  private final int shards;
  private final ByteRateLimit moveThrottle;
  private final FetchWindows fetchWindows;
  private final AppendFiles appendFiles;
  private final ScrubCycle scrubCycle = new ScrubCycle();
  private final Admission queueReads;
  private final MessageIdMemory messageIds;
  private final AtomicInteger awaitedFlushes = new AtomicInteger();
  private final Map<Tasks.Pool, AtomicInteger> waitingReads =
      Map.of(Tasks.Pool.READ, new AtomicInteger(), Tasks.Pool.DOWNLOAD, new AtomicInteger());

  /** The limits of shards that run without a node. */
  public NodeLimits(SettingValues broker, int shards, TimeSource time) {
    this(broker, MemoryPlan.ofProcess(broker), shards, time);
  }

  public NodeLimits(SettingValues broker, MemoryPlan plan, int shards, TimeSource time) {
    this.shards = shards;
    this.messageIds = new MessageIdMemory(broker, plan);
    long nowNanos = time.monotonicNanos();
    this.moveThrottle =
        new ByteRateLimit(
            broker.get(ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC), nowNanos);
    this.fetchWindows = new FetchWindows(broker, nowNanos);
    this.queueReads =
        new Admission(Integer.MAX_VALUE, broker.get(ShareSettings.SHARE_READ_CACHE_BYTES));
    this.appendFiles = new AppendFiles(OpenFiles.ofProcess()::forAppending, shards);
  }

  /** The rate at which partitions are copied that are being added to the node. */
  ByteRateLimit moveThrottle() {
    return moveThrottle;
  }

  int shards() {
    return shards;
  }

  FetchWindows fetchWindows() {
    return fetchWindows;
  }

  /** The memory of all {@link QueueReadCache}s. */
  Admission queueReads() {
    return queueReads;
  }

  public MessageIdMemory messageIds() {
    return messageIds;
  }

  AppendFiles appendFiles() {
    return appendFiles;
  }

  /** The number of running flushes for which acknowledgements wait. */
  AtomicInteger awaitedFlushes() {
    return awaitedFlushes;
  }

  /** The cycle of the scrubbers, which read nothing until it is started. */
  public ScrubCycle scrubCycle() {
    return scrubCycle;
  }

  /** The number of unfinished tasks in each pool to which {@code log.read.queue.max} applies. */
  Map<Tasks.Pool, AtomicInteger> waitingReads() {
    return waitingReads;
  }
}
