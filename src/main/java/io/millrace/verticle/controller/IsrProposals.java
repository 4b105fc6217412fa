package io.millrace.verticle.controller;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.replication.IsrProposal;
import io.millrace.verticle.shard.ReplicationEnvironment;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sender of in-sync replica changes from this node's shards to the controller. It sends all
 * proposals of one event loop pass in one command. Lost replies need no handling here, since a
 * shard repeats its proposal until an image decides it.
 *
 * <p>Threading: {@link #propose} on any thread, the rest on the metadata verticle's context.
 */
final class IsrProposals implements ReplicationEnvironment.Controller {
  private static final Logger LOG = LoggerFactory.getLogger(IsrProposals.class);
  private static final int TIMEOUT_MS = 2_000;

  /** The errors that are final: repeating the same proposal cannot succeed. */
  private static final Set<ErrorCode> FINAL =
      EnumSet.of(ErrorCode.INVALID_REQUEST, ErrorCode.INELIGIBLE_REPLICA);

  private final NodeId self;
  private final ControllerChannel controller;
  private final LongSupplier incarnation;
  private final Executor context;
  private final List<Waiting> waiting = new ArrayList<>();
  private boolean scheduled;

  private record Waiting(IsrProposal proposal, Consumer<IsrProposal> whenRefused) {}

  /**
   * @param incarnation the present broker epoch of this node, -1 before its registration
   * @param context runs a task on the metadata verticle's context
   */
  IsrProposals(
      NodeId self, ControllerChannel controller, LongSupplier incarnation, Executor context) {
    this.self = self;
    this.controller = controller;
    this.incarnation = incarnation;
    this.context = context;
  }

  @Override
  public void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused) {
    synchronized (waiting) {
      waiting.add(new Waiting(proposal, whenRefused));
      if (scheduled) {
        return;
      }
      scheduled = true;
    }
    context.execute(this::send);
  }

  /** Reports intact replicas, so that the others may be removed; callable on any thread. */
  void confirm(List<VerifiedReplica> replicas) {
    context.execute(
        () ->
            controller
                .execute(new ControllerCommand.ConfirmReplicas(self, replicas), TIMEOUT_MS)
                .onFailure(
                    error ->
                        LOG.debug(
                            "no reply to verified replicas, will retry: {}", error.getMessage())));
  }

  private void send() {
    // Keep only the newest proposal of each partition: a command contains each partition once.
    Map<PartitionId, Waiting> newest = new LinkedHashMap<>();
    synchronized (waiting) {
      scheduled = false;
      waiting.forEach(one -> newest.put(one.proposal().partition(), one));
      waiting.clear();
    }
    List<Waiting> some = List.copyOf(newest.values());
    long life = incarnation.getAsLong();
    if (life < 0) {
      return; // The leaderships of an earlier registration have ended.
    }
    List<IsrChange> changes = some.stream().map(one -> change(one.proposal())).toList();
    controller
        .execute(new ControllerCommand.AlterPartition(self, life, changes), TIMEOUT_MS)
        .onSuccess(answer -> answered(some, answer))
        .onFailure(
            error ->
                LOG.debug(
                    "no reply to a change of in-sync replicas, will retry: {}",
                    error.getMessage()));
  }

  private static IsrChange change(IsrProposal proposal) {
    List<IsrChange.Member> members = new ArrayList<>();
    proposal
        .inSync()
        .forEach((node, brokerEpoch) -> members.add(new IsrChange.Member(node, brokerEpoch)));
    return new IsrChange(
        proposal.partition(),
        proposal.leaderEpoch(),
        proposal.partitionEpoch(),
        members,
        List.copyOf(proposal.lacking()));
  }

  private static void answered(List<Waiting> sent, ControllerResult.PartitionsDone answer) {
    Map<PartitionId, PartitionResult> results = new HashMap<>();
    answer.results().forEach(result -> results.put(result.partition(), result));
    for (Waiting one : sent) {
      PartitionResult result = results.get(one.proposal().partition());
      if (result != null && FINAL.contains(result.error())) {
        LOG.info(
            "controller refused a change of in-sync replicas: {} cause={}",
            one.proposal(),
            result.reason());
        one.whenRefused().accept(one.proposal());
      }
    }
  }
}
