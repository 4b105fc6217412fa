package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionCompactionSimulationTest {
  private static final int RUNS =
      Integer.getInteger("millrace.compaction.seeds", Seeds.count(Seeds.sample(8, 80)));

  /** Seeds that find what few others do, to save time; a change of the simulation outdates them. */
  private static final List<Long> OF_RARE_MISTAKES = List.of(573L, 657L);

  @Test
  void shouldKeepTheLastCommittedRecordOfEachKey() {
    for (long seed = 0; seed < RUNS; seed++) {
      try {
        new TransactionCompactionWorld(seed).run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  @Test
  void shouldFindAbortedTransactionsThatAreNotInMemory() throws IOException {
    // given
    Mutant small =
        new Mutant(
            "little memory",
            "log/segment/AbortedIndex",
            "MAX_IN_MEMORY = 4096",
            "MAX_IN_MEMORY = 2");

    // when // then
    assertThat(Mutant.firstSeedThatFails(small.load(), TransactionCompactionWorld.class, RUNS / 2))
        .isEmpty();
  }

  /** Mistakes that others have made, or that are easily made. */
  static Stream<Mutant> mistakes() {
    return Stream.of(
        new Mutant(
            "an aborted record supersedes a committed one",
            "log/compaction/DirtyKeyReader",
            "        || current.isAborted()\n",
            ""),
        new Mutant(
            "transactions are forgotten at the end of a segment",
            "log/compaction/TransactionTracker",
            "boolean endsInSnapshot = endInSnapshot(producerId);",
            "boolean endsInSnapshot = false;\n"
                + "    if (snapshot != null) {\n"
                + "      snapshot = null;\n"
                + "      withRecords.clear();\n"
                + "    }"),
        new Mutant(
            "a marker goes although a replica lacks it",
            "log/compaction/BatchCleaner",
            "\n        && BatchHeader.nextOffset(buffer, at) <= replicatedEnd",
            ""),
        new Mutant(
            "the aborted index keeps a transaction whose marker goes",
            "log/compaction/BatchCleaner",
            "judgeMarker(buffer, at, isAborted);",
            "judgeMarker(buffer, at, false);"),
        new Mutant(
            "a transaction leaves the aborted index before its records are gone",
            "log/compaction/TransactionTracker",
            "    if (withRecords.remove(producerId)) {\n      return true;\n    }\n",
            ""),
        new Mutant(
            "the marker goes that the producer snapshot needs",
            "log/compaction/TransactionTracker",
            "return endsInSnapshot;",
            "return false;"),
        new Mutant(
            "the last marker of a producer goes",
            "log/segment/CompactableLog",
            "      bases.add(producer.getValue().lastMarkerOffset());\n",
            ""),
        new Mutant(
            "records of open transactions are compacted",
            "log/segment/CompactableLog",
            "long stable = state.producers().lastStableOffset(limitOffset);",
            "long stable = limitOffset;"),
        new Mutant(
            "a marker counts before it is durable",
            "log/segment/CompactableLog",
            "state.lastMarkerOffset() < durable",
            "true"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  @LongRun
  void shouldFindTheMistake(Mutant mistake) throws IOException {
    LongStream seeds =
        LongStream.concat(
            OF_RARE_MISTAKES.stream().mapToLong(Long::longValue), LongStream.range(0, 1_600));
    assertThat(Mutant.firstSeedThatFails(mistake.load(), TransactionCompactionWorld.class, seeds))
        .as(mistake.name())
        .isPresent();
  }
}
