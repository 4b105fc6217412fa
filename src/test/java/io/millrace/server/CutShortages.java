package io.millrace.server;

import io.millrace.log.simulation.DiskOperation;

/** The moments at which the disk of an {@link OperatedNode} fills up within the cut of a log. */
final class CutShortages {
  private final OperatorWorld world;
  private final OperatedNode node;
  private int left;
  private boolean isFull;

  CutShortages(OperatorWorld world, OperatedNode node, int atMost) {
    this.world = world;
    this.node = node;
    this.left = atMost;
  }

  boolean isFull() {
    return isFull;
  }

  /** Whether this operation finds no space. The rest of its cut then finds none either. */
  boolean refuses(DiskOperation operation) {
    if ((left == 0 && !isFull) || !isCutting()) {
      return false;
    }
    if (!isFull && world.random().nextInt(8) == 0) {
      world.note("the disk of node %s is full at %s", node.id(), operation);
      left--;
      isFull = true;
      world.after(0, this::end);
    }
    return isFull;
  }

  private void end() {
    node.removals().check();
    isFull = false;
  }

  private static boolean isCutting() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame ->
                        frame.getClassName().endsWith(".LogChanges")
                            && frame.getMethodName().contains("truncation")));
  }
}
