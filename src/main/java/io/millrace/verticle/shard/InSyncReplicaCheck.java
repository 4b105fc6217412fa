package io.millrace.verticle.shard;

import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.PartitionReplication;
import io.millrace.replication.IsrProposal;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic check of the in-sync replicas of partitions that this shard leads: proposes changes
 * to the controller, and repeats undecided proposals from time to time. It checks a partition
 * without writes only four times in the lag time.
 *
 * <p>Threading: the shard's thread.
 */
final class InSyncReplicaCheck implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(InSyncReplicaCheck.class);
  private static final long LOOK_NANOS = 100_000_000;

  /** The allowance for a tick that follows a late one, as an idle shard has only one per look. */
  private static final long EARLY_NANOS = 10_000_000;

  private static final long ASK_AGAIN_NANOS = 500_000_000;

  private final ShardPartitions partitions;
  private final LogChanges logChanges;
  private final ReplicationEnvironment.Controller controller;
  private final Consumer<Runnable> handBack;
  private final TimeSource time;
  private final long lagNanos;
  private final PartitionRound round;
  private long lastLookNanos;
  private long lastAskedAgainNanos;

  /**
   * @param handBack runs a task on the shard's thread; callable on any thread
   */
  InSyncReplicaCheck(
      ShardEnvironment environment,
      ShardPartitions partitions,
      LogChanges logChanges,
      Consumer<Runnable> handBack) {
    this.partitions = partitions;
    this.logChanges = logChanges;
    this.controller = environment.replication().controller();
    this.handBack = handBack;
    this.time = environment.time();
    this.lagNanos =
        environment.settings().get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS) * 1_000_000L;
    this.round = partitions.newRound(lagNanos / 4 / LOOK_NANOS);
    this.lastLookNanos = time.monotonicNanos();
    this.lastAskedAgainNanos = lastLookNanos;
  }

  @Override
  public void onFollowed(HostedPartition hosted, PartitionImage image) {
    storeMissedDeletion(hosted);
  }

  private void storeMissedDeletion(HostedPartition hosted) {
    hosted
        .partition()
        .replication()
        .takeMissedDeletion()
        .ifPresent(task -> logChanges.delete(hosted, task));
  }

  @Override
  public void onTick() {
    long now = time.monotonicNanos();
    if (now - lastLookNanos < LOOK_NANOS - EARLY_NANOS) {
      return;
    }
    lastLookNanos = now;
    boolean askAgain = now - lastAskedAgainNanos >= ASK_AGAIN_NANOS;
    if (askAgain) {
      lastAskedAgainNanos = now;
    }
    round.tick(
        hosted -> {
          PartitionReplication replication = hosted.partition().replication();
          hosted.partition().failWritesIfFenced();
          storeMissedDeletion(hosted);
          if (replication.leadsFromGivenStart() && !hosted.isStartStored()) {
            // The metadata forgets that start once the other replicas are in sync.
            if (askAgain && hosted.hasStartFailed()) {
              logChanges.delete(hosted, () -> true);
            }
            return true;
          }
          checkReplicas(replication, askAgain);
          return !replication.isSettled();
        });
    if (askAgain) {
      // A refused resignation is sent again, since there is no alternative.
      partitions.resignations().forEach(proposal -> controller.propose(proposal, refused -> {}));
    }
  }

  private void checkReplicas(PartitionReplication replication, boolean askAgain) {
    Optional<IsrProposal> pending = askAgain ? replication.pendingProposal() : Optional.empty();
    pending
        .or(() -> replication.proposeInSync(lagNanos))
        .ifPresent(
            proposal -> {
              LOGGER.debug("proposing in-sync replicas: {}", proposal);
              controller.propose(
                  proposal,
                  refused -> handBack.accept(() -> replication.onProposalRefused(refused)));
            });
  }
}
