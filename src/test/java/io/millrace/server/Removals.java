package io.millrace.server;

import io.millrace.log.simulation.Loss;
import io.millrace.model.Removal;
import io.millrace.model.RemovalListener;
import io.millrace.protocol.stream.message.Records;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that leave the logs of one {@link OperatedNode}, and the invariants on them.
 * TrashKeeps: they stay on its disk until a purge, a full disk or a late date. RemovalsAreReported:
 * the process that removes them tells its journal. Compacted topics are exempt from both.
 */
final class Removals implements RemovalListener {
  private final OperatorWorld world;
  private final OperatedNode node;

  /** Records that the disk has had, and that the world has not taken from it. */
  private final BitSet seen = new BitSet();

  /** The same, as far as they were seen synced. */
  private final BitSet durable = new BitSet();

  /** Records that the node may delete for good. */
  private final BitSet released = new BitSet();

  private final List<Records> reported = new ArrayList<>();

  /** The disk at the last check, unless the process has ended or was harmed since. */
  private @Nullable StoredRecords checked;

  /** Whether a process may have ended between raising a start and telling of it. */
  private boolean hasEnded;

  Removals(OperatorWorld world, OperatedNode node) {
    this.world = world;
    this.node = node;
  }

  @Override
  public void onRemoved(Records records, Fate fate) {
    world.note("node %s removes %s: %s", node.id(), records, fate);
    reported.add(records);
  }

  void check() {
    if (node.mayEmptyTrash()) {
      release();
    }
    StoredRecords now = node.stored();
    seen.or(now.withTrash());
    seen.andNot(world.clients().compactable());
    BitSet gone = Bits.without(seen, now.withTrash(), released);
    world.check(gone.isEmpty(), "TrashKeeps: node %s has deleted the records %s", node.id(), gone);
    if (checked != null && checked != now) {
      requireReported(checked, now);
    }
    checked = node.process().isPresent() ? now : null;
  }

  private void requireReported(StoredRecords before, StoredRecords now) {
    for (int number :
        Bits.only(Bits.without(before.inLogs(), now.inLogs()), seen).stream().toArray()) {
      StoredRecords.Place place = before.placeInLog(number);
      world.check(
          reported.stream()
              .anyMatch(
                  records ->
                      OperatedNode.folder(records.name()).equals(place.folder())
                          && (records.fromOffset() <= place.offset()
                              || (hasEnded && records.reason() instanceof Removal.Trim))
                          && place.offset() < records.endOffset()),
          "RemovalsAreReported: node %s has removed %s without a word",
          node.id(),
          place);
    }
  }

  /** Notes what a power loss would leave now; a later move must not put that at risk. */
  void noteDurable() {
    if (!Bits.without(seen, durable, released).isEmpty()) {
      durable.or(new StoredRecords(node.disk().afterPowerLoss(Loss.ALL_DROPPED, 0)).withTrash());
    }
  }

  void onEnded() {
    hasEnded = true;
    checked = null;
  }

  /** Called before the power goes. */
  void onPowerLoss() {
    check();
    noteDurable();
    released.or(Bits.without(seen, durable));
  }

  /** Called after the world has changed the disk in another way. */
  void onHarmed() {
    seen.and(node.stored().withTrash());
    durable.and(seen);
    checked = null;
  }

  /** Gives up all that has left the logs so far. */
  void release() {
    StoredRecords now = node.stored();
    released.or(Bits.without(seen, now.anywhere()));
    released.or(now.inTrash());
  }

  /** Empties the trash of a running node, which must leave nothing there. */
  void purge(NodeProcess process) {
    world.note("operator: purges the trash of node %s", node.id());
    check();
    release();
    try {
      process.directory().purge(entry -> true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    BitSet left = new StoredRecords(node.disk().afterPowerLoss(Loss.ALL_DROPPED, 0)).inTrash();
    world.check(
        left.isEmpty() || process.loop().hasEnded(),
        "DeletedStaysDeleted: a purge of node %s leaves the records %s",
        node.id(),
        left);
  }
}
