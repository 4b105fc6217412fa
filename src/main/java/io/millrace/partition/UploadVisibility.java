package io.millrace.partition;

import io.millrace.model.image.TierPointer;
import io.millrace.tier.ObjectAudit;
import io.millrace.tier.ObjectAudit.Flaw;
import io.millrace.tier.ShardTier;
import io.millrace.tier.StoreRetries;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The uploaded objects that a replica can see in its own node's store. Each look is an {@link
 * ObjectAudit}. Local retention runs only at the end of a look, and up to the first flaw: a store
 * can be emptied, unmounted or a copy, so neither a pointer nor an earlier look proves that it has
 * the records. A leader also looks at the whole history from time to time.
 *
 * <p>Threading: the partition's owner thread.
 */
final class UploadVisibility {
  private static final Logger LOG = LoggerFactory.getLogger(UploadVisibility.class);

  private final Partition partition;
  private final TierHost host;
  private final ShardTier shard;
  private final StoreRetries backoff;
  private boolean isLooking;
  private OptionalLong lookedNanos = OptionalLong.empty();
  private long auditDueNanos;
  private List<Flaw> flaws = List.of();
  private long seenEnd;

  /** Counts the calls of {@link #forget}, each of which outdates a look that is under way. */
  private int generation;

  UploadVisibility(Partition partition, TierHost host) {
    this.partition = partition;
    this.host = host;
    this.shard = host.shard();
    this.backoff = new StoreRetries(shard.node());
    this.auditDueNanos = now() + shard.uploadIntervalNanos();
  }

  private long now() {
    return shard.node().time().monotonicNanos();
  }

  /** The offset below which the store has the local records; 0 except at the end of a look. */
  long seenEnd() {
    return seenEnd;
  }

  /** The flaws of the last look, oldest first, as far as they concern records from an offset on. */
  List<Flaw> flawsFrom(long offset) {
    long from = Math.max(offset, partition.logStartOffset());
    return flaws.stream()
        .map(flaw -> new Flaw(Math.max(from, flaw.baseOffset()), flaw.nextOffset(), flaw.problem()))
        .filter(flaw -> flaw.baseOffset() < flaw.nextOffset())
        .toList();
  }

  /** The first of those flaws as a sentence. */
  Optional<String> problemFrom(long offset) {
    List<Flaw> found = flawsFrom(offset);
    String others = found.size() > 1 ? ", and is the first of " + found.size() : "";
    return found.stream()
        .findFirst()
        .map(
            first ->
                "%s; it is needed for the offsets %s to %s%s"
                    .formatted(
                        first.problem(), first.baseOffset(), first.nextOffset() - 1, others));
  }

  /** Called when objects were replaced, or the pointer has another folder. */
  void forget() {
    generation++;
    auditDueNanos = flaws.isEmpty() ? auditDueNanos : now();
    flaws = List.of();
    lookedNanos = OptionalLong.empty();
  }

  /** Called when the cluster has lost or won its store, which may be another one by now. */
  void onOwnerChanged() {
    forget();
    auditDueNanos = now();
    partition.changed();
  }

  /** Begins a look if that is due; returns whether to call again soon. */
  boolean proceed(TierPointer pointer) {
    if (!pointer.hasRecords() || !mayLook()) {
      return false;
    }
    boolean isWhole =
        partition.leading() != null && (now() - auditDueNanos >= 0 || !flawsFrom(0).isEmpty());
    if (!isWhole
        && flawsFrom(partition.log().startOffset()).isEmpty()
        && !partition.tier().hasSegmentDue(pointer)) {
      return false;
    } else if (!isLooking
        && backoff.isOver()
        && (lookedNanos.isEmpty()
            || now() - lookedNanos.getAsLong() >= shard.retentionCheckNanos())) {
      look(pointer, isWhole);
    }
    return true;
  }

  /** The owner of a store that is not this cluster's may delete any object. */
  private boolean mayLook() {
    return !partition.isClosed()
        && partition.offline().isEmpty()
        && !partition.replication().isTruncating()
        && host.ownsStore();
  }

  private void look(TierPointer pointer, boolean isWhole) {
    long from = Math.max(pointer.startOffset(), isWhole ? 0 : partition.log().startOffset());
    int begunIn = generation;
    isLooking = true;
    shard
        .copies()
        .run(
            () -> ObjectAudit.of(shard.node().downloads(), pointer, from),
            found -> {
              isLooking = false;
              backoff.onSucceeded();
              if (generation == begunIn && mayLook()) {
                auditDueNanos = isWhole ? now() + shard.auditIntervalNanos() : auditDueNanos;
                onLooked(pointer, found);
              }
            },
            failure -> {
              isLooking = false;
              backoff.onFailed(failure);
            });
  }

  private void onLooked(TierPointer pointer, List<Flaw> found) {
    boolean wasIntact = flawsFrom(0).isEmpty();
    flaws = found;
    Optional<String> problem = problemFrom(0);
    if (wasIntact && problem.isPresent()) {
      LOG.error(
          "the object store lacks uploaded records: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          problem.get());
    }
    if (partition.tier().hasSegmentDue(pointer)) {
      List<Flaw> local = flawsFrom(partition.log().startOffset());
      seenEnd = local.isEmpty() ? pointer.endOffset() : local.get(0).baseOffset();
      host.delete(partition.enforceRetention());
      seenEnd = 0;
    }
    // A segment that was closed just now goes after its fsync, not an interval later.
    lookedNanos =
        partition.log().retentionAwaitsFlush() && problem.isEmpty()
            ? OptionalLong.empty()
            : OptionalLong.of(now());
    partition.changed();
    host.onChanged();
  }
}
