package io.millrace.share;

import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import io.millrace.share.Ledger.Figure;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An operator's request about the dead letters of a partition. It goes through its range once, in
 * steps that each fit into a write, so it does not meet a record that dies again meanwhile.
 */
final class DeadLetterRequest {
  private static final int PAGES_OF_A_STEP = 128;
  private static final String MOVED_KEYS =
      "the topic has got more partitions since these dead letters were written, so later records of their keys may be in other partitions";

  private final SharePartition partition;
  private final DeadLetters letters;
  private final ShareInspection asked;
  private final long claim;
  private final boolean isCompacted;
  private long nextOffset;
  private long changed;
  private List<Run> listed = List.of();

  /**
   * @param isCompacted of the topic
   */
  DeadLetterRequest(SharePartition partition, ShareInspection asked, boolean isCompacted) {
    this.isCompacted = isCompacted;
    this.partition = partition;
    this.letters = partition.letters();
    this.asked = asked;
    this.claim = asked.claim() & RunCodec.MAX_DUE_MS;
    this.nextOffset = asked.firstOffset();
  }

  /** The reason why nothing is done; empty if the request may be carried out. */
  Optional<String> refusal() {
    if (asked.letters() == DeadLetterAction.NOTE_REQUEUE
        && letters.ledger().get(Figure.REDELIVERED) > 0) {
      return Optional.of(
          "the queue has redelivered dead letters, whose jobs 'queue requeue' of 0.3.0 would bring a second time; use the command of the server's release, which leaves them out");
    }
    return asked.letters() == DeadLetterAction.REDELIVER
        ? letters.redeliverable(nextOffset, asked.lastOffset(), 1).stream()
            .findFirst()
            .flatMap(first -> risksFrom(first.firstOffset()))
        : Optional.empty();
  }

  /** All that speaks against a redelivery from this offset on, since one override lifts it all. */
  private Optional<String> risksFrom(long offset) {
    List<String> risks = new ArrayList<>();
    long unclaimedEnd = letters.ledger().get(Figure.UNCLAIMED_END_OFFSET);
    if (offset < unclaimedEnd) {
      risks.add(
          "'queue requeue' of 0.3.0 may have brought back the dead letters below offset %s; 'millrace queue requeue' writes the copies that it has left, and --force (\"force\":true) delivers them all, so that jobs may run twice"
              .formatted(unclaimedEnd));
    }
    if (hasMovedKey(offset)) {
      risks.add(
          MOVED_KEYS
              + " and run at the same time; 'millrace queue requeue' writes them to where their keys are now, and --force (\"force\":true) delivers them where they are");
    }
    return risks.isEmpty() ? Optional.empty() : Optional.of(String.join("; also, ", risks));
  }

  private boolean hasMovedKey(long offset) {
    return partition.config().isByKey()
        && offset < letters.ledger().get(Figure.MOVED_KEYS_END_OFFSET);
  }

  /** Makes the next changes; returns whether they were the last. */
  boolean step() {
    switch (asked.letters()) {
      case NONE, LIST ->
          listed =
              letters.redeliverable(
                  nextOffset,
                  asked.lastOffset(),
                  Math.min(asked.maxRecords(), ShareInspection.MAX_RECORDS));
      case CLAIM -> claim();
      case NOTE_REQUEUE ->
          letters.ledger().raise(Figure.UNCLAIMED_END_OFFSET, partition.backlog().end());
      case UNCLAIM ->
          move(
              letters.find(RecordState.REQUEUED, nextOffset, asked.lastOffset()), RecordState.DEAD);
      case REDELIVER, FORCE_REDELIVER, PURGE -> {
        return settle();
      }
    }
    return true;
  }

