package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.GroupDescribed;
import io.millrace.protocol.stream.message.GroupMember;
import io.millrace.protocol.stream.message.StreamPartition;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Describes a group and its members. */
final class DescribeGroupHandler implements MessageHandler<DescribeGroup> {
  @Override
  public void handle(
      StreamSession session, DescribeGroup message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        new GroupRequests(loop.admin(), access).ask(new GroupRequest.Describe(message.getGroup())),
        group -> toMessage(message, group, loop, access));
  }

  private static GroupDescribed toMessage(
      DescribeGroup message, Described group, SessionLoop loop, ClientAccess access) {
    SubscriptionCodec codec = loop.services().subscriptions();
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
        group.members().stream().map(member -> member(member, access, codec)).toList());
  }

  private static GroupMember member(
      DescribedMember member, ClientAccess access, SubscriptionCodec codec) {
    boolean classic = member.type() == GroupType.CLASSIC;
    List<StreamPartition> assigned =
        classic && member.assignment().isEmpty()
            ? codec.assignedPartitions(member.classicAssignment()).orElse(List.of()).stream()
                .map(DescribeGroupHandler::partition)
                .toList()
            : partitions(member.assignment(), access);
    List<String> topics =
        classic && member.subscribedTopicNames().isEmpty()
            ? codec
                .subscription(member.metadata())
                .map(SubscriptionCodec.Subscription::topics)
                .orElse(List.of())
            : member.subscribedTopicNames();
    return new GroupMember(
        member.member().memberId(),
        member.member().instanceId().orElse(null),
        member.origin().clientId(),
        member.origin().clientHost(),
        member.type().toString(),
        member.memberEpoch(),
        topics,
        member.subscribedTopicRegex(),
        assigned,
        member.targetAssignment().isEmpty()
            ? assigned
            : partitions(member.targetAssignment(), access));
  }

  private static StreamPartition partition(TopicPartition partition) {
    return new StreamPartition(partition.topic().value(), partition.partition());
  }

  /**
   * The partitions by topic name; those of topics that are deleted, or that the client may not
   * describe, are left out.
   */
  private static List<StreamPartition> partitions(
      List<TopicPartitions> assignment, ClientAccess access) {
    List<StreamPartition> partitions = new ArrayList<>();
    for (TopicPartitions ofTopic : assignment) {
      TopicImage topic = access.topic(Operation.DESCRIBE, ofTopic.topicId());
      if (topic != null) {
        ofTopic
            .partitions()
            .forEach(p -> partitions.add(new StreamPartition(topic.name().value(), p)));
      }
    }
    return partitions;
  }
}
