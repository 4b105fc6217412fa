package io.millrace.server;

import io.millrace.log.simulation.Loss;
import io.millrace.testing.SimulatedNetwork;
import io.millrace.testing.SimulatedTime;
import java.util.List;
import java.util.Random;

/**
 * The faults that pass by themselves, at random times while the operator works: killed and paused
 * processes, lost power, cut links, and lost and late messages.
 */
final class Outages {
  private static final long AFTERMATH_MS = 4_000;
  private static final List<Loss> LOSSES = List.of(Loss.ALL_DROPPED, Loss.TORN, Loss.TORN_BYTES);

  private final OperatorWorld world;
  private final SimulatedNetwork network;
  private final Random random;
  private long calmFromMs;
  private boolean over = true;

  Outages(OperatorWorld world, SimulatedNetwork network) {
    this.world = world;
    this.network = network;
    this.random = world.random();
  }

  /** A third of the worlds stay calm, since some mistakes need nothing else to go wrong. */
  void begin() {
    if (random.nextInt(3) > 0) {
      over = false;
      network.quality(random.nextInt(3), 0, 5 + random.nextInt(500));
      later(world.pick(List.of(5_000, 15_000)));
    }
  }

  private void later(int atMostMs) {
    world.after(
        random.nextInt(atMostMs),
        () -> {
          if (!over) {
            strike(world.pick(world.nodes()));
            later(atMostMs);
          }
        });
  }

  void end() {
    world.note("the outages end");
    over = true;
    network.heal();
    network.quality(0, 0, 5);
    for (OperatedNode node : world.nodes()) {
      node.crashWithin(0, () -> {});
      node.process().ifPresent(process -> process.loop().resume());
    }
  }

  /** Whether no further outage will happen. */
  boolean areOver() {
    return over;
  }

  /** Whether no process has stood still and no link was cut in the last seconds. */
  boolean isCalm() {
    return world.elapsedMs() > calmFromMs;
  }

  private void strike(OperatedNode node) {
    switch (random.nextInt(9)) {
      case 0 -> kill(node);
      case 1 -> losePower(node);
      case 2 -> node.crashWithin(1 + random.nextInt(40), () -> {});
      case 3 -> node.crashWithin(1 + random.nextInt(40), () -> losePower(node));
      case 4 -> pause(node, 200 + random.nextInt(6_000));
      case 5 -> cut(node, world.others(node), 500 + random.nextInt(8_000));
      case 6 -> cut(node, List.of(world.pick(world.nodes())), 500 + random.nextInt(8_000));
      case 7 -> world.store().beDown(random.nextInt(6_000));
      default ->
          node.serving()
              .ifPresent(
                  process -> {
                    world.note("node %s is restarted", node.id());
                    process.stop();
                  });
    }
  }

  void kill(OperatedNode node) {
    world.note("node %s is killed", node.id());
    node.kill();
  }

  void losePower(OperatedNode node) {
    Loss loss = world.pick(LOSSES);
    world.note("node %s loses its power: %s", node.id(), loss);
    node.kill();
    world.ledger().losePower(node, loss);
  }

  void pause(OperatedNode node, long ms) {
    calmFromMs = Math.max(calmFromMs, world.elapsedMs() + ms + AFTERMATH_MS);
    world.note("node %s stands still for %s ms", node.id(), ms);
    node.process()
        .map(NodeProcess::loop)
        .ifPresent(
            loop -> {
              loop.pause();
              world.after(ms, loop::resume);
            });
  }

  /** Holds up what one node sends to another, as a full connection does. */
  void stall(OperatedNode from, OperatedNode to, long ms) {
    calmFromMs = Math.max(calmFromMs, world.elapsedMs() + ms + AFTERMATH_MS);
    world.note("what node %s sends to node %s is held up for %s ms", from.id(), to.id(), ms);
    network.stall(from.id().value(), to.id().value(), ms * SimulatedTime.MS);
  }

  /** Cuts the links to these nodes, both ways or one. */
  void cut(OperatedNode node, List<OperatedNode> others, long ms) {
    calmFromMs = Math.max(calmFromMs, world.elapsedMs() + ms + AFTERMATH_MS);
    int ways = 1 + random.nextInt(4);
    world.note("node %s is cut off from %s for %s ms, ways=%s", node.id(), others, ms, ways);
    for (OperatedNode other : others) {
      if (ways != 1) {
        network.cut(node.id().value(), other.id().value());
      }
      if (ways != 2) {
        network.cut(other.id().value(), node.id().value());
      }
    }
    world.after(ms, network::heal);
  }
}
