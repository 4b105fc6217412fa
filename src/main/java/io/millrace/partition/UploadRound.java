package io.millrace.partition;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.Manifest;
import io.millrace.tier.ObjectDraft;
import io.millrace.tier.RoundDraft;
import io.millrace.tier.ShardTier;
import java.io.IOException;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One round of uploads, up to its manifest. It waits until its records are committed, and their
 * transactions decided and durable: nothing that is uploaded can be cut off or change its outcome.
 *
 * <p>Threading: the partition's owner thread.
 */
final class UploadRound {
  static final int READ_BYTES = 256 << 10;
  private static final long UNDECIDED = Long.MAX_VALUE;

  private final Partition partition;
  private final PartitionLog log;
  private final TierHost host;
  private final ShardTier shard;
  private final @Nullable LeaderRole role;
  private final RoundDraft.Plan plan;
  private final Consumer<TierPointer> whenUploaded;
  private final Consumer<IOException> whenFailed;
  private final ObjectDraft object = new ObjectDraft();
  private long mustBeDurable = UNDECIDED;
  private boolean hasBegun;
  private boolean isCancelled;
  private long nextOffset;

  /** At most one of the two callbacks is called. */
  UploadRound(
      Partition partition,
      TierHost host,
      RoundDraft.Plan plan,
      Consumer<TierPointer> whenUploaded,
      Consumer<IOException> whenFailed) {
    this.partition = partition;
    this.log = partition.log();
    this.host = host;
    this.shard = host.shard();
    this.role = partition.leading();
    this.plan = plan;
    this.whenUploaded = whenUploaded;
    this.whenFailed = whenFailed;
  }

  boolean replacesAll() {
    return plan.replacesAll();
  }

  /** Ends it after the present step. */
  void cancel() {
    isCancelled = true;
  }

  /** Begins once it may; called whenever the partition has changed. */
  void proceed() {
    if (mustBeDurable == UNDECIDED && partition.lastStableOffset() >= plan.end().offset()) {
      mustBeDurable = partition.highWatermark();
      if (log.durableEndOffset() < mustBeDurable) {
        partition.requestFlush();
        host.onChanged();
      }
    }
    if (!hasBegun
        && log.durableEndOffset() >= mustBeDurable
        && !(plan.replacesAll() && host.isCompacting())) {
      hasBegun = true;
      TopicId topicId = partition.id().topicId();
      shard
          .uploads()
          .take(
              () ->
                  step(
                      () -> RoundDraft.begin(shard.node(), topicId, plan),
                      draft -> {
                        nextOffset = draft.fromOffset();
                        readOn(draft);
                      }));
    }
  }

  private boolean isOver() {
    return isCancelled || partition.leading() != role;
  }

  private <T> void step(LogTask<T> task, Consumer<T> next) {
    if (isOver()) {
      fail(new IOException("the leader has changed"));
    } else {
      shard.uploads().pool().run(task, next, this::fail);
    }
  }

  private void readOn(RoundDraft draft) {
    long end = plan.end().offset();
    while (nextOffset < end && !object.isFull() && !isOver()) {
      ReadOutcome outcome = log.readCommitted(nextOffset, READ_BYTES, end);
      if (outcome instanceof ReadOutcome.Cold cold) {
        step(
            cold.task(),
            read -> {
              if (take(read)) {
                readOn(draft);
              }
            });
        return;
      } else if (!take(outcome)) {
        return;
      }
    }
    if (object.isEmpty() && plan.erases()) {
      long decompressionBytes = shard.decompressionBytes();
      step(() -> draft.findErasable(decompressionBytes), found -> erase(draft, found.iterator()));
    } else if (object.isEmpty()) {
      finish(draft);
    } else {
      step(
          () -> draft.upload(object),
          uploaded -> {
            object.clear();
            readOn(draft);
          });
    }
  }

  /** Replaces those of these objects that have erased records, and finishes. */
  private void erase(RoundDraft draft, Iterator<Manifest.Part> erasable) {
    if (!erasable.hasNext()) {
      finish(draft);
      return;
    }
    Manifest.Part next = erasable.next();
    Consumer<Boolean> whenCompared =
        isClean -> {
          if (isClean) {
            erase(draft, erasable);
          } else {
            step(() -> draft.erase(next), isReplaced -> erase(draft, erasable));
          }
        };
    new LocalComparison(log, object, this::step, this::isOver, next, whenCompared).begin();
  }

  private void finish(RoundDraft draft) {
    step(
        draft::finish,
        next -> {
          shard.uploads().end();
          whenUploaded.accept(next);
        });
  }

  /** Adds a read to the object; false if the round has failed. */
  private boolean take(ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Batches batches) {
      object.add(batches);
      nextOffset = batches.slice().nextOffset();
      return true;
    }
    if (!isOver()) {
      partition.checkHealth();
    }
    fail(new IOException("the local log cannot be read at offset " + nextOffset + ": " + outcome));
    return false;
  }

  private void fail(IOException failure) {
    object.clear();
    shard.uploads().end();
    whenFailed.accept(failure);
  }
}