  private boolean settle() {
    do {
      List<Run> found = letters.redeliverable(nextOffset, asked.lastOffset(), PAGES_OF_A_STEP);
      if (found.isEmpty()) {
        return true;
      }
      for (Run run : found) {
        // A count that has no room for all attempts begins again.
        boolean hasRoom =
            run.deliveryCount() + partition.config().deliveryLimit() < RunCodec.MAX_DELIVERY_COUNT;
        Run settled =
            new Run(
                run.firstOffset(),
                run.lastOffset(),
                RecordState.SETTLED,
                hasRoom ? run.deliveryCount() : 0);
        letters.put(settled);
        if (asked.letters() != DeadLetterAction.PURGE) {
          partition.backlog().runs().put(settled.in(RecordState.UNREAD));
          letters.ledger().add(Figure.REDELIVERED, run.length());
        }
        changed += run.length();
        nextOffset = run.lastOffset() + 1;
      }
    } while (letters.changedPages() < PAGES_OF_A_STEP);
    return false;
  }

  private void claim() {
    long last = asked.lastOffset();
    // A copy proves that the move is done, also if this leader has not heard so yet.
    partition.backlog().runs().find(RecordState.MOVING, nextOffset, last, Long.MAX_VALUE).stream()
        .filter(this::isClaimed)
        .forEach(partition::onDead);
    move(letters.find(RecordState.DEAD, nextOffset, last), RecordState.REQUEUED);
    listed = new ArrayList<>();
    for (Run run : letters.find(null, nextOffset, last)) {
      if (!isClaimed(run)) {
        listed.add(run.in(RecordState.SETTLED));
      } else if (run.state() == RecordState.SETTLED) {
        listWithUnfinished(run);
      } else {
        listed.add(run);
      }
    }
    listed.addAll(letters.unknown(nextOffset, last));
  }

  /** Lists those records of a settled run as AVAILABLE whose copies may still be needed. */
  private void listWithUnfinished(Run settled) {
    long next = settled.firstOffset();
    for (Run run :
        partition.backlog().runs().find(null, next, settled.lastOffset(), Long.MAX_VALUE)) {
      if (next < run.firstOffset()) {
        listed.add(settled.of(next, run.firstOffset() - 1));
      }
      listed.add(settled.of(run.firstOffset(), run.lastOffset()).in(RecordState.AVAILABLE));
      next = run.lastOffset() + 1;
    }
    if (next <= settled.lastOffset()) {
      listed.add(settled.of(next, settled.lastOffset()));
    }
  }

  private boolean isClaimed(Run run) {
    return run.deliveryCount() == asked.deliveryCount()
        && (run.state() != RecordState.REQUEUED || run.dueMs() == claim);
  }

  private void move(List<Run> found, RecordState next) {
    for (Run run : found) {
      if (isClaimed(run)) {
        letters.put(
            new Run(
                run.firstOffset(),
                run.lastOffset(),
                next,
                run.deliveryCount(),
                next == RecordState.REQUEUED ? claim : 0));
        changed += run.length();
      }
    }
  }

  /** The answer, with the figures of this status. */
  ShareStatus answer(ShareStatus figures) {
    Map<ShareObstacle, String> notes = new EnumMap<>(ShareObstacle.class);
    long gone = letters.goneCount();
    if (gone > 0) {
      notes.put(
          ShareObstacle.GONE_DEAD_LETTERS,
          "dead letters that the topic no longer has or the queue does not remember: %s; if they have copies, 'millrace queue requeue' writes those to the topic"
              .formatted(gone));
    }
    if (isCompacted
        && changed > 0
        && (asked.letters() == DeadLetterAction.REDELIVER
            || asked.letters() == DeadLetterAction.FORCE_REDELIVER)) {
      notes.merge(
          ShareObstacle.GONE_DEAD_LETTERS,
          "the topic is compacted: a job that a later record of its key has replaced reaches no worker, and is a dead letter again",
          (first, second) -> first + "; also, " + second);
    }
    if (hasMovedKey(asked.firstOffset())) {
      notes.put(ShareObstacle.MOVED_KEYS, MOVED_KEYS);
    }
    Map<Long, String> reasons = new TreeMap<>();
    if (asked.letters() == DeadLetterAction.LIST) {
      listed.forEach(run -> reasons.putAll(letters.reasons().in(run)));
    }
    return new ShareStatus(
        figures.error(),
        ShareStatus.joinReasons(reasons),
        figures.startOffset(),
        figures.endOffset(),
        figures.logEndOffset(),
        figures.waitingOffset(),
        figures.nextDueMs(),
        figures.counts(),
        notes,
        listed,
        changed);
  }
}
