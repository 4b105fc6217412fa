package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.DescribedStreamsMember;
import io.millrace.model.group.GroupReply.StreamsDescribed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTasks;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;

/** Describes groups of Kafka Streams clients (KIP-1071). */
final class StreamsGroupDescribeHandler extends ApiHandler<StreamsGroupDescribeRequestData> {
  StreamsGroupDescribeHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.STREAMS_GROUP_DESCRIBE,
        StreamsGroupDescribeRequestData::new,
        0,
        1,
        Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(StreamsGroupDescribeRequestData request, KafkaCall call) {
    CoordinatorCalls.<String, StreamsDescribed, DescribedGroup>askEach(
        call,
        request.groupIds(),
        GroupRequest.DescribeStreams::new,
        (id, group) ->
            described(id, group, call.access())
                .setAuthorizedOperations(
                    AuthorizedOperations.ofGroup(
                        request.includeAuthorizedOperations(), call.access(), id)),
        StreamsGroupDescribeHandler::failed,
        found -> new StreamsGroupDescribeResponseData().setGroups(found));
  }

  private static DescribedGroup described(String id, StreamsDescribed found, ClientAccess access) {
    GroupReply.Described group = found.group();
    StreamsTopology topology = found.topology();
    if (topology == null) {
      String what = group.state() == GroupState.DEAD ? "not found" : "is not a streams group";
      return failed(
          id, new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, "Group " + id + " " + what + "."));
    }
    if (!topics(topology).allMatch(name -> access.allows(DESCRIBE, TOPIC, name.value()))) {
      return failed(
          id,
          new GroupError(
              ErrorCode.TOPIC_AUTHORIZATION_FAILED,
              "Group " + id + " uses topics that the client may not describe."));
    }
    return new DescribedGroup()
        .setGroupId(id)
        .setGroupState(group.state().toString())
        .setGroupEpoch(group.epoch())
        .setAssignmentEpoch(group.assignmentEpoch())
        .setTopology(described(topology))
        .setMembers(found.members().stream().map(each -> member(each, topology)).toList());
  }

  private static DescribedGroup failed(String id, GroupError error) {
    return new DescribedGroup()
        .setGroupId(id)
        .setErrorCode(CoordinatorCalls.code(error))
        .setErrorMessage(CoordinatorCalls.message(error));
  }

  /** All topics that the topology names. */
  static Stream<TopicName> topics(StreamsTopology topology) {
    return topology.subtopologies().stream()
        .flatMap(
            each ->
                Stream.of(
                        each.inputTopics(),
                        each.repartitionSinkTopics().stream(),
                        each.changelogTopics().stream().map(InternalTopic::name))
                    .flatMap(names -> names))
        .distinct();
  }

  private static Topology described(StreamsTopology topology) {
    return new Topology()
        .setEpoch(topology.epoch())
        .setSubtopologies(
            topology.subtopologies().stream()
                .map(
                    each ->
                        new Subtopology()
                            .setSubtopologyId(each.id())
                            .setSourceTopics(texts(each.sourceTopics()))
                            .setRepartitionSinkTopics(texts(each.repartitionSinkTopics()))
                            .setRepartitionSourceTopics(described(each.repartitionSourceTopics()))
                            .setStateChangelogTopics(described(each.changelogTopics())))
                .toList());
  }

  private static List<String> texts(Collection<TopicName> names) {
    return names.stream().map(TopicName::value).toList();
  }

  private static List<TopicInfo> described(List<InternalTopic> topics) {
    return topics.stream()
        .map(
            each ->
                new TopicInfo()
                    .setName(each.name().value())
                    .setPartitions(each.partitions())
                    .setReplicationFactor((short) each.replicationFactor())
                    .setTopicConfigs(pairs(each.settings())))
        .toList();
  }

  private static List<KeyValue> pairs(Map<String, String> map) {
    return new TreeMap<>(map)
        .entrySet().stream()
            .map(each -> new KeyValue().setKey(each.getKey()).setValue(each.getValue()))
            .toList();
  }

  private static Member member(DescribedStreamsMember member, StreamsTopology topology) {
    return new Member()
        .setMemberId(member.memberId())
        .setMemberEpoch(member.memberEpoch())
        .setRackId(member.client().rackId().orElse(null))
        .setClientId(member.client().origin().clientId())
        .setClientHost(member.client().origin().clientHost())
        .setTopologyEpoch(topology.epoch())
        .setProcessId(member.client().processId())
        .setUserEndpoint(
            member
                .client()
                .endpoint()
                .map(each -> new Endpoint().setHost(each.host()).setPort(each.port()))
                .orElse(null))
        .setClientTags(pairs(member.client().tags()))
        .setAssignment(assignment(member.assignment()))
        .setTargetAssignment(assignment(member.target()));
  }

  private static Assignment assignment(StreamsTasks tasks) {
    return new Assignment()
        .setActiveTasks(ids(tasks.active()))
        .setStandbyTasks(ids(tasks.standby()));
  }

  private static List<TaskIds> ids(Set<StreamsTask> tasks) {
    return bySubtopology(tasks).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }

  /** The partitions of the tasks by subtopology, as Kafka's messages have them. */
  static Map<String, List<Integer>> bySubtopology(Set<StreamsTask> tasks) {
    return tasks.stream()
        .collect(
            Collectors.groupingBy(
                StreamsTask::subtopologyId,
                TreeMap::new,
                Collectors.mapping(StreamsTask::partition, Collectors.toList())));
  }
}
