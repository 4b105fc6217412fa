package io.millrace.server;

import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import java.util.BitSet;

/**
 * The journals of writes in an {@link OperatorWorld}, and the invariants on them. AckIsDurable:
 * with {@code flush.mode=ack}, given or by default, a record survives its leader's power loss from
 * its acknowledgement on. CutStaysCut: after a truncation, a replay would add nothing to a log.
 */
final class Journals {
  private final OperatorWorld world;
  private int acknowledged;
  private int replays;

  Journals(OperatorWorld world) {
    this.world = world;
  }

  /** The number of records that only the journal had made durable at their acknowledgement. */
  int acknowledged() {
    return acknowledged;
  }

  /** The number of starts that have restored records. */
  int replays() {
    return replays;
  }

  void onReplayed(long restoredBytes) {
    replays += Long.signum(restoredBytes);
  }

  void requireDurable(OperatedNode leader, int number) {
    SimulatedDisk left = leader.disk().afterPowerLoss(Loss.ALL_DROPPED, 0);
    if (!StoredRecords.inSegments(left).withTrash().get(number)
        && leader.stored().inLogs().get(number)) {
      acknowledged++;
      world.check(
          new StoredRecords(left).inLogs().get(number),
          "AckIsDurable: node %s has acknowledged record %s, which a power loss would take",
          leader.id(),
          number);
    }
  }

  void requireNothingToReplay(OperatedNode node) {
    StoredRecords replayed = new StoredRecords(node.disk());
    for (PartitionId id : world.partitions()) {
      TopicPartition name = world.name(id);
      BitSet back = Bits.without(replayed.present(name), node.stored().present(name));
      world.check(
          back.isEmpty(), "CutStaysCut: node %s would replay the records %s", node.id(), back);
    }
  }
}
