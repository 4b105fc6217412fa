package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataRecord.VotersChanged;
import io.millrace.metadata.file.SimulatedDirectory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A learner that returns to a sole voter which was put back to before its last start. */
class SoleVoterCopyTest extends ClusterLogFixture {
  private static final int FORGOTTEN_SKIP = 200;
  private Node voter;
  private Node learner;
  private SimulatedDirectory snapshot;

  @BeforeEach
  void runTwice() {
    voter = founder();
    learner = new Node(1);
    changeLearners(Set.of(learner.id));
    snapshot = voter.directory.afterKill();
    restart(snapshot, FORGOTTEN_SKIP, 25);
    time.runMs(5_000);
    assertThat(learner.state.index()).isEqualTo(voter.state.index());
    learner.kill();
  }

  @ParameterizedTest
  @CsvSource({"100, 2", "100, 25", "100, 27", "300, 25", "300, 27", "9000, 2"})
  void shouldEndALearnerOfTheForgottenRun(int skip, int entries) {
    // when
    restart(snapshot, skip, entries);

    // then
    assertThat(returnsToFork()).isTrue();
  }

  @Test
  void shouldEndItIfOnlyALaterRunHasPassedItsTerm() {
    // when
    restart(snapshot, 100, 26);
    restart(voter.directory, 300, 0);

    // then
    assertThat(returnsToFork()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"300, 0", "100, 60"})
  void shouldEndItAlsoIfNoLeaderWritesToIt(int skip, int entries) {
    // when
    restart(snapshot, skip, entries);
    changeLearners(Set.of());

    // then
    assertThat(returnsToFork()).isTrue();
  }

  @Test
  void shouldEndItAlsoIfItHasClosedItsMemberBeforeItSeesTheVoter() {
    // given: it was removed in the forgotten run, and starts while the voter is away
    learner = learner.restarted();
    time.runMs(5_000);
    voter.propose(new VotersChanged(List.of(FOUNDER.nodeId()), List.of()));
    for (int i = 0; i < 25; i++) {
      voter.propose(); // Until a snapshot has that.
    }
    time.runMs(1_000);
    voter.kill();
    learner = learner.restarted();
    time.runMs(10_000);
    assertThat(learner.log.members().voters()).as("it has closed its member").isEmpty();
    learner.dead = true; // Lets it fail.
    network.unplug(learner.id.key());

    // when
    restart(snapshot, 300, 0);
    time.runMs(5_000);

    // then
    assertThat(learner.failed).isTrue();
    assertThat(((OlderCopyTest.Runs) histories.get(learner.id)).isForked).isTrue();
  }

  @Test
  void shouldLetItFollowAVoterThatHasForgottenNothing() {
    // when
    restart(voter.directory, 9_000, 3);

    // then
    assertThat(returnsToFork()).isFalse();
    assertThat(learner.state.toRecords()).isEqualTo(voter.state.toRecords());
  }

  private void changeLearners(Set<MemberId> learners) {
    LogMembers members = new LogMembers(Set.of(FOUNDER), learners);
    voter.log.changeMembers(members);
    assertThat(time.runUntil(() -> voter.members.equals(members), DEADLINE_MS)).isTrue();
  }

  private void restart(SimulatedDirectory from, int skip, int entries) {
    voter.kill();
    OlderCopyTest.Runs runs = new OlderCopyTest.Runs(0);
    runs.termsToSkip = skip;
    histories.put(FOUNDER, runs);
    voter = new Node(FOUNDER, from.afterKill());
    assertThat(time.runUntil(() -> voter.leads, DEADLINE_MS)).isTrue();
    for (int i = 0; i < entries; i++) {
      voter.propose();
    }
  }

  private boolean returnsToFork() {
    learner = learner.restarted();
    learner.dead = true; // Lets it fail.
    time.runMs(20_000);
    assertThat(((OlderCopyTest.Runs) histories.get(learner.id)).isForked).isEqualTo(learner.failed);
    return learner.failed;
  }
}
