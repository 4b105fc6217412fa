package io.millrace.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The test of {@link QueueSimulationTest}: it must find each of these mistakes. Only the first is
 * planted, unless {@code -Dmillrace.queue.mutants} names a larger number.
 */
class QueueMutationSimulationTest {
  private static final int PLANTED = Integer.getInteger("millrace.queue.mutants", 1);
  private static final int SEEDS = Integer.getInteger("millrace.queue.mutant.seeds", 2_000);

  private static final List<Mutant> MISTAKES =
      List.of(
          new Mutant(
              "records are sent before their write",
              "share/Dispatcher",
              "writer.whenWritten(failure -> onWritten(delivery, failure));",
              "onWritten(delivery, null);"),
          new Mutant(
              "a dead letter is done before its append",
              "share/DeadLetterMover",
              "if (bytes == null) {",
              "finish.run();\n    if (bytes == null) {"),
          new Mutant(
              "a page does not find its next due time",
              "share/Page",
              "all.forEach(this::noteDue);",
              ""),
          new Mutant(
              "only requests end locks",
              "share/LoadedQueue",
              "if (partition.expireLocks()) {",
              "if (false) {"),
          new Mutant(
              "a record becomes available during its write",
              "share/SharePartition",
              "budget.worker(), false, 0, 0, false)",
              "budget.worker(), true, 0, inMs(0), false)"),
          new Mutant(
              "a read without records finishes offsets",
              "share/Dispatcher",
              "emptyRead = new EmptyRead(plan.firstOffset(), logEndOffset);",
              "partition.purge(plan.firstOffset(), Math.min(plan.lastOffset(), logEndOffset - 1));"),
          new Mutant(
              "the head is written without a changed page",
              "share/Runs",
              "changed.clear();",
              "changed.clear();\n    if (taken.size() > 1) { taken.remove(0); }"),
          new Mutant(
              "a leader reads the state without fencing the last one",
              "share/state/ShareStateCoordinator",
              "|| head.stateEpoch() != write.stateEpoch()",
              ""),
          new Mutant(
              "locks are not held after a load",
              "share/SharePartition",
              "inMs(longestLockMs + graceMs)",
              "inMs(0)"),
          new Mutant(
              "locks are held without the broker session",
              "share/SharePartition",
              "inMs(longestLockMs + graceMs)",
              "inMs(longestLockMs)"),
          new Mutant(
              "a worker disowns all of its fetches",
              "share/SharePartition",
              "DisownedFetches.covers(fetches, lock.owner())",
              "true"),
          new Mutant(
              "a new leader does not read the keys of given records",
              "share/Backlog",
              "unkeyedFrom = byKey ? 0 : Runs.NONE;",
              "unkeyedFrom = Runs.NONE;"),
          new Mutant(
              "the last record that waits gets the key",
              "share/KeyOrder",
              "new PriorityQueue<>(1);",
              "new PriorityQueue<>(1, java.util.Comparator.reverseOrder());"),
          new Mutant(
              "a returned record keeps its raised count",
              "share/SharePartition",
              "lock.deliveryCount() - 1",
              "lock.deliveryCount()"),
          new Mutant(
              "every last attempt comes alone",
              "share/FetchBudget",
              "suspects.contains(run.firstOffset())",
              "true"),
          new Mutant(
              "a job dies with a worker that had others",
              "share/SharePartition",
              " && !lock.isSpared()",
              ""),
          new Mutant(
              "a busy worker gets a last attempt",
              "share/FetchBudget",
              "limits.hand() == Hand.HOLDING",
              "false"),
          new Mutant(
              "a later record keeps its key from one that falls due",
              "share/KeyOrder",
              "holder > offset",
              "false"),
          new Mutant(
              "a lock that ends has no backoff",
              "share/SharePartition",
              "lock.deliveryCount(), Acknowledgement.BACKOFF)",
              "lock.deliveryCount(), 0)"),
          new Mutant(
              "records are delivered a little early",
              "share/ShareScan",
              "dueMs > time.wallClockMs()",
              "dueMs > time.wallClockMs() + 500"),
          new Mutant(
              "the loss of the log's tail is not noticed",
              "share/SharePartition",
              "backlog.truncateTo(logEndOffset);",
              ""),
          new Mutant(
              "the limit of the state is ignored", "share/LoadedQueue", "&& !isAtLimit();", ";"),
          new Mutant(
              "a failed delivery keeps its slices",
              "share/Dispatcher",
              "delivery.release();\n    partition.onUnsent",
              "partition.onUnsent"),
          new Mutant(
              "a closed queue does not answer those who wait for its next write",
              "share/StateWriter",
              "waiting.addAll(afterNext);",
              ""));

  static Stream<Mutant> planted() {
    return MISTAKES.stream().limit(PLANTED);
  }

  @ParameterizedTest
  @MethodSource("planted")
  void shouldFindTheMistake(Mutant mutant) throws IOException {
    // given
    ClassLoader loader = Mutant.loadEverything(List.of(mutant));

    // when
    OptionalLong found = Mutant.firstSeedThatFails(loader, QueueWorld.class, SEEDS);

    // then
    assertThat(found).as(mutant.name() + " was not found in " + SEEDS + " seeds").isPresent();
  }

  @Test
  void shouldFindNothingInTheProgramAsItIs() throws IOException {
    // when // then
    assertThat(Mutant.firstSeedThatFails(Mutant.loadEverything(List.of()), QueueWorld.class, 1))
        .isEmpty();
  }

  @Test
  void shouldHaveAPlaceForEachMistake() throws IOException {
    // when // then
    for (Mutant mistake : MISTAKES) {
      assertThat(mistake.mutatedSource()).contains(mistake.mutated());
    }
  }
}
