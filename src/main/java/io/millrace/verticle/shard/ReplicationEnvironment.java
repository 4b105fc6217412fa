package io.millrace.verticle.shard;

import io.millrace.model.Lease;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.MovingReplicas;
import io.millrace.replication.IsrProposal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A shard's connection to the cluster: lease, broker epoch and controller.
 *
 * @param brokerEpoch this node's present broker epoch, -1 before its registration; read on the
 *     shard's thread
 * @param confirmations tells the controller of intact replicas; the shard repeats what may be lost
 * @param moves shared by the shards of this node
 */
public record ReplicationEnvironment(
    Lease lease,
    LongSupplier brokerEpoch,
    Controller controller,
    Consumer<List<VerifiedReplica>> confirmations,
    MovingReplicas moves,
    WriteDrain drain) {
  /** The parts of a single-node cluster. */
  public static final ReplicationEnvironment ALONE =
      new ReplicationEnvironment(Lease.ALWAYS, () -> -1, (proposal, whenRefused) -> {});

  /** The connection of a node that stops without draining its writes. */
  public ReplicationEnvironment(
      Lease lease,
      LongSupplier brokerEpoch,
      Controller controller,
      Consumer<List<VerifiedReplica>> confirmations,
      MovingReplicas moves) {
    this(lease, brokerEpoch, controller, confirmations, moves, new WriteDrain());
  }

  /** The connection of a node whose replicas never move. */
  ReplicationEnvironment(Lease lease, LongSupplier brokerEpoch, Controller controller) {
    this(lease, brokerEpoch, controller, replicas -> {}, new MovingReplicas(), new WriteDrain());
  }

  /**
   * The sender of proposals to the controller. A proposal may be lost, delayed or duplicated; the
   * shard sends it again until an image decides it.
   */
  @FunctionalInterface
  public interface Controller {
    /**
     * Proposes a change of in-sync replicas; called on the shard's thread.
     *
     * @param whenRefused called, on any thread, only if the controller has finally refused the
     *     proposal; not if there is no reply, or if the partition has changed meanwhile
     */
    void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused);
  }
}
