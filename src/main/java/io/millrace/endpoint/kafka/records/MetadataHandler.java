package io.millrace.endpoint.kafka.records;

import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicCreation;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBrokerCollection;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/**
 * Returns the brokers, topics and partitions. A missing topic is created if the client and {@code
 * auto.create.topics.enable} allow it, and returned as soon as it is ready for use.
 */
final class MetadataHandler extends ApiHandler<MetadataRequestData> {
  private static final int NULL_MEANS_ALL_VERSION = 1;
  private static final int NULLABLE_NAME_VERSION = 12;
  private static final int NO_LEADER = -1;
  private static final int LISTENER_ERROR_VERSION = 6;

  /**
   * The time limit for creating topics in one request; clients ask again for the rest. It is well
   * below the 30 s after which clients consider a request lost.
   */
  private static final long CREATION_TIME_MS = 10_000;

  private final TopicCreation creation;

  MetadataHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.METADATA,
        MetadataRequestData::new,
        0,
        13,
        Needs.to(DESCRIBE, TOPIC).and(CREATE, TOPIC).or(CREATE, CLUSTER));
    this.creation = new TopicCreation(loop);
  }

  @Override
  protected void handle(MetadataRequestData request, KafkaCall call) {
    List<MetadataRequestTopic> asked = request.topics();
    boolean all = asked == null || (asked.isEmpty() && call.version() < NULL_MEANS_ALL_VERSION);
    if (all) {
      List<MetadataResponseTopic> topics = new ArrayList<>();
      call.access().topics(DESCRIBE).forEach(topic -> topics.add(described(topic)));
      call.answer(response(request, call, topics));
      call.connection().addressUse().onListed();
      return;
    }
    long creationEndNanos = loop.inMs(CREATION_TIME_MS);
    call.answerWith(
        BoundedCalls.forEach(
            asked,
            BoundedCalls.TOPIC_CHANGES,
            topic -> find(request, topic, call, creationEndNanos)),
        found -> response(request, call, found));
  }

  private Future<MetadataResponseTopic> find(
      MetadataRequestData request,
      MetadataRequestTopic asked,
      KafkaCall call,
      long creationEndNanos) {
    ClientAccess access = call.access();
    String text = asked.name();
    // Kafka's admin client sends an empty name, other clients send none.
    if (text == null || !asked.topicId().equals(Uuid.ZERO_UUID)) {
      return Future.succeededFuture(byId(asked.topicId(), access, call.version()));
    }
    if (!access.allows(DESCRIBE, TOPIC, text)) {
      return Future.succeededFuture(failed(text, Errors.TOPIC_AUTHORIZATION_FAILED));
    }
    TopicName name;
    try {
      name = new TopicName(text);
    } catch (StreamException e) {
      return Future.succeededFuture(failed(text, Errors.INVALID_TOPIC_EXCEPTION));
    }
    TopicImage topic = access.topic(DESCRIBE, text);
    if (topic != null) {
      return Future.succeededFuture(described(topic));
    }
    if (!request.allowAutoTopicCreation() || !creation.allows(name)) {
      return Future.succeededFuture(failed(text, Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }
    if (!access.mayCreate(text)) {
      return Future.succeededFuture(failed(text, Errors.TOPIC_AUTHORIZATION_FAILED));
    }
    if (loop.nowNanos() - creationEndNanos >= 0) {
      return Future.succeededFuture(failed(text, Errors.LEADER_NOT_AVAILABLE));
    }
    return creation
        .findOrCreate(name, access)
        .onFailure(failure -> call.onRefused(String.valueOf(failure.getMessage())))
        .map(MetadataHandler::described)
        .otherwise(failure -> failed(text, creation.errorOf(name, failure)));
  }

  private static MetadataResponseTopic byId(Uuid id, ClientAccess access, short version) {
    TopicImage topic = access.topic(DESCRIBE, TopicIds.of(id));
    if (topic != null) {
      return described(topic);
    }
    return new MetadataResponseTopic()
        .setName(version >= NULLABLE_NAME_VERSION ? null : "")
        .setTopicId(id)
        .setErrorCode(KafkaErrors.of(access.whyMissing(TopicIds.of(id))).code());
  }

  private static MetadataResponseTopic failed(String name, Errors error) {
    return new MetadataResponseTopic().setName(name).setErrorCode(error.code());
  }

  private static MetadataResponseTopic described(TopicImage topic) {
    List<MetadataResponsePartition> partitions = new ArrayList<>(topic.partitions().size());
    topic.partitions().forEach(partition -> partitions.add(described(partition)));
    return new MetadataResponseTopic()
        .setName(topic.name().value())
        .setTopicId(TopicIds.uuid(topic.id()))
        .setIsInternal(topic.isInternal())
        .setPartitions(partitions);
  }

  private static MetadataResponsePartition described(PartitionImage partition) {
    Errors error = partition.leader().isPresent() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE;
    return new MetadataResponsePartition()
        .setErrorCode(error.code())
        .setPartitionIndex(partition.partition())
        .setLeaderId(partition.leader().map(NodeId::value).orElse(NO_LEADER))
        .setLeaderEpoch(partition.leaderEpoch())
        .setReplicaNodes(Brokers.numbers(partition.replicas()))
        .setIsrNodes(Brokers.numbers(partition.inSyncReplicas()));
  }

  private MetadataResponseData response(
      MetadataRequestData request, KafkaCall call, List<MetadataResponseTopic> found) {
    MetadataResponseTopicCollection topics = new MetadataResponseTopicCollection(found.size());
    for (MetadataResponseTopic topic : found) {
      if (request.includeTopicAuthorizedOperations() && topic.name() != null) {
        topic.setTopicAuthorizedOperations(
            AuthorizedOperations.ofTopic(call.access(), topic.name()));
      }
      topics.mustAdd(topic);
    }
    Brokers known = Brokers.of(call);
    MetadataResponseBrokerCollection brokers = new MetadataResponseBrokerCollection();
    for (Brokers.Broker broker : known.all(false)) {
      brokers.add(
          new MetadataResponseBroker()
              .setNodeId(broker.id())
              .setHost(broker.address().host())
              .setPort(broker.address().port())
              .setRack(broker.rack()));
    }
    for (MetadataResponseTopic topic : topics) {
      for (MetadataResponsePartition partition : topic.partitions()) {
        partition.setOfflineReplicas(known.offline(partition.replicaNodes()));
        if (known.lacksListener(partition.leaderId())) {
          Errors error =
              call.version() >= LISTENER_ERROR_VERSION
                  ? Errors.LISTENER_NOT_FOUND
                  : Errors.LEADER_NOT_AVAILABLE;
          partition.setLeaderId(NO_LEADER).setErrorCode(error.code());
        }
      }
    }
    if (brokers.size() == 1 || found.stream().anyMatch(this::isLedHere)) {
      call.connection().addressUse().onTold();
    }
    return new MetadataResponseData()
        .setBrokers(brokers)
        .setClusterId(loop.image().clusterId())
        .setControllerId(known.controller())
        .setTopics(topics)
        .setClusterAuthorizedOperations(
            request.includeClusterAuthorizedOperations()
                ? AuthorizedOperations.ofCluster(call.access())
                : AuthorizedOperations.NOT_ASKED);
  }

  private boolean isLedHere(MetadataResponseTopic topic) {
    return topic.partitions().stream().anyMatch(each -> each.leaderId() == loop.nodeId());
  }
}
