package io.millrace.group.codec;

import io.millrace.coordinator.codec.AvroRecordCodec;
import io.millrace.coordinator.codec.RecordKind;
import io.millrace.coordinator.codec.ReleasedSchemas;
import io.millrace.group.GroupRecord;
import io.millrace.group.GroupRecord.ClassicGroupStored;
import io.millrace.group.GroupRecord.ConsumerGroupEpoch;
import io.millrace.group.GroupRecord.ConsumerMemberStored;
import io.millrace.group.GroupRecord.CurrentAssignmentStored;
import io.millrace.group.GroupRecord.FirstDeliveryStored;
import io.millrace.group.GroupRecord.FirstSubscriptionStored;
import io.millrace.group.GroupRecord.OffsetCommitted;
import io.millrace.group.GroupRecord.StreamsGroupStored;
import io.millrace.group.GroupRecord.StreamsMemberStored;
import io.millrace.group.GroupRecord.StreamsTopologyStored;
import io.millrace.group.GroupRecord.TargetAssignmentEpoch;
import io.millrace.group.GroupRecord.TargetAssignmentStored;
import io.millrace.group.record.GroupKey;
import io.millrace.group.record.MemberKey;
import io.millrace.group.record.OffsetKey;
import io.millrace.group.record.StoredClassicGroup;
import io.millrace.group.record.StoredConsumerGroup;
import io.millrace.group.record.StoredConsumerMember;
import io.millrace.group.record.StoredCurrentAssignment;
import io.millrace.group.record.StoredFirstDelivery;
import io.millrace.group.record.StoredFirstSubscription;
import io.millrace.group.record.StoredGroupAge;
import io.millrace.group.record.StoredOffset;
import io.millrace.group.record.StoredShareGroup;
import io.millrace.group.record.StoredShareMember;
import io.millrace.group.record.StoredStreamsGroup;
import io.millrace.group.record.StoredStreamsMember;
import io.millrace.group.record.StoredStreamsTopology;
import io.millrace.group.record.StoredTargetAssignment;
import io.millrace.group.record.StoredTargetEpoch;
import io.millrace.group.record.SubscriptionKey;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * The codec of {@link GroupRecord}s: their keys and values in {@code __consumer_offsets}.
 *
 * <p>Threading: any thread.
 */
public final class GroupRecordCodec extends AvroRecordCodec<GroupRecord> {
  static final ReleasedSchemas RELEASED =
      new ReleasedSchemas("group-schemas", List.of("v1", "v2", "v3", "v4", "v5", "v6", "v7"));

