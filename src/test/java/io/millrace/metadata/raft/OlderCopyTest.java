package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.SimulatedDirectory;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three voters after an outage: one was away before it, one has all entries, and one was put back
 * from a snapshot. The first and the last are a majority that lacks committed entries.
 */
class OlderCopyTest {
  private static final long WAIT_MS = 5_000;

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final SimulatedTransports network =
      new SimulatedTransports(time, new SplittableRandom(1));
  private final History history = new History();
  private final List<SimulatedMember> members = new ArrayList<>();
  private final Runs ofWhole = new Runs(WAIT_MS);
  private SimulatedMember away;
  private SimulatedMember whole;
  private SimulatedMember restored;

  static final class Runs implements MemberHistory {
    private final long waitMs;
    private Commit last = new Commit(0, 0);
    boolean isForked;
    int termsToSkip;

    Runs(long waitMs) {
      this.waitMs = waitMs;
    }

    @Override
    public long voterWaitMs() {
      return waitMs;
    }

    @Override
    public int termsToSkip(RandomGenerator random) {
      return termsToSkip;
    }

    @Override
    public Commit lastCommit() {
      return last;
    }

    @Override
    public void onCommit(Commit commit) {
      last = commit;
    }

    @Override
    public void onFork() {
      isForked = true;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 4_000})
  void shouldElectTheVoterWithAllEntriesIfItReturnsInTime(int lateMs) throws IOException {
    // given
    restoreAfterOutage(WAIT_MS);
    assertThat(awaitLeader(lateMs)).isFalse();

    // when
    whole.start(ofWhole);

    // then
    assertThat(time.runUntil(whole::leads, 2_000)).isTrue();
    commitSome();
    assertThat(history.violations()).isEmpty();
  }

  @Test
  void shouldNotVoteForAShorterLogThanOneThatItHasHeardOf() throws IOException {
    // given
    restoreAfterOutage(WAIT_MS);
    network.cut(away.id().key(), whole.id().key());
    network.cut(restored.id().key(), whole.id().key());

    // when
    whole.start(ofWhole);

    // then
    assertThat(awaitLeader(4_000)).isFalse();
  }

  @Test
  void shouldWaitWithoutLimitIfItIsKnownToBeACopy() throws IOException {
    // given
    restoreAfterOutage(MemberHistory.WAIT_FOR_ALL);

    // when
    boolean isElected = awaitLeader(60_000);
    whole.start(ofWhole);

    // then
    assertThat(isElected).isFalse();
    commitSome();
    assertThat(history.violations()).isEmpty();
  }

  @Test
  void shouldNotWaitAgainOnceItHasCaughtUp() throws IOException {
    // given
    restoreAfterOutage(MemberHistory.WAIT_FOR_ALL);
    whole.start(ofWhole);
    commitSome();
    restored.crash();
    restored.start(new Runs(MemberHistory.WAIT_FOR_ALL));
    commitSome();

    // when
    whole.crash();

    // then
    assertThat(awaitLeader(4_000)).isTrue();
  }

