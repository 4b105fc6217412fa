package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.RecordLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaComparisonTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final TopicName TOPIC = new TopicName("topic");
  private static final long SECOND_NANOS = 1_000_000_000;

  private final RulesFixture rules = new RulesFixture();

  /** Two replicas: the follower stops, then the leader, which alone has all records. */
  private static void stopFollowerThenLeader(RulesFixture rules) {
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    rules.take(rules.controller.alterTopic(TOPIC, Map.of("min.insync.replicas", "1")));
    rules.fence(TWO);
    rules.fence(ONE);
  }

  @Test
  void shouldWaitForALeaderThatCommittedAloneByTheBrokersDefault() {
    // given
    RulesFixture lenient = new RulesFixture(Map.of("topic.defaults.min.insync.replicas", "1"));
    lenient.brokers(ONE, TWO, THREE);
    lenient.topic(List.of(ONE, TWO, THREE));
    lenient.fence(TWO, THREE);
    lenient.fence(ONE);

    // when
    lenient.unfence(TWO);
    lenient.compare();

    // then
    assertThat(lenient.partition().leader()).isEmpty();
    lenient.unfence(ONE);
    lenient.compare();
    assertThat(lenient.partition().leader()).contains(ONE);
  }

  private void start(NodeId node, boolean unclean) {
    rules.register(node, "disk" + node, unclean);
    rules.unfence(node);
  }

  private void report(NodeId node, long endOffset, long highWatermark) {
    report(node, 0, endOffset, highWatermark);
  }

  private void report(NodeId node, long startOffset, long endOffset, long highWatermark) {
    rules.tellPosition(
        node,
        new ReplicaPosition(
            endOffset == startOffset ? -1 : 0,
            endOffset,
            highWatermark,
            rules.partition().leaderEpoch(),
            false,
            Optional.empty(),
            startOffset,
            -1));
    rules.elect();
  }

  private void report(NodeId node, RecordLoss loss) {
    rules.tellPosition(
        node, ReplicaPosition.offline(rules.partition().leaderEpoch(), Optional.of(loss)));
    rules.elect();
  }

  private List<PartitionResult> acceptLoss(boolean dryRun, Integer... partitions) {
    return rules.decide(
        brokers ->
            brokers.acceptLoss(
                new ControllerCommand.AcceptLoss(TOPIC, List.of(partitions), dryRun)));
  }

  @Test
  void shouldNotElectAnEmptiedDiskNorTheReplicaThatLagged() {
    // given
    RulesFixture cluster = new RulesFixture(Map.of());
    stopFollowerThenLeader(cluster);

    // when
    cluster.register(ONE, "empty", false);
    cluster.unfence(ONE);
    cluster.unfence(TWO);
    cluster.tellPosition(ONE, new ReplicaPosition(-1, 0));
    cluster.tellPosition(TWO, new ReplicaPosition(0, 90));
    cluster.elect();

    // then
    assertThat(cluster.partition().leader()).isEmpty();
    assertThat(cluster.partition().awaitsAcceptedLoss()).isTrue();
  }

  @Test
  void shouldPreferAnEligibleReplicaWhoseLogIsLonger() {
    // given
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    rules.take(rules.controller.alterTopic(TOPIC, Map.of("min.insync.replicas", "2")));
    rules.fence(TWO);
    rules.fence(ONE);

    // when
    rules.unfence(ONE);
    rules.unfence(TWO);
    rules.tellPosition(
        TWO,
        new ReplicaPosition(0, 27, 20, rules.partition().leaderEpoch(), false, Optional.empty()));
    report(ONE, 26, 20);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().leaderUnclean()).isFalse();
  }

  @Test
  void shouldElectANodeThatRejoinedWithItsPartitions() {
    // given
    stopFollowerThenLeader(rules);

    // when
    rules.register(ONE, "rejoined", false);
    rules.unfence(ONE);
    report(ONE, 100, 100);

    // then
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().replacedReplicas()).isEmpty();
  }

  @Test
  void shouldElectTheLongestLogOfAllReplicasAfterAPowerLoss() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, true);

    // when
    report(ONE, 80, 80);
    Optional<NodeId> early = rules.partition().leader();
    report(TWO, 90, 85);

    // then
    assertThat(early).isEmpty();
    assertThat(rules.partition().leader()).contains(TWO);
  }

  @Test
  void shouldPreferOfEqualLogsTheOneThatKnowsOfAllDeletions() {
    // given
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    rules.take(rules.controller.alterTopic(TOPIC, Map.of("min.insync.replicas", "1")));
    rules.fence(ONE);
    rules.fence(TWO);
    start(ONE, true);
    start(TWO, true);

    // when
    report(ONE, 80, 80);
    report(TWO, 80, 80);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
  }

  private void electLongerLogThatMissedADeletion() {
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, false);
    report(ONE, 50, 70, 70);
    report(TWO, 0, 80, 40);
  }

  @Test
  void shouldTellALongerLogOfTheDeletionThatItMissed() {
    // when
    electLongerLogThatMissedADeletion();

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().leaderStartOffset()).isEqualTo(50);
  }

  @ParameterizedTest
  @CsvSource({"80, 50", "30, 30"})
  void shouldRepeatAMissedDeletionButNotForOffsetsThatAreGivenAgain(long end, long start) {
    // given
    electLongerLogThatMissedADeletion();
    rules.fence(ONE);
    rules.fence(TWO);

    // when
    start(TWO, true);
    report(TWO, 0, end, 0);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().leaderStartOffset()).isEqualTo(start);
  }

  @Test
  void shouldElectALogThatHasDeletedMoreThanTheOthersHave() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, false);

    // when
    report(ONE, 90, 90, 90);
    report(TWO, 0, 80, 40);

    // then
    assertThat(rules.partition().leader()).contains(ONE);
  }

  @Test
  void shouldNotSpreadWhatOnlyOneOfTheInSyncReplicasHasDeleted() {
    // given
    rules.brokers(ONE, TWO);
    rules.topic(List.of(ONE, TWO));
    rules.fence(ONE, TWO);
    start(ONE, true);
    start(TWO, true);

    // when
    report(ONE, 50, 70, 70);
    report(TWO, 0, 80, 70);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().leaderStartOffset()).isZero();
  }

  @Test
  void shouldElectAnEmptyLogAfterAPowerLossOnlyWhenAllReplicasHaveReported() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);

    // when
    report(ONE, 0, 0);
    start(TWO, true);
    rules.tellPosition(
        TWO, ReplicaPosition.offline(rules.partition().leaderEpoch(), Optional.empty()));
    rules.elect();
    Optional<NodeId> early = rules.partition().leader();
    report(TWO, 0, 0);

    // then
    assertThat(early).isEmpty();
    assertThat(rules.partition().leader()).contains(ONE);
  }

  @Test
  void shouldElectTheEligibleReplicaInPlaceOfARestoredCopy() {
    // given
    rules.brokers(ONE, TWO, THREE);
    rules.topic(List.of(ONE, TWO, THREE));
    List.of(THREE, TWO, ONE).forEach(rules::fence);
    start(ONE, false);
    start(TWO, false);

    // when
    report(ONE, 1_000, 1_000);
    report(TWO, 3_000, 3_000);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().mayLead(ONE)).isFalse();
    assertThat(rules.partition().leaderUnclean()).isFalse();
  }

  @Test
  void shouldRememberARestoredCopyAfterItsWitnessHasStopped() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    start(TWO, false);
    report(ONE, 1_000, 1_000);
    report(TWO, 3_000, 3_000);

    // when
    rules.fence(TWO);
    rules.controller.brokers().onElected();
    report(ONE, 1_000, 1_000);

    // then
    assertThat(rules.partition().leader()).isEmpty();
    assertThat(rules.partition().awaitsAcceptedLoss()).isTrue();
  }

  @Test
  void shouldWaitForAReplicaThatIsStartingButNotForever() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    BrokerImage starting = rules.register(TWO, "disk2", false);
    report(ONE, 100, 100);
    List<Boolean> led = new ArrayList<>();

    // when
    for (long seconds : List.of(29L, 30L)) {
      rules.controller.brokers().onTime(seconds * SECOND_NANOS);
      rules
          .controller
          .brokers()
          .onHeartbeat(
              starting, new HeartbeatRequest(TWO, starting.incarnation(), false, false, Map.of()));
      rules.elect();
      led.add(rules.partition().leader().isPresent());
    }

    // then
    assertThat(led).containsExactly(false, true);
  }

  @Test
  void shouldWaitForAReplicaThatRepeatsItsRegistrationToANewController() {
    // given
    stopFollowerThenLeader(rules);
    BrokerRegistration registration = rules.registration(TWO, "disk2", false);
    rules.decide(brokers -> brokers.register(registration));
    rules.controller.onTermBegun();
    rules.decide(brokers -> brokers.register(registration));
    start(ONE, false);
    report(ONE, 100, 100);

    // when
    rules.elect();

    // then
    assertThat(rules.partition().leader()).isEmpty();
  }

  @Test
  void shouldStillAwaitAnAcceptedLossAfterAForcedRecovery() {
    // given
    rules.brokers(THREE);
    stopFollowerThenLeader(rules);
    rules.register(ONE, "empty disk", false);
    assertThat(rules.partition().awaitsAcceptedLoss()).isTrue();

    // when
    MetadataState recovered = SurvivorState.of(rules.state(), THREE, Set.of(), "other");

    // then
    assertThat(recovered.cluster().partition(rules.partitionId()).orElseThrow())
        .returns(true, PartitionImage::awaitsAcceptedLoss)
        .returns(List.of(ONE), PartitionImage::lastKnownInSync);
  }

  @Test
  void shouldWaitOneSessionForAReplicaThatDoesNotReport() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    start(TWO, false);
    report(ONE, 100, 100);

    // when
    rules.controller.brokers().onTime(3 * SECOND_NANOS);
    rules.elect();

    // then
    assertThat(rules.partition().leader()).contains(ONE);
  }

  @Test
  void shouldNotCountReportsOfAnEarlierLeaderEpoch() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    ReplicaPosition old =
        new ReplicaPosition(0, 100, 100, rules.partition().leaderEpoch(), false, Optional.empty());
    report(ONE, 100, 100);
    rules.fence(ONE);
    rules.unfence(ONE);

    // when
    rules.tellPosition(ONE, old);
    rules.elect();

    // then
    assertThat(rules.partition().leader()).isEmpty();
    assertThat(rules.positionsWanted(ONE)).containsExactly(rules.partitionId());
  }

  @Test
  void shouldNotTakeAHighWatermarkFromBeforeAnAcceptedLossAsEvidence() {
    // given
    stopFollowerThenLeader(rules);
    start(TWO, false);
    report(TWO, 90, 90);
    acceptLoss(false, 0);

    // when
    start(TWO, false);
    start(ONE, false);
    report(ONE, 100, 100);
    report(TWO, 90, 90);

    // then
    assertThat(rules.partition().leader()).contains(TWO);
  }

  @ParameterizedTest
  @CsvSource({"true, 100, true", "true, 90, false", "false, 100, false"})
  void shouldElectAnotherForALostFolderOnlyIfItHasAllThatWasInIt(
      boolean isEndExact, long othersEnd, boolean isElected) {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, false);

    // when
    report(ONE, new RecordLoss(0, 100, 100, 90, isEndExact));
    report(TWO, othersEnd, othersEnd);

    // then
    assertThat(rules.partition().leader())
        .isEqualTo(isElected ? Optional.of(TWO) : Optional.empty());
  }

  @Test
  void shouldElectAReplicaWhoseFilesWerePutBack() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    report(ONE, new RecordLoss(0, 100, 100, 100, true));
    Optional<NodeId> withoutFiles = rules.partition().leader();

    // when
    start(ONE, false);
    report(ONE, 100, 100);

    // then
    assertThat(withoutFiles).isEmpty();
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().lossAcceptedEpoch()).isEqualTo(-1);
  }

  @Test
  void shouldTellWhatIsLostAndThenElectTheLongestLog() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, false);
    report(ONE, new RecordLoss(0, 100, 100, 100, true));
    report(TWO, 90, 90);

    // when
    List<PartitionResult> told = acceptLoss(true);
    Optional<NodeId> afterDryRun = rules.partition().leader();
    List<PartitionResult> accepted = acceptLoss(false);

    // then
    assertThat(told)
        .extracting(PartitionResult::reason)
        .containsExactly(
            "Node 2 leads, and continues at offset 90. Offsets 90 to 99 are lost, and are given to new records.");
    assertThat(afterDryRun).isEmpty();
    assertThat(accepted).isEqualTo(told);
    assertThat(rules.partition().leader()).contains(TWO);
    assertThat(rules.partition().leaderUnclean()).isTrue();
  }

  @Test
  void shouldLetTheReplicaThatLostLeastContinueAtItsEnd() {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, true);
    start(TWO, false);
    report(ONE, new RecordLoss(10, 20, 100, 100, true));
    report(TWO, 30, 30);

    // when
    List<PartitionResult> accepted = acceptLoss(false);

    // then
    assertThat(accepted.get(0).reason())
        .contains("continues at offset 100", "from offset 10 to 19");
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().lossAcceptedEpoch()).isEqualTo(rules.partition().leaderEpoch());
  }

  @Test
  void shouldGiveUpAReplicaThatIsOnlyAwayOnlyIfItsPartitionIsNamed() {
    // given
    stopFollowerThenLeader(rules);
    start(TWO, false);
    report(TWO, 90, 90);

    // when
    PartitionResult unnamed = acceptLoss(false).get(0);
    PartitionResult named = acceptLoss(false, 0).get(0);

    // then
    assertThat(unnamed.error()).isEqualTo(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    assertThat(unnamed.reason()).contains("waits for nodes [1]");
    assertThat(named.reason()).contains("from offset 90 on is lost", "nodes [1] are offline");
    assertThat(rules.partition().leader()).contains(TWO);
  }

  @ParameterizedTest
  @CsvSource({"13, false", "8, true"})
  void shouldElectALongerLogOfAnEarlierEpochOnlyIfTheLaterOneIsUncommitted(
      long highWatermark, boolean isElected) {
    // given
    stopFollowerThenLeader(rules);
    start(TWO, false);
    start(ONE, false);
    int epoch = rules.partition().leaderEpoch();

    // when
    rules.tellPosition(
        TWO, new ReplicaPosition(1, 13, highWatermark, epoch, false, Optional.empty()));
    report(ONE, 15, 8);

    // then
    assertThat(rules.partition().isLedBy(ONE)).isEqualTo(isElected);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 449, 7_000})
  void shouldLeadAboveTheEpochsThatAForgottenHistoryHasLeftInTheLog(int ahead) {
    // given
    stopFollowerThenLeader(rules);
    start(ONE, false);
    int epoch = rules.partition().leaderEpoch();

    // when
    rules.tellPosition(
        ONE, new ReplicaPosition(epoch + ahead, 10, 10, epoch, false, Optional.empty()));
    rules.elect();

    // then
    assertThat(rules.partition().leader()).contains(ONE);
    assertThat(rules.partition().leaderEpoch()).isEqualTo(epoch + ahead + 1);
  }

  @Test
  void shouldAcceptNoLossOfAPartitionThatIsServed() {
    // given
    rules.brokers(ONE);
    rules.topic(List.of(ONE));
    PartitionImage served = rules.partition();

    // when
    ErrorCode unreported =
        rules.refusal(
            brokers ->
                brokers.acceptLoss(new ControllerCommand.AcceptLoss(TOPIC, List.of(0), false)));
    report(ONE, 100, 100);
    List<PartitionResult> results = acceptLoss(false, 0);

    // then
    assertThat(unreported).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(results)
        .extracting(PartitionResult::error)
        .containsExactly(ErrorCode.ELECTION_NOT_NEEDED);
    assertThat(rules.partition()).isEqualTo(served);
    assertThat(rules.positionsWanted(ONE)).isEmpty();
  }

  @Test
  void shouldTakeTheLongestLogWhereTheTopicAllowsUncleanElections() {
    // given
    rules.brokers(ONE, TWO, THREE);
    rules.topic(List.of(ONE, TWO, THREE));
    rules.take(
        rules.controller.alterTopic(
            TOPIC, Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true")));
    rules.alter(ONE, 1, rules.change(0, rules.partition().partitionEpoch(), Map.of(ONE, 1L)));

    // when
    rules.fence(ONE);
    report(TWO, 10, 10);
    report(THREE, 90, 90);

    // then
    assertThat(rules.partition().leader()).contains(THREE);
  }

  @Test
  void shouldNotElectALogThatEndsBeforeTheEpochOfACommittedRecord() {
    // given
    stopFollowerThenLeader(rules);
    rules.unfence(TWO);
    rules.unfence(ONE);

    // when
    int epoch = rules.partition().leaderEpoch();
    rules.tellPosition(TWO, new ReplicaPosition(1, 22, 20, epoch, false, Optional.empty(), 0, 1));
    report(ONE, 30, 10);

    // then
    assertThat(rules.partition().leader()).isNotEqualTo(Optional.of(ONE));
  }
}
