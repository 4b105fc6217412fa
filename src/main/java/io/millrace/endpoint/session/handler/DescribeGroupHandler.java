package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.GroupDescription;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.GroupDescribed;
import io.millrace.protocol.stream.message.GroupMember;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.List;

/** Describes a group and its members. */
final class DescribeGroupHandler implements AdminHandler<DescribeGroup> {
  @Override
  public Call<?> translate(SessionLoop loop, DescribeGroup message, ClientAccess access) {
    return new Call<>(
        () -> new GroupAdmin(loop.admin(), access).describe(message.getGroup()),
        group -> toMessage(message, group));
  }

  private static GroupDescribed toMessage(DescribeGroup message, GroupDescription description) {
    Described group = description.described();
    return new GroupDescribed(
        message.getRequestId(),
        group.groupId(),
        group.type().toString(),
        group.state().toString(),
        group.epoch(),
        group.assignmentEpoch(),
        group.protocolType(),
        group.protocolName(),
        group.rebalanceCause(),
        description.members().stream().map(DescribeGroupHandler::member).toList());
  }

  private static GroupMember member(GroupDescription.Member named) {
    DescribedMember member = named.described();
    return new GroupMember(
        member.member().memberId(),
        member.member().instanceId().orElse(null),
        member.origin().clientId(),
        member.origin().clientHost(),
        member.type().toString(),
        member.memberEpoch(),
        named.topics(),
        member.subscribedTopicRegex(),
        partitions(named.assigned()),
        partitions(named.target()));
  }

  private static List<StreamPartition> partitions(List<TopicPartition> partitions) {
    return partitions.stream()
        .map(each -> new StreamPartition(each.topic().value(), each.partition()))
        .toList();
  }
}
