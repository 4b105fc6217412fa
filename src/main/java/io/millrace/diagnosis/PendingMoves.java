package io.millrace.diagnosis;

import io.millrace.model.MovePlan;
import io.millrace.model.MoveProgress.Move;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.MovingReplicas.Replica;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The moves that are under way or that a drain will begin, and what each of them waits for. */
public final class PendingMoves {
  private static final String WAITING = "waiting";
  private static final String COPYING = "copying";
  private static final String VERIFYING = "verifying";
  private static final String QUEUED = "queued";
  private static final List<String> ORDER = List.of(WAITING, COPYING, VERIFYING, QUEUED);
  private static final long UNKNOWN = -1;

  private final ClusterImage image;
  private final Replicas replicas;
  private final Optional<MovePlan> plan;

  /** The replicas as their nodes report them. */
  @FunctionalInterface
  public interface Replicas {
    /** Empty if the node has not reported it. */
    Optional<Replica> on(NodeId node, PartitionId partition);
  }

  private record Step(String state, long bytesLeft, long bytesPerSecond, String waitsFor) {}

  private PendingMoves(ClusterImage image, Replicas replicas, Optional<MovePlan> plan) {
    this.plan = plan;
    this.image = image;
    this.replicas = replicas;
  }

  /** Whether there are any, so that the nodes need to be asked. */
  public static boolean exist(ClusterImage image) {
    return image.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> isPending(image, partition));
  }

  /** All of them; those that cannot advance come first. */
  public static List<Move> of(ClusterImage image, Replicas replicas, Optional<MovePlan> plan) {
    PendingMoves pending = new PendingMoves(image, replicas, plan);
    List<Move> moves = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (isPending(image, partition)) {
          Step step = pending.step(topic.partitionId(partition.partition()), partition);
          moves.add(
              new Move(
                  topic.name().value(),
                  partition.partition(),
                  partition.addingReplicas().stream().map(NodeId::value).toList(),
                  leaving(image, partition).map(NodeId::value).toList(),
                  step.state(),
                  step.bytesLeft(),
                  step.bytesPerSecond(),
                  step.waitsFor()));
        }
      }
    }
    moves.sort(Comparator.comparingInt(move -> ORDER.indexOf(move.state())));
    return moves;
  }

  private static boolean isPending(ClusterImage image, PartitionImage partition) {
    return partition.isMoving() || leaving(image, partition).findAny().isPresent();
  }

  private static Stream<NodeId> leaving(ClusterImage image, PartitionImage partition) {
    return partition.replicas().stream()
        .filter(
            node ->
                partition.removingReplicas().contains(node)
                    || image
                        .broker(node)
                        .map(BrokerImage::draining)
                        .orElseGet(() -> image.lastRegistration(node).isPresent()));
  }

  private Step step(PartitionId id, PartitionImage partition) {
    if (partition.leader().isEmpty()) {
      return new Step(WAITING, UNKNOWN, 0, "a leader");
    }
    long sizeBytes =
        replicas.on(partition.leader().get(), id).map(Replica::sizeBytes).orElse(UNKNOWN);
    if (!partition.isMoving()) {
      if (canBegin(partition)
          && plan.filter(known -> known.blocked() > 0 && known.moves() == 0).isPresent()) {
        return new Step(WAITING, sizeBytes, 0, "disk space on another node");
      }
      return canBegin(partition)
          ? new Step(QUEUED, sizeBytes, 0, "its turn (cluster.balance.moves.max)")
          : new Step(WAITING, sizeBytes, 0, "a running node that can host the replica");
    }
    List<NodeId> behind = new ArrayList<>(partition.targetReplicas());
    behind.removeAll(partition.inSyncReplicas());
    List<NodeId> copying = behind.stream().filter(partition.addingReplicas()::contains).toList();
    if (!copying.isEmpty()) {
      return catchingUp(id, copying, sizeBytes);
    }
    Optional<Step> verifying = verifying(id, partition);
    if (!behind.isEmpty()) {
      return verifying
          .filter(step -> step.bytesLeft() > 0)
          .orElseGet(() -> catchingUp(id, behind, sizeBytes));
    }
    return verifying.orElseGet(() -> new Step(WAITING, 0, 0, "the controller"));
  }

  /** Whether a node can take a leaving replica, or no node is left that ever could. */
  private boolean canBegin(PartitionImage partition) {
    List<BrokerImage> staying = image.brokers().stream().filter(BrokerImage::isStaying).toList();
    return staying.stream()
        .filter(BrokerImage::isUsable)
        .anyMatch(
            broker ->
                !partition.replicas().contains(broker.id())
                    || partition.replicas().size() > staying.size());
  }

  private Step catchingUp(PartitionId id, List<NodeId> nodes, long sizeBytes) {
    long copiedBytes = 0;
    long bytesPerSecond = 0;
    for (NodeId node : nodes) {
      Replica copy = replicas.on(node, id).orElse(new Replica(0, 0, 0));
      copiedBytes += Math.min(sizeBytes, copy.sizeBytes());
      bytesPerSecond += copy.bytesPerSecond();
    }
    long bytesLeft = sizeBytes == UNKNOWN ? UNKNOWN : nodes.size() * sizeBytes - copiedBytes;
    Optional<NodeId> down =
        nodes.stream()
            .filter(node -> image.broker(node).map(BrokerImage::fenced).orElse(true))
            .findFirst();
    return down.isPresent()
        ? new Step(WAITING, bytesLeft, bytesPerSecond, "node " + down.get() + ", which is down")
        : new Step(
            COPYING, bytesLeft, bytesPerSecond, ReplicationRules.nodes(nodes) + " to catch up");
  }

  /** The verification that is nearest to its end, since one is enough. */
  private Optional<Step> verifying(PartitionId id, PartitionImage partition) {
    return partition.replicas().stream()
        .filter(partition::awaitsVerificationBy)
        .map(
            node -> {
              Replica replica = replicas.on(node, id).orElse(new Replica(0, UNKNOWN, 0));
              return new Step(
                  VERIFYING,
                  replica.unverifiedBytes(),
                  replica.bytesPerSecond(),
                  "node " + node + " to verify the replica that stays");
            })
        .min(
            Comparator.comparingLong(
                step -> step.bytesLeft() == UNKNOWN ? Long.MAX_VALUE : step.bytesLeft()));
  }
}
