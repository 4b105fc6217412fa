package io.millrace.group;

import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Optional;

/**
 * A member of a share group.
 *
 * @param topics the names that it subscribes to, in order
 * @param epoch the group epoch that it was told
 * @param previousEpoch also accepted, from a member that missed the last response
 * @param assigned the partitions that it is to fetch from; others may have them too
 */
public record ShareMember(
    ClientOrigin origin,
    Optional<String> rackId,
    List<String> topics,
    int epoch,
    int previousEpoch,
    List<TopicPartitions> assigned) {
  ShareMember withAssigned(List<TopicPartitions> partitions) {
    return new ShareMember(origin, rackId, topics, epoch, previousEpoch, partitions);
  }

  ShareMember at(int groupEpoch) {
    return groupEpoch == epoch
        ? this
        : new ShareMember(origin, rackId, topics, groupEpoch, epoch, assigned);
  }
}
