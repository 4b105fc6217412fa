package io.millrace.server;

import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.MemberId;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ControllerCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The accident that lets a cluster's history fork: a voter's disk is put back from a snapshot, and
 * the only node that could tell, the witness, is away.
 */
final class Forks {
  private final OperatorWorld world;
  private final Operator operator;
  private final Random random;

  Forks(OperatorWorld world, Operator operator) {
    this.world = world;
    this.operator = operator;
    this.random = world.random();
  }

  void restoreUnnoticed() {
    List<OperatedNode> nodes = operator.shuffled(world.nodes());
    int voters = world.history().voters().size();
    if (operator.serving().size() < nodes.size()) {
      return;
    }
    if (nodes.size() == 2 && voters == 1 && world.history().areVotersSettled()) {
      restoreSoleVoter();
    } else if (nodes.size() == 3
        && voters == 3
        && nodes.stream().allMatch(world.history()::canLose)) {
      restoreOneOfThree(nodes.get(0), nodes.get(1), nodes.get(2));
    }
  }

  /**
   * Restores a snapshot from a time since which the second voter was stopped. Only the third knows
   * what was acknowledged since, and it returns last: while the others wait for it, or too late.
   */
  private void restoreOneOfThree(OperatedNode restored, OperatedNode absent, OperatedNode witness) {
    Set<MemberId> voters = world.history().voters();
    SimulatedDisk snapshot = snapshot(restored, () -> operator.stop(absent));
    changeLeaders();
    write();
    restore(restored, snapshot, witness);
    // A drain may have taken the third's vote meanwhile. It cannot lead then, and only reports.
    boolean isInTime = votes(witness) && world.outages().areOver() && random.nextInt(3) > 0;
    if (!isInTime) {
      world.history().onForgotten(witness, voters);
    }
    restored.enable();
    absent.enable();
    world.pass(isInTime ? 4_000 : 20_000);
    startAll();
  }

  /** Restores the voter of two nodes, which may have given its vote to the other one since. */
  private void restoreSoleVoter() {
    Set<MemberId> voters = world.history().voters();
    OperatedNode restored = world.node(voters.iterator().next().nodeId());
    OperatedNode witness = world.others(restored).get(0);
    SimulatedDisk snapshot = snapshot(restored, () -> {});
    if (random.nextBoolean()) {
      // Two sole voters that cannot reach each other both lead, and the model has one history.
      world.outages().end();
      operator.command(new ControllerCommand.DrainBroker(restored.id(), true));
      world.await(() -> !votes(restored), 10_000);
    }
    changeLeaders();
    write();
    restore(restored, snapshot, witness);
    world.history().onForgotten(witness, voters);
    restored.enable();
    world.pass(5_000);
    world
        .topics()
        .forEach(topic -> operator.alter(topic.name(), Map.of("min.insync.replicas", "1")));
    write();
    world.pass(random.nextInt(12_000));
    startAll();
  }

  /** A copy of a node's disk, taken while it runs or during a clean stop. */
  private SimulatedDisk snapshot(OperatedNode node, Runnable then) {
    if (random.nextInt(3) == 0) {
      operator.stop(node);
    }
    SimulatedDisk snapshot = Accidents.copy(node.disk());
    then.run();
    node.enable();
    world.await(() -> node.serving().isPresent(), 15_000);
    return snapshot;
  }

  /** Uses up leader epochs, which the other history would come to as well. */
  private void changeLeaders() {
    for (int i = random.nextInt(5); i > 0; i--) {
      for (PartitionId id : world.partitions()) {
        List<NodeId> replicas = new ArrayList<>(operator.partition(id).targetReplicas());
        Collections.rotate(replicas, 1);
        operator.move(id, replicas);
      }
      operator.command(new ControllerCommand.ElectLeaders(world.partitions(), false));
      write();
    }
  }

  private void write() {
    world.partitions().forEach(id -> world.clients().burst(id, 10));
    world.pass(1_500 + random.nextInt(3_000));
  }

  private boolean votes(OperatedNode node) {
    return world.history().voters().stream().anyMatch(voter -> voter.nodeId().equals(node.id()));
  }

  /** Kills all nodes, and puts the snapshot back. */
  private void restore(OperatedNode node, SimulatedDisk snapshot, OperatedNode witness) {
    world.nodes().forEach(OperatedNode::disable);
    world.nodes().forEach(world.outages()::kill);
    world.note(
        "accident: node %s is restored, which only node %s can tell", node.id(), witness.id());
    world.nodes().forEach(OperatedNode::onAccident);
    world.ledger().harm(node, Ledger.Cause.SILENT, () -> node.mount(snapshot));
    world.ledger().onRestored();
  }

  private void startAll() {
    world.nodes().forEach(OperatedNode::enable);
    world.await(() -> operator.serving().size() == world.nodes().size(), 15_000);
  }
}
