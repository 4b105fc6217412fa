package io.millrace.bus.wire;

import static io.millrace.model.access.ScramMechanism.SCRAM_SHA_512;
import static io.millrace.model.quota.QuotaKey.CONNECTION_CREATION_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ControllerReply;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.User;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.DiskReport;
import io.millrace.model.control.HeartbeatReply;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.status.RecordLoss;
import io.millrace.testing.MonotonicTime;
import io.millrace.testing.TestAccess;
import io.millrace.testing.TestLinks;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ControllerWireTest {
  private static final long NOW = 7_000_000_000L;
  private static final MonotonicTime STANDING = () -> NOW;
  private static final Address<ReplyBatch> LOOP =
      new Address<>("loop.3.mail", Scope.CLUSTER, ReplyBatch.class);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(-7, 9), 4);
  private static final TopicName TOPIC = new TopicName("flights");
  private static final NodeId NODE = new NodeId(3);

  private final BusCodec codec = new BusCodec(STANDING);

  static Stream<ControllerCommand<?>> asks() {
    return Stream.concat(
        Stream.of(ofBrokers(), ofClients(), ofTiers()).flatMap(each -> each),
        TestLinks.changes().map(change -> new ControllerCommand.ChangeLink("east", change)));
  }

  private static Stream<ControllerCommand<?>> ofBrokers() {
    return Stream.of(
        new ControllerCommand.AllocateNodeId("cluster", "disk", -1),
        new ControllerCommand.NameListeners(
            NODE, 5, List.of(new BrokerEndpoint(BrokerListener.KAFKA, "a", 9092, "HOST"))),
        new ControllerCommand.RegisterSyncedBroker(
            "cluster",
            new BrokerRegistration(
                NODE,
                "disk",
                Optional.empty(),
                List.of(new BrokerEndpoint(BrokerListener.BUS, "10.0.0.1", 7801)),
                9,
                true,
                ProcessIncarnation.UNKNOWN,
                Set.of(PARTITION))),
        new ControllerCommand.RegisterBroker(
            "cluster",
            new BrokerRegistration(
                NODE,
                "disk",
                Optional.of("rack"),
                List.of(new BrokerEndpoint(BrokerListener.BUS, "10.0.0.1", 7801)),
                2,
                true,
                new ProcessIncarnation(1L << 40, "life"))),
        new ControllerCommand.RegisterBroker(
            "",
            new BrokerRegistration(
                NODE, "disk", Optional.empty(), List.of(), 2, false, ProcessIncarnation.UNKNOWN)),
        new ControllerCommand.BrokerHeartbeat(
            new HeartbeatRequest(
                NODE, 5, true, false, Map.of(PARTITION, new ReplicaPosition(3, 1L << 40)))),
        new ControllerCommand.BrokerHeartbeat(
            new HeartbeatRequest(
                NODE,
                5,
                true,
                false,
                Map.of(PARTITION, new ReplicaPosition(3, 1L << 40)),
                77,
                true)),
        new ControllerCommand.AlterPartition(
            NODE,
            5,
            List.of(
                new IsrChange(
                    PARTITION,
                    6,
                    7,
                    List.of(new IsrChange.Member(NODE, 5)),
                    List.of(new NodeId(2))))),
        new ControllerCommand.ReportDisk(
            new DiskReport(
                NODE, 5, "sda", 100, 60, Map.of(PARTITION, new DiskReport.Replica(9, true)), 8, 7)),
        new ControllerCommand.ReportTraffic(
            new DiskReport(NODE, 5, "sda", 100, 60, Map.of(), 8, 7),
            Map.of(PARTITION, new ByteRates(4, 3))),
        new ControllerCommand.PlanTraffic(MovePlan.Action.DRAIN, Optional.of(NODE)),
        new ControllerCommand.BeginSplit(new TopicName("orders"), 2, true),
        new ControllerCommand.RestoreSplit(
            PARTITION.topicId(), List.of(new TopicSplits.Boundary(0, 52, 3))),
        new ControllerCommand.FinishSplit(
            PARTITION.topicId(), List.of(new TopicSplits.Boundary(0, 52, 3))),
        new ControllerCommand.StoreDisconnect("shop", "ann", 5),
        new ControllerCommand.PlanMoves(MovePlan.Action.DRAIN, Optional.of(NODE)),
        new ControllerCommand.AllocateProducerIds(NODE));
  }

  private static Stream<ControllerCommand<?>> ofTiers() {
    return Stream.of(
        new ControllerCommand.CommitTier(
            List.of(
                new TierCommit(
                    new PartitionId(new TopicId(1, 2), 3),
                    9,
                    new TierPointer("f", 4, "m", 5, 6, 7, 8)))),
        new ControllerCommand.ChangeTier(new TierChange.SetOwner(2)),
        new ControllerCommand.PromoteLink(
            "east", List.of(new TopicName("orders")), 9, List.of("group:billing")),
        new ControllerCommand.AdoptTopic(
            new TopicId(1, 2),
            new TopicName("t"),
            2,
            3,
            Map.of("retention.ms", "-1"),
            List.of(new ControllerCommand.AdoptedLog(1, new NodeId(4), 9))),
        new ControllerCommand.ChangeTier(new TierChange.Suspend()),
        new ControllerCommand.AwaitStore(),
        new ControllerCommand.ChangeTier(new TierChange.BeginBackup(9)),
        new ControllerCommand.ChangeTier(new TierChange.ForgetFolders(List.of("f"))),
        new ControllerCommand.ChangeTier(new TierChange.BeginRestore("c", 2, 1L << 32)),
        new ControllerCommand.ChangeTier(new TierChange.ReleaseFolders(List.of("f"))),
        new ControllerCommand.ChangeTier(
            new TierChange.RestorePartitions(
                TOPIC,
                Map.of("a", "1"),
                3,
                7,
                5,
                List.of(
                    new TierChange.RestoredPartition(
                        9, Optional.of(new TierPointer("f", 4, "m", 5, 6, 7, 8))),
                    new TierChange.RestoredPartition(2, Optional.empty())))),
        new ControllerCommand.ChangeTier(new TierChange.FinishRestore()));
  }

  private static Stream<ControllerCommand<?>> ofClients() {
    return Stream.of(
        new ControllerCommand.CreateTopic(TOPIC, -1, 3, Map.of("retention.ms", "1"), true),
        new ControllerCommand.DeleteTopic(TOPIC),
        new ControllerCommand.AlterTopic(TOPIC, Map.of("retention.ms", "")),
        new ControllerCommand.AlterGroup("group", Map.of("consumer.session.timeout.ms", "")),
        new ControllerCommand.ChangeAccess(
            new AccessChange.StoreUser(
                new User("ann", true, List.of(TestAccess.verifier(SCRAM_SHA_512, 7))), true)),
        new ControllerCommand.ChangeAccess(
            new AccessChange.DeleteVerifiers("ann", List.of(SCRAM_SHA_512))),
        new ControllerCommand.ChangeAccess(
            new AccessChange.AddAcls(List.of(TestAccess.mayRead("ann", "flights")))),
        new ControllerCommand.ChangeAccess(new AccessChange.DeleteAcls(List.of())),
        new ControllerCommand.ChangeAccess(
            new AccessChange.ChangeQuotas(
                List.of(
                    new Quota(QuotaEntity.of("ann", QuotaEntity.DEFAULT), REQUEST_PERCENTAGE, 1.5),
                    new Quota(QuotaEntity.ofAddress("::1"), CONNECTION_CREATION_RATE, 0)))),
        new ControllerCommand.ChangeAccess(new AccessChange.RenewTicketKey(1)),
        new ControllerCommand.CreatePartitions(TOPIC, 12),
        new ControllerCommand.ReassignPartitions(
            Map.of(
                PARTITION,
                Optional.of(List.of(NODE, new NodeId(1))),
                new PartitionId(new TopicId(1, 1), 0),
                Optional.empty())),
        new ControllerCommand.DrainBroker(NODE, true),
        new ControllerCommand.Rebalance(),
        new ControllerCommand.ForgetBroker(NODE),
        new ControllerCommand.ConfirmReplicas(NODE, List.of(new VerifiedReplica(PARTITION, 7))),
        new ControllerCommand.AlterBrokerSettings(Optional.of(NODE), Map.of("a", "1"), true),
        new ControllerCommand.AlterBrokerSettings(Optional.empty(), Map.of("a", ""), false),
        new ControllerCommand.AlterReplicationFactor(TOPIC, 2),
        new ControllerCommand.AcceptLoss(TOPIC, List.of(0, 7), true),
        new ControllerCommand.BrokerPositions(
            new HeartbeatRequest(
                NODE,
                5,
                true,
                false,
                Map.of(
                    PARTITION, new ReplicaPosition(3, 40, 30, 4, false, Optional.empty(), 20, 2)))),
        new ControllerCommand.BrokerStatus(
            new HeartbeatRequest(
                NODE,
                5,
                true,
                false,
                Map.of(
                    PARTITION,
                    new ReplicaPosition(
                        3, 40, 30, 4, true, Optional.of(new RecordLoss(1, 2, 3, 4, true)))),
                77,
                true,
                1L << 41,
                Map.of("offsets.retention.minutes", "5"),
                8,
                9)),
        new ControllerCommand.ElectLeaders(List.of(PARTITION), true));
  }

  static Stream<ControllerResult> answers() {
    PartitionImage partition =
        new PartitionImage(0, Optional.empty(), 1, 2, List.of(NODE, new NodeId(1)), List.of(NODE));
    return Stream.of(
        new ControllerResult.NodeIdAllocated(NODE),
        new ControllerResult.Registered(5, 77),
        new ControllerResult.BrokerStatus(
            new HeartbeatReply(3_000, true, 77, true, List.of(PARTITION), 8, 9)),
        new ControllerResult.BrokerHeartbeat(
            new HeartbeatReply(3_000, true, 77, true, List.of(PARTITION))),
        new ControllerResult.PartitionsDone(
            List.of(new PartitionResult(PARTITION, ErrorCode.INELIGIBLE_REPLICA, "why")), 77),
        new ControllerResult.ProducerIdsAllocated(1_000, 2_000),
        new ControllerResult.TopicChanged(
            new TopicImage(
                PARTITION.topicId(),
                TOPIC,
                List.of(partition),
                TopicSettings.of(Map.of("retention.ms", "1")),
                true),
            77),
        new ControllerResult.TrafficPlanned(List.of(new PlannedTraffic(3, 90, 30))),
        new ControllerResult.MovesPlanned(
            new MovePlan(2, 1, List.of(new MovePlan.Node(3, 100, true, 80, 60, 9, 8, 7, 6, 5, 4)))),
        new ControllerResult.Done(3, 77));
  }

  @ParameterizedTest
  @MethodSource("asks")
  void shouldReadTheQuestionThatWasWritten(ControllerCommand<?> ask) {
    // given
    ControllerRequest request = new ControllerRequest(9, LOOP, ask, NOW + 2_000_000_000L);

    // when
    BusMessage read = read(request);

    // then
    assertThat(read).isEqualTo(request);
  }

  @ParameterizedTest
  @MethodSource("answers")
  void shouldReadTheAnswerThatWasWritten(ControllerResult answer) {
    // given
    ControllerReply reply = new ControllerReply.Answered(9, answer);

    // then
    assertThat(read(new ReplyBatch(List.of(reply)))).isEqualTo(new ReplyBatch(List.of(reply)));
  }

  @Test
  void shouldReadTheRefusalThatWasWritten() {
    // given
    ControllerReply known =
        new ControllerReply.Refused(9, ErrorCode.NOT_CONTROLLER, "not me", Optional.of(NODE));
    ControllerReply unknown =
        new ControllerReply.Refused(9, ErrorCode.THROTTLED, "later", Optional.empty());

    // then
    assertThat(read(known)).isEqualTo(known);
    assertThat(read(unknown)).isEqualTo(unknown);
  }

  @Test
  void shouldHaveASampleOfEverything() {
    assertThat(asks().map(ask -> ask.getClass().getName()).distinct())
        .containsExactlyInAnyOrderElementsOf(kinds(ControllerCommand.class));
    assertThat(answers().map(answer -> answer.getClass().getName()).distinct())
        .containsExactlyInAnyOrderElementsOf(kinds(ControllerResult.class));
  }

  private static List<String> kinds(Class<?> type) {
    return Arrays.stream(type.getPermittedSubclasses()).map(Class::getName).toList();
  }

  @ParameterizedTest
  @MethodSource("asks")
  void shouldRefuseWhatIsCut(ControllerCommand<?> ask) {
    // given
    Buffer whole = written(new ControllerRequest(9, LOOP, ask, NOW));

    // then
    for (int length = 0; length < whole.length(); length++) {
      Buffer cut = Buffer.buffer(whole.getBytes(0, length));
      assertThatThrownBy(() -> codec.decodeFromWire(0, cut)).isInstanceOf(StreamException.class);
    }
  }

  @Test
  void shouldRefuseValuesThatAreNone() {
    // given
    Buffer bytes =
        written(new ControllerRequest(9, LOOP, new ControllerCommand.DeleteTopic(TOPIC), NOW));
    int name = bytes.toString(java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("flights");
    bytes.setByte(name, (byte) '/');

    // then
    assertThatThrownBy(() -> codec.decodeFromWire(0, bytes))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("'/lights'");
  }

  private BusMessage read(BusMessage message) {
    return codec.decodeFromWire(0, written(message));
  }

  private Buffer written(BusMessage message) {
    Buffer out = Buffer.buffer();
    codec.encodeToWire(out, message);
    return out;
  }
}