  /** With two forgotten skips, the voter returns in a later term than the leader's. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void shouldReportTheLossAndKeepTheEntriesIfTheVoterReturnsTooLate(int forgottenSkips)
      throws IOException {
    // given
    restoreAfterOutage(WAIT_MS, forgottenSkips);
    long kept = whole.state().nextProducerId();
    commitSome();
    commitSome();

    // when
    whole.start(ofWhole);
    time.runMs(10_000);

    // then
    assertThat(history.violations())
        .filteredOn(line -> line.contains(" failed: "))
        .singleElement()
        .asString()
        .contains(whole.id().key(), "has lost metadata", "millrace node rejoin");
    assertThat(ofWhole.isForked).isTrue();
    StoredJournal journal = StoredJournal.read(whole.directory(), whole.id()).orElseThrow();
    assertThat(journal.metadata().state().nextProducerId()).isEqualTo(kept);
    assertThat(away.leads() || restored.leads()).isTrue();
  }

  @Test
  void shouldEndASoleVoterThatSeesALaterTerm() throws IOException {
    // given
    SimulatedMember sole = soleVoter();

    // when
    List<Boolean> admitted = List.of(sole.log().admitsTerm(1), sole.log().admitsTerm(1_002));
    time.runMs(100);

    // then
    assertThat(admitted).containsExactly(true, false);
    assertThat(history.violations()).anyMatch(line -> line.contains("has lost metadata"));
  }

  @Test
  void shouldEndASoleVoterThatSeesATermWhichItHasSkipped() throws IOException {
    // given
    SimulatedMember sole = soleVoter();
    sole.crash();
    Runs runs = new Runs(0);
    runs.termsToSkip = 9_000;
    sole.start(runs);
    time.runMs(3_000);

    // when
    List<Boolean> admitted =
        IntStream.of(1, 9_002, 4_002).mapToObj(sole.log()::admitsTerm).toList();

    // then
    assertThat(admitted).containsExactly(true, true, false);
  }

  @Test
  void shouldAdmitALaterTermWhileItReplaysATimeAsTheSoleVoter() throws IOException {
    // given
    SimulatedMember former = soleVoter();
    MemberId id = new MemberId(new NodeId(1), "other");
    new SimulatedMember(
            id,
            time,
            network,
            new SplittableRandom(1),
            BrokerSettings.of(Map.of()),
            former.members(),
            history)
        .start();
    for (LogMembers next :
        List.of(
            new LogMembers(Set.of(former.id()), Set.of(id)),
            former.members(),
            new LogMembers(Set.of(former.id(), id), Set.of()))) {
      former.log().changeMembers(next);
      assertThat(time.runUntil(() -> former.members().equals(next), 30_000)).isTrue();
      former.propose();
    }
    former.crash();
    List<Boolean> admitted = new ArrayList<>();
    former.whenApplied = () -> admitted.add(former.log().admitsTerm(50));

    // when
    former.start();
    time.runMs(100);

    // then
    assertThat(admitted).hasSizeGreaterThan(2).containsOnly(true);
  }

  private SimulatedMember soleVoter() throws IOException {
    MemberId id = new MemberId(new NodeId(0), "dir");
    SimulatedMember sole =
        new SimulatedMember(
            id,
            time,
            network,
            new SplittableRandom(0),
            BrokerSettings.of(Map.of()),
            new LogMembers(Set.of(id), Set.of()),
            history);
    sole.start();
    time.runMs(3_000);
    return sole;
  }

  private void restoreAfterOutage(long waitMs) throws IOException {
    restoreAfterOutage(waitMs, 0);
  }

  private void restoreAfterOutage(long waitMs, int forgottenSkips) throws IOException {
    List<MemberId> ids =
        IntStream.range(0, 3).mapToObj(n -> new MemberId(new NodeId(n), "dir" + n)).toList();
    for (MemberId id : ids) {
      members.add(
          new SimulatedMember(
              id,
              time,
              network,
              new SplittableRandom(id.nodeId().value()),
              BrokerSettings.of(Map.of()),
              new LogMembers(Set.copyOf(ids), Set.of()),
              history));
    }
    away = members.get(0);
    whole = members.get(1);
    restored = members.get(2);
    away.start();
    whole.start(ofWhole);
    restored.start();
    commitSome();
    SimulatedDirectory snapshot = restored.directory().afterKill();
    away.crash();
    for (int forgottenTerms = 0; forgottenTerms < 2; forgottenTerms++) {
      restored.crash();
      time.runMs(5_000);
      restored.start(new Runs(forgottenTerms < forgottenSkips ? WAIT_MS : 0));
      commitSome();
    }
    whole.crash();
    restored.crash();
    time.runMs(1_000);
    restored.setDirectory(snapshot);
    restored.start(new Runs(waitMs));
    away.start();
  }

  private boolean awaitLeader(long ms) {
    return time.runUntil(() -> members.stream().anyMatch(SimulatedMember::leads), ms);
  }

  private void commitSome() {
    assertThat(awaitLeader(WAIT_MS + 3_000)).isTrue();
    for (int i = 0; i < 3; i++) {
      members.forEach(SimulatedMember::propose);
      time.runMs(1_000);
    }
  }
}
