package io.millrace.partition;

import io.millrace.bus.client.ReplicaFetchProgress;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.replication.ReplicaFetch;
import io.millrace.testing.SimulatedTime;
import io.millrace.verticle.Outbox;
import io.millrace.verticle.replication.Followers;
import io.millrace.verticle.replication.LeaderLogs;
import io.millrace.verticle.replication.PendingDeletions;
import io.millrace.verticle.replication.ReplicaFetchHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The fetches of a node in one life, with idle ones. The leader's shards run the real {@link
 * ReplicaFetchHandler}, and the follower gives a fetch up by the real {@link ReplicaFetchProgress}.
 * Its times are in proportion to the lag time.
 */
public final class SimulatedFetches {
  public static final long TICK_MS = 25;

  private static final SettingValues SETTINGS = BrokerSettings.of(Map.of());
  private static final int MAX_BYTES = 2_000;
  private static final long TIMEOUT_NANOS = 100 * SimulatedTime.MS;

  private final Node node;
  private final FetchFaults faults;
  private final Map<PartitionId, SimulatedPartition> partitions = new LinkedHashMap<>();
  private final List<Shard> shards = new ArrayList<>();
  private final Map<Long, Call> calls = new LinkedHashMap<>();
  private final Map<NodeId, List<Asked>> settled = new LinkedHashMap<>();
  private final Map<Address<ReplyBatch>, NodeId> followers = new LinkedHashMap<>();
  private long lastCall;

  /** The node, in one life. */
  public interface Node {
    NodeId self();

    TimeSource time();

    long brokerEpoch();

    void later(long fromMs, long toMs, Runnable what);

    /** Brings something to the present life of another node, if the network does. */
    void post(NodeId to, Consumer<SimulatedFetches> onArrival);
  }

  /** A partition's fetch of this number. */
  record Asked(SimulatedPartition replica, long number, long imageVersion, ReplicaFetch fetch) {
    PartitionId id() {
      return replica.partition().id();
    }

    ReplicaFetchRequest.Entry entry() {
      return new ReplicaFetchRequest.Entry(
          id(),
          fetch.leaderEpoch(),
          fetch.fetchOffset(),
          fetch.durableOffset(),
          fetch.lastFetchedEpoch(),
          fetch.highWatermark());
    }
  }

  private record Call(List<Asked> asked, ReplicaFetchProgress progress) {}

  public SimulatedFetches(Node node, FetchFaults faults) {
    this.node = node;
    this.faults = faults;
    for (int i = 0; i < faults.shards(); i++) {
      shards.add(new Shard(i));
    }
  }

  /** Takes over the fetches of a replica. */
  public void add(SimulatedPartition replica) {
    partitions.put(replica.partition().id(), replica);
    replica.fetchThrough(this);
  }

  FetchFaults faults() {
    return faults;
  }

  /** Sends a fetch that is answered at once, or lets a settled partition join the next idle one. */
  void fetch(NodeId leader, Asked asked, boolean isSettled) {
    if (isSettled) {
      settled.computeIfAbsent(leader, first -> new ArrayList<>()).add(asked);
    } else {
      send(leader, List.of(asked), 0);
    }
  }

  public void tick() {
    for (Shard shard : shards) {
      if (faults.stuckNanos(node.self(), shard.number) == 0) {
        shard.run(shard.handler::expire);
      }
    }
    long now = node.time().monotonicNanos();
    for (long id : List.copyOf(calls.keySet())) {
      if (now - calls.get(id).progress().deadlineNanos() >= 0) {
        end(id);
      }
    }
    int heartbeatMs = (int) (faults.lagNanos() / 16 / SimulatedTime.MS);
    settled.forEach((leader, asked) -> send(leader, asked, heartbeatMs));
    settled.clear();
  }

  private void send(NodeId leader, List<Asked> asked, int heartbeatMs) {
    long untilNanos = node.time().monotonicNanos() + heartbeatMs * SimulatedTime.MS;
    ReplicaFetchRequest request =
        new ReplicaFetchRequest(
            ++lastCall,
            Addresses.loop(node.self().value()),
            node.self(),
            node.brokerEpoch(),
            asked.get(0).imageVersion(),
            MAX_BYTES,
            untilNanos,
            untilNanos + (heartbeatMs == 0 ? TIMEOUT_NANOS : faults.lagNanos() / 8),
            asked.stream().map(Asked::entry).toList(),
            false,
            3 * heartbeatMs,
            heartbeatMs);
    calls.put(lastCall, new Call(asked, new ReplicaFetchProgress(request)));
    node.post(leader, there -> there.onRequest(request));
  }

