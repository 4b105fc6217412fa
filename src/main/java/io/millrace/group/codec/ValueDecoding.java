package io.millrace.group.codec;

import io.millrace.group.GroupRecord;
import io.millrace.group.OffsetCommitValue;
import io.millrace.group.record.StoredClassicGroup;
import io.millrace.group.record.StoredClassicMember;
import io.millrace.group.record.StoredConsumerGroup;
import io.millrace.group.record.StoredConsumerMember;
import io.millrace.group.record.StoredCurrentAssignment;
import io.millrace.group.record.StoredOffset;
import io.millrace.group.record.StoredTargetAssignment;
import io.millrace.group.record.StoredTopicPartitions;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.Reader;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Optional;

/** The conversion of record values from Avro; throws a runtime exception if one is invalid. */
final class ValueDecoding {
  private ValueDecoding() {}

  static OffsetCommitValue offset(StoredOffset value) {
    return new OffsetCommitValue(
        new TopicName(value.getTopic()),
        value.getOffset(),
        value.getLeaderEpoch(),
        value.getMetadata(),
        value.getCommitTimestampMs(),
        value.getImageVersion(),
        value.getInitialPartitionCount());
  }

  static GroupRecord.ClassicGroupValue classicGroup(StoredClassicGroup value) {
    return new GroupRecord.ClassicGroupValue(
        value.getProtocolType(),
        value.getGeneration(),
        value.getProtocolName(),
        value.getLeaderId(),
        value.getSinceMs(),
        value.getRebalanceCause(),
        value.getMembers().stream().map(ValueDecoding::classicMember).toList());
  }

  private static GroupRecord.ClassicMemberValue classicMember(StoredClassicMember member) {
    return new GroupRecord.ClassicMemberValue(
        member.getMemberId(),
        Optional.ofNullable(member.getInstanceId()),
        new ClientOrigin(member.getClientId(), member.getClientHost()),
        member.getRebalanceTimeoutMs(),
        member.getSessionTimeoutMs(),
        OpaqueBytes.copyOf(member.getMetadata()),
        OpaqueBytes.copyOf(member.getAssignment()));
  }

  static GroupRecord.ConsumerGroupValue consumerGroup(StoredConsumerGroup value) {
    return new GroupRecord.ConsumerGroupValue(
        value.getEpoch(), value.getSinceMs(), value.getRebalanceCause());
  }

  static GroupRecord.ConsumerMemberValue consumerMember(StoredConsumerMember value) {
    return new GroupRecord.ConsumerMemberValue(
        Optional.ofNullable(value.getInstanceId()),
        Optional.ofNullable(value.getRackId()),
        new ClientOrigin(value.getClientId(), value.getClientHost()),
        value.getRebalanceTimeoutMs(),
        value.getSubscribedTopicNames(),
        value.getSubscribedTopicRegex(),
        value.getServerAssignor(),
        value.getClassicSessionTimeoutMs() == ValueEncoding.NOT_CLASSIC
            ? Optional.empty()
            : Optional.of(classicPart(value)),
        value.getReader().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new Reader(value.getReader(), value.getReaderGroups(), value.getReaderAddress())));
  }

  private static GroupRecord.ClassicPart classicPart(StoredConsumerMember value) {
    return new GroupRecord.ClassicPart(
        value.getClassicSessionTimeoutMs(),
        value.getClassicProtocols().stream()
            .map(one -> new Protocol(one.getName(), OpaqueBytes.copyOf(one.getMetadata())))
            .toList());
  }

  static GroupRecord.CurrentAssignmentValue currentAssignment(StoredCurrentAssignment value) {
    return new GroupRecord.CurrentAssignmentValue(
        value.getMemberEpoch(),
        value.getPreviousMemberEpoch(),
        ReconciliationStates.numbered(value.getState()),
        topics(value.getAssigned()),
        topics(value.getPendingRevocation()));
  }

  static List<TopicPartitions> targetAssignment(StoredTargetAssignment value) {
    return topics(value.getTopics());
  }

  private static List<TopicPartitions> topics(List<StoredTopicPartitions> topics) {
    return topics.stream()
        .map(
            topic ->
                new TopicPartitions(
                    new TopicId(topic.getTopicIdHigh(), topic.getTopicIdLow()),
                    topic.getPartitions()))
        .toList();
  }
}
