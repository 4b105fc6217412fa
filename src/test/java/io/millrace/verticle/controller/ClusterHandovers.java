package io.millrace.verticle.controller;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.ReplicationHistory;
import io.millrace.replication.IsrProposal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The planned changes of leaders in a {@link ClusterWorld}, and the faults at their steps.
 *
 * <p>Held: SuccessorHasEveryRecord when a leader that is alive is replaced, and
 * NothingAfterAHandover, which the former leader could append until it hears of it.
 */
final class ClusterHandovers {
  enum Step {
    WANTED,
    REQUESTED,
    COMMITTED
  }

  enum Side {
    LEADER,
    SUCCESSOR,
    CONTROLLER
  }

  record Fault(Step step, Side side) {}

  private record Epoch(PartitionId partition, int leaderEpoch) {}

  private record End(NodeId leader, long endOffset) {}

  private final ClusterWorld world;
  private final Map<Epoch, End> ends = new HashMap<>();
  private final Set<Fault> struck = new HashSet<>();
  private Optional<Fault> next = Optional.empty();

  ClusterHandovers(ClusterWorld world) {
    this.world = world;
  }

  /** Has this happen to the next handover, unless it has happened already. */
  void expect(Fault fault) {
    next = struck.contains(fault) ? Optional.empty() : Optional.of(fault);
  }

  boolean hasStruck(Fault fault) {
    return struck.contains(fault);
  }

  /** Whether any handover has ended. A failover can overtake each. */
  boolean hasEnded() {
    return !ends.isEmpty();
  }

  boolean covers(Fault fault) {
    return hasStruck(fault) && hasEnded();
  }

  /** Gives every partition that its preferred replica leads another one. */
  void rotateReplicas() {
    Map<PartitionId, Optional<List<NodeId>>> targets = new LinkedHashMap<>();
    for (TopicImage topic : world.log().committed().cluster().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        List<NodeId> replicas = new ArrayList<>(partition.replicas());
        Collections.rotate(replicas, 1);
        if (partition.isLedBy(partition.replicas().getFirst())) {
          targets.put(topic.partitionId(partition.partition()), Optional.of(replicas));
        }
      }
    }
    controller()
        .map(world::node)
        .ifPresent(
            node -> node.control(driver -> driver.execute(c -> c.brokers().reassign(targets))));
  }

  private Optional<NodeId> controller() {
    return Optional.of(world.log().leader()).filter(id -> id >= 0).map(NodeId::new);
  }

  void onProposal(ClusterNode leader, IsrProposal proposal) {
    if (!proposal.inSync().containsKey(leader.self())) {
      world
          .log()
          .committed()
          .cluster()
          .partition(proposal.partition())
          .flatMap(PartitionImage::nextLeader)
          .ifPresent(successor -> reach(Step.REQUESTED, leader.self(), successor));
    }
  }

  void onCommit(
      PartitionId id,
      PartitionImage earlier,
      PartitionImage now,
      ClusterImage before,
      ClusterImage image) {
    NodeId former = earlier.leader().orElse(null);
    NodeId leader = now.leader().orElse(null);
    if (former == null || leader == null) {
      return;
    }
    if (now.nextLeader().isPresent() && earlier.nextLeader().isEmpty()) {
      reach(Step.WANTED, leader, now.nextLeader().get());
    }
    boolean isAlive =
        !image.isFenced(former)
            && image.broker(former).equals(before.broker(former))
            && now.inSyncReplicas().contains(former);
    if (!former.equals(leader) && isAlive) {
      long endOffset = endOffset(former, id);
      ReplicationHistory.check(
          world.node(leader).isPowerLost() || endOffset(leader, id) >= endOffset,
          "SuccessorHasEveryRecord: %s ends at %s, node %s at %s",
          now,
          endOffset(leader, id),
          former,
          endOffset);
      ends.put(new Epoch(id, earlier.leaderEpoch()), new End(former, endOffset));
      reach(Step.COMMITTED, former, leader);
    }
  }

  /** Called when the leader of this epoch acknowledges a write, or serves a read. */
  void requireNoLaterRecords(PartitionId id, int leaderEpoch) {
    End end = ends.get(new Epoch(id, leaderEpoch));
    ReplicationHistory.check(
        end == null || endOffset(end.leader(), id) <= end.endOffset(),
        "NothingAfterAHandover: epoch %s of %s ended at %s",
        leaderEpoch,
        id,
        end);
  }

  private long endOffset(NodeId node, PartitionId id) {
    return world.node(node).disk(id).log().endOffset();
  }

  private void reach(Step step, NodeId leader, NodeId successor) {
    Fault fault = next.filter(due -> due.step() == step).orElse(null);
    if (fault == null) {
      return;
    }
    next = Optional.empty();
    NodeId victim =
        switch (fault.side()) {
          case LEADER -> leader;
          case SUCCESSOR -> successor;
          case CONTROLLER -> controller().orElse(leader);
        };
    world.after(
        world.random().nextInt(20),
        () -> {
          if (world.strike(world.node(victim))) {
            struck.add(fault);
          }
        });
  }
}
