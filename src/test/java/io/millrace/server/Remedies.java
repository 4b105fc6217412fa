package io.millrace.server;

import io.millrace.log.scrub.ScrubCycle;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.MemberId;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.node.ForcedRecovery;
import io.millrace.node.StoppedNode;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The operator's answers to what the nodes advise, and the invariant Heals: once the outages are
 * over, everything is served and replicated again. A remedy is used only where an accident has
 * happened, so a node that refuses or a partition that waits without one never heals.
 */
final class Remedies {
  private static final long HEALED_MS = 90_000;
  private static final long ROUND_MS = 2_000;

  /** The rounds that an operator waits before giving up records or a node's id. */
  private static final int WAIT_ROUNDS = 4;

  /** The rounds that stand for the day after which the scrubbers read all logs again. */
  private static final int DAY_ROUNDS = 15;

  private final OperatorWorld world;
  private final Operator operator;
  private final Map<Object, Integer> waited = new HashMap<>();

  Remedies(OperatorWorld world, Operator operator) {
    this.world = world;
    this.operator = operator;
  }

  /** Looks after refused nodes, gone nodes and unserved partitions once. */
  void apply() {
    recoverForkedMajority();
    for (OperatedNode node : world.nodes()) {
      // A refusal must last: supervisors start a node again by themselves.
      if (node.refusals() >= 2 && node.hadAccident() && !awaitsChoiceOfHistory(node)) {
        repair(node);
      } else if (world.nodes().stream().anyMatch(OperatedNode::hadAccident)
          && node.serving().filter(NodeProcess::hasOfflineReplica).isPresent()
          && hasWaited(node, 2 * WAIT_ROUNDS)) {
        operator.stop(node);
        node.enable();
      }
    }
    for (BrokerImage broker : world.image().brokers()) {
      if (world.node(broker.id()).isGone()) {
        giveUp(world.node(broker.id()));
      }
    }
    takeOverNewerStore();
    replaceForgottenStore();
    takeStoreBack();
    world.partitions().forEach(this::acceptLoss);
    world.link().ifPresent(OperatedLink::repair);
  }

  /** Recovers a cluster that has forgotten uploads, and refuses writes with that advice. */
  private void takeOverNewerStore() {
    if (!world.ledger().wasRestored()
        || !world.image().tiers().owner().isBehind()
        || world.image().awaitsStoreTakeover()
        || operator.serving().size() < world.nodes().size()) {
      return;
    }
    OperatedNode survivor =
        operator.isAlone()
            ? world.nodes().get(0)
            : world.node(
                Collections.min(world.image().voters(), Comparator.comparingInt(NodeId::value)));
    rebuildFrom(survivor, world.ledger()::onUploadsReturning);
  }

  /** Chooses a history if a fork has stopped a majority of the voters, as the manual says. */
  private void recoverForkedMajority() {
    Set<MemberId> voters = world.history().voters();
    long stopped = voters.stream().filter(voter -> isForked(world.node(voter.nodeId()))).count();
    if (2 * stopped > voters.size()) {
      voters.stream()
          .filter(world.history()::isKept)
          .map(MemberId::nodeId)
          .min(Comparator.comparingInt(NodeId::value))
          .ifPresent(survivor -> rebuildFrom(world.node(survivor), () -> {}));
    }
  }

  private boolean isForked(OperatedNode node) {
    return world.history().hasForked()
        && node.refusals() > 0
        && (node.refusal().contains("has lost metadata") || node.refusal().contains("is stale"));
  }

  /** Whether {@code node rejoin} would be refused, since no majority of the voters works. */
  private boolean awaitsChoiceOfHistory(OperatedNode node) {
    Set<MemberId> voters = world.history().voters();
    long serving =
        voters.stream().filter(voter -> world.node(voter.nodeId()).serving().isPresent()).count();
    return isForked(node) && 2 * serving <= voters.size();
  }

