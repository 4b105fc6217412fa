package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.Reader;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.group.StreamsClient;
import io.millrace.model.group.StreamsStatus;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTasks;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.testing.MonotonicTime;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CoordinatorWireTest {
  static final Address<ReplyBatch> LOOP =
      new Address<>("node.3.loop.3.mail", Scope.CLUSTER, ReplyBatch.class);
  private static final GroupRequest.Member MEMBER =
      new GroupRequest.Member("m-1", Optional.of("static"));
  private static final GroupRequest.ClientOrigin ORIGIN =
      new GroupRequest.ClientOrigin("client", "127.0.0.1");
  private static final OpaqueBytes BYTES = OpaqueBytes.of(new byte[] {1, 2, 3});
  private static final TopicPartition PARTITION = new TopicPartition(new TopicName("flights"), 4);
  private static final TopicPartitions OWNED =
      new TopicPartitions(new TopicId(-5, 6), List.of(0, 7));

  private static final StreamsClient CLIENT =
      new StreamsClient(
          ORIGIN,
          "process",
          Optional.empty(),
          9,
          Optional.of(new StreamsClient.Endpoint("host", 80)),
          Map.of("zone", "z"));
  private static final StreamsTopology.InternalTopic INTERNAL =
      new StreamsTopology.InternalTopic(
          new TopicName("changes"), 4, -1, Map.of("cleanup.policy", "compact"));
  private static final StreamsTopology TOPOLOGY =
      new StreamsTopology(
          1,
          List.of(
              new StreamsTopology.Subtopology(
                  "0",
                  List.of(PARTITION.topic()),
                  List.of(new TopicName("sink")),
                  List.of(INTERNAL),
                  List.of(),
                  Set.of(Set.of(PARTITION.topic())))));
  private static final StreamsTasks TASKS =
      new StreamsTasks(Set.of(new StreamsTask("0", 1)), Set.of(new StreamsTask("0", 2)));

  /** The text is that of the stored frames, whatever the standard message says now. */
  private static final GroupError REFUSED =
      new GroupError(
          ErrorCode.UNKNOWN_MEMBER_ID, "The member is not in the group, or no longer: join again.");

  static final ShareOffset SHARE_OFFSET =
      new ShareOffset(
          new PartitionId(new TopicId(-5, 6), 7), new ShareProgress(5, 1L << 40, 3, 30_000, 9, 2));

  static final MonotonicTime STANDING = () -> 1_000_000_000;

  private final BusCodec codec = new BusCodec(STANDING);

  static Stream<GroupRequest<?>> requests() {
    return Stream.concat(otherRequests(), shareRequests());
  }

  private static Stream<GroupRequest<?>> otherRequests() {
    return Stream.of(
        new GroupRequest.Join(
            "g",
            MEMBER,
            ORIGIN,
            1_000,
            2_000,
            "consumer",
            List.of(new GroupRequest.Protocol("range", BYTES)),
            true,
            false,
            "why"),
        new GroupRequest.Sync("g", MEMBER, 3, null, "range", Map.of("m-1", BYTES)),
        new GroupRequest.Sync("g", MEMBER, 3, "consumer", null, Map.of()),
        new GroupRequest.Heartbeat("g", new GroupRequest.Member("", Optional.empty()), 3),
        new GroupRequest.Leave("g", List.of(new GroupRequest.Leaver(MEMBER, "done"))),
        new GroupRequest.ConsumerHeartbeat(
            "g", MEMBER, ORIGIN, 0, null, 5, List.of("a", "b"), null, "uniform", List.of(OWNED)),
        new GroupRequest.ConsumerHeartbeat(
            "g", MEMBER, ORIGIN, -1, "rack", -1, null, "a.*", null, null),
        new GroupRequest.CommitOffsets(
            "g", MEMBER, -1, List.of(new GroupRequest.OffsetCommit(PARTITION, 1L << 50, 2, "x"))),
        new GroupRequest.FetchOffsets("g", null, -1, null, true),
        new GroupRequest.FetchOffsets("g", MEMBER, 4, List.of(PARTITION), false),
        new GroupRequest.DeleteOffsets("g", List.of(PARTITION)),
        new GroupRequest.FindAddedPartitions("g", List.of(PARTITION)),
        new GroupRequest.DeleteGroup("g"),
        new GroupRequest.Describe("g"),
        new GroupRequest.AwaitNews("g", MEMBER),
        new GroupRequest.CommitInTransaction(
            new GroupRequest.CommitOffsets(
                "g", MEMBER, 4, List.of(new GroupRequest.OffsetCommit(PARTITION, 9, 2, "x"))),
            "tx",
            new ProducerIdAndEpoch(1L << 40, 7),
            TransactionVersion.V2),
        new GroupRequest.WriteMarker(
            new ProducerIdAndEpoch(1L << 40, 8), true, 3, TransactionVersion.V1),
        new GroupRequest.ReaderHeartbeat(
            new GroupRequest.ConsumerHeartbeat(
                "g", MEMBER, ORIGIN, 3, null, -1, null, "a.*", null, null),
            "ann",
            "127.0.0.1"),
        new GroupRequest.StreamsHeartbeat(
            "g", "m", 0, new GroupRequest.StreamsJoin(CLIENT, TOPOLOGY), TASKS, -1, false),
        new GroupRequest.StreamsHeartbeat("g", "m", 4, null, null, 7, true),
        new GroupRequest.DescribeStreams("g"),
        new GroupRequest.ReaderGroupsHeartbeat(
            new GroupRequest.ConsumerHeartbeat(
                "g", MEMBER, ORIGIN, 3, null, -1, null, "a.*", null, null),
            new Reader("ann", List.of("Group:ops"), "127.0.0.1")));
  }

  private static Stream<GroupRequest<?>> shareRequests() {
    return Stream.of(
        new GroupRequest.ShareHeartbeat("g", "m", ORIGIN, 0, "rack", List.of("a", "b")),
        new GroupRequest.ShareHeartbeat("g", "m", ORIGIN, -1, null, null),
        new GroupRequest.FindOrigins(
            "g",
            7,
            List.of("flights"),
            "f.*",
            List.of(new PartitionId(new TopicId(1, 2), 3)),
            Map.of(new PartitionId(new TopicId(1, 2), 0), 5L)),
        new GroupRequest.NoteDeliveries("g", List.of(new PartitionId(new TopicId(1, 2), 3))),
        new GroupRequest.OpenShareGroup("g"),
        new GroupRequest.NoteTake("g", 5),
        new GroupRequest.DescribeShareOffsets("g"),
        new GroupRequest.ResetShareOffsets("g", Map.of(SHARE_OFFSET.partition(), 1L << 40)),
        new GroupRequest.DeleteShareOffsets("g", Set.of(SHARE_OFFSET.partition().topicId())));
  }

  static Stream<GroupReply> responses() {
    return Stream.of(
        new GroupReply.Done(GroupError.NONE),
        new GroupReply.Joined(
            GroupError.NONE,
            3,
            "consumer",
            "range",
            "m-1",
            true,
            "m-1",
            List.of(new GroupReply.JoinedMember("m-1", Optional.empty(), BYTES))),
        GroupReply.Joined.refused(REFUSED, "m-2"),
        new GroupReply.Synced(GroupError.NONE, "consumer", "range", BYTES),
        GroupReply.Synced.refused(REFUSED),
        new GroupReply.Left(GroupError.NONE, List.of(new GroupReply.LeaverResult(MEMBER, REFUSED))),
        new GroupReply.ConsumerHeartbeatDone(GroupError.NONE, "m", 2, 5_000, List.of(OWNED)),
        GroupReply.ConsumerHeartbeatDone.refused(REFUSED),
        new GroupReply.OffsetsCommitted(
            GroupError.NONE, List.of(new GroupReply.PartitionResult(PARTITION, REFUSED))),
        new GroupReply.OffsetsFetched(
            GroupError.NONE,
            List.of(new GroupReply.CommittedOffset(PARTITION, -1, -1, "", GroupError.NONE))),
        new GroupReply.AddedPartitions(GroupError.NONE, List.of(PARTITION)),
        new GroupReply.Origins(
            GroupError.NONE,
            Stream.of(StartRule.Origin.values())
                .filter(origin -> origin != StartRule.Origin.REPLACED_TOPIC)
                .map(origin -> new GroupReply.PartitionOrigin(origin, true, 8, true))
                .toList(),
            List.of(new PartitionId(new TopicId(1, 2), 3))),
        new GroupReply.OffsetsDeleted(GroupError.NONE, List.of()),
        new GroupReply.Described(
            GroupError.NONE,
            "g",
            GroupType.CONSUMER,
            GroupState.RECONCILING,
            7,
            6,
            "consumer",
            "uniform",
            "a member left",
            List.of(
                new GroupReply.DescribedMember(
                    MEMBER,
                    ORIGIN,
                    GroupType.CLASSIC,
                    7,
                    Optional.of("rack"),
                    BYTES,
                    OpaqueBytes.EMPTY,
                    List.of("flights"),
                    "",
                    List.of(OWNED),
                    List.of()))),
        new GroupReply.StreamsHeartbeatDone(
            GroupError.NONE,
            3,
            5_000,
            List.of(new StreamsStatus(StreamsStatus.Kind.ASSIGNMENT_DELAYED, "wait")),
            TASKS,
            List.of(INTERNAL),
            7,
            List.of(
                new GroupReply.EndpointPartitions(
                    CLIENT.endpoint().orElseThrow(), List.of(OWNED), List.of()))),
        streamsDescribed(),
        new GroupReply.ShareOffsets(GroupError.NONE, List.of(SHARE_OFFSET)));
  }

  private static GroupReply.StreamsDescribed streamsDescribed() {
    return new GroupReply.StreamsDescribed(
        new GroupReply.Described(
            GroupError.NONE,
            "g",
            GroupType.STREAMS,
            GroupState.NOT_READY,
            7,
            6,
            "streams",
            "",
            "",
            List.of()),
        TOPOLOGY,
        List.of(new GroupReply.DescribedStreamsMember("m", 3, CLIENT, TASKS, TASKS)));
  }

  private BusMessage roundTrip(BusMessage message) {
    Buffer buffer = Buffer.buffer();
    codec.encodeToWire(buffer, message);
    return codec.decodeFromWire(0, buffer);
  }

  @ParameterizedTest
  @MethodSource("requests")
  void shouldCarryEveryRequest(GroupRequest<?> request) {
    // given
    CoordinatorRequest ask =
        new CoordinatorRequest.Ask(5, LOOP, CoordinatorKind.GROUP, 17, request, 3_000_000_000L);

    // when // then
    assertThat(roundTrip(ask)).isEqualTo(ask);
  }

  @ParameterizedTest
  @MethodSource("responses")
  void shouldCarryEveryResponse(GroupReply response) {
    // given
    ReplyBatch mail =
        new ReplyBatch(List.of(new CoordinatorReply.Answered(5, CoordinatorKind.GROUP, response)));

    // when // then
    assertThat(roundTrip(mail)).isEqualTo(mail);
  }

  static Stream<BusMessage> others() {
    return Stream.of(
        new CoordinatorRequest.AwaitLoaded(1, LOOP, 4),
        new CoordinatorRequest.Forget(2, LOOP),
        new CoordinatorRequest.ListGroups(
            3, LOOP, Set.of(GroupState.STABLE, GroupState.EMPTY), Set.of(GroupType.CLASSIC)),
        new CoordinatorReply.Loaded(1),
        new CoordinatorReply.Listed(
            3,
            List.of(
                new GroupReply.Listed("g", "", GroupState.EMPTY, GroupType.CONSUMER),
                new GroupReply.Listed("h", "connect", GroupState.DEAD, GroupType.CLASSIC))),
        new CoordinatorReply.Failed(4, ErrorCode.NOT_COORDINATOR, "elsewhere"));
  }

  @ParameterizedTest
  @MethodSource("others")
  void shouldCarryTheRest(BusMessage message) {
    // when // then
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @ParameterizedTest
  @MethodSource("requests")
  void shouldRefuseARequestThatIsCutShort(GroupRequest<?> request) {
    // given
    Buffer whole = Buffer.buffer();
    codec.encodeToWire(
        whole,
        new CoordinatorRequest.Ask(5, LOOP, CoordinatorKind.GROUP, 17, request, 3_000_000_000L));

    // when // then
    for (int end = 0; end < whole.length(); end++) {
      Buffer cut = whole.slice(0, end).copy();
      assertThatThrownBy(() -> codec.decodeFromWire(0, cut)).isInstanceOf(StreamException.class);
    }
  }
}
