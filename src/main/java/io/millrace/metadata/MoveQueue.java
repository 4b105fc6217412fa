package io.millrace.metadata;

import static io.millrace.metadata.Balancer.Move.added;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The moves of a plan that have not begun. A move leaves the queue when the image, with its pending
 * proposals, shows that its partition has changed. One whose proposal is lost waits for the next
 * plan.
 */
final class MoveQueue {
  /**
   * The wait for disk space while nothing moves. It outlasts a report that was briefly too high.
   */
  private static final long SPACE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(25);

  /** The wait for replicas and brokers while nothing moves. It outlasts a restart. */
  private static final long HEALTH_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Set<NodeId> plannedFor;
  private final Map<NodeId, Optional<String>> staying;
  private final List<Balancer.Move> moves;
  private long advancedNanos;
  private boolean lacksOnlySpace;

  MoveQueue(MovePlanner.Result plan, long nowNanos) {

    this.plannedFor = Set.copyOf(ReplicaPlacement.candidates(plan.image));
    this.staying = staying(plan.image);
    this.moves = new ArrayList<>(plan.moves);
    this.advancedNanos = nowNanos;
  }

  private static Map<NodeId, Optional<String>> staying(ClusterImage image) {
    return image.brokers().stream()
        .filter(BrokerImage::isStaying)
        .collect(Collectors.toMap(BrokerImage::id, BrokerImage::rack));
  }

  /** Whether a broker has joined, is leaving or has another rack. A restart changes nothing. */
  boolean isOutdated(ClusterImage image) {
    return !staying.equals(staying(image))
        || !plannedFor.containsAll(ReplicaPlacement.candidates(image));
  }

  /** The moves that still apply to this image. */
  List<Balancer.Move> remaining(ClusterImage image) {
    moves.removeIf(move -> !applies(image, move));
    return List.copyOf(moves);
  }

  private static boolean applies(ClusterImage image, Balancer.Move move) {
    PartitionImage now = image.partition(move.id()).orElse(null);
    if (now == null || !now.targetReplicas().equals(move.partition().targetReplicas())) {
      return false;
    }
    TopicImage topic = image.topic(move.topic().id()).orElseThrow();
    if (!Balancer.mustMove(image, topic, now)) {
      return !topic.placedByHand() && move.target().size() == now.targetReplicas().size();
    }
    // A missing replica does not wait for a target that is down.
    return topic.placedByHand() == move.topic().placedByHand()
        && move.target().size()
            <= Math.max(now.targetReplicas().size(), Balancer.wantedReplicas(topic))
        && added(now, move.target()).allMatch(node -> isUsable(image, node));
  }

  /** The moves that can begin now, checked against the present sizes. */
  List<Balancer.Move> next(ClusterImage image, DiskLoad disks, int limit, long nowNanos) {
    List<Balancer.Move> next = new ArrayList<>();
    lacksOnlySpace = true;
    for (Balancer.Move move : remaining(image)) {
      if (next.size() >= limit) {
        break;
      }
      TopicImage topic = image.topic(move.topic().id()).orElseThrow();
      PartitionImage now = image.partition(move.id()).orElseThrow();
      boolean isReady =
          Balancer.mustMove(image, topic, now)
              ? now.leader().isPresent()
              : Balancer.isHealthy(now)
                  && added(now, move.target()).noneMatch(disks.sizes()::isSilent)
                  && added(now, move.target()).allMatch(node -> isUsable(image, node));
      lacksOnlySpace &= isReady;
      if (isReady
          && added(now, move.target())
              .allMatch(node -> disks.fits(node, disks.sizes().copyBytes(move.id())))) {
        disks.begin(move.id(), now, move.target());
        next.add(new Balancer.Move(topic, now, move.target()));
      }
    }
    if (!next.isEmpty() || Balancer.copying(image) > 0) {
      advancedNanos = nowNanos;
    }
    return next;
  }

  /** The time for which nothing has moved. */
  long idleNanos(long nowNanos) {
    return nowNanos - advancedNanos;
  }

  /** Whether nothing has moved for so long that the plan should be given up. */
  boolean isStalled(long nowNanos) {
    return idleNanos(nowNanos) >= (lacksOnlySpace ? SPACE_WAIT_NANOS : HEALTH_WAIT_NANOS);
  }

  boolean lacksOnlySpace() {
    return lacksOnlySpace;
  }

  private static boolean isUsable(ClusterImage image, NodeId node) {
    return image.broker(node).filter(BrokerImage::isUsable).isPresent();
  }
}