  static final List<RecordKind<? extends GroupRecord, ?, ?, ?>> KINDS =
      List.of(
          new RecordKind<>(
              (short) 1,
              OffsetCommitted.class,
              OffsetKey::new,
              StoredOffset::new,
              record -> offsetKey(record.groupId(), record.partition()),
              OffsetCommitted::value,
              ValueEncoding::offset,
              ValueDecoding::offset,
              (key, value) -> new OffsetCommitted(key.getGroupId(), partition(key), value)),
          new RecordKind<>(
              (short) 2,
              ClassicGroupStored.class,
              GroupKey::new,
              StoredClassicGroup::new,
              record -> new GroupKey(record.groupId()),
              ClassicGroupStored::value,
              ValueEncoding::classicGroup,
              ValueDecoding::classicGroup,
              (key, value) -> new ClassicGroupStored(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 3,
              ConsumerGroupEpoch.class,
              GroupKey::new,
              StoredConsumerGroup::new,
              record -> new GroupKey(record.groupId()),
              ConsumerGroupEpoch::value,
              ValueEncoding::consumerGroup,
              ValueDecoding::consumerGroup,
              (key, value) -> new ConsumerGroupEpoch(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 4,
              ConsumerMemberStored.class,
              MemberKey::new,
              StoredConsumerMember::new,
              record -> new MemberKey(record.groupId(), record.memberId()),
              ConsumerMemberStored::value,
              ValueEncoding::consumerMember,
              ValueDecoding::consumerMember,
              (key, value) -> new ConsumerMemberStored(key.getGroupId(), key.getMemberId(), value)),
          new RecordKind<>(
              (short) 5,
              TargetAssignmentEpoch.class,
              GroupKey::new,
              StoredTargetEpoch::new,
              record -> new GroupKey(record.groupId()),
              TargetAssignmentEpoch::value,
              StoredTargetEpoch::new,
              StoredTargetEpoch::getEpoch,
              (key, value) -> new TargetAssignmentEpoch(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 6,
              TargetAssignmentStored.class,
              MemberKey::new,
              StoredTargetAssignment::new,
              record -> new MemberKey(record.groupId(), record.memberId()),
              TargetAssignmentStored::value,
              ValueEncoding::targetAssignment,
              ValueDecoding::targetAssignment,
              (key, value) ->
                  new TargetAssignmentStored(key.getGroupId(), key.getMemberId(), value)),
          new RecordKind<>(
              (short) 7,
              CurrentAssignmentStored.class,
              MemberKey::new,
              StoredCurrentAssignment::new,
              record -> new MemberKey(record.groupId(), record.memberId()),
              CurrentAssignmentStored::value,
              ValueEncoding::currentAssignment,
              ValueDecoding::currentAssignment,
              (key, value) ->
                  new CurrentAssignmentStored(key.getGroupId(), key.getMemberId(), value)),
          new RecordKind<>(
              (short) 8,
              StreamsGroupStored.class,
              GroupKey::new,
              StoredStreamsGroup::new,
              record -> new GroupKey(record.groupId()),
              StreamsGroupStored::value,
              StreamsValues::encoded,
              StreamsValues::decoded,
              (key, value) -> new StreamsGroupStored(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 9,
              StreamsTopologyStored.class,
              GroupKey::new,
              StoredStreamsTopology::new,
              record -> new GroupKey(record.groupId()),
              StreamsTopologyStored::value,
              StreamsValues::encoded,
              StreamsValues::decoded,
              (key, value) -> new StreamsTopologyStored(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 10,
              StreamsMemberStored.class,
              MemberKey::new,
              StoredStreamsMember::new,
              record -> new MemberKey(record.groupId(), record.memberId()),
              StreamsMemberStored::value,
              StreamsValues::encoded,
              StreamsValues::decoded,
              (key, value) -> new StreamsMemberStored(key.getGroupId(), key.getMemberId(), value)),
          new RecordKind<>(
              (short) 11,
              GroupRecord.ShareGroupStored.class,
              GroupKey::new,
              StoredShareGroup::new,
              record -> new GroupKey(record.groupId()),
              GroupRecord.ShareGroupStored::value,
              ShareValues::encoded,
              ShareValues::decoded,
              (key, value) -> new GroupRecord.ShareGroupStored(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 12,
              GroupRecord.ShareMemberStored.class,
              MemberKey::new,
              StoredShareMember::new,
              record -> new MemberKey(record.groupId(), record.memberId()),
              GroupRecord.ShareMemberStored::value,
              ShareValues::encoded,
              ShareValues::decoded,
              (key, value) ->
                  new GroupRecord.ShareMemberStored(key.getGroupId(), key.getMemberId(), value)),
          new RecordKind<>(
              (short) 13,
              GroupRecord.GroupAgeStored.class,
              GroupKey::new,
              StoredGroupAge::new,
              record -> new GroupKey(record.groupId()),
              GroupRecord.GroupAgeStored::value,
              age ->
                  new StoredGroupAge(
                      age.imageVersion(),
                      age.idleSinceMs(),
                      age.droppedTopics().stream().map(TopicId::toString).toList()),
              age ->
                  new GroupRecord.GroupAge(
                      age.getImageVersion(),
                      age.getIdleSinceMs(),
                      age.getDroppedTopicIds().stream().map(TopicId::parse).toList()),
              (key, value) -> new GroupRecord.GroupAgeStored(key.getGroupId(), value)),
          new RecordKind<>(
              (short) 14,
              FirstSubscriptionStored.class,
              SubscriptionKey::new,
              StoredFirstSubscription::new,
              record ->
                  new SubscriptionKey(
                      record.groupId(), record.to().name(), record.to().isPattern()),
              FirstSubscriptionStored::value,
              first ->
                  new StoredFirstSubscription(
                      first.imageVersion(),
                      first.sinceMs(),
                      first.topicId().map(TopicId::toString).orElse(null),
                      first.partitionCount(),
                      first.endOffsets(),
                      first.begunMs()),
              first ->
                  new GroupRecord.FirstSubscription(
                      first.getImageVersion(),
                      first.getSinceMs(),
                      Optional.ofNullable(first.getTopicId()).map(TopicId::parse),
                      first.getPartitionCount(),
                      first.getEndOffsets(),
                      first.getBegunMs()),
              (key, value) ->
                  new FirstSubscriptionStored(
                      key.getGroupId(),
                      new GroupRecord.Subscribed(key.getName(), key.getIsPattern()),
                      value)),
          new RecordKind<>(
              (short) 15,
              FirstDeliveryStored.class,
              OffsetKey::new,
              StoredFirstDelivery::new,
              record -> offsetKey(record.groupId(), record.partition()),
              FirstDeliveryStored::value,
              StoredFirstDelivery::new,
              StoredFirstDelivery::getAtMs,
              (key, atMs) -> new FirstDeliveryStored(key.getGroupId(), partition(key), atMs)));

  public GroupRecordCodec() {
    super(KINDS, RELEASED);
  }

  private static OffsetKey offsetKey(String groupId, PartitionId partition) {
    return new OffsetKey(
        groupId,
        partition.topicId().mostSignificantBits(),
        partition.topicId().leastSignificantBits(),
        partition.partition());
  }

  private static PartitionId partition(OffsetKey key) {
    return new PartitionId(
        new TopicId(key.getTopicIdHigh(), key.getTopicIdLow()), key.getPartition());
  }
}
