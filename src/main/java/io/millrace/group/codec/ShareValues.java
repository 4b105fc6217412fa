package io.millrace.group.codec;

import io.millrace.group.GroupRecord.ShareGroupValue;
import io.millrace.group.ShareMember;
import io.millrace.group.record.StoredShareGroup;
import io.millrace.group.record.StoredShareMember;
import io.millrace.group.record.StoredShareTopic;
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Optional;

/** The conversion of the values of share groups to Avro and back. */
final class ShareValues {
  private ShareValues() {}

  static StoredShareGroup encoded(ShareGroupValue value) {
    return new StoredShareGroup(value.epoch(), value.topicsHash(), value.rebalanceCause());
  }

  static StoredShareMember encoded(ShareMember value) {
    return new StoredShareMember(
        value.origin().clientId(),
        value.origin().clientHost(),
        value.rackId().orElse(null),
        value.topics(),
        value.epoch(),
        value.previousEpoch(),
        value.assigned().stream()
            .map(
                each ->
                    new StoredShareTopic(
                        each.topicId().mostSignificantBits(),
                        each.topicId().leastSignificantBits(),
                        each.partitions()))
            .toList());
  }

  static ShareGroupValue decoded(StoredShareGroup value) {
    return new ShareGroupValue(value.getEpoch(), value.getTopicsHash(), value.getRebalanceCause());
  }

  static ShareMember decoded(StoredShareMember value) {
    return new ShareMember(
        new ClientOrigin(value.getClientId(), value.getClientHost()),
        Optional.ofNullable(value.getRackId()),
        List.copyOf(value.getTopics()),
        value.getEpoch(),
        value.getPreviousEpoch(),
        value.getAssigned().stream()
            .map(
                each ->
                    new TopicPartitions(
                        new TopicId(each.getTopicIdHigh(), each.getTopicIdLow()),
                        each.getPartitions()))
            .toList());
  }
}
