package io.millrace.share;

import static io.millrace.share.QueueModel.require;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.Metrics;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import io.millrace.testing.SimulatedTime;
import io.millrace.verticle.shard.OpenExchanges;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One process of a node in a {@link QueueCluster}: the shard that has the topic's partitions. */
final class QueueNode {
  private static final int TICK_MS = 25;

  /** An event that asks the log this often is taken for an endless loop. */
  private static final int MAX_STEPS = 100_000;

  private final QueueCluster cluster;
  private final SimulatedTime time;
  private final StateMemory memory = new StateMemory(1 << 30);
  private final Deque<Runnable> afterwards = new ArrayDeque<>();
  private final Map<PartitionId, ShareLeader> leaders = new LinkedHashMap<>();
  private final Map<PartitionId, Runnable> watches = new LinkedHashMap<>();
  private final List<BufferSlice> slices = new ArrayList<>();
  private final OpenExchanges exchanges;
  private final ShareContext context;
  private ClusterImage image = ClusterImage.empty();
  private boolean isKilled;
  private boolean leads;
  private int epoch = -1;
  private long leaseUntilMs;
  private long pausedUntilMs;
  private int threadMs = 1;
  private int inspections;
  private int steps;

  QueueNode(QueueCluster cluster) {
    this.cluster = cluster;
    this.time = cluster.time;
    this.exchanges = new OpenExchanges(time, afterwards::add);
    this.context =
        new ShareContext(
            new NodeSettings(cluster.settings, () -> image),
            () -> image,
            cluster.peersOf(this),
            new Threads(),
            afterwards::add,
            time,
            memory,
            new ShareMeters(Metrics.NONE),
            QueueCluster.GRACE_MS);
    after(TICK_MS, this::tick);
  }

  /** Runs an event on the shard's thread. */
  void after(long delayMs, Runnable event) {
    time.afterMs(
        delayMs,
        () -> {
          if (time.wallClockMs() < pausedUntilMs) {
            after(pausedUntilMs - time.wallClockMs(), event);
          } else if (!isKilled) {
            run(event);
          }
        });
  }

  private void run(Runnable event) {
    steps = 0;
    if (image != cluster.image()) {
      image = cluster.image();
      leaders.values().forEach(ShareLeader::onImage);
    }
    event.run();
    while (!afterwards.isEmpty()) {
      step();
      afterwards.remove().run();
    }
  }

  private void step() {
    require(++steps < MAX_STEPS, "EventsEnd", "an event does not end");
  }

  private void tick() {
    leaders.values().forEach(ShareLeader::tick);
    exchanges.tick();
    slices.removeIf(slice -> slice.references() == 0);
    after(TICK_MS, this::tick);
  }

  /** Applies the newest leadership; the node may have missed earlier ones. */
  void learn(boolean isLeader, int leaderEpoch) {
    leads = isLeader;
    epoch = leaderEpoch;
    leaseUntilMs = Long.MAX_VALUE;
    if (!isLeader) {
      closeLeaders();
    }
  }

