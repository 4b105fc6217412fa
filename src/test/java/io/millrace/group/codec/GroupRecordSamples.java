package io.millrace.group.codec;

import io.millrace.group.GroupRecord;
import io.millrace.group.OffsetCommitValue;
import io.millrace.group.ShareMember;
import io.millrace.group.StreamsMember;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.Reader;
import io.millrace.model.group.StreamsClient;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTasks;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Facts of every kind, with and without a value. */
final class GroupRecordSamples {
  static final TopicId TOPIC = new TopicId(-5, 77);
  private static final GroupRecord.Subscribed FLIGHTS =
      new GroupRecord.Subscribed("flights", false);
  private static final ClientOrigin ORIGIN = new ClientOrigin("app", "/127.0.0.1");
  private static final OpaqueBytes BYTES = OpaqueBytes.of(new byte[] {0, -1, 7});

  private GroupRecordSamples() {}

  static Stream<GroupRecord> all() {
    return Stream.concat(withValue(), tombstones());
  }

  static Stream<GroupRecord> withValue() {
    return Stream.of(
        new GroupRecord.OffsetCommitted(
            "g",
            new PartitionId(TOPIC, 3),
            new OffsetCommitValue(new TopicName("t"), 1L << 40, -1, "mine: ü", 17, 4, 0)),
        new GroupRecord.OffsetCommitted(
            "g",
            new PartitionId(TOPIC, 3),
            new OffsetCommitValue(new TopicName("t"), 1, -1, "", 17, 4, 6)),
        new GroupRecord.ClassicGroupStored(
            "g",
            new GroupRecord.ClassicGroupValue(
                "consumer",
                7,
                "range",
                "m-1",
                99,
                "m-1 joined",
                List.of(
                    new GroupRecord.ClassicMemberValue(
                        "m-1", Optional.of("i"), ORIGIN, 1, 2, BYTES, OpaqueBytes.EMPTY),
                    new GroupRecord.ClassicMemberValue(
                        "m-2", Optional.empty(), ORIGIN, 1, 2, OpaqueBytes.EMPTY, BYTES)))),
        new GroupRecord.ClassicGroupStored(
            "g", new GroupRecord.ClassicGroupValue("connect", 8, null, null, 99, "", List.of())),
        new GroupRecord.ConsumerGroupEpoch("g", new GroupRecord.ConsumerGroupValue(4, 5, "why")),
        new GroupRecord.ConsumerMemberStored(
            "g",
            "m",
            new GroupRecord.ConsumerMemberValue(
                Optional.of("i"),
                Optional.empty(),
                ORIGIN,
                5,
                List.of("a", "b"),
                "x.*",
                "range",
                Optional.of(new GroupRecord.ClassicPart(9, List.of(new Protocol("range", BYTES)))),
                Optional.of(new Reader("ann", List.of("Group:ops"), "127.0.0.1")))),
        new GroupRecord.ConsumerMemberStored(
            "g",
            "m",
            new GroupRecord.ConsumerMemberValue(
                Optional.empty(),
                Optional.of("rack"),
                ORIGIN,
                5,
                List.of(),
                "",
                "",
                Optional.empty(),
                Optional.empty())),
        new GroupRecord.TargetAssignmentEpoch("g", 12),
        new GroupRecord.TargetAssignmentStored("g", "m", topics()),
        new GroupRecord.CurrentAssignmentStored(
            "g",
            "m",
            new GroupRecord.CurrentAssignmentValue(
                3, 2, GroupRecord.ReconciliationState.UNRELEASED_PARTITIONS, topics(), List.of())),
        new GroupRecord.StreamsGroupStored(
            "g", new GroupRecord.StreamsGroupValue(4, 3, 1, 5, "why")),
        new GroupRecord.StreamsTopologyStored("g", topology()),
        new GroupRecord.StreamsMemberStored("g", "m", streamsMember()),
        new GroupRecord.ShareGroupStored("g", new GroupRecord.ShareGroupValue(4, -7, "why")),
        new GroupRecord.ShareMemberStored("g", "m", shareMember()),
        new GroupRecord.GroupAgeStored("g", age()),
        new GroupRecord.FirstSubscriptionStored("g", FLIGHTS, firstSubscription()),
        new GroupRecord.FirstDeliveryStored("g", new PartitionId(new TopicId(1, 2), 3), 9L));
  }

  private static GroupRecord.GroupAge age() {
    return new GroupRecord.GroupAge(4_711, -1, List.of(new TopicId(1, 2)));
  }

  private static GroupRecord.FirstSubscription firstSubscription() {
    return new GroupRecord.FirstSubscription(
        4_711, 9, Optional.of(new TopicId(1, 2)), 2, List.of(5L, -1L), 10);
  }

  private static ShareMember shareMember() {
    return new ShareMember(
        new GroupRequest.ClientOrigin("c", "/h"),
        Optional.of("r"),
        List.of("a", "b"),
        4,
        3,
        List.of(new TopicPartitions(new TopicId(1, 2), List.of(0, 2))));
  }

  private static StreamsTopology topology() {
    TopicName source = new TopicName("a");
    InternalTopic made =
        new InternalTopic(new TopicName("made"), 3, -1, Map.of("cleanup.policy", "compact"));
    return new StreamsTopology(
        1,
        List.of(
            new StreamsTopology.Subtopology(
                "0",
                List.of(source),
                List.of(new TopicName("r")),
                List.of(made),
                List.of(made),
                Set.of(Set.of(source, made.name())))));
  }

  private static StreamsMember streamsMember() {
    StreamsTasks tasks =
        new StreamsTasks(Set.of(new StreamsTask("0", 1)), Set.of(new StreamsTask("0", 2)));
    return new StreamsMember(
        new StreamsClient(
            ORIGIN,
            "process",
            Optional.of("rack"),
            5,
            Optional.of(new StreamsClient.Endpoint("host", 80)),
            Map.of("zone", "z")),
        3,
        2,
        tasks,
        tasks,
        StreamsTasks.NONE);
  }

  private static List<TopicPartitions> topics() {
    return List.of(new TopicPartitions(TOPIC, List.of(0, 2, 5)));
  }

  static Stream<GroupRecord> tombstones() {
    return Stream.of(
        new GroupRecord.OffsetCommitted("g", new PartitionId(TOPIC, 3), null),
        new GroupRecord.ClassicGroupStored("g", null),
        new GroupRecord.ConsumerGroupEpoch("g", null),
        new GroupRecord.ConsumerMemberStored("g", "m", null),
        new GroupRecord.TargetAssignmentEpoch("g", null),
        new GroupRecord.TargetAssignmentStored("g", "m", null),
        new GroupRecord.CurrentAssignmentStored("g", "m", null),
        new GroupRecord.StreamsGroupStored("g", null),
        new GroupRecord.StreamsTopologyStored("g", null),
        new GroupRecord.StreamsMemberStored("g", "m", null),
        new GroupRecord.ShareGroupStored("g", null),
        new GroupRecord.ShareMemberStored("g", "m", null),
        new GroupRecord.GroupAgeStored("g", null),
        new GroupRecord.FirstSubscriptionStored("g", FLIGHTS, null),
        new GroupRecord.FirstDeliveryStored("g", new PartitionId(new TopicId(1, 2), 3), null));
  }
}
