package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.MetadataRecord.VotersChanged;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.file.SimulatedDirectory;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.LogLines;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that observe, are taken in, and are left out again. */
class ClusterMetadataLogTest extends ClusterLogFixture {
  @Test
  void shouldFollowAsAnObserver() {
    // given
    Node founder = founder();

    // when
    Node observer = new Node(1);

    // then
    assertThat(time.runUntil(() -> observer.state.nextProducerId() == 500, DEADLINE_MS)).isTrue();
    founder.propose();
    assertThat(time.runUntil(() -> observer.state.nextProducerId() == 510, DEADLINE_MS)).isTrue();
    assertThat(observer.state.toRecords()).isEqualTo(founder.state.toRecords());
    assertThat(observer.opened).isZero();
  }

  @Test
  void shouldEndAnObserverThatGetsTheEntriesOfAnotherHistory() {
    // given
    Node founder = founder();
    SimulatedDirectory older = founder.directory.afterKill();
    Node observer = new Node(1);
    founder.propose();
    assertThat(time.runUntil(() -> observer.state.nextProducerId() == 510, DEADLINE_MS)).isTrue();
    founder.kill();
    histories.remove(founder.id);

    // when
    Node restored = new Node(founder.id, older);
    assertThat(time.runUntil(() -> restored.leads, DEADLINE_MS)).isTrue();
    observer.dead = true; // Lets it fail.
    restored.propose();
    time.runMs(1_000);

    // then
    assertThat(observer.failed).isTrue();
  }

  @Test
  void shouldGiveObserversNothingUntilALeaderHasMatchedItsEntries() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    LogMembers two = new LogMembers(Set.of(founder.id, second.id), Set.of());
    founder.log.changeMembers(two);
    assertThat(time.runUntil(() -> second.members.equals(two), DEADLINE_MS)).isTrue();
    second.kill();
    Node alone = founder.restarted();
    time.runMs(1_000);

    // when
    var fetched = alone.log.source().fetch(new MetadataSource.Request(1, 0, 0));
    time.runMs(100);