  private void closeLeaders() {
    StreamException cause = new StreamException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "replaced");
    leaders.values().forEach(leader -> leader.close(cause));
    leaders.clear();
    watches.clear();
  }

  /** Lets the lease of this epoch end after a while. */
  void endLease(int ofEpoch, int afterMs) {
    if (epoch == ofEpoch) {
      leaseUntilMs = time.wallClockMs() + afterMs;
    }
  }

  private boolean hasLease() {
    return leads && time.wallClockMs() < leaseUntilMs;
  }

  void pause(int ms) {
    pausedUntilMs = Math.max(pausedUntilMs, time.wallClockMs() + ms);
  }

  /** Makes work on other threads take so long. */
  void slowThreads(int ms) {
    threadMs = ms;
  }

  void kill() {
    isKilled = true;
  }

  ShareLeader leaderOf(PartitionId id) {
    return leaders.computeIfAbsent(
        id, first -> new ShareLeader(QueueCluster.GROUP, id, new Log(id), context));
  }

  void exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    if (leads) {
      exchanges.start(request, this::leaderOf, whenDone);
    } else {
      whenDone.accept(
          request.entries().stream()
              .map(entry -> ShareResult.failed(entry, ErrorCode.NOT_LEADER_OR_FOLLOWER, ""))
              .toList());
    }
  }

  void inspect(ShareInspection inspection, Consumer<ShareStatus> whenDone) {
    if (leads) {
      inspections++;
      leaderOf(inspection.partition())
          .inspect(
              inspection,
              status -> {
                inspections--;
                whenDone.accept(status);
              });
    }
  }

  void forgetOldestRequest() {
    exchanges.forgetOldest();
  }

  /** Wakes those who wait for the partition to grow. */
  void onAppended(PartitionId id) {
    Runnable watch = watches.remove(id);
    if (watch != null) {
      afterwards.add(watch);
    }
  }

  long stateBytes() {
    return memory.bytes(StateMemory.Kind.QUEUES);
  }

  /** Checks that nothing is left once the workers have stopped, and closes the leaders. */
  void finish() {
    require(exchanges.count() == 0, "RequestsAnswered", exchanges.count() + " of workers wait");
    require(inspections == 0, "RequestsAnswered", inspections + " inspections wait");
    require(slices.isEmpty(), "SlicesReleased", slices.size() + " are held");
    run(this::closeLeaders);
    require(stateBytes() == 0, "StateWithinBudget", "closed queues keep " + stateBytes());
  }

  private final class Threads implements Workers {
    @Override
    public <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
      after(
          cluster.fails() ? cluster.random.nextInt(3 * QueueCluster.GRACE_MS) : threadMs,
          () -> {
            if (cluster.fails() && cluster.random.nextBoolean()) {
              whenFailed.accept(new IOException("the disk fails"));
              return;
            }
            try {
              whenDone.accept(task.run());
            } catch (IOException e) {
              throw new AssertionError("the records are intact", e);
            }
          });
    }
  }

  private final class Log implements ShareLog {
    private final PartitionId id;
    private final JobLog log;

    Log(PartitionId id) {
      this.id = id;
      this.log = cluster.logs.get(id.partition());
    }

    @Override
    public long retentionMs() {
      return cluster.retentionMs;
    }

    @Override
    public TopicPartition name() {
      return new TopicPartition(QueueCluster.TOPIC, id.partition());
    }

    @Override
    public OffsetResult end(Isolation isolation) {
      step();
      return hasLease()
          ? new OffsetResult(
              ErrorCode.NONE, "", log.end(isolation), -1, epoch, log.start(), log.end())
          : OffsetResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "no lease");
    }

    @Override
    public void read(
        long offset,
        long lastOffset,
        int maxBytes,
        Isolation isolation,
        Consumer<ReadResult> whenRead) {
      if (!hasLease()) {
        whenRead.accept(ReadResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "no lease"));
        return;
      }
      ReadResult whole = log.read(offset, maxBytes, isolation);
      whole.slice().ifPresent(slice -> slices.add((BufferSlice) slice));
      if (!cluster.fails() && !cluster.fails()) {
        whenRead.accept(whole);
        return;
      }
      int fault = cluster.random.nextInt(8);
      ReadResult result = fault < 2 ? whole.releaseRecords() : whole;
      after(
          cluster.random.nextInt(300),
          () -> whenRead.accept(fault == 0 ? ReadResult.failed(ErrorCode.THROTTLED, "") : result));
    }

    @Override
    public void find(long timestampMs, Consumer<OffsetResult> whenFound) {
      throw new AssertionError("no queue here begins at a time");
    }

    @Override
    public void watch(Isolation isolation, Runnable action) {
      watches.put(id, action);
    }

    @Override
    public boolean isErasedGap(long offset) {
      return false; // These logs have no erasures.
    }

    @Override
    public long sizeBytesFrom(long offset) {
      return 0; // These logs have no limit of size.
    }

    @Override
    public int latestEpoch() {
      return log.latestEpoch();
    }

    @Override
    public long endOfEpoch(int leaderEpoch) {
      return log.endOfEpoch(leaderEpoch);
    }
  }
}
