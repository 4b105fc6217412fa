package io.millrace.partition;

import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.IsrProposal;
import io.millrace.testing.SimulatedTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A leader, a follower near it that is in sync, and one further away that was out of sync. Nothing
 * fails; each message takes as long as its way, and batches come at a steady rate that both
 * followers can take.
 */
final class DistanceWorld {
  private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);
  private static final TopicPartition NAME = new TopicPartition(new TopicName("flights"), 0);
  private static final int LOOK_MS = 100;
  private static final int LAG_MS = 30_000;
  private static final int CONTROLLER_MS = 5;
  private static final int RUN_MS = 3_000;

  /** For an acknowledgement: two looks at who is about to join, and some round trips. */
  private static final long PATIENCE_MS = 500;

  /** A fetch is answered with some 2 kB, a batch has some 70 bytes. */
  private static final int BATCHES_ON_THE_WAY = 18;

  private final SimulatedTime time;
  private final ReplicationHistory history = new ReplicationHistory();
  private final List<Node> nodes = new ArrayList<>();
  private final double batchesPerMs;
  private PartitionImage image;
  private long longestWaitNanos;
  private long waiting;

  DistanceWorld(long seed) {
    time = new SimulatedTime(seed);
    double farMs = 1 + 30 * time.random().nextDouble();
    double nearMs = farMs * time.random().nextDouble() / 2;
    batchesPerMs = BATCHES_ON_THE_WAY / (2 * farMs) * (0.1 + 0.9 * time.random().nextDouble());
    nodes.add(new Node(0, 0));
    nodes.add(new Node(1, nearMs));
    nodes.add(new Node(2, farMs));
    List<NodeId> all = nodes.stream().map(Node::self).toList();
    image = new PartitionImage(0, Optional.of(all.get(0)), 1, 1, all, all.subList(0, 2));
  }

  void run() {
    nodes.forEach(node -> node.partition.follow(image));
    Node leader = nodes.get(0);
    every(LOOK_MS, () -> leader.partition.propose(LAG_MS * SimulatedTime.MS));
    every(20, () -> nodes.forEach(node -> node.partition.fetch()));
    produce(time.monotonicNanos() + RUN_MS * SimulatedTime.MS);
    time.run(RUN_MS * SimulatedTime.MS);
    // While batches still come: without them anybody catches up.
    ReplicationHistory.check(
        image.inSyncReplicas().size() == nodes.size(), "WhoKeepsUpIsInSync: %s", this);
    time.run(PATIENCE_MS * SimulatedTime.MS);
    ReplicationHistory.check(
        waiting == 0 && longestWaitNanos < PATIENCE_MS * SimulatedTime.MS,
        "SoonAcknowledged: %s wait, the longest wait was %s ns: %s",
        waiting,
        longestWaitNanos,
        this);
  }

  private void every(long ms, Runnable what) {
    time.after(
        ms * SimulatedTime.MS,
        () -> {
          what.run();
          every(ms, what);
        });
  }

  private void produce(long untilNanos) {
    long sentNanos = time.monotonicNanos();
    if (sentNanos >= untilNanos) {
      return;
    }
    waiting++;
    nodes.get(0).partition.produce(TestBatches.of(1), Acks.ALL, done -> acked(done, sentNanos));
    double pauseMs = -Math.log(1 - time.random().nextDouble()) / batchesPerMs;
    time.after((long) (pauseMs * SimulatedTime.MS), () -> produce(untilNanos));
  }

  private void acked(BatchResult batchResult, long sentNanos) {
    ReplicationHistory.check(
        batchResult.error() == ErrorCode.NONE, "Acknowledged: %s", batchResult);
    waiting--;
    longestWaitNanos = Math.max(longestWaitNanos, time.monotonicNanos() - sentNanos);
  }

  /** The controller takes over whatever is asked for. */
  private void decide(IsrProposal proposal) {
    if (proposal.partitionEpoch() == image.partitionEpoch()) {
      image =
          new PartitionImage(
              0,
              image.leader(),
              image.leaderEpoch(),
              image.partitionEpoch() + 1,
              image.replicas(),
              List.copyOf(proposal.inSync().keySet()));
      nodes.forEach(node -> node.partition.follow(image));
    }
  }

  @Override
  public String toString() {
    return nodes + ", " + batchesPerMs + " batches a ms";
  }

  private final class Node implements SimulatedPartition.Node {
    private final NodeId self;
    private final double distanceMs;
    private final SimulatedPartition partition;

    Node(int id, double distanceMs) {
      this.self = new NodeId(id);
      this.distanceMs = distanceMs;
      this.partition =
          new SimulatedPartition(
              ID,
              NAME,
              this,
              new SimulatedPartition.Disk(),
              TopicSettings.of(Map.of("min.insync.replicas", "2", "flush.mode", "async")),
              history);
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public TimeSource time() {
      return time;
    }

    @Override
    public boolean hasLease() {
      return true;
    }

    @Override
    public OptionalLong activeEpoch(NodeId other) {
      return OptionalLong.of(1);
    }

    @Override
    public long brokerEpoch() {
      return 1;
    }

    @Override
    public void later(long fromMs, long toMs, Runnable what) {
      time.after(time.between(fromMs, toMs), what);
    }

    @Override
    public void send(NodeId to, Consumer<SimulatedPartition> onArrival) {
      Node other = nodes.get(to.value());
      double wayMs = distanceMs + other.distanceMs;
      time.after(
          (long) (wayMs * SimulatedTime.MS),
          () -> {
            onArrival.accept(other.partition);
            other.partition.check();
          });
    }

    @Override
    public void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused) {
      time.after(CONTROLLER_MS * SimulatedTime.MS, () -> decide(proposal));
    }

    @Override
    public void onAcknowledged(long baseOffset, int crc) {}

    @Override
    public void requireLead(int epoch, String what) {}

    @Override
    public String toString() {
      return self + " " + distanceMs + " ms away: " + partition;
    }
  }
}
