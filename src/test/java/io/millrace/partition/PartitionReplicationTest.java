package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.record.BatchHeader;
import io.millrace.record.ReadResult;
import io.millrace.record.TransactionMarker;
import io.millrace.replication.BrokerEpochs;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionReplicationTest {
  private static final SettingValues ASYNC = TopicSettings.of(Map.of("flush.mode", "async"));
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId OTHER = new NodeId(1);
  private static final long LAG_NANOS = 30_000_000_000L;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final ManualTime time = new ManualTime();
  private final InMemoryLog log = new InMemoryLog();
  private final List<BatchResult> answers = new ArrayList<>();
  private boolean leased = true;
  private boolean isOtherStarting;
  private int partitionEpoch;
  private long active = 3;
  private final Partition partition = partition(SELF, log);

  private Partition partition(NodeId self, InMemoryLog itsLog) {
    return new Partition(
        new PartitionId(new TopicId(1, 2), 0),
        new TopicPartition(new TopicName("flights"), 0),
        new PartitionEnvironment(
            self,
            time,
            () -> leased,
            new BrokerEpochs() {
              @Override
              public OptionalLong activeEpoch(NodeId node) {
                return OptionalLong.of(active);
              }

              @Override
              public boolean isStarting(NodeId node) {
                return isOtherStarting;
              }
            },
            10,
            TransactionVerifier.NOBODY),
        new PartitionLogs.OpenedLog(itsLog, 0),
        ASYNC);
  }

  @Test
  void shouldAcknowledgeAMarkerOnlyOnceItIsSynced() throws IOException {
    // given
    follow(SELF, 1);
    partition.append(marker(), Acks.ALL, AppendOrigin.MARKER, Optional.empty(), answers::add);
    fetch(3, 1, 1, 1);
    assertThat(answers).isEmpty();
    assertThat(partition.isFlushDue()).isTrue();

    // when
    sync();

    // then
    assertThat(answers).extracting(BatchResult::error).containsExactly(ErrorCode.NONE);
    assertThat(partition.isFlushAwaited()).isFalse();
  }

  @Test
  void shouldFailMarkersThatAreNotCommittedWhenTheLeaderChanges() throws IOException {
    // given
    follow(SELF, 1);
    partition.append(marker(), Acks.ALL, AppendOrigin.MARKER, Optional.empty(), answers::add);
    sync();
    partition.append(marker(), Acks.ALL, AppendOrigin.MARKER, Optional.empty(), answers::add);

    // when
    follow(OTHER, 2);

    // then
    assertThat(answers)
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME);
  }

  @ParameterizedTest
  @CsvSource({"2, NONE", "3, UNKNOWN_OUTCOME"})
  void shouldKeepWaitingWritesOnlyIfNoOtherNodeCanHaveLed(int epoch, ErrorCode outcome) {
    // given
    follow(SELF, 1);
    partition.append(
        TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);

    // when
    follow(SELF, epoch);
    fetch(3, epoch, 1, 1);

    // then
    assertThat(answers).extracting(BatchResult::error).containsExactly(outcome);
  }

  @Test
  void shouldSyncAMarkerButNoRecordBeforeItFetchesAgain() throws IOException {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    assertThat(partition.replication().mayConfirmUnsynced()).isFalse();
    ByteBuffer marker = marker();
    BatchHeader.setBaseOffset(marker, 0, 2);
    BatchHeader.setLeaderEpoch(marker, 0, 2);

    // when
    partition.replication().onReplicaAnswer(answer(2, 2, 2), marker);

    // then
    assertThat(partition.replication().mayConfirmUnsynced()).isTrue();
    sync();
    assertThat(partition.replication().mayConfirmUnsynced()).isFalse();
  }

  private static ByteBuffer marker() {
    return new TransactionMarker(9, (short) 1, true, 3).toBatch(1);
  }

  private void sync() throws IOException {
    partition.onFlushed(partition.beginFlush().run());
  }

  @Test
  void shouldGiveAFinalRefusalOnlyWithALease() {
    // given
    follow(SELF, 1);
    partition.append(marker(), Acks.ALL, AppendOrigin.MARKER, Optional.empty(), answers::add);

    // when
    appendInOldEpoch();
    leased = false;
    appendInOldEpoch();

    // then
    assertThat(answers)
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  private void appendInOldEpoch() {
    partition.append(
        Batches.transactional(1, 9, 0, 0, "v"),
        Acks.ALL,
        AppendOrigin.CLIENT,
        Optional.empty(),
        answers::add);
  }

  @Test
  void shouldAcknowledgeNothingButCommittedBatchesWithoutALease() {
    // given
    follow(SELF, 1);
    leased = false;

    // when
    partition.append(
        TestBatches.of(1), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    partition.append(
        TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    fetch(3, 1, 1, 1);

    // then
    assertThat(answers)
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE);
    assertThat(read(0, false).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void shouldFenceFetchesOfOtherEpochsAndOfEarlierLives() {
    // given
    follow(SELF, 4);

    // when // then
    assertThat(fetch(3, 3, 0, -1).answer().error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(fetch(3, 5, 0, -1).answer().error()).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);
    assertThat(fetch(2, 4, 0, -1).answer().error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(fetch(3, 4, 0, -1).answer().error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldNotLetADamagedFollowerBeginItsRepairWhileItIsInSync() {
    // given
    follow(SELF, 1);
    partition.append(
        TestBatches.of(3), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    fetch(3, 1, 3, 1);

    // when
    ErrorCode inSync = fetch(3, 1, 0, -1).answer().error();
    follow(SELF, 1, List.of(SELF));
    ErrorCode outOfSync = fetch(3, 1, 0, -1).answer().error();

    // then
    assertThat(inSync).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    assertThat(outOfSync).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldSayWhereHistoriesPart() {
    // given
    follow(SELF, 1);
    partition.append(
        TestBatches.of(3), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    follow(SELF, 5);

    // when
    ReplicaRead read = fetch(3, 5, 7, 4);

    // then
    assertThat(read.answer().diverging()).contains(new EpochEnd(1, 3));
    assertThat(read.batches()).isInstanceOf(ReadOutcome.Nothing.class);
    assertThat(partition.highWatermark()).isZero();
  }

  @Test
  void shouldServeConsumersAsAFollowerUpToWhatItKnowsToBeCommitted() {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 1), batchOf(2, 2));

    // when // then
    assertThat(read(0, false).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(read(0, true).slice()).as("a batch of two, one is committed").isEmpty();
    partition.replication().onReplicaAnswer(answer(2, 2, 2), NOTHING);
    assertThat(read(0, true).slice()).isPresent();
    assertThat(read(3, true).error())
        .as("no reason to look for another position")
        .isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
  }

  @Test
  void shouldLetAConsumerWaitForWhatAFollowerHasAndDoesNotKnowToBeCommitted() {
    // given
    follow(OTHER, 2);

    // when
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));

    // then
    assertThat(read(2, true).error()).isEqualTo(ErrorCode.NONE);
    assertThat(read(2, true).slice()).isEmpty();
  }

  @Test
  void shouldNotSayWhereThePartitionEndsBeforeItKnowsWhatWasCommittedUnderOthers() {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    PartitionReader reader = partition.reader();

    // when
    follow(SELF, 3);
    List<ErrorCode> asLeader =
        List.of(
            reader.latest(Isolation.UNCOMMITTED).error(),
            reader.finishLookup(Optional.empty(), Isolation.UNCOMMITTED).error());
    OffsetResult start = reader.earliest();
    fetch(3, 3, 2, 2);

    // then
    assertThat(asLeader)
        .containsExactly(ErrorCode.OFFSET_NOT_AVAILABLE, ErrorCode.OFFSET_NOT_AVAILABLE);
    assertThat(start.error()).isEqualTo(ErrorCode.NONE);
    assertThat(reader.latest(Isolation.UNCOMMITTED).offset()).isEqualTo(2);
    assertThat(reader.finishLookup(Optional.empty(), Isolation.UNCOMMITTED).error())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldBeginNoFsyncWhileAnotherThreadTruncatesTheLog() {
    // given
    follow(OTHER, 2, List.of(OTHER));
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    partition.requestFlush();
    log.damageFrom(0);
    partition.checkHealth();
    assertThat(partition.isFlushDue()).isTrue();

    // when
    partition.replication().onReplicaAnswer(answer(2, 0, 2), NOTHING);

    // then
    assertThat(partition.isFlushDue()).isFalse();
  }

  @Test
  void shouldGoOfflineAndKeepApplyingImagesAfterATruncationHasFailed() {
    // given
    follow(OTHER, 2, List.of(OTHER));
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    log.damageFrom(0);
    partition.checkHealth();
    partition.replication().onReplicaAnswer(answer(2, 0, 2), NOTHING);
    follow(OTHER, 3, List.of(OTHER));

    // when
    partition.replication().onTruncationFailed(new IOException("input/output error"));

    // then
    assertThat(partition.offline()).isPresent();
    assertThat(partition.leaderEpoch()).isEqualTo(3);
  }

  @Test
  void shouldCutDamageOnceItIsOutOfSyncAndServeNothingBefore() throws IOException {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    partition.replication().onReplicaAnswer(answer(2, 2, 2), NOTHING);
    log.damageFrom(0);
    partition.checkHealth();

    // when
    ReplicaFetch told = partition.replication().nextFetch();
    FollowerAction inSync = partition.replication().onReplicaAnswer(answer(2, 0, 2), batchOf(2, 2));
    ReadResult read = read(0, true);
    follow(OTHER, 2, List.of(OTHER));
    FollowerAction.Truncate cut =
        (FollowerAction.Truncate) partition.replication().onReplicaAnswer(answer(2, 0, 2), NOTHING);
    cut.task().run();
    partition.replication().onTruncated();
    long endWhenCut = log.endOffset();
    boolean wholeWhenCut = partition.replication().takeRefilled();
    partition.replication().onReplicaAnswer(answer(2, 0, 2), batchOf(2, 2));

    // then
    assertThat(told.fetchOffset()).isZero();
    assertThat(inSync).isInstanceOf(FollowerAction.BackOff.class);
    assertThat(read.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(cut.lacksCommitted()).isTrue();
    assertThat(endWhenCut).isZero();
    assertThat(wholeWhenCut).isFalse();
    assertThat(partition.replication().takeRefilled()).isTrue();
    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(partition.offline()).isEmpty();
    assertThat(read(0, true).slice()).isPresent();
  }

  @Test
  void shouldNotCutDamageOnTheAnswerToAnEarlierComparison() {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 2), batchOf(2, 2));
    log.damageFrom(0);
    partition.checkHealth();

    // when
    FollowerAction next =
        partition.replication().onReplicaAnswer(answer(2, 0, ReplicaFetch.COMPARISON), NOTHING);

    // then
    assertThat(next).isInstanceOf(FollowerAction.BackOff.class);
  }

  /** Or it would resign at each election until the log had grown to its former length. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldBeRepairedWithWhatAnUncleanLeaderHas(boolean isInSyncAgainFirst) throws IOException {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    partition.replication().onReplicaAnswer(answer(2, 2, 2), NOTHING);
    log.damageFrom(0);
    partition.checkHealth();
    List<NodeId> none = List.of();
    partition.follow(
        new PartitionImage(
            0,
            Optional.of(OTHER),
            3,
            9,
            List.of(SELF, OTHER),
            List.of(OTHER),
            none,
            none,
            none,
            true,
            none),
        ASYNC);
    if (isInSyncAgainFirst) {
      partition.follow(
          new PartitionImage(
              0, Optional.of(OTHER), 3, 10, List.of(SELF, OTHER), List.of(SELF, OTHER)),
          ASYNC);
    }

    // when
    ((FollowerAction.Truncate) partition.replication().onReplicaAnswer(answer(3, 0, 0), NOTHING))
        .task()
        .run();
    partition.replication().onTruncated();
    partition.replication().onReplicaAnswer(answer(3, 0, 0), NOTHING);

    // then
    assertThat(partition.replication().takeRefilled()).isTrue();
  }

  @Test
  void shouldResignWhenTheLeaderIsDamaged() {
    // given
    follow(SELF, 1);
    partition.append(
        TestBatches.of(3), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    log.damageFrom(0);

    // when
    partition.checkHealth();
    Optional<IsrProposal> proposal = partition.replication().pendingProposal();
    follow(OTHER, 2, List.of(OTHER));

    // then
    assertThat(proposal.orElseThrow().inSync()).isEqualTo(Map.of(OTHER, 3L));
    assertThat(read(0, false).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(partition.replication().leaderToFetchFrom()).contains(OTHER);
    assertThat(partition.replication().nextFetch().fetchOffset()).isZero();
    assertThat(partition.replication().pendingProposal()).isEmpty();
  }

  @Test
  void shouldResignWhenTheLeadersDiskFailed() {
    // given
    follow(SELF, 1);

    // when
    partition.onFailed(new IOException("the disk is gone"));
    Optional<IsrProposal> proposal = partition.replication().pendingProposal();
    follow(OTHER, 2, List.of(OTHER));

    // then
    assertThat(partition.offline()).isPresent();
    assertThat(proposal.orElseThrow().inSync()).isEqualTo(Map.of(OTHER, 3L));
    assertThat(partition.replication().pendingProposal()).isEmpty();
  }

  @Test
  void shouldLeaveTheInSyncReplicasWhenAFollowersDiskFailed() {
    // given
    follow(OTHER, 2);
    assertThat(partition.replication().pendingProposal()).isEmpty();

    // when
    partition.onFailed(new IOException("the disk is gone"));
    Optional<IsrProposal> proposal = partition.replication().pendingProposal();
    follow(OTHER, 2, List.of(OTHER));

    // then
    assertThat(proposal)
        .contains(new IsrProposal(partition.id(), 2, 1, Map.of(OTHER, 3L), Set.of()));
    assertThat(partition.replication().pendingProposal()).isEmpty();
  }

  @Test
  void shouldTakeAFollowerThatHasLeftInAgainOnlyAfterItsNextFetch() {
    // given
    leadWithOtherCaughtUp();

    // when
    follow(SELF, 1, List.of(SELF));
    Optional<IsrProposal> whileSilent = partition.replication().proposeInSync(LAG_NANOS);
    fetch(3, 1, 2, 1);

    // then
    assertThat(whileSilent).isEmpty();
    assertThat(partition.replication().proposeInSync(LAG_NANOS).orElseThrow().inSync())
        .containsKey(OTHER);
  }

  private Optional<IsrProposal> writeWhileOtherStarts(int minInSync) {
    isOtherStarting = true;
    partition.follow(
        image(SELF, 1, List.of(SELF)),
        ASYNC.with(Map.of("min.insync.replicas", Integer.toString(minInSync))));
    write();
    fetch(3, 1, 1, 1);
    return partition.replication().proposeInSync(LAG_NANOS);
  }

  private void write() {
    partition.append(
        TestBatches.of(1), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
  }

  @Test
  void shouldNotLetWritesWaitForAFollowerThatIsStarting() {
    // when
    Optional<IsrProposal> whileStarting = writeWhileOtherStarts(1);
    write();

    // then
    assertThat(whileStarting).isEmpty();
    assertThat(partition.highWatermark()).isEqualTo(2);
    isOtherStarting = false;
    fetch(3, 1, 2, 1);
    assertThat(partition.replication().proposeInSync(LAG_NANOS)).isPresent();
  }

  @Test
  void shouldTakeInAStartingFollowerThatWritesNeed() {
    assertThat(writeWhileOtherStarts(2)).isPresent();
  }

  @Test
  void shouldTakeInAStartingFollowerOfAQuietPartition() {
    // given
    writeWhileOtherStarts(1);

    // when
    time.advanceMs(1_000);

    // then
    assertThat(partition.replication().proposeInSync(LAG_NANOS)).isPresent();
  }

  @Test
  void shouldNotLeadBeforeItHasAgainWhatWasCommitted() throws IOException {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    log.damageFrom(0);
    follow(OTHER, 2, List.of(OTHER));
    FollowerAction.Truncate cut =
        (FollowerAction.Truncate) partition.replication().onReplicaAnswer(answer(2, 0, 2), NOTHING);
    cut.task().run();
    partition.replication().onTruncated();

    // when
    follow(SELF, 3);
    boolean leads = partition.leading() != null;
    follow(SELF, 4, List.of(SELF));

    // then
    assertThat(leads).isFalse();
    assertThat(partition.offline()).as("nobody else can lead").isPresent();
  }

  @Test
  void shouldGoOfflineWithDamageThatNobodyElseCanRepair() {
    // given
    follow(SELF, 1, List.of(SELF));
    log.damageFrom(0);

    // when
    partition.checkHealth();

    // then
    assertThat(partition.offline()).isPresent();
    assertThat(partition.replication().pendingProposal()).isEmpty();
  }

  @Test
  void shouldRepairTheDamageThatTookItOfflineOnceAnotherReplicaLeads() {
    // given
    follow(SELF, 1, List.of(SELF));
    log.damageFrom(0);
    partition.checkHealth();

    // when
    follow(OTHER, 2, List.of(OTHER));

    // then
    assertThat(partition.offline()).isEmpty();
    assertThat(partition.replication().onReplicaAnswer(answer(2, 0, 2), NOTHING))
        .isInstanceOfSatisfying(
            FollowerAction.Truncate.class, cut -> assertThat(cut.lacksCommitted()).isTrue());
  }

  @Test
  void shouldAskAgainForTheLifeThatHadCaughtUp() {
    // given
    follow(SELF, 1, List.of(SELF));
    partition.append(
        TestBatches.of(2), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    fetch(3, 1, 2, 1);
    IsrProposal asked = partition.replication().proposeInSync(1).orElseThrow();

    // when
    active = 4;
    fetch(4, 1, 0, -1);

    // then
    assertThat(asked.inSync()).containsEntry(OTHER, 3L);
    assertThat(partition.replication().pendingProposal()).contains(asked);
  }

  @Test
  void shouldFillANewReplicaWhoseLeadersLogStartsWithinABatch() throws IOException {
    // given
    follow(SELF, 1, List.of(SELF));
    partition.append(
        TestBatches.of(5), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    partition.deleteRecords(3);
    InMemoryLog othersLog = new InMemoryLog();
    Partition other = partition(OTHER, othersLog);
    other.follow(image(SELF, 1, List.of(SELF)), ASYNC);

    // when
    replicateTo(other);

    // then
    assertThat(othersLog.startOffset()).isEqualTo(3);
    assertThat(othersLog.endOffset()).isEqualTo(5);
    assertThat(othersLog.batches()).hasSize(1);
  }

  @Test
  void shouldFollowALeaderThatHasDeletedAllThatItHas() throws IOException {
    // given
    Partition other = partition(OTHER, new InMemoryLog());
    other.follow(image(SELF, 1, List.of(SELF)), ASYNC);
    other.replication().onReplicaAnswer(answer(1, 0, 2), batchOf(2, 1));
    log.startOverAt(2, Cut.LEFT_BEHIND).run();
    follow(SELF, 3, List.of(SELF));
    partition.append(
        TestBatches.of(4), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    other.follow(image(SELF, 3, List.of(SELF)), ASYNC);

    // when
    replicateTo(other);

    // then
    assertThat(other.offline()).isEmpty();
    assertThat(other.log().startOffset()).isEqualTo(2);
    assertThat(other.log().endOffset()).isEqualTo(6);
  }

  @Test
  void shouldTakeItsNextRoleWhenItsLogIsTruncated() throws IOException {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 0), batchOf(2, 2));
    follow(OTHER, 3);
    ReplicaReply diverging =
        new ReplicaReply(ErrorCode.NONE, "", 3, 2, 2, 0, 0, Optional.of(new EpochEnd(1, 0)));
    FollowerAction.Truncate next =
        (FollowerAction.Truncate) partition.replication().onReplicaAnswer(diverging, NOTHING);

    // when
    follow(SELF, 4);
    boolean leadsMeanwhile = partition.leading() != null;
    next.task().run();
    partition.replication().onTruncated();

    // then
    assertThat(leadsMeanwhile).isFalse();
    assertThat(partition.leading()).isNotNull();
    assertThat(log.endOffset()).isZero();
  }

  @Test
  void shouldSetAsideCommittedRecordsThatTheLeaderLacks() {
    // given
    follow(OTHER, 2);
    partition.replication().onReplicaAnswer(answer(2, 0, 2), batchOf(2, 2));
    follow(OTHER, 3);
    ReplicaReply diverging =
        new ReplicaReply(ErrorCode.NONE, "", 3, 2, 2, 0, 0, Optional.of(new EpochEnd(1, 0)));

    // when
    FollowerAction next = partition.replication().onReplicaAnswer(diverging, NOTHING);

    // then
    assertThat(((FollowerAction.Truncate) next).cut()).isEqualTo(Cut.LOST_BY_LEADER);
    assertThat(partition.offline()).isEmpty();
  }

  @Test
  void shouldForgetWhatAReplicaHadBeforeItWasRemoved() {
    // given
    leadWithOtherCaughtUp();

    // when
    assign(List.of(SELF), List.of());
    assign(List.of(SELF, OTHER), List.of(OTHER));

    // then
    assertThat(partition.replication().proposeInSync(LAG_NANOS)).isEmpty();
  }

  @Test
  void shouldCountAReplicaThatWasAddedAgainUnseenOnlyAfterItBeganAnew() {
    // given
    leadWithOtherCaughtUp();

    // when
    partitionEpoch++; // The image that removed it.
    assign(List.of(SELF, OTHER), List.of(OTHER));
    fetch(3, 1, 2, 1);
    Optional<IsrProposal> withItsOldLog = partition.replication().proposeInSync(LAG_NANOS);
    fetch(3, 1, 0, -1);
    fetch(3, 1, 2, 1);

    // then
    assertThat(withItsOldLog).isEmpty();
    assertThat(partition.replication().proposeInSync(LAG_NANOS).orElseThrow().inSync())
        .containsKey(OTHER);
  }

  @Test
  void shouldCountAReplicaThatNeverSawItsRemovalAfterTheLagTime() {
    // given
    leadWithOtherCaughtUp();
    assign(List.of(SELF), List.of());
    assign(List.of(SELF, OTHER), List.of(OTHER));

    // when
    time.advanceMs(LAG_NANOS / 1_000_000 + 1);
    partition.replication().proposeInSync(LAG_NANOS);
    fetch(3, 1, 2, 1);

    // then
    assertThat(partition.replication().proposeInSync(LAG_NANOS).orElseThrow().inSync())
        .containsKey(OTHER);
  }

  private void leadWithOtherCaughtUp() {
    follow(SELF, 1);
    partition.append(
        TestBatches.of(2), Acks.LEADER, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    fetch(3, 1, 2, 1);
  }

  /** Changes the replicas within leader epoch 1, as the controller of an earlier release does. */
  private void assign(List<NodeId> replicas, List<NodeId> adding) {
    partition.follow(
        new PartitionImage(
            0,
            Optional.of(SELF),
            1,
            ++partitionEpoch,
            replicas,
            List.of(SELF),
            adding,
            List.of(),
            List.of(),
            false,
            List.of()),
        ASYNC);
  }

  private void replicateTo(Partition other) throws IOException {
    for (int i = 0; i < 3; i++) {
      ReplicaFetch fetch = other.replication().nextFetch();
      ReplicaRead read = partition.replication().onReplicaFetch(OTHER, 3, 0, fetch, 10_000);
      FollowerAction next = other.replication().onReplicaAnswer(read.answer(), bytes(read));
      if (next instanceof FollowerAction.Delete delete) {
        delete.task().run();
      } else if (next instanceof FollowerAction.Truncate truncate) {
        truncate.task().run();
        other.replication().onTruncated();
      }
    }
  }

  private void follow(NodeId leader, int epoch) {
    follow(leader, epoch, List.of(SELF, OTHER));
  }

  private void follow(NodeId leader, int epoch, List<NodeId> inSync) {
    partition.follow(image(leader, epoch, inSync), ASYNC);
  }

  private PartitionImage image(NodeId leader, int epoch, List<NodeId> inSync) {
    List<NodeId> both = List.of(SELF, OTHER);
    return new PartitionImage(0, Optional.of(leader), epoch, ++partitionEpoch, both, inSync);
  }

  private static ByteBuffer bytes(ReplicaRead read) throws IOException {
    if (!(read.batches() instanceof ReadOutcome.Batches found)) {
      return NOTHING;
    }
    ByteBuffer bytes = ByteBuffer.allocate(found.slice().sizeBytes());
    found.slice().read(bytes, 0);
    found.slice().release();
    return bytes.flip();
  }

  private ReplicaRead fetch(long brokerEpoch, int leaderEpoch, long offset, int lastEpoch) {
    return partition
        .replication()
        .onReplicaFetch(
            OTHER,
            brokerEpoch,
            0,
            new ReplicaFetch(leaderEpoch, offset, offset, lastEpoch, 0),
            10_000);
  }

  private ReadResult read(long offset, boolean fromFollower) {
    return ((PartitionRead.Ready) partition.reader().read(offset, -1, 10_000, fromFollower))
        .result();
  }

  private static ReplicaReply answer(int epoch, long fetchOffset, long highWatermark) {
    int lastFetchedEpoch = fetchOffset == 0 ? -1 : 2;
    return new ReplicaReply(
        ErrorCode.NONE,
        "",
        epoch,
        fetchOffset,
        lastFetchedEpoch,
        highWatermark,
        0,
        Optional.empty());
  }

  /** As a leader of this epoch stores it at the beginning of the log. */
  private static ByteBuffer batchOf(int records, int epoch) {
    ByteBuffer batch = TestBatches.of(records);
    BatchHeader.setLeaderEpoch(batch, 0, epoch);
    return batch;
  }
}
