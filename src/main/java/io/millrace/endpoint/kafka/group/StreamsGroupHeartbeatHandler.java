package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicCreation;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand.CreateTopic;
import io.millrace.model.group.GroupReply.EndpointPartitions;
import io.millrace.model.group.GroupReply.StreamsHeartbeatDone;
import io.millrace.model.group.GroupRequest.StreamsHeartbeat;
import io.millrace.model.group.GroupRequest.StreamsJoin;
import io.millrace.model.group.StreamsClient;
import io.millrace.model.group.StreamsStatus;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTasks;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles heartbeats of Kafka Streams clients (KIP-1071): joining, staying alive, and the exchange
 * of tasks. The internal topics of the application are created here, with the client's rights.
 */
final class StreamsGroupHeartbeatHandler extends ApiHandler<StreamsGroupHeartbeatRequestData> {
  private final TopicCreation creation;

  StreamsGroupHeartbeatHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.STREAMS_GROUP_HEARTBEAT,
        StreamsGroupHeartbeatRequestData::new,
        0,
        1,
        Needs.to(READ, GROUP).and(DESCRIBE, TOPIC).and(CREATE, TOPIC).or(CREATE, CLUSTER));
    this.creation = new TopicCreation(loop);
  }

  @Override
  protected void handle(StreamsGroupHeartbeatRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(READ, GROUP, request.groupId());
    String problem = problem(request);
    if (problem != null) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, problem);
    }
    StreamsJoin joining = joining(request, call);
    if (joining != null) {
      StreamsGroupDescribeHandler.topics(joining.topology())
          .forEach(name -> access.require(DESCRIBE, TOPIC, name.value()));
    }
    StreamsHeartbeat heartbeat =
        new StreamsHeartbeat(
            request.groupId(),
            request.memberId(),
            request.memberEpoch(),
            joining,
            owned(request),
            request.endpointInformationEpoch(),
            request.shutdownApplication());
    CoordinatorCalls.ask(call, heartbeat, done -> complete(call, heartbeat, done));
  }

  private static @Nullable String problem(StreamsGroupHeartbeatRequestData request) {
    boolean joins = request.memberEpoch() == 0;
    // The first texts are Kafka's: its tests compare them.
    if (request.memberId().isEmpty()) {
      return "MemberId can't be empty.";
    } else if (request.groupId().isEmpty()) {
      return "GroupId can't be empty.";
    } else if (joins && request.topology() == null) {
      return "Topology must be non-null when (re-)joining.";
    } else if (!joins && request.topology() != null) {
      return "Topology can only be provided when (re-)joining.";
    } else if (request.instanceId() != null) {
      return "Streams groups have no static members; remove group.instance.id";
    } else if (request.memberEpoch() < -1) {
      return "member epoch %s is invalid, expected -1 or above".formatted(request.memberEpoch());
    } else if (joins && request.rebalanceTimeoutMs() < 0) {
      return "a client that joins must send its rebalance timeout";
    }
    return null;
  }

  private static @Nullable StreamsJoin joining(
      StreamsGroupHeartbeatRequestData request, KafkaCall call) {
    if (request.topology() == null) {
      return null;
    }
    StreamsGroupHeartbeatRequestData.Endpoint endpoint = request.userEndpoint();
    List<KeyValue> tags = request.clientTags();
    return new StreamsJoin(
        new StreamsClient(
            CoordinatorCalls.origin(call),
            // Without a process id, the client shares its state with no other.
            request.processId() == null ? request.memberId() : request.processId(),
            Optional.ofNullable(request.rackId()),
            request.rebalanceTimeoutMs(),
            Optional.ofNullable(endpoint)
                .map(each -> new StreamsClient.Endpoint(each.host(), each.port())),
            tags == null
                ? Map.of()
                : tags.stream()
                    .collect(
                        Collectors.toMap(KeyValue::key, KeyValue::value, (first, last) -> last))),
        StreamsTopologyReader.read(request.topology()));
  }

  private static @Nullable StreamsTasks owned(StreamsGroupHeartbeatRequestData request) {
    return request.activeTasks() == null || request.standbyTasks() == null
        ? null
        : new StreamsTasks(tasks(request.activeTasks()), tasks(request.standbyTasks()));
  }

  private static Set<StreamsTask> tasks(List<StreamsGroupHeartbeatRequestData.TaskIds> ids) {
    Set<StreamsTask> tasks = new HashSet<>();
    ids.forEach(
        each ->
            each.partitions()
                .forEach(number -> tasks.add(new StreamsTask(each.subtopologyId(), number))));
    return tasks;
  }

  /**
   * Creates the missing topics before it answers. A client that joins is then handled once more, so
   * that it gets its tasks without waiting for its next heartbeat.
   */
  private void complete(KafkaCall call, StreamsHeartbeat heartbeat, StreamsHeartbeatDone done) {
    if (done.missingTopics().isEmpty()) {
      call.answer(response(call, heartbeat, done, ""));
      return;
    }
    BoundedCalls.forEach(
            done.missingTopics(), BoundedCalls.TOPIC_CHANGES, topic -> create(topic, call.access()))
        .onSuccess(
            failures ->
                call.guarded(
                    () -> {
                      String shown = String.join("", failures);
                      if (shown.isEmpty() && heartbeat.joining() != null) {
                        CoordinatorCalls.ask(
                            call,
                            heartbeat,
                            again -> call.answer(response(call, heartbeat, again, "")));
                      } else {
                        call.answer(response(call, heartbeat, done, shown));
                      }
                    }))
        .onFailure(call::fail);
  }

  /** Returns why the topic cannot be created; empty if it was. */
  private Future<String> create(InternalTopic topic, ClientAccess access) {
    int replicas = topic.replicationFactor();
    return creation
        .findOrCreate(
            new CreateTopic(
                topic.name(),
                topic.partitions(),
                replicas > 0 ? replicas : CreateTopic.DEFAULT,
                topic.settings(),
                false),
            access)
        .map("")
        .otherwise(
            failure ->
                "; topic %s cannot be created: %s".formatted(topic.name(), failure.getMessage()));
  }

  /**
   * @param failures why topics are missing still
   */
  private static StreamsGroupHeartbeatResponseData response(
      KafkaCall call, StreamsHeartbeat heartbeat, StreamsHeartbeatDone done, String failures) {
    StreamsTasks assignment = done.assignment();
    List<EndpointPartitions> endpoints = done.endpoints();
    return new StreamsGroupHeartbeatResponseData()
        .setErrorCode(CoordinatorCalls.code(done.error()))
        .setErrorMessage(CoordinatorCalls.message(done.error()))
        .setMemberId(heartbeat.memberId())
        .setMemberEpoch(done.memberEpoch())
        .setHeartbeatIntervalMs(done.heartbeatIntervalMs())
        .setStatus(done.statuses().stream().map(each -> status(each, failures)).toList())
        .setActiveTasks(assignment == null ? null : ids(assignment.active()))
        .setStandbyTasks(assignment == null ? null : ids(assignment.standby()))
        .setWarmupTasks(assignment == null ? null : List.of())
        .setEndpointInformationEpoch(done.endpointsEpoch())
        .setPartitionsByUserEndpoint(
            endpoints == null
                ? null
                : endpoints.stream().map(each -> partitions(each, call.access())).toList());
  }

  private static Status status(StreamsStatus status, String failures) {
    boolean isMissing = status.kind() == StreamsStatus.Kind.MISSING_INTERNAL_TOPICS;
    return new Status()
        .setStatusCode(StreamsGroupHeartbeatResponse.Status.valueOf(status.kind().name()).code())
        .setStatusDetail(status.detail() + (isMissing ? failures : ""));
  }

  private static List<TaskIds> ids(Set<StreamsTask> tasks) {
    return StreamsGroupDescribeHandler.bySubtopology(tasks).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }

  private static EndpointToPartitions partitions(EndpointPartitions of, ClientAccess access) {
    return new EndpointToPartitions()
        .setUserEndpoint(new Endpoint().setHost(of.endpoint().host()).setPort(of.endpoint().port()))
        .setActivePartitions(named(of.active(), access))
        .setStandbyPartitions(named(of.standby(), access));
  }

  private static List<TopicPartition> named(List<TopicPartitions> partitions, ClientAccess access) {
    List<TopicPartition> named = new ArrayList<>();
    for (TopicPartitions each : partitions) {
      TopicImage topic = access.topic(DESCRIBE, each.topicId());
      if (topic != null) {
        named.add(
            new TopicPartition().setTopic(topic.name().value()).setPartitions(each.partitions()));
      }
    }
    return named;
  }
}