  private void onRequest(ReplicaFetchRequest request) {
    if (faults.isDead(request.replica())) {
      return;
    }
    for (Shard shard : shards) {
      List<ReplicaFetchRequest.Entry> own =
          request.entries().stream()
              .filter(entry -> entry.partition().partition() % shards.size() == shard.number)
              .toList();
      if (!own.isEmpty()) {
        shard.handle(request.of(own, MAX_BYTES));
      }
    }
  }

  private void onPart(ReplicaFetchReply part, List<byte[]> batches) {
    Call call = calls.get(part.correlationId());
    if (call == null || !call.progress().isFor(part)) {
      return;
    }
    call.progress().onPart(part, node.time().monotonicNanos());
    for (int i = 0; i < batches.size(); i++) {
      ReplicaFetchReply.Result result = part.results().get(i);
      for (Asked asked : call.asked()) {
        if (asked.id().equals(result.partition())) {
          asked
              .replica()
              .answered(
                  asked.number(),
                  Followers.answer(result, asked.fetch().lastFetchedEpoch()),
                  batches.get(i));
        }
      }
    }
    if (call.progress().isComplete()) {
      end(part.correlationId());
    }
  }

  private void end(long id) {
    calls.remove(id).asked().forEach(asked -> asked.replica().gaveUp(asked.number()));
  }

  /** A shard, as the leader of its partitions. */
  private final class Shard implements LeaderLogs, Workers {
    private final int number;
    private final Outbox outbox = new Outbox((to, mail) -> post(followers.get(to), mail));
    private final ReplicaFetchHandler handler;

    Shard(int number) {
      this.number = number;
      this.handler =
          new ReplicaFetchHandler(
              number,
              this,
              new PendingDeletions(this, outbox, node.time()),
              outbox,
              node.time(),
              this::soon,
              SETTINGS);
    }

    void handle(ReplicaFetchRequest request) {
      followers.put(request.replyTo(), request.replica());
      if (faults.stuckNanos(node.self(), number) > 0) {
        faults.onHeldUp();
      }
      run(() -> handler.handle(request));
    }

    private void soon(Runnable event) {
      node.later(0, 0, () -> run(event));
    }

    /** Runs an event, once the shard is not stuck. */
    void run(Runnable event) {
      long stuckNanos = faults.stuckNanos(node.self(), number);
      if (stuckNanos > 0) {
        long ms = stuckNanos / SimulatedTime.MS + 1;
        node.later(ms, ms, () -> run(event));
      } else {
        event.run();
        outbox.flush();
      }
    }

    private void post(NodeId follower, ReplyBatch mail) {
      for (var reply : mail.replies()) {
        ReplicaFetchReply part = (ReplicaFetchReply) reply;
        boolean hasRecords = part.recordBytes() > 0;
        List<byte[]> batches =
            part.results().stream()
                .map(result -> result.slice().map(SimulatedPartition::bytes).orElse(new byte[0]))
                .toList();
        if (!part.isOfIdleFetch() || !faults.losesPart(hasRecords)) {
          node.post(follower, there -> there.onPart(part, batches));
        }
      }
    }

    @Override
    public Optional<Partition> get(PartitionId id) {
      return Optional.ofNullable(partitions.get(id)).map(SimulatedPartition::partition);
    }

    @Override
    public ReplicaFetchReply.Result missing(ReplicaFetchRequest.Entry entry) {
      return ReplicaFetchReply.Result.failed(
          entry.partition(), ErrorCode.NOT_LEADER_OR_FOLLOWER, "not open", entry.fetchOffset());
    }

    @Override
    public boolean hasRoomToRead() {
      return true;
    }

    @Override
    public Workers readers() {
      return this;
    }

    @Override
    public <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
      soon(() -> whenDone.accept(SimulatedPartition.run(task)));
    }
  }
}