  /** Stops all nodes, recovers one, and lets the others rejoin. */
  private void rebuildFrom(OperatedNode survivor, Runnable whenStopped) {
    world.others(survivor).forEach(operator::stop);
    operator.stop(survivor);
    whenStopped.run();
    world.others(survivor).forEach(this::rejoin);
    world.check(recover(survivor), "Heals: voter %s cannot be recovered", survivor.id());
    operator.startAll();
  }

  /**
   * Gives a new store to a cluster that was recovered from before its claim, as {@code why} says.
   */
  private void replaceForgottenStore() {
    if (world.history().wasRecovered()
        && world.image().tiers().owner().isUnclaimed()
        && operator.serving().size() == world.nodes().size()
        && world.store().hasAnotherOwner()) {
      world.store().replace(Map.of());
      world.store().claim();
    }
  }

  /** Takes back a store that refuses a recovered cluster, as {@code why} says. */
  private void takeStoreBack() {
    if (world.image().awaitsStoreTakeover()
        && world.image().tiers().owner().isBehind()
        && operator.serving().size() == world.nodes().size()) {
      world.store().claimIfLeftByRecovery();
    }
  }

  private void repair(OperatedNode node) {
    operator.stop(node);
    Optional<SimulatedDisk> undamaged = node.undamaged();
    boolean follows = undamaged.isEmpty() || world.random().nextInt(3) > 0;
    if (follows
        && node.refusal().contains("node rejoin")
        && (undamaged.isEmpty() || world.history().canLose(node))) {
      rejoin(node);
    } else if (!(follows
        && node.refusal().contains("cluster recover")
        && operator.isAlone()
        && recover(node))) {
      world.note("operator: puts the files of node %s back", node.id());
      undamaged.ifPresent(node::mount);
      node.keepUndamaged(null);
    }
    node.enable();
  }

