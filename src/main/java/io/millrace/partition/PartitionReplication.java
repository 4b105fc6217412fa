package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.TransientDiskException;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The replication side of a partition: exchanges fetches with its other replicas, as leader or
 * follower, and proposes changes of the in-sync replicas to the controller. It sends nothing
 * itself: each method returns what is to be sent or done.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class PartitionReplication {
  private final Partition partition;

  private final NodeId self;
  private boolean truncating;

  /**
   * Whether it cannot lead, and has not reached a leader's high watermark since. That ends once for
   * each absence: under load, a replica that synced after each reply might never join.
   */
  private boolean isCatchingUp;

  private boolean wasElectable = true;
  private Optional<IOException> shortage = Optional.empty();

  PartitionReplication(Partition partition, NodeId self) {
    this.partition = partition;
    this.self = self;
  }

  boolean isTruncating() {
    return truncating;
  }

  /** See {@link FollowerRole#newCopyReason}. */
  public Optional<String> newCopyReason() {
    FollowerRole following = partition.following();
    return following == null ? Optional.empty() : following.newCopyReason();
  }

  /** Whether this node is the partition's only assigned replica. */
  public boolean isOnlyReplica() {
    PartitionImage image = partition.image();
    return image != null && image.replicas().size() == 1;
  }

  /**
   * Whether every assigned replica is in sync, as far as this node knows; false on a node that is
   * cut off from the cluster.
   */
  public boolean isInSyncEverywhere() {
    PartitionImage image = partition.image();
    return image != null
        && partition.hasLease()
        && image.inSyncReplicas().containsAll(image.replicas());
  }

  /**
   * The followers that are in sync, proposed for that, or eligible leader replicas; empty unless
   * this replica leads.
   */
  public Optional<List<NodeId>> electableFollowers() {
    PartitionImage image = partition.image();
    LeaderRole leading = partition.leading();
    if (image == null || leading == null) {
      return Optional.empty();
    }
    return Optional.of(
        image.replicas().stream()
            .filter(
                node ->
                    leading.replica().mayBeInSync(node)
                        || image.eligibleLeaderReplicas().contains(node))
            .filter(node -> !image.leader().equals(Optional.of(node)))
            .toList());
  }

  /**
   * The position of this replica, for an election.
   *
   * @param former the records that it lost with its files, and may have fetched again since
   */
  public ReplicaPosition position(Optional<RecordLoss> former) {
    PartitionLog log = partition.log();
    long end = log.endOffset();
    long highWatermark = partition.highWatermark();
    OptionalLong damagedFrom = log.damagedFrom();
    Optional<RecordLoss> loss =
        former.filter(
            lost -> end < lost.highWatermark() && !partition.repair().wasInSync(partition.image()));
    return new ReplicaPosition(
        log.describe().lastEpoch(),
        end,
        highWatermark,
        partition.leaderEpoch(),
        truncating || partition.offline().isPresent() || !partition.repair().mayLead(),
        loss.isEmpty() && damagedFrom.isPresent()
            ? Optional.of(new RecordLoss(damagedFrom.getAsLong(), end, end, highWatermark, false))
            : loss,
        partition.tier().keepsHistory() ? 0 : log.startOffset(),
        truncating ? -1 : epochBefore(highWatermark));
  }

  /** The leader epoch of the record before this offset; -1 if the log does not know it. */
  private int epochBefore(long offset) {
    int epoch = partition.log().latestEpoch();
    while (epoch >= 0) {
      EpochEnd earlier = partition.log().endOfEpoch(epoch - 1);
      if (earlier.endOffset() < offset) {
        break;
      }
      epoch = earlier.leaderEpoch();
    }
    return epoch;
  }

  /** Whether it leads alone, and its election has set its log start offset. */
  public boolean leadsFromGivenStart() {
    PartitionImage image = partition.image();
    return partition.leading() != null
        && image != null
        && image.leaderStartOffset() > 0
        && image.inSyncReplicas().size() == 1;
  }

  /** The task of the deletion that this replica made up for when it was elected; returned once. */
  public Optional<LogTask<?>> takeMissedDeletion() {
    return partition.role().takeMissedDeletion();
  }

  /** The leader to fetch from now, if there is one. */
  public Optional<NodeId> leaderToFetchFrom() {
    FollowerRole following = partition.following();
    return following == null || truncating || following.newCopyReason().isPresent()
        ? Optional.empty()
        : Optional.of(following.leader());
  }

  /** Whether the next fetch may bring this replica in sync, and so complete a move. */
  public boolean mayCompleteMove() {
    PartitionImage image = partition.image();
    FollowerRole following = partition.following();
    return image != null
        && image.isMoving()
        && !image.inSyncReplicas().contains(self)
        && following != null
        && following.mayBeCaughtUp()
        && !partition.repair().isDamaged();
  }

  /** Called when an image is in force, and its role has begun. */
  void onImage(PartitionImage image) {
    isCatchingUp = !image.mayLead(self) && (isCatchingUp || wasElectable);
    wasElectable = image.mayLead(self);
    if (wasElectable) {
      partition.flush().endDeferral();
    }
    awaitSyncIfCaughtUp(); // A new leader may take it in at its first fetch.
  }

  private boolean awaitSyncIfCaughtUp() {
    FollowerRole following = partition.following();
    boolean isSo = isCatchingUp && following != null && following.mayBeCaughtUp();
    if (isSo) {
      partition.flush().awaitUpTo(partition.log().endOffset());
    }
    return isSo;
  }

  /**
   * Lets the bytes of the next reply share an fsync with later ones, if this replica is catching
   * up.
   *
   * @param bytes 0 if no later ones will follow soon
   */
  public void deferSync(long bytes, DeferredBytes ofNode) {
    if (isCatchingUp && bytes > 0) {
      partition.flush().defer(bytes, ofNode);
    } else {
      partition.flush().endDeferral();
    }
  }

  /**
   * Whether the next fetch may acknowledge one of the {@link SyncedBatches}, or the end of a
   * catch-up, before its fsync.
   */
  public boolean mayConfirmUnsynced() {
    FollowerRole following = partition.following();
    return following != null
        && following.mayBeCaughtUp()
        && partition.flush().hasAwaitedRecords()
        && !partition.repair().isDamaged();
  }

  /** The next fetch for the leader; only if there is a leader to fetch from. */
  public ReplicaFetch nextFetch() {
    FollowerRole following = partition.following();
    if (following == null || truncating) {
      throw new IllegalStateException(partition.name() + " is not fetching from a leader");
    }
    ReplicaFetch fetch =
        partition.repair().isDamaged()
            ? partition.repair().fetch(following.replica())
            : following.nextFetch(partition.mirror().isCopied(partition.log().latestEpoch()));
    return partition.isPinnedDurable() ? fetch.asDurableOnly() : fetch;
  }

  /**
   * Applies a reply of the leader.
   *
   * @param batches whole batches, back to back, or nothing; read before this returns
   */
  public FollowerAction onReplicaAnswer(ReplicaReply answer, ByteBuffer batches) {
    FollowerRole following = partition.following();
    if (following == null || truncating) {
      return new FollowerAction.Stop();
    }
    PartitionImage image = partition.image();
    if (partition.repair().isDamaged() && image != null) {
      FollowerAction next = partition.repair().onAnswer(following, answer, image);
      truncating = next instanceof FollowerAction.Truncate;
      return next;
    }
    FollowerAction fromStore = partition.tier().insteadOf(answer, following);
    if (fromStore != null) {
      truncating = fromStore instanceof FollowerAction.Truncate;
      return fromStore;
    }
    long formerEndOffset = partition.log().endOffset();
    FollowerRole.Result result = following.onAnswer(answer, batches.duplicate());
    SyncedBatches.onReplicated(partition, batches, formerEndOffset);
    if (result instanceof FollowerRole.Result.Appended appended) {
      return onReplicated(following, answer, appended);
    }
    if (result instanceof FollowerRole.Result.Broken broken) {
      partition.goOffline(broken.reason());
      return new FollowerAction.Stop();
    }
    partition.noteWritten();
    partition.checkHealth();
    FollowerAction next = ((FollowerRole.Result.Next) result).following();
    if (next instanceof FollowerAction.Truncate) {
      truncating = true;
      return next;
    } else if (following.newCopyReason().isPresent()) {
      partition.changed();
    }
    return partition.following() == null ? new FollowerAction.Stop() : next;
  }

  private FollowerAction onReplicated(
      FollowerRole following, ReplicaReply answer, FollowerRole.Result.Appended appended) {
    partition.noteWritten();
    partition.repair().onAppended(answer);
    if (awaitSyncIfCaughtUp()) {
      isCatchingUp = false;
    }
    if (appended.highWatermarkMoved()) {
      partition.onCommitted(appended.bytes(), following.replica().highWatermark());
    }
    Optional<FollowerAction> deletion =
        following.followStart(partition.tier().startToFollow(answer));
    if (deletion.isPresent()) {
      partition.changed();
      partition.consumerFetches().onChanged();
    }
    return deletion.orElseGet(FollowerAction.Fetch::new);
  }

  /**
   * Whether this replica has just fetched the committed records again that it lacked, so that this
   * can be {@link PartitionLogs#lacksCommitted stored}. True once after each repair.
   */
  public boolean takeRefilled() {
    return partition.repair().takeRefilled();
  }

  /**
   * Begins to remove the records from an offset on, or all if the log is to start over above its
   * end, for an elected replica that does not lead yet.
   *
   * @param producers for a log that starts over
   */
  FollowerAction.Truncate moveEndTo(long offset, ByteBuffer producers) {
    PartitionLog log = partition.log();
    long highWatermark = partition.highWatermark();
    boolean isCut = offset <= log.endOffset();
    Cut cut = Cut.UNCLEAN; // An older copy may have taken writes at the offsets of later uploads.
    LogTask<?> task = isCut ? log.truncateTo(offset, cut) : log.startOverAt(offset, producers, cut);
    truncating = true;
    partition.role().onTruncated();
    return new FollowerAction.Truncate(task, cut, highWatermark);
  }

  /** Called when the task of a {@link FollowerAction.Truncate} has run. */
  public void onTruncated() {
    partition.changed();
    partition.consumerFetches().onChanged();
    truncating = false;
    KeyIndex keys = partition.keyIndex();
    if (keys != null) {
      keys.onTruncated();
    }
    FollowerRole following = partition.following();
    if (following != null) {
      following.replica().onTruncated(partition.log().endOffset());
    }
    partition.followLatest();
    partition.checkHealth();
  }

  /** Called when that task has failed: a partly truncated log is unusable, whatever the cause. */
  public void onTruncationFailed(IOException cause) {
    truncating = false;
    PartitionLog log = partition.log();
    boolean hasDiskFailed = log.damage().isPresent() && log.damagedFrom().isEmpty();
    partition.onFailed(new IOException("truncating the log failed: " + cause, cause));
    if (cause instanceof TransientDiskException && !hasDiskFailed) {
      shortage = Optional.of(cause);
    }
    partition.followLatest();
  }

  /** Called when a write or an fsync failed, such as one that began before a truncation. */
  void onDiskFailure(IOException cause) {
    shortage = shortage.filter(earlier -> cause instanceof TransientDiskException);
  }

  /**
   * The lack of space or of open files at which a truncation failed, until the partition is closed.
   * The disk is sound, so the log may be opened again.
   */
  public Optional<IOException> shortage() {
    return shortage.filter(cause -> !partition.isClosed());
  }

  /** Called once for each fetch of a follower, however often it is then answered anew. */
  public void onFetchArrived(NodeId follower, long brokerEpoch, long highWatermark) {
    LeaderRole leading = partition.leading();
    if (leading != null) {
      leading.starts().onFetch(follower, brokerEpoch, highWatermark);
    }
  }

  /** Notes that a reply tells a follower of deleted records; true if so, and it must go now. */
  public boolean tellStart(NodeId follower, ReplicaReply answer) {
    LeaderRole leading = partition.leading();
    return leading != null
        && answer.leaderEpoch() == partition.leaderEpoch()
        && answer.error() == ErrorCode.NONE
        && answer.diverging().isEmpty()
        && leading.starts().tell(follower, answer.logStartOffset());
  }

  /**
   * Answers a follower's fetch, and records its position.
   *
   * @param brokerEpoch the follower's broker epoch
   * @param imageVersion of the image that the follower has applied
   * @param maxBytes 0 or less to return no batches
   */
  public ReplicaRead onReplicaFetch(
      NodeId replica, long brokerEpoch, long imageVersion, ReplicaFetch fetch, int maxBytes) {
    LeaderRole leading = partition.leading();
    if (leading == null) {
      return ReplicaRead.without(FollowerRole.notLeading(fetch, partition.leaderEpoch()));
    }
    Optional<ErrorCode> wrongEpoch = partition.role().wrongEpoch(fetch.leaderEpoch());
    if (wrongEpoch.isPresent()) {
      return ReplicaRead.without(
          ReplicaReply.failed(
              wrongEpoch.get(),
              PartitionReader.epochs(fetch.leaderEpoch(), partition.leaderEpoch()),
              partition.leaderEpoch(),
              fetch));
    }
    Optional<ReplicaReply> refused =
        leading.refuse(replica, brokerEpoch, fetch, partition.tier().endsAtPointer(fetch));
    if (refused.isPresent()) {
      boolean mustWait =
          refused.get().error() == ErrorCode.OFFSET_OUT_OF_RANGE
              && partition.tier().mayBeUnknownTo(imageVersion);
      return ReplicaRead.without(
          mustWait
              ? ReplicaReply.failed(
                  ErrorCode.THROTTLED,
                  "the follower's metadata is older than the leader's uploads; retry",
                  partition.leaderEpoch(),
                  fetch)
              : refused.get());
    } else if (fetch.isComparison() && fetch.fetchOffset() > partition.log().firstOffset()) {
      return leading.showLastBatch(fetch, maxBytes);
    }
    partition.role().onFollowed();
    if (leading.onFetch(replica, brokerEpoch, fetch)) {
      partition.onHighWatermark(leading.replica());
    }
    if (fetch.fetchOffset() < leading.replica().highWatermark()) {
      partition.changed(); // If it is in sync, it has lost records.
    }
    Optional<ReplicaReply> held = leading.holdBack(replica, fetch);
    if (held.isPresent()) {
      return ReplicaRead.without(held.get());
    }
    ReplicaReply answer = leading.accept(fetch);
    return maxBytes <= 0
        ? ReplicaRead.without(answer)
        : new ReplicaRead(answer, partition.log().readForReplica(fetch.fetchOffset(), maxBytes));
  }

  /**
   * The change of the in-sync replicas to propose now, if any. It is returned once; until an image
   * decides, {@link #pendingProposal} returns it again.
   *
   * @param lagNanos a follower that has not been caught up for longer leaves the in-sync replicas
   */
  public Optional<IsrProposal> proposeInSync(long lagNanos) {
    LeaderRole leading = partition.leading();
    if (leading == null || partition.handover().isRequested()) {
      return Optional.empty();
    }
    long highWatermark = leading.replica().highWatermark();
    Optional<IsrProposal> proposal = leading.propose(lagNanos);
    if (leading.replica().highWatermark() > highWatermark) {
      partition.onHighWatermark(leading.replica());
    }
    return proposal;
  }

  /** Whether a proposal only adds replicas that neither a write nor a move waits for. */
  public boolean isRejoin(IsrProposal proposal) {
    LeaderRole leading = partition.leading();
    return leading != null && leading.isRejoin(proposal);
  }

  /** Whether a running follower has yet to catch up. */
  public boolean awaitsRejoin() {
    LeaderRole leading = partition.leading();
    return leading != null && leading.awaitsRejoin();
  }

  /**
   * Whether there is nothing to propose until the partition changes or a follower stops fetching,
   * and no record waits for the followers.
   */
  public boolean isSettled() {
    LeaderRole leading = partition.leading();
    return partition.canLead()
        && !partition.handover().isRequested()
        && (leading == null || leading.isSettled());
  }

  /**
   * The proposed change that is not decided yet, including a handover and the resignation of a
   * replica that cannot serve.
   */
  public Optional<IsrProposal> pendingProposal() {
    LeaderRole leading = partition.leading();
    return (leading == null ? partition.repair().resignation(partition.image()) : leading.pending())
        .or(partition.handover()::request);
  }

  /**
   * Called when the controller has finally refused a proposal; a missing reply is not a refusal.
   */
  public void onProposalRefused(IsrProposal refused) {
    LeaderRole leading = partition.leading();
    if (leading != null && refused.leaderEpoch() == partition.leaderEpoch()) {
      leading.replica().onRefused(refused.partitionEpoch());
    }
  }
}
