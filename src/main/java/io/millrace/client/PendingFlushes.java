package io.millrace.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The flushes that wait until all records sent before them are done: first for the topics of
 * records that are not in a batch yet, then for the batches.
 *
 * <p>Threading: the loop.
 */
final class PendingFlushes {
  private final Supplier<List<ProduceBatch>> batches;
  private final List<Wait> forTopics = new ArrayList<>();

  private static final class Wait {
    private final List<BooleanSupplier> unknown;
    private final Runnable whenDone;
    private int batchesLeft;

    private Wait(List<BooleanSupplier> unknown, Runnable whenDone) {
      this.unknown = unknown;
      this.whenDone = whenDone;
    }
  }

  /**
   * @param batches all batches that are not done
   */
  PendingFlushes(Supplier<List<ProduceBatch>> batches) {
    this.batches = batches;
  }

  /**
   * @param unknown the topics whose records wait for them to be known
   */
  void add(List<TopicQueues> unknown, Runnable whenDone) {
    forTopics.add(
        new Wait(
            new ArrayList<>(unknown.stream().map(TopicQueues::whenPassed).toList()), whenDone));
    onTopicsChanged();
  }

  /** Checks the flushes that wait for topics: some records may have stopped waiting for theirs. */
  void onTopicsChanged() {
    List<Wait> complete = new ArrayList<>();
    for (Iterator<Wait> each = forTopics.iterator(); each.hasNext(); ) {
      Wait wait = each.next();
      wait.unknown.removeIf(BooleanSupplier::getAsBoolean);
      if (wait.unknown.isEmpty()) {
        each.remove();
        complete.add(wait);
      }
    }
    complete.forEach(this::awaitBatches);
  }

  private void awaitBatches(Wait wait) {
    List<ProduceBatch> open = batches.get();
    wait.batchesLeft = open.size();
    if (open.isEmpty()) {
      wait.whenDone.run();
      return;
    }
    for (ProduceBatch batch : open) {
      batch.whenDone(
          () -> {
            wait.batchesLeft--;
            if (wait.batchesLeft == 0) {
              wait.whenDone.run();
            }
          });
    }
  }
}
