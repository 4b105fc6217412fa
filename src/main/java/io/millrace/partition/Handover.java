package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.replication.IsrProposal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader's part in a planned change of the leader. It gives the partition up only when the
 * in-sync replicas have every record and every write is answered, so nothing is truncated.
 *
 * <pre>
 *   Idle -- wanted --> CatchingUp -- replicas are near --> Holding -- drained --> Requested
 *                          ^                                  |                       |
 *                          +------------ too slow ------------+                       |
 *                          +------------ a later partition epoch, still wanted -------+
 * </pre>
 *
 * <p>A handover is wanted while the image names a next leader, or this node {@link #leave leaves}.
 * Its caller keeps new writes waiting while it {@link #holdsWrites holds} them.
 *
 * <p>Invariant: nothing is appended in the state Requested, which only a later partition epoch
 * ends. Until then the controller may elect a successor at any time.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class Handover {
  /** The longest wait of a write for replicas that do not catch up. */
  private static final long HOLD_NANOS = 750_000_000;

  /** The time for which writes are served after such a wait. */
  private static final long PAUSE_NANOS = 5_000_000_000L;

  private static final State IDLE = new Idle();

  private final PartitionId id;
  private final PartitionEnvironment environment;
  private final PartitionLog log;
  private final Replica replica;
  private @Nullable PartitionImage followed;
  private State state = IDLE;
  private boolean isLeaving;

  /**
   * The present state of the replica.
   *
   * @param pendingWrites the batches that wait for their acknowledgement, or for their coordinator
   * @param onRequested called when there is a request to repeat
   */
  record Replica(
      Supplier<@Nullable LeaderRole> leading,
      BooleanSupplier canLead,
      IntSupplier pendingWrites,
      Runnable onRequested) {}

  private sealed interface State {}

  private record Idle() implements State {}

  /** Writes go on until the replicas have reached this offset, so a dead one holds none. */
  private record CatchingUp(long offset, long notBeforeNanos) implements State {}

  private record Holding(long untilNanos) implements State {}

  private record Requested(IsrProposal request) implements State {}

  Handover(PartitionId id, PartitionEnvironment environment, PartitionLog log, Replica replica) {
    this.id = id;
    this.log = log;
    this.replica = replica;
    this.environment = environment;
  }

  /** Begins a handover to any in-sync replica, since this node is stopping. */
  public void leave() {
    PartitionImage image = followed;
    if (image != null) {
      isLeaving = true;
      onImage(image);
    }
  }

  /** Called when an image is in force, and its role has begun. */
  void onImage(PartitionImage image) {
    followed = image;
    if (state instanceof Requested(IsrProposal request)
        && request.partitionEpoch() == image.partitionEpoch()) {
      return;
    }
    boolean leads = image.isLedBy(environment.self());
    isLeaving &= leads && image.inSyncReplicas().size() > 1;
    if (!leads || !(isLeaving || image.nextLeader().isPresent())) {
      state = IDLE;
    } else if (state instanceof Idle || state instanceof Requested) {
      state = new CatchingUp(log.endOffset(), environment.time().monotonicNanos());
    }
  }

  public boolean isUnderWay() {
    return !(state instanceof Idle);
  }

  public boolean holdsWrites() {
    return state instanceof Holding || state instanceof Requested;
  }

  /**
   * Takes the steps that are possible now.
   *
   * @param mayHold whether it may begin to hold writes
   * @return the request for the controller, once; from then on it is the partition's pending
   *     proposal
   */
  public Optional<IsrProposal> advance(boolean mayHold) {
    long nowNanos = environment.time().monotonicNanos();
    if (state instanceof CatchingUp(long offset, long notBeforeNanos)
        && mayHold
        && nowNanos - notBeforeNanos >= 0
        && isReplicated(offset)) {
      state = new Holding(nowNanos + HOLD_NANOS);
    }
    if (!(state instanceof Holding(long untilNanos))) {
      return Optional.empty();
    }
    Optional<IsrProposal> request = isDrained() ? newRequest() : Optional.empty();
    if (request.isPresent()) {
      state = new Requested(request.get());
      replica.onRequested().run();
    } else if (nowNanos - untilNanos >= 0) {
      state = new CatchingUp(log.endOffset(), nowNanos + PAUSE_NANOS);
    }
    return request;
  }

  /** The request that no image has decided yet. */
  Optional<IsrProposal> request() {
    return state instanceof Requested(IsrProposal request)
        ? Optional.of(request)
        : Optional.empty();
  }

  boolean isRequested() {
    return state instanceof Requested;
  }

  /** A replica that cannot lead resigns instead. One that does not lead yet has taken no write. */
  private boolean isReplicated(long offset) {
    LeaderRole leading = replica.leading().get();
    return replica.canLead().getAsBoolean()
        && (leading == null
            || (leading.pending().isEmpty() && leading.replica().isReplicated(offset)));
  }

  private boolean isDrained() {
    LeaderRole leading = replica.leading().get();
    return isReplicated(log.endOffset())
        && (leading == null
            || !leading.replica().hasEnoughInSync()
            || replica.pendingWrites().getAsInt() == 0);
  }

  private Optional<IsrProposal> newRequest() {
    PartitionImage image = followed;
    if (image == null) {
      return Optional.empty();
    }
    Map<NodeId, Long> successors = new HashMap<>();
    for (NodeId node : image.inSyncReplicas()) {
      environment.brokers().activeEpoch(node).ifPresent(epoch -> successors.put(node, epoch));
    }
    successors.remove(environment.self());
    return successors.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IsrProposal(id, image.leaderEpoch(), image.partitionEpoch(), successors, Set.of()));
  }
}