    // then
    assertThat(fetched).isCompletedExceptionally();
  }

  @Test
  void shouldRefuseToDecideAsAnObserver() {
    // given
    founder();
    Node observer = new Node(1);

    // then
    assertThat(observer.log.readBarrier().toCompletableFuture())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOfSatisfying(
            StreamException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  @Test
  void shouldBecomeAVoterAndAnObserverAgain() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    LogMembers three = new LogMembers(Set.of(founder.id, second.id, third.id), Set.of());

    // when
    founder.log.changeMembers(three);

    // then
    assertThat(time.runUntil(() -> second.members.equals(three), DEADLINE_MS)).isTrue();
    assertThat(time.runUntil(() -> third.members.equals(three), DEADLINE_MS)).isTrue();
    founder.propose();
    assertThat(time.runUntil(() -> third.state.nextProducerId() == 510, DEADLINE_MS)).isTrue();

    // when
    LogMembers two = new LogMembers(Set.of(founder.id, second.id), Set.of());
    CompletableFuture<Void> changed = founder.log.changeMembers(two).toCompletableFuture();

    // then
    assertThat(time.runUntil(changed::isDone, DEADLINE_MS)).isTrue();
    founder.propose(new VotersChanged(List.of(founder.id.nodeId(), second.id.nodeId()), List.of()));
    time.runMs(20_000);
    founder.propose();
    assertThat(time.runUntil(() -> third.state.nextProducerId() == 520, DEADLINE_MS)).isTrue();
    assertThat(third.log.members().voters()).isEmpty();

    // when
    founder.log.changeMembers(three);

    // then
    assertThat(time.runUntil(() -> third.log.members().equals(three), DEADLINE_MS)).isTrue();
    founder.propose();
    assertThat(time.runUntil(() -> third.state.nextProducerId() == 530, DEADLINE_MS)).isTrue();
    assertThat(third.opened).isEqualTo(2);
    assertThat(third.indexes).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void shouldStayAnObserverUntilItsDiskHasSpaceForTheLog() {
    // given
    Node founder = founder();
    Node full = new Node(1);
    full.directory.setFreeBytes(0);

    // when
    founder.log.changeMembers(new LogMembers(Set.of(FOUNDER), Set.of(full.id)));
    time.runMs(5_000);
    founder.propose();
    time.runMs(2_000);

    // then
    assertThat(full.failed).isFalse();
    assertThat(full.opened).isBetween(1, 10);
    assertThat(full.state.index()).isEqualTo(founder.state.index());

    // when
    full.directory.setFreeBytes(Long.MAX_VALUE);

    // then
    assertThat(time.runUntil(() -> full.members.contains(full.id), DEADLINE_MS)).isTrue();
  }

  @Test
  void shouldElectAnotherWhenTheLeaderIsCutOff() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    LogMembers three = new LogMembers(Set.of(founder.id, second.id, third.id), Set.of());
    founder.log.changeMembers(three);
    assertThat(time.runUntil(() -> third.members.equals(three), DEADLINE_MS)).isTrue();

    // when
    for (Node other : List.of(second, third)) {
      network.cut(founder.id.key(), other.id.key());
      network.cut(other.id.key(), founder.id.key());
    }
    CompletableFuture<MetadataLog.Outcome> lost =
        founder
            .log
            .propose(
                new Proposal(
                    founder.state.controllerTerm(),
                    founder.state.lastProposal(),
                    List.of(new ProducerIdsAllocated(founder.id.nodeId(), 500, 7))))
            .toCompletableFuture();

    // then
    assertThat(time.runUntil(() -> second.leads || third.leads, 10_000)).isTrue();
    assertThat(time.runUntil(() -> !founder.leads, 10_000)).isTrue();
    assertThat(lost).isCompletedExceptionally();
    Node leader = second.leads ? second : third;
    leader.propose();
    network.heal();
    assertThat(time.runUntil(() -> founder.state.nextProducerId() == 510, DEADLINE_MS)).isTrue();
    assertThat(founder.state.toRecords()).isEqualTo(leader.state.toRecords());
  }

  private void change(Node leader, LogMembers members) {
    CompletableFuture<Void> changed = leader.log.changeMembers(members).toCompletableFuture();
    assertThat(time.runUntil(changed::isDone, DEADLINE_MS)).isTrue();
    assertThat(changed).isCompleted();
  }

  private void awaitIds(long producerIds, Node... some) {
    for (Node node : some) {
      assertThat(time.runUntil(() -> node.state.nextProducerId() == producerIds, DEADLINE_MS))
          .as("%s at %s", node.id, node.state.nextProducerId())
          .isTrue();
    }
  }

  @Test
  void shouldTakeInAMemberInAFewMessagesHoweverLongTheLogIs() {
    // given
    settings = BrokerSettings.of(Map.of("metadata.raft.snapshot.entries", "100000"));
    Node founder = founder();
    for (int i = 0; i < 400; i++) {
      founder.propose();
    }
    Node second = new Node(1);
    Node third = new Node(2);

    // when
    long before = network.messages();
    change(founder, new LogMembers(Set.of(founder.id, second.id), Set.of()));
    change(founder, new LogMembers(Set.of(founder.id, second.id, third.id), Set.of()));

    // then
    awaitIds(4_500, second, third);
    assertThat(network.messages() - before).isLessThan(100);
  }

  @Test
  void shouldCatchUpWithANewLeaderInAFewMessages() {
    // given
    settings = BrokerSettings.of(Map.of("metadata.raft.snapshot.entries", "100000"));
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    LogMembers three = new LogMembers(Set.of(founder.id, second.id, third.id), Set.of());
    change(founder, three);
    third.kill();
    for (int i = 0; i < 400; i++) {
      founder.propose();
    }
    Node leader = leaderAmong(founder.restarted(), second);

    // when
    long before = network.messages();
    Node thirdAgain = third.restarted();

    // then
    assertThat(time.runUntil(() -> thirdAgain.members.equals(three), DEADLINE_MS)).isTrue();
    awaitIds(4_500, thirdAgain);
    assertThat(network.messages() - before).isLessThan(200);
    assertThat(thirdAgain.state.toRecords()).isEqualTo(leader.state.toRecords());
  }

  private Node leaderAmong(Node... some) {
    assertThat(time.runUntil(() -> Arrays.stream(some).anyMatch(n -> n.leads), 10_000)).isTrue();
    return Arrays.stream(some).filter(node -> node.leads).findFirst().orElseThrow();
  }

  @Test
  void shouldGoOnAsAMemberAfterARestart() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    LogMembers three = new LogMembers(Set.of(founder.id, second.id, third.id), Set.of());
    change(founder, three);
    founder.propose();
    awaitIds(510, second, third);

    // when
    Node secondAgain = second.restarted();
    assertThat(time.runUntil(() -> secondAgain.members.equals(three), DEADLINE_MS)).isTrue();
    Node thirdAgain = third.restarted();
    assertThat(time.runUntil(() -> thirdAgain.members.equals(three), DEADLINE_MS)).isTrue();
    founder.propose();
    awaitIds(520, secondAgain, thirdAgain);
    founder.kill();

    // then
    Node leader = leaderAmong(secondAgain, thirdAgain);
    leader.propose();
    awaitIds(530, secondAgain, thirdAgain);
  }

  @Test
  void shouldGoOnWithoutTheFounderFromASnapshot() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    Node fourth = new Node(3);
    change(founder, new LogMembers(Set.of(founder.id, second.id, third.id), Set.of()));

    // when
    LogMembers without = new LogMembers(Set.of(second.id, third.id, fourth.id), Set.of());
    founder.log.changeMembers(without);
    Node leader = leaderAmong(second, third, fourth);
    change(leader, without);
    founder.kill();
    for (int i = 0; i < 100; i++) {
      leader.propose();
    }
    awaitIds(1_500, second, third, fourth);

    // then
    Node a = second.restarted();
    Node b = third.restarted();
    Node c = fourth.restarted();
    Node next = leaderAmong(a, b, c);
    next.propose();
    awaitIds(1_510, a, b, c);
    assertThat(a.log.members()).isEqualTo(without);

    // when
    Node late = new Node(4);
    change(next, new LogMembers(Set.of(late.id, a.id, b.id, c.id), Set.of()));

    // then
    awaitIds(1_510, late);
    Node lateAgain = late.restarted();
    next.propose();
    awaitIds(1_520, lateAgain);
    assertThat(lateAgain.log.members().voters()).contains(lateAgain.id);
  }

  @Test
  void shouldTakeTheFounderBackAsAVoter() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    change(founder, new LogMembers(Set.of(founder.id, second.id, third.id), Set.of()));
    LogMembers without = new LogMembers(Set.of(second.id, third.id), Set.of());
    founder.log.changeMembers(without);
    Node leader = leaderAmong(second, third);
    change(leader, without);

    // when
    Node back = founder.restarted();
    change(leader, new LogMembers(Set.of(back.id, second.id, third.id), Set.of()));

    // then
    leader.propose();
    awaitIds(510, back, second, third);
    assertThat(back.log.members().voters()).contains(back.id);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldShrinkToOneVoterWhicheverOfTheOthersIsDead(int dead) {
    // given
    List<Node> three = three();
    Node leader = three.get(0);
    three.get(dead).kill();

    // when
    change(leader, new LogMembers(Set.of(leader.id), Set.of()));

    // then
    leader.propose();
    awaitIds(520, leader);
  }

  /**
   * With its own removal in its log, it would neither stand for election nor vote for the other.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldElectAgainIfALeaderIsCutOffWhileItLeaves(boolean restarts) {
    // given
    Node founder = founder();
    Node second = new Node(1);
    change(founder, new LogMembers(Set.of(founder.id, second.id), Set.of()));
    time.runMs(1_000);

    // when
    try (LogLines steps = new LogLines(MembershipChange.class)) {
      founder.log.changeMembers(new LogMembers(Set.of(second.id), Set.of()));
      assertThat(time.runUntil(() -> !steps.all().isEmpty(), DEADLINE_MS)).isTrue();
    }
    network.cut(founder.id.key(), second.id.key());
    network.cut(second.id.key(), founder.id.key());
    time.runMs(10_000);
    network.heal();

    // then
    Node leader = leaderAmong(restarts ? founder.restarted() : founder, second);
    leader.propose();
    awaitIds(510, second);
  }

  @Test
  void shouldRefillAVoterThatReturnsWithAnOlderCopyOfItsLog() {
    // given
    List<Node> three = three();
    Node leader = three.get(0);
    Node restored = three.get(1);
    time.runMs(2_000);
    SimulatedDirectory copy = restored.directory.afterKill();
    leader.propose();
    leader.propose();
    time.runMs(2_000);
    long ids = leader.state.nextProducerId();

    // when
    restored.kill();
    Node back = new Node(restored.id, copy);
    time.runMs(3_000);
    three.get(2).kill();
    leader.propose();

    // then
    awaitIds((int) ids + 10, leader, back);
  }

  @Test
  void shouldLetNoFormerVotersElectEachOtherOnceTheySeeALaterTerm() {
    // given
    List<Node> three = three();
    time.runMs(2_000);
    List<SimulatedDirectory> copies =
        three.stream().map(node -> node.directory.afterKill()).toList();
    three.get(0).log.changeMembers(new LogMembers(Set.of(FOUNDER), Set.of()));
    time.runMs(5_000);
    three.get(0).propose(new VotersChanged(List.of(FOUNDER.nodeId()), List.of()));
    three.forEach(Node::kill);
    Node sole = leaderAmong(three.get(0).restarted());

    // when
    Node second = new Node(three.get(1).id, copies.get(1));
    time.runMs(1_000);
    Node third = new Node(three.get(2).id, copies.get(2));

    // then
    assertThat(time.runUntil(() -> second.leads || third.leads, 20_000)).isFalse();
    assertThat(sole.leads).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 8_000})
  void shouldVoteAlthoughItTookItselfForRemoved(long voterWaitMs) {
    // given
    histories.put(RaftSamples.member(2).id(), new OlderCopyTest.Runs(voterWaitMs));
    List<Node> three = three();
    Node second = three.get(1);
    Node third = three.get(2);
    three
        .get(0)
        .propose(new VotersChanged(List.of(FOUNDER.nodeId(), second.id.nodeId()), List.of()));
    time.runMs(2_000);
    three.get(0).kill();
    network.cut(second.id.key(), third.id.key());
    network.cut(third.id.key(), second.id.key());
    time.runMs(15_000);
    assertThat(third.log.members().voters()).as("it has closed its member").isEmpty();

    // when
    network.heal();

    // then
    assertThat(time.runUntil(() -> second.leads || third.leads, DEADLINE_MS)).isTrue();
  }

  @Test
  void shouldNeedAPeerForAnElectionUnlessItIsTheOnlyVoter() throws IOException {
    // given
    Node founder = founder();
    Node learner = new Node(1);

    // when
    change(founder, new LogMembers(Set.of(FOUNDER), Set.of(learner.id)));
    time.runMs(2_000);

    // then
    assertThat(StoredJournal.read(founder.directory, FOUNDER).orElseThrow().peersNeeded(FOUNDER))
        .isZero();
    assertThat(
            StoredJournal.read(learner.directory, learner.id).orElseThrow().peersNeeded(learner.id))
        .isOne();
  }

  @Test
  void shouldNotPromoteALearnerThatHasJustDied() {
    // given
    Node founder = founder();
    Node second = new Node(1);
    change(founder, new LogMembers(Set.of(founder.id), Set.of(second.id)));
    time.runMs(2_000);
    second.kill();

    // when // then
    assertKeepsDecidingAlone(founder, Set.of(founder.id, second.id));
  }

  @Test
  void shouldNotTakeBackAFounderThatIsDead() {
    // given
    List<Node> three = three();
    Node founder = three.get(0);
    founder.log.changeMembers(new LogMembers(Set.of(three.get(1).id, three.get(2).id), Set.of()));
    Node leader = leaderAmong(three.get(1), three.get(2));
    change(leader, new LogMembers(Set.of(leader.id), Set.of()));
    founder.kill();

    // when // then
    assertKeepsDecidingAlone(leader, Set.of(founder.id));
  }

  private void assertKeepsDecidingAlone(Node leader, Set<MemberId> wanted) {
    CompletableFuture<Void> changed =
        leader.log.changeMembers(new LogMembers(wanted, Set.of())).toCompletableFuture();
    assertThat(time.runUntil(changed::isDone, DEADLINE_MS)).isTrue();
    assertThat(changed).isCompletedExceptionally();
    assertThat(leader.log.members().voters()).containsExactly(leader.id);
    long before = leader.state.nextProducerId();
    leader.propose();
    awaitIds(before + 10, leader);
  }

  @Test
  void shouldReplaceAVoterThatReturnsWithAnotherDirectory() {
    // given
    List<Node> three = three();
    Node leader = three.get(0);
    three.get(2).kill();
    Node empty =
        new Node(new MemberId(three.get(2).id.nodeId(), "empty"), new SimulatedDirectory());

    // when
    change(leader, new LogMembers(Set.of(leader.id, three.get(1).id, empty.id), Set.of()));
    three.get(1).kill();

    // then
    leader.propose();
    awaitIds(520, leader, empty);
  }

  private void cutOff(Node one) {
    for (Node other : nodes) {
      network.cut(one.id.key(), other.id.key());
      network.cut(other.id.key(), one.id.key());
    }
  }

  private List<Node> three() {
    Node founder = founder();
    Node second = new Node(1);
    Node third = new Node(2);
    change(founder, new LogMembers(Set.of(founder.id, second.id, third.id), Set.of()));
    founder.propose();
    awaitIds(510, second, third);
    return List.of(founder, second, third);
  }

  @Test
  void shouldConfirmALeaderWhomAMajorityFollows() {
    // given
    List<Node> three = three();
    three.get(2).kill();

    // when
    CompletableFuture<Void> confirmed = three.get(0).log.confirmLeadership().toCompletableFuture();
    CompletableFuture<Void> later = three.get(0).log.confirmLeadership().toCompletableFuture();

    // then
    assertThat(time.runUntil(() -> confirmed.isDone() && later.isDone(), 100)).isTrue();
    assertThat(confirmed).isCompleted();
    assertThat(later).isCompleted();
  }

  @Test
  void shouldNeverConfirmALeaderThatIsCutOff() {
    // given
    List<Node> three = three();
    Node founder = three.get(0);

    // when
    cutOff(founder);
    CompletableFuture<Void> unconfirmed = founder.log.confirmLeadership().toCompletableFuture();

    // then
    leaderAmong(three.get(1), three.get(2));
    assertThat(time.runUntil(() -> !founder.leads, 10_000)).isTrue();
    assertThat(unconfirmed).isCompletedExceptionally();
  }

  @Test
  void shouldNotConfirmWithWhatWasSaidBeforeItWasAsked() {
    // given
    List<Node> three = three();
    Node founder = three.get(0);
    network.keep(three.get(1).id.key(), founder.id.key());
    network.keep(three.get(2).id.key(), founder.id.key());
    CompletableFuture<Void> before = founder.log.confirmLeadership().toCompletableFuture();
    time.runMs(20);
    cutOff(founder);
    network.keepNoMore();

    // when
    CompletableFuture<Void> after = founder.log.confirmLeadership().toCompletableFuture();
    time.runMs(20);
    network.deliverKept();
    time.runMs(20);

    // then
    assertThat(before).isCompleted();
    assertThat(after).isNotDone();
    assertThat(time.runUntil(after::isDone, 10_000)).isTrue();
    assertThat(after).isCompletedExceptionally();
  }

  /** What a leader asks is numbered anew in each term, so the numbers do not tell. */
  @Test
  void shouldNotConfirmWithWhatWasSaidInAnEarlierTerm() {
    // given
    List<Node> three = three();
    Node founder = three.get(0);
    network.keep(three.get(1).id.key(), founder.id.key());
    network.keep(three.get(2).id.key(), founder.id.key());
    CompletableFuture<Void> before = founder.log.confirmLeadership().toCompletableFuture();
    time.runMs(20);
    cutOff(founder);
    network.keepNoMore();
    leaderAmong(three.get(1), three.get(2));
    assertThat(time.runUntil(() -> !founder.leads, 10_000)).isTrue();
    leadAgain(founder, three);

    // when
    cutOff(founder);
    CompletableFuture<Void> after = founder.log.confirmLeadership().toCompletableFuture();
    time.runMs(20);
    network.deliverKept();
    time.runMs(20);

    // then
    assertThat(before).isCompletedExceptionally();
    assertThat(after).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldLetAReturningVoterCompareItsEntriesBeforeItObservesALaterTerm(boolean isReached) {
    // given
    List<Node> three = three();
    Node founder = three.get(0);
    founder.propose(new VotersChanged(three.stream().map(n -> n.id.nodeId()).toList(), List.of()));
    founder.kill();
    Node leader = leaderAmong(three.get(1), three.get(2));

    // when
    Node back = founder.restarted();
    cutOff(back);
    time.runMs(5_000);
    long observedTerm = back.state.controllerTerm();
    if (isReached) {
      network.heal();
    }
    time.runMs(isReached ? 5_000 : 11_000);

    // then
    assertThat(observedTerm).isLessThan(leader.state.controllerTerm());
    assertThat(back.state.index()).isEqualTo(leader.state.index());
  }

  @Test
  void shouldNotLetASoleVoterFollowTheEntriesThatItHasForgotten() {
    // given
    Node founder = founder();
    SimulatedDirectory older = founder.directory.afterKill();
    Node learner = learnerOf(founder, 1);
    founder.propose();
    founder.propose();
    time.runMs(2_000);
    founder.kill();
    histories.remove(founder.id);
    Node restored = new Node(founder.id, older);
    assertThat(time.runUntil(() -> restored.leads, DEADLINE_MS)).isTrue();

    // when
    learner.isObserved = true;
    time.runMs(3_000);
    learner.kill();
    restored.propose();
    learnerOf(restored, 2).isObserved = true;
    restored.propose();
    restored.propose();
    time.runMs(5_000);

    // then
    assertThat(restored.failed).isFalse();
    assertThat(restored.state.controllerTerm()).isEqualTo(2);
    assertThat(restored.state.nextProducerId()).isEqualTo(530);
  }

  private Node learnerOf(Node voter, int number) {
    Node learner = new Node(number);
    LogMembers both = new LogMembers(Set.of(voter.id), Set.of(learner.id));
    voter.log.changeMembers(both);
    assertThat(time.runUntil(() -> learner.members.equals(both), DEADLINE_MS)).isTrue();
    return learner;
  }

  private void leadAgain(Node wanted, List<Node> three) {
    for (int i = 0; i < 50 && !wanted.leads; i++) {
      network.heal();
      time.runMs(3_000);
      Node leader = leaderAmong(three.toArray(Node[]::new));
      if (leader != wanted) {
        cutOff(leader);
        time.runMs(6_000);
      }
    }
    network.heal();
    time.runMs(1_000);
    assertThat(wanted.leads).isTrue();
  }
}
