package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.tier.Manifest;
import io.millrace.tier.ObjectDraft;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The comparison of an uploaded object with the local log, by the checksums of its blocks. An
 * object that equals a rewritten log has no erased record, and need not be downloaded.
 *
 * <p>Threading: the partition's owner thread.
 */
final class LocalComparison {
  private final PartitionLog log;
  private final ObjectDraft draft;
  private final Steps steps;
  private final BooleanSupplier isOver;
  private final Iterator<Manifest.Block> blocks;
  private final Consumer<Boolean> whenKnown;
  private long nextOffset;

  /** The runner of blocking steps. After a failure it continues nothing, and clears the draft. */
  interface Steps {
    <T> void run(LogTask<T> task, Consumer<T> next);
  }

  /**
   * @param draft an empty one, which holds the slices of a block meanwhile
   * @param isOver whether the log must not be read any more; the next step then fails
   * @param whenKnown gets whether the log has the same batches as the object
   */
  LocalComparison(
      PartitionLog log,
      ObjectDraft draft,
      Steps steps,
      BooleanSupplier isOver,
      Manifest.Part object,
      Consumer<Boolean> whenKnown) {
    this.log = log;
    this.draft = draft;
    this.steps = steps;
    this.isOver = isOver;
    this.blocks = object.blocks().iterator();
    this.whenKnown = whenKnown;
  }

  void begin() {
    onBlockCompared(true);
  }

  private void onBlockCompared(boolean isEqual) {
    draft.clear();
    if (isEqual && blocks.hasNext()) {
      Manifest.Block block = blocks.next();
      nextOffset = block.baseOffset();
      read(block);
    } else {
      whenKnown.accept(isEqual);
    }
  }

  private void read(Manifest.Block block) {
    if (nextOffset >= block.nextOffset() || draft.isFull() || isOver.getAsBoolean()) {
      steps.run(() -> draft.isSameAs(block), this::onBlockCompared);
      return;
    }
    ReadOutcome outcome = log.readCommitted(nextOffset, UploadRound.READ_BYTES, block.nextOffset());
    if (outcome instanceof ReadOutcome.Cold cold) {
      steps.run(cold.task(), read -> onRead(block, read));
    } else {
      onRead(block, outcome);
    }
  }

  /** Retention and compaction may have removed the records here. */
  private void onRead(Manifest.Block block, ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Batches batches) {
      draft.add(batches);
      nextOffset = batches.slice().nextOffset();
      read(block);
    } else {
      onBlockCompared(false);
    }
  }
}
