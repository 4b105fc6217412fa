package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.raft.Failover.Election;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections after the leader's crash, on fast and slow disks. A failure names its seeds. */
class ElectionSimulationTest {
  private static final int ALL_SEEDS = 100;
  private static final int FEW_SEEDS = Seeds.count(20);

  /** The leader timeout, and one interval of {@link ElectionWatchdog}. */
  private static final int NOTICE_MS = 2_250;

  /** The election timeout with its randomness. */
  private static final int TIMEOUT_MS = 600;

  private static List<Election> elections(
      int seeds, int voters, int fsyncMs, UnaryOperator<Failover> faults) throws IOException {
    List<Election> elections = new ArrayList<>();
    for (int seed = 1; seed <= seeds; seed++) {
      elections.add(faults.apply(new Failover(seed, voters, fsyncMs)).elect());
    }
    return elections;
  }

  /**
   * Two fsyncs of the candidate, two of a voter, up to three for the first entries, and messages.
   */
  private static long oneTermMs(int fsyncMs) {
    return 7L * fsyncMs + 20;
  }

  private static void assertFewTerms(List<Election> elections) {
    assertThat(elections).filteredOn(election -> election.terms() > 4).isEmpty();
    assertThat(elections)
        .filteredOn(election -> election.terms() > 2)
        .hasSizeLessThanOrEqualTo(elections.size() / 20);
  }

  private static void assertOneTerm(List<Election> elections, long maxMs) {
    assertThat(elections)
        .filteredOn(election -> election.terms() > 1 || election.ms() > maxMs)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 50, 200})
  void shouldElectInOneTermWhenTwoOfThreeNoticeAtOnce(int fsyncMs) throws IOException {
    // when
    List<Election> elections = elections(ALL_SEEDS, 3, fsyncMs, Failover::noticedAtOnce);

    // then
    assertOneTerm(elections, oneTermMs(fsyncMs));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 50, 200})
  void shouldElectInOneTermWhenFourOfFiveNoticeAtOnce(int fsyncMs) throws IOException {
    // when
    List<Election> elections = elections(ALL_SEEDS, 5, fsyncMs, Failover::noticedAtOnce);

    // then
    assertOneTerm(elections, oneTermMs(fsyncMs));
  }

  @ParameterizedTest
  @CsvSource({"3, 5", "3, 200", "5, 5", "5, 200"})
  void shouldWaitForNobodyWhicheverVoterHasCrashed(int voters, int fsyncMs) throws IOException {
    // when
    List<Election> elections = elections(FEW_SEEDS, voters, fsyncMs, failover -> failover);

    // then
    assertOneTerm(elections, NOTICE_MS + oneTermMs(fsyncMs));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldNotRepeatASplitVoteThatReorderedMessagesCause(int voters) throws IOException {
    // when
    List<Election> elections =
        elections(ALL_SEEDS, voters, 200, failover -> failover.noticedAtOnce().reordered());

    // then
    assertThat(elections).as("split votes").anyMatch(election -> election.terms() > 1);
    assertFewTerms(elections);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 600})
  void shouldCountVotesThatTakeLongerThanTheTimeout(int fsyncMs) throws IOException {
    // when
    List<Election> elections = elections(FEW_SEEDS, 3, fsyncMs, Failover::noticedAtOnce);

    // then
    assertOneTerm(elections, oneTermMs(fsyncMs));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldYieldOnlyOnceToAVoterThatCannotWin(boolean isDeaf) throws IOException {
    // given
    UnaryOperator<Failover> fault = isDeaf ? Failover::withDeafFavorite : Failover::withoutFavorite;

    // when
    List<Election> elections =
        elections(FEW_SEEDS, 5, 50, failover -> fault.apply(failover.noticedAtOnce()));

    // then
    assertFewTerms(elections);
    assertThat(elections)
        .filteredOn(election -> election.ms() > election.terms() * (TIMEOUT_MS + oneTermMs(50)))
        .isEmpty();
  }
}
