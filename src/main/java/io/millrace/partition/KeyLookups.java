package io.millrace.partition;

import io.millrace.log.AppendOutcome.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The lookups and listings that wait until a key index has reached an offset.
 *
 * <p>Threading: the partition's owner thread.
 */
final class KeyLookups {
  private final List<Lookup> waiting = new ArrayList<>();

  /** Exactly one of its two calls is made. */
  record Lookup(
      long stableOffset, long deadlineNanos, Runnable answer, Consumer<Refused> whenRefused) {}

  void add(Lookup lookup) {
    waiting.add(lookup);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Answers those that the index has reached, and refuses those whose deadline has passed. */
  void answer(long indexedEndOffset, long nowNanos, Supplier<Refused> late) {
    for (Lookup lookup : takeAll()) {
      if (indexedEndOffset >= lookup.stableOffset()) {
        lookup.answer().run();
      } else if (lookup.deadlineNanos() - nowNanos > 0) {
        waiting.add(lookup);
      } else {
        lookup.whenRefused().accept(late.get());
      }
    }
  }

  void refuseAll(Supplier<Refused> refusal) {
    takeAll().forEach(lookup -> lookup.whenRefused().accept(refusal.get()));
  }

  private List<Lookup> takeAll() {
    List<Lookup> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }
}
