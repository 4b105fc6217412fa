package io.millrace.verticle.shard;

import io.millrace.log.ReadOutcome;
import io.millrace.log.scrub.Verification;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.LogSettings;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.MovingReplicas;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's part in moves of replicas: it verifies and syncs the logs that stay before the
 * controller removes the others, one log at a time, and measures the progress of moves.
 *
 * <p>Threading: the shard's thread.
 */
final class ReplicaMoves implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaMoves.class);

  /** Keeps a command, and the proposal that it causes, small. */
  private static final int CONFIRMATIONS_PER_COMMAND = 1_000;

  private final ShardEnvironment environment;
  private final Tasks tasks;
  private final FlushScheduler flushes;
  private final Supplier<ClusterImage> cluster;
  private final Map<PartitionId, HostedPartition> hosted = new HashMap<>();
  private final Map<PartitionId, Move> moves = new LinkedHashMap<>();
  private final ArrayDeque<Move> unverified = new ArrayDeque<>();
  private boolean isReading;
  private long measuredNanos;

  /** This node's replica of a partition that moves. */
  private static final class Move {
    private final Partition partition;
    private PartitionImage image;
    private @Nullable Verification verification;
    private long measuredBytes;
    private boolean hasWarned;

    Move(Partition partition, PartitionImage image) {
      this.partition = partition;
      this.image = image;
      this.measuredBytes = partition.log().sizeBytes();
    }

    boolean isVerified() {
      return verification != null && verification.hasPassed() && verification.isDurable();
    }
  }

  ReplicaMoves(
      ShardEnvironment environment,
      Tasks tasks,
      FlushScheduler flushes,
      Supplier<ClusterImage> cluster) {
    this.environment = environment;
    this.tasks = tasks;
    this.flushes = flushes;
    this.cluster = cluster;
    this.measuredNanos = environment.time().monotonicNanos();
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    PartitionId id = followed.partition().id();
    hosted.put(id, followed);
    if (!image.isMoving()) {
      end(id);
      return;
    }
    Move move = moves.computeIfAbsent(id, any -> new Move(followed.partition(), image));
    // A move that has waited for something else must not complete on an old result.
    boolean isOutdated = move.isVerified() && image.partitionEpoch() != move.image.partitionEpoch();
    move.image = image;
    if (isOutdated || !mustVerify(move)) {
      move.verification = null;
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    hosted.remove(closing.partition().id());
    end(closing.partition().id());
  }

  private void end(PartitionId id) {
    Move move = moves.remove(id);
    if (move != null) {
      move.verification = null;
    }
  }

  private boolean mustVerify(Move move) {
    return move.image.awaitsVerificationBy(environment.self()) && move.partition.canLead();
  }

  /** Begins verifications, and repeats failed reads and confirmations. */
  @Override
  public void onUpkeepTick() {
    List<VerifiedReplica> verified = new ArrayList<>();
    unverified.clear();
    for (Move move : moves.values()) {
      if (!mustVerify(move)) {
        move.verification = null;
        continue;
      }
      if (move.verification == null) {
        move.verification = new Verification(move.partition.log());
        move.measuredBytes = 0;
      }
      if (move.isVerified()) {
        verified.add(new VerifiedReplica(move.partition.id(), move.image.partitionEpoch()));
      } else {
        unverified.add(move);
        move.partition.requestFlush();
        flushes.touched(Objects.requireNonNull(hosted.get(move.partition.id())));
      }
    }
    for (int from = 0; from < verified.size(); from += CONFIRMATIONS_PER_COMMAND) {
      int to = Math.min(verified.size(), from + CONFIRMATIONS_PER_COMMAND);
      environment.replication().confirmations().accept(verified.subList(from, to));
    }
    measure();
    readNext();
  }

  private void readNext() {
    while (!isReading && !unverified.isEmpty()) {
      Move move = unverified.element();
      Verification verification = move.verification;
      if (verification == null || verification.hasPassed()) {
        unverified.remove();
      } else {
        read(move, verification);
      }
    }
  }

  private void read(Move move, Verification verification) {
    tasks.run(
        Tasks.Pool.READ,
        verification.next(environment.settings().get(LogSettings.LOG_READ_STEP_BYTES)),
        (ReadOutcome outcome) -> onRead(move, verification.onRead(outcome)),
        failure -> {
          if (!move.hasWarned) {
            LOGGER.warn(
                "cannot verify a replica, so the others are kept; will retry: topic={} partition={} cause={}",
                move.partition.name().topic(),
                move.partition.name().partition(),
                failure.toString());
          }
          move.hasWarned = true;
          onRead(move, false);
        });
    isReading = true;
  }

  private void onRead(Move move, boolean hasAdvanced) {
    isReading = false;
    if (!hasAdvanced) {
      unverified.remove(move);
      HostedPartition open = hosted.get(move.partition.id());
      if (open != null) {
        open.partition().checkHealth();
      }
    }
    readNext();
  }

  private void measure() {
    long nowNanos = environment.time().monotonicNanos();
    double seconds = Math.max(1, nowNanos - measuredNanos) / 1e9;
    measuredNanos = nowNanos;
    Map<PartitionId, MovingReplicas.Replica> replicas = toBeDrained();
    moves.forEach((id, move) -> replicas.put(id, measure(move, seconds)));
    environment.replication().moves().report(environment.shard(), replicas);
  }

  private static MovingReplicas.Replica measure(Move move, double seconds) {
    Verification verification = move.verification;
    long sizeBytes = move.partition.log().sizeBytes();
    long doneBytes = verification == null ? sizeBytes : verification.verifiedBytes();
    long bytesPerSecond = Math.round(Math.max(0, doneBytes - move.measuredBytes) / seconds);
    move.measuredBytes = doneBytes;
    long unverifiedBytes = verification == null ? sizeBytes : verification.bytesLeft();
    return new MovingReplicas.Replica(sizeBytes, unverifiedBytes, bytesPerSecond);
  }

  /** The sizes of the partitions that have a replica on a node that is leaving. */
  private Map<PartitionId, MovingReplicas.Replica> toBeDrained() {
    ClusterImage image = cluster.get();
    Set<NodeId> leaving = new HashSet<>();
    image.brokers().stream().filter(BrokerImage::draining).forEach(node -> leaving.add(node.id()));
    if (!moves.isEmpty()) { // Forgotten nodes are listed for good, long after their replicas left.
      image.forgottenBrokers().forEach(node -> leaving.add(node.id()));
    }
    Map<PartitionId, MovingReplicas.Replica> replicas = new HashMap<>();
    if (!leaving.isEmpty()) {
      hosted.forEach(
          (id, open) -> {
            if (image
                .partition(id)
                .filter(now -> now.replicas().stream().anyMatch(leaving::contains))
                .isPresent()) {
              long sizeBytes = open.partition().log().sizeBytes();
              replicas.put(id, new MovingReplicas.Replica(sizeBytes, sizeBytes, 0));
            }
          });
    }
    return replicas;
  }
}
