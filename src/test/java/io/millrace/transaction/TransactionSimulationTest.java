package io.millrace.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionSimulationTest {
  private static final int RUNS = 300;

  @Test
  void shouldKeepItsInvariantsWhateverHappens() {
    int commits = 0;
    for (long seed = 0; seed < RUNS; seed++) {
      TransactionWorld world = new TransactionWorld(seed);
      try {
        world.run();
        commits += world.commits();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(commits).as("or nothing was tried").isGreaterThan(RUNS);
  }

  /** Mistakes that others have made, or that are easily made. */
  static Stream<Mutant> mistakes() {
    return Stream.of(
        new Mutant(
            "a request to end a transaction may have any epoch",
            "transaction/TransactionRequests",
            "} else if (!producer.equals(value.client())) {",
            "} else if (false) {"),
        new Mutant(
            "a timeout keeps the epoch",
            "transaction/OpenTransactions",
            "value.endedWithEpoch(false, continuing, nextProducerId(value), batch.stampMs())",
            "value.endedInEpoch(false, batch.stampMs())"),
        new Mutant(
            "a topic that the coordinator does not know yet is taken as deleted",
            "transaction/PendingMarkers",
            "image.version() >= partition.imageVersion() && ",
            ""),
        new Mutant(
            "failed markers are not sent again",
            "transaction/PendingMarkers",
            "retries.add(new Retry(markers, nowNanos + waitNanos));",
            ""),
        new Mutant(
            "markers of decided transactions are not sent again after a load",
            "transaction/TransactionCoordinator",
            "isResumeDue = true;",
            "isResumeDue = false;"),
        new Mutant(
            "the outcome may change while markers are written",
            "transaction/TransactionRequests",
            "if (value.isEnded(request.commit())) {",
            "if (true) {"),
        new Mutant(
            "clients get the epoch that only markers may have",
            "model/transaction/ProducerIdAndEpoch",
            "return epoch < LAST_EPOCH;",
            "return epoch <= LAST_EPOCH;"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @LongRun
  void shouldFindTheMistake(Mutant mistake) throws IOException {
    assertThat(Mutant.firstSeedThatFails(mistake.load(), TransactionWorld.class, RUNS))
        .as(mistake.name())
        .isPresent();
  }
}