  void rejoin(OperatedNode node) {
    world.note("operator: node rejoin on node %s", node.id());
    world.history().onLost(node);
    node.keepUndamaged(null);
    try (StoppedNode stopped = StoppedNode.open(node.place(), node)) {
      stopped.rejoin(world.random());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes a stopped node the only one of a new cluster; false if it has no metadata for that. */
  boolean recover(OperatedNode node) {
    try (StoppedNode stopped = StoppedNode.open(node.place(), node)) {
      ForcedRecovery recovery = ForcedRecovery.examine(stopped);
      ForcedRecovery.Report report = recovery.report();
      world.note("operator: cluster recover on node %s: %s", node.id(), report);
      for (PartitionId id : world.partitions()) {
        boolean isInDoubt =
            report.outOfSync().contains(world.name(id))
                || report.lastEntry() < world.image().version();
        if (isInDoubt && !operator.isAlone()) {
          world.ledger().acceptLoss(id, List.of(node.id()));
        }
      }
      recovery.force(world.random());
      world.history().onRecovered();
      node.keepUndamaged(null);
      return true;
    } catch (StreamException e) {
      world.note("operator: cluster recover fails: %s", e.getMessage());
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Forgets a node, or starts an empty one under its id if the cluster keeps refusing that. */
  private void giveUp(OperatedNode node) {
    if (!operator.command(new ControllerCommand.ForgetBroker(node.id()))
        && hasWaited(node.id(), WAIT_ROUNDS)) {
      world.note("operator: starts an empty node under the id %s", node.id());
      node.replace();
    }
  }

  private boolean hasWaited(Object forWhat, int rounds) {
    return waited.merge(forWhat, 1, Integer::sum) % rounds == 0;
  }

  private void acceptLoss(PartitionId id) {
    PartitionImage partition = world.image().partition(id).orElse(null);
    if (partition == null
        || !world.claims().isUnserved(id)
        || operator.serving().size() < world.nodes().size()) {
      waited.remove(id);
      return;
    }
    List<NodeId> running =
        partition.replicas().stream().filter(node -> !world.node(node).isGone()).toList();
    boolean mayBeNeeded =
        (world.history().wasRecovered()
                || partition.replicas().stream().anyMatch(node -> world.node(node).hadAccident()))
            && running.stream()
                .noneMatch(node -> partition.mayLead(node) && !world.node(node).hadAccident());
    if (mayBeNeeded && !running.isEmpty() && hasWaited(id, WAIT_ROUNDS)) {
      world.ledger().acceptLoss(id, world.ledger().candidates(id, running));
      operator.command(
          new ControllerCommand.AcceptLoss(world.name(id).topic(), List.of(id.partition()), false));
    }
  }

  void restoreService() {
    world.nodes().forEach(OperatedNode::enable);
    long endMs = world.elapsedMs() + HEALED_MS;
    Optional<String> flaw;
    do {
      if (hasWaited(ScrubCycle.class, DAY_ROUNDS)) {
        world.nodes().forEach(node -> node.serving().ifPresent(NodeProcess::beginScrubCycle));
      }
      operator.cancelDrains();
      apply();
      world.pass(ROUND_MS);
      flaw = flaw();
    } while (flaw.isPresent() && world.elapsedMs() < endMs);
    flaw.ifPresent(what -> world.fail("Heals: %s; %s", what, world.nodes()));
    world.ledger().requireLastCopies();
    world.ledger().requireOrphansReported();
    world.pass(1);
  }

  private Optional<String> flaw() {
    return flawOfNodes()
        .or(() -> world.link().flatMap(OperatedLink::flaw))
        .or(() -> firstFlaw(this::flawOfReplicas))
        .or(() -> firstFlaw(operator.tiering()::flaw))
        .or(() -> firstFlaw(this::flawOfService));
  }

  private Optional<String> firstFlaw(Function<PartitionId, Optional<String>> examination) {
    return world.partitions().stream()
        .flatMap(id -> examination.apply(id).map(flaw -> world.describe(id) + ": " + flaw).stream())
        .findFirst();
  }

  private Optional<String> flawOfNodes() {
    for (OperatedNode node : world.nodes()) {
      if (node.serving().isEmpty()
          || world.image().broker(node.id()).filter(BrokerImage::isUsable).isEmpty()) {
        return Optional.of("node " + node.id() + " does not serve");
      }
      if (node.serving().orElseThrow().gauge("millrace.controller.fenced.brokers") > 0) {
        return Optional.of("the controller counts fenced brokers");
      }
    }
    int nodes = world.nodes().size();
    Set<MemberId> voters = world.history().voters();
    List<MemberId> running =
        world.nodes().stream()
            .flatMap(node -> node.process().flatMap(NodeProcess::member).stream())
            .toList();
    boolean right =
        running.containsAll(voters) && voters.size() == (nodes < 3 ? 1 : nodes < 5 ? 3 : 5);
    return right || operator.isAlone()
        ? Optional.empty()
        : Optional.of("the voters are " + voters + " of " + running);
  }

  private Optional<String> flawOfReplicas(PartitionId id) {
    PartitionImage partition = operator.partition(id);
    int wanted =
        Math.min(
            world.nodes().size(),
            world.image().topic(id.topicId()).orElseThrow().replicationFactor());
    if (partition.leader().isEmpty()
        || partition.isMoving()
        || partition.inSyncReplicas().size() < Math.max(wanted, partition.replicas().size())) {
      return Optional.of("not replicated " + wanted + " times");
    }
    return partition.replicas().stream()
        .filter(node -> !world.ledger().hasIntactCopy(id, List.of(node)))
        .map(node -> "node " + node + " is in sync and lacks records")
        .findFirst();
  }

  private Optional<String> flawOfService(PartitionId id) {
    if (world.isMirror(id)) {
      return world.link().orElseThrow().flawOfCopying(id);
    }
    Promise<Void> written = Promise.promise();
    world
        .clients()
        .leaders(id)
        .forEach(leader -> world.clients().produce(leader, id, written::tryComplete));
    return world.await(written.future(), ROUND_MS)
        ? world.clients().firstUnserved(id)
        : Optional.of("takes no record");
  }
}
