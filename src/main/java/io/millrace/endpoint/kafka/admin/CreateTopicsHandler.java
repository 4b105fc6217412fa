package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.ConfigChanges;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;

/** Creates topics; the request is answered when they are ready for use. */
final class CreateTopicsHandler extends ApiHandler<CreateTopicsRequestData> {
  private static final int DEFAULT = -1;
  private static final SettingValues DEFAULTS = TopicSettings.of(Map.of());

  private final TopicConfigs configs;

  CreateTopicsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.CREATE_TOPICS,
        CreateTopicsRequestData::new,
        2,
        7,
        Needs.to(CREATE, TOPIC).or(CREATE, CLUSTER).and(DESCRIBE_CONFIGS, TOPIC));
    this.configs = new TopicConfigs(loop.settings());
  }

  @Override
  protected void handle(CreateTopicsRequestData request, KafkaCall call) {
    Set<String> seen = new HashSet<>();
    Set<String> twice = new HashSet<>();
    request.topics().stream().filter(t -> !seen.add(t.name())).forEach(t -> twice.add(t.name()));
    List<CreatableTopic> once =
        request.topics().stream().filter(topic -> seen.remove(topic.name())).toList();
    call.answerWith(
        BoundedCalls.forEach(
            once,
            BoundedCalls.TOPIC_CHANGES,
            topic ->
                create(call.access(), topic, twice.contains(topic.name()), request.validateOnly())
                    .otherwise(failure -> failed(topic.name(), failure))),
        results -> {
          CreatableTopicResultCollection topics = new CreatableTopicResultCollection();
          results.forEach(topics::mustAdd);
          return new CreateTopicsResponseData().setTopics(topics);
        });
  }

  private Future<CreatableTopicResult> create(
      ClientAccess access, CreatableTopic topic, boolean twice, boolean validateOnly) {
    try {
      if (twice) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "topic '" + topic.name() + "' is in this request more than once");
      }
      if (!access.mayCreate(topic.name())) {
        throw new StreamException(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      }
      TopicName name = new TopicName(topic.name());
      Map<String, String> settings = settings(topic);
      if (!topic.assignments().isEmpty()) {
        return createOn(access, chosenReplicas(topic), name, settings, validateOnly)
            .map(made -> created(made, access));
      }
      ReplicationChecks.checkFactor(topic.replicationFactor(), loop.image().brokers().size());
      Future<TopicImage> made =
          topic.replicationFactor() == DEFAULT
              ? access.controller().createTopic(name, topic.numPartitions(), settings, validateOnly)
              : asked(
                  access,
                  new ControllerCommand.CreateTopic(
                      name,
                      topic.numPartitions(),
                      topic.replicationFactor(),
                      settings,
                      validateOnly));
      return made.map(image -> created(image, access));
    } catch (StreamException | InvalidReplicaAssignmentException e) {
      return Future.failedFuture(e);
    }
  }

  /** Creates a topic with an explicit replication factor, which it keeps when brokers join. */
  private Future<TopicImage> asked(ClientAccess access, ControllerCommand.CreateTopic create) {
    return access.controller().execute(create).map(ControllerResult.TopicChanged::topic);
  }

  private Future<TopicImage> createOn(
      ClientAccess access,
      ChosenReplicas replicas,
      TopicName name,
      Map<String, String> settings,
      boolean validateOnly) {
    Future<TopicImage> made =
        asked(
            access,
            new ControllerCommand.CreateTopic(
                name, replicas.partitions(), replicas.replicationFactor(), settings, validateOnly));
    return validateOnly ? made : made.compose(topic -> replicas.place(access.controller(), topic));
  }

  private ChosenReplicas chosenReplicas(CreatableTopic topic) {
    if (topic.numPartitions() != DEFAULT || topic.replicationFactor() != DEFAULT) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the request has both replica assignments and a partition count or replication factor;"
              + " with assignments, set both numbers to -1");
    }
    Map<Integer, List<Integer>> given = new TreeMap<>();
    for (CreatableReplicaAssignment assignment : topic.assignments()) {
      given.put(assignment.partitionIndex(), assignment.brokerIds());
    }
    for (int partition = 0; partition < topic.assignments().size(); partition++) {
      if (!given.containsKey(partition)) {
        throw new InvalidReplicaAssignmentException(
            "the replica assignment of partition "
                + partition
                + " is missing; partitions are numbered from 0");
      }
    }
    return ChosenReplicas.of(given.values(), loop.image());
  }

  private static Map<String, String> settings(CreatableTopic topic) {
    Map<String, String> settings = new HashMap<>();
    topic
        .configs()
        .forEach(
            config -> {
              if (config.value() == null) {
                throw new StreamException(
                    ErrorCode.INVALID_CONFIG, config.name() + " has no value; expected one");
              }
              settings.put(
                  config.name(),
                  ConfigChanges.spelledHere(DEFAULTS, config.name(), config.value()));
            });
    ThrottledReplicas.discard(name -> Optional.ofNullable(settings.remove(name)));
    return settings;
  }

  private CreatableTopicResult created(TopicImage topic, ClientAccess access) {
    CreatableTopicResult result =
        new CreatableTopicResult()
            .setName(topic.name().value())
            .setErrorMessage(null)
            .setTopicId(TopicIds.uuid(topic.id()));
    if (!access.allows(DESCRIBE_CONFIGS, TOPIC, topic.name().value())) {
      return result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
    return result
        .setNumPartitions(topic.partitions().size())
        .setReplicationFactor((short) topic.partitions().get(0).replicas().size())
        .setConfigs(configs.of(topic).stream().map(DescribedSetting::ofNewTopic).toList());
  }

  private static CreatableTopicResult failed(String name, Throwable failure) {
    return new CreatableTopicResult()
        .setName(name)
        .setErrorCode(KafkaErrors.of(failure).code())
        .setErrorMessage(failure.getMessage());
  }
}
