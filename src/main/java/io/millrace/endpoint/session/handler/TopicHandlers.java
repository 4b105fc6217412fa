package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.report.TopicReport;
import io.millrace.bus.report.Traffic;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.AcceptLoss;
import io.millrace.protocol.stream.message.AlterReplicationFactor;
import io.millrace.protocol.stream.message.AlterTopic;
import io.millrace.protocol.stream.message.BlockedPartition;
import io.millrace.protocol.stream.message.BlockingTransactionsListed;
import io.millrace.protocol.stream.message.CreatePartitions;
import io.millrace.protocol.stream.message.CreateReplicatedTopic;
import io.millrace.protocol.stream.message.CreateTopic;
import io.millrace.protocol.stream.message.DeleteTopic;
import io.millrace.protocol.stream.message.DescribeTopicLoads;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.LossAccepted;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.PartitionLoss;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicDescription;
import io.millrace.protocol.stream.message.TopicLoadEntry;
import io.millrace.protocol.stream.message.TopicLoadsDescribed;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** The handlers of requests that create, change, delete and list topics. */
final class TopicHandlers {
  private TopicHandlers() {}

  /** Creates a topic. */
  static void createTopic(
      StreamSession session, CreateTopic message, ByteBuf frame, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access
            .controller()
            .createTopic(
                name, message.getPartitions(), message.getSettings(), message.getValidateOnly()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Creates a topic with a replication factor. */
  static void createReplicatedTopic(
      StreamSession session, CreateReplicatedTopic message, ByteBuf frame, ClientAccess access) {
    ControllerCommand.CreateTopic create =
        new ControllerCommand.CreateTopic(
            new TopicName(message.getTopic()),
            message.getPartitions(),
            message.getReplicationFactor(),
            message.getSettings(),
            message.getValidateOnly());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().execute(create),
        created -> DescribedTopics.topicChanged(message.getRequestId(), created.topic()));
  }

  /** Describes the sizes and rates of topics. */
  static void describeTopicLoads(
      StreamSession session, DescribeTopicLoads message, ByteBuf frame, ClientAccess access) {
    List<String> names =
        message.getTopics().isEmpty()
            ? access.topics(DESCRIBE).stream().map(topic -> topic.name().value()).toList()
            : message.getTopics();
    message.getTopics().forEach(name -> access.requireTopic(DESCRIBE, name));
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        TopicReport.ask(session.loop().clients().reports(), names.size() == 1 ? names.get(0) : ""),
        reports ->
            new TopicLoadsDescribed(
                message.getRequestId(),
                names.stream().map(name -> entry(name, TopicReport.total(name, reports))).toList(),
                reports.missing().stream().map(NodeId::value).toList()));
  }

  private static TopicLoadEntry entry(String topic, Traffic load) {
    return new TopicLoadEntry(
        topic, load.sizeBytes(), load.recordsInPerSecond(), load.bytesInPerSecond());
  }

  /** Changes settings of a topic. */
  static void alterTopic(
      StreamSession session, AlterTopic message, ByteBuf frame, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().alterTopic(name, message.getSettings()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Changes the replication factor of a topic. */
  static void alterReplicationFactor(
      StreamSession session, AlterReplicationFactor message, ByteBuf frame, ClientAccess access) {
    TopicName name = access.requireTopic(ALTER, message.getTopic()).name();
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().alterReplicationFactor(name, message.getReplicationFactor()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Adds partitions to a topic. */
  static void createPartitions(
      StreamSession session, CreatePartitions message, ByteBuf frame, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().createPartitions(name, message.getTotalPartitions()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Lets partitions continue without the records that they have lost. */
  static void acceptLoss(
      StreamSession session, AcceptLoss message, ByteBuf frame, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().acceptLoss(name, message.getPartitions(), message.getDryRun()),
        reports ->
            new LossAccepted(
                message.getRequestId(),
                reports.stream()
                    .map(
                        each ->
                            new PartitionLoss(
                                each.partition(), each.accepted(), each.served(), each.text()))
                    .toList()));
  }

  /** Deletes a topic. */
  static void deleteTopic(
      StreamSession session, DeleteTopic message, ByteBuf frame, ClientAccess access) {
    TopicImage topic = access.requireTopic(DELETE, message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        access.controller().deleteTopic(topic.name()),
        deleted ->
            new TopicChanged(
                message.getRequestId(), topic.name().value(), topic.id().toString(), 0));
  }

  /** Describes topics. */
  static void getMetadata(
      StreamSession session, GetMetadata message, ByteBuf frame, ClientAccess access) {
    List<TopicDescription> topics = new ArrayList<>();
    if (message.getTopics().isEmpty()) {
      access.topics(DESCRIBE).forEach(topic -> topics.add(DescribedTopics.topic(topic, access)));
    } else {
      message.getTopics().forEach(name -> topics.add(DescribedTopics.named(name, access)));
    }
    session.send(
        new MetadataReply(message.getRequestId(), session.loop().image().clusterId(), topics));
  }

  /** Finds the transactions behind which readers of committed records wait. */
  static void listBlockingTransactions(
      StreamSession session, ListBlockingTransactions message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    TopicImage topic = access.requireTopic(DESCRIBE, message.getTopic());
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        loop.services().blockingTransactions().find(topic, loop.requestDeadline()),
        found ->
            new BlockingTransactionsListed(
                message.getRequestId(),
                found.stream()
                    .map(
                        one ->
                            new BlockedPartition(
                                one.partition(),
                                one.lastStableOffset(),
                                one.highWatermark(),
                                one.producerId(),
                                access.allows(DESCRIBE, TRANSACTIONAL_ID, one.transactionalId())
                                    ? one.transactionalId()
                                    : "",
                                one.ageMs(),
                                one.coordinator()))
                    .toList()));
  }
}
