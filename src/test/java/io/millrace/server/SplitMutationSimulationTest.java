package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The test of {@link SplitSimulationTest}: each of these mistakes in the program must be found by
 * it, within a bounded number of seeds. {@code -Dmillrace.split.mutant.names} selects mistakes by a
 * regular expression.
 */
@LongRun
class SplitMutationSimulationTest {
  private static final int SEEDS = Integer.getInteger("millrace.split.mutant.seeds", 30);
  private static final Pattern NAMES =
      Pattern.compile(System.getProperty("millrace.split.mutant.names", ""));

  static Stream<Mutant> mutants() {
    return Stream.of(
            new Mutant(
                "no writer is fenced",
                "partition/SplitFence",
                "if (split == null) {",
                "if (true) {"),
            new Mutant(
                "no reader waits",
                "endpoint/session/read/SplitOrder",
                "if (unpassed(cursor).findAny().isEmpty()) {",
                "if (true) {"),
            new Mutant(
                "no group ties a child to its parent",
                "group/SplitAnchors",
                "(committed == null ? 0 : committed.offset()) < boundary.offset()",
                "false"),
            new Mutant(
                "a batch with acks=0 is fenced",
                "verticle/shard/AppendHandler",
                "? TopicSplits.NO_COUNT",
                "? 1"),
            new Mutant(
                "the fence comes before the check for a duplicate",
                "log/segment/LogAppender",
                "wrong != null ? wrong : precondition.check(batch);",
                "precondition.check(batch) == null ? wrong : precondition.check(batch);"),
            new Mutant(
                "a child has no ancestor but its parent",
                "model/image/TopicSplits",
                "ancestors.addAll(ancestorsOf(parent.partition()));",
                ""),
            new Mutant(
                "a boundary stays where it was when records are lost",
                "endpoint/session/read/SplitOrder",
                "epochEnds.getOrDefault(epoch, Long.MAX_VALUE)",
                "Long.MAX_VALUE"),
            new Mutant(
                "a producer moves before it has settled",
                "client/PartitionSender",
                "family.awaitsParent(queue.partition())",
                "false"),
            new Mutant(
                "an endpoint moves before it has settled",
                "endpoint/session/write/SplitWrites",
                "producers.hasStale(id, topic.splits()::isStale)",
                "false"))
        .filter(mutant -> NAMES.matcher(mutant.name()).find());
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void shouldFindTheMistake(Mutant mutant) throws IOException {
    // given
    ClassLoader loader = Mutant.loadEverything(List.of(mutant));

    // when
    OptionalLong found = Mutant.firstSeedThatFails(loader, SplitWorld.class, SEEDS);

    // then
    assertThat(found).as(mutant.name() + " was not found in " + SEEDS + " seeds").isPresent();
  }
}
