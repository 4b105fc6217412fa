package io.millrace.verticle.shard;

import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionReplication;
import io.millrace.replication.IsrProposal;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic check of the in-sync replicas of partitions that this shard leads: proposes changes
 * to the controller, and repeats undecided proposals from time to time. It checks a partition
 * without writes only four times in the lag time.
 *
 * <p>A returning node catches up in one partition after the other, and each change of the metadata
 * costs all nodes time. So its rejoins are gathered until the last one is ready, or for two
 * seconds.
 *
 * <p>Threading: the shard's thread.
 */
final class InSyncReplicaCheck implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(InSyncReplicaCheck.class);
  private static final long LOOK_NANOS = 100_000_000;

  /** The allowance for a tick that follows a late one, as an idle shard has only one per look. */
  private static final long EARLY_NANOS = 10_000_000;

  private static final long ASK_AGAIN_NANOS = 500_000_000;

  private static final long GATHER_NANOS = 2_000_000_000;

  private final ShardPartitions partitions;
  private final LogChanges logChanges;
  private final ReplicationEnvironment.Controller controller;
  private final Consumer<Runnable> handBack;
  private final TimeSource time;
  private final long lagNanos;
  private final PartitionRound round;
  private final Set<Partition> rejoins = new LinkedHashSet<>();
  private long gatheredUntilNanos;
  private boolean awaitsRejoins;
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

  @Override
  public void onClosing(HostedPartition closing) {
    rejoins.remove(closing.partition());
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
    if (rejoins.isEmpty()) {
      gatheredUntilNanos = now + GATHER_NANOS;
    }
    awaitsRejoins = false;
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
          checkReplicas(hosted.partition(), askAgain);
          return !replication.isSettled();
        });
    if (!awaitsRejoins || now - gatheredUntilNanos >= 0) {
      for (Partition each : rejoins) {
        each.replication().pendingProposal().ifPresent(proposal -> propose(each, proposal));
      }
      rejoins.clear();
    }
    if (askAgain) {
      // A refused resignation is sent again, since there is no alternative.
      partitions.resignations().forEach(proposal -> controller.propose(proposal, refused -> {}));
    }
  }

  private void checkReplicas(Partition partition, boolean askAgain) {
    PartitionReplication replication = partition.replication();
    Optional<IsrProposal> pending = askAgain ? replication.pendingProposal() : Optional.empty();
    pending
        .or(() -> replication.proposeInSync(lagNanos))
        .ifPresent(
            proposal -> {
              if (replication.isRejoin(proposal)) {
                rejoins.add(partition);
              } else {
                propose(partition, proposal);
              }
            });
    awaitsRejoins = awaitsRejoins || replication.awaitsRejoin();
  }

  private void propose(Partition partition, IsrProposal proposal) {
    LOGGER.debug("proposing in-sync replicas: {}", proposal);
    controller.propose(
        proposal,
        refused -> handBack.accept(() -> partition.replication().onProposalRefused(refused)));
  }
}
