package io.millrace.group.codec;

import io.millrace.group.GroupRecord;
import io.millrace.group.OffsetCommitValue;
import io.millrace.group.record.StoredClassicGroup;
import io.millrace.group.record.StoredClassicMember;
import io.millrace.group.record.StoredConsumerGroup;
import io.millrace.group.record.StoredConsumerMember;
import io.millrace.group.record.StoredCurrentAssignment;
import io.millrace.group.record.StoredOffset;
import io.millrace.group.record.StoredProtocol;
import io.millrace.group.record.StoredTargetAssignment;
import io.millrace.group.record.StoredTopicPartitions;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.Reader;
import io.millrace.model.group.TopicPartitions;
import java.nio.ByteBuffer;
import java.util.List;

/** The conversion of record values to Avro. */
final class ValueEncoding {
  static final int NOT_CLASSIC = -1;

  private ValueEncoding() {}

  static StoredOffset offset(OffsetCommitValue value) {
    return new StoredOffset(
        value.topic().value(),
        value.offset(),
        value.leaderEpoch(),
        value.metadata(),
        value.commitTimestampMs(),
        value.imageVersion(),
        value.initialPartitionCount());
  }

  static StoredClassicGroup classicGroup(GroupRecord.ClassicGroupValue value) {
    return new StoredClassicGroup(
        value.protocolType(),
        value.generation(),
        value.protocolName(),
        value.leaderId(),
        value.sinceMs(),
        value.rebalanceCause(),
        value.members().stream().map(ValueEncoding::member).toList());
  }

  private static StoredClassicMember member(GroupRecord.ClassicMemberValue member) {
    return new StoredClassicMember(
        member.memberId(),
        member.instanceId().orElse(null),
        member.origin().clientId(),
        member.origin().clientHost(),
        member.rebalanceTimeoutMs(),
        member.sessionTimeoutMs(),
        bytes(member.metadata()),
        bytes(member.assignment()));
  }

  static StoredConsumerGroup consumerGroup(GroupRecord.ConsumerGroupValue value) {
    return new StoredConsumerGroup(value.epoch(), value.sinceMs(), value.rebalanceCause());
  }

  static StoredConsumerMember consumerMember(GroupRecord.ConsumerMemberValue value) {
    return new StoredConsumerMember(
        value.instanceId().orElse(null),
        value.rackId().orElse(null),
        value.origin().clientId(),
        value.origin().clientHost(),
        value.rebalanceTimeoutMs(),
        value.subscribedTopicNames(),
        value.subscribedTopicRegex(),
        value.serverAssignor(),
        value.classic().map(GroupRecord.ClassicPart::sessionTimeoutMs).orElse(NOT_CLASSIC),
        value
            .classic()
            .map(
                classic ->
                    classic.protocols().stream()
                        .map(one -> new StoredProtocol(one.name(), bytes(one.metadata())))
                        .toList())
            .orElse(List.of()),
        value.reader().map(Reader::user).orElse(""),
        value.reader().map(Reader::address).orElse(""),
        value.reader().map(Reader::groups).orElse(List.of()));
  }

  static StoredTargetAssignment targetAssignment(List<TopicPartitions> value) {
    return new StoredTargetAssignment(topics(value));
  }

  static StoredCurrentAssignment currentAssignment(GroupRecord.CurrentAssignmentValue value) {
    return new StoredCurrentAssignment(
        value.memberEpoch(),
        value.previousMemberEpoch(),
        ReconciliationStates.number(value.state()),
        topics(value.assigned()),
        topics(value.pendingRevocation()));
  }

  private static List<StoredTopicPartitions> topics(List<TopicPartitions> topics) {
    return topics.stream()
        .map(
            topic ->
                new StoredTopicPartitions(
                    topic.topicId().mostSignificantBits(),
                    topic.topicId().leastSignificantBits(),
                    topic.partitions()))
        .toList();
  }

  private static ByteBuffer bytes(OpaqueBytes bytes) {
    return ByteBuffer.wrap(bytes.array());
  }
}
