package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.report.TopicReport;
import io.millrace.bus.report.Traffic;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.SplitAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.MovedKeys;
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
import io.millrace.protocol.stream.message.DescribeKeyHistory;
import io.millrace.protocol.stream.message.DescribeSplits;
import io.millrace.protocol.stream.message.DescribeTopicLoads;
import io.millrace.protocol.stream.message.ForcePartitions;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.KeyHistoryDescribed;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.LossAccepted;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.PartitionLoss;
import io.millrace.protocol.stream.message.SplitChild;
import io.millrace.protocol.stream.message.SplitReported;
import io.millrace.protocol.stream.message.SplitTopic;
import io.millrace.protocol.stream.message.SplitsDescribed;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicDescription;
import io.millrace.protocol.stream.message.TopicLoadEntry;
import io.millrace.protocol.stream.message.TopicLoadsDescribed;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The handlers of requests that create, change, delete and list topics. */
final class TopicHandlers {
  private TopicHandlers() {}

  /** Creates a topic. */
  static Call<?> createTopic(SessionLoop loop, CreateTopic message, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    return new Call<>(
        () ->
            access
                .controller()
                .createTopic(
                    name,
                    message.getPartitions(),
                    message.getSettings(),
                    message.getValidateOnly()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Creates a topic with a replication factor. */
  static Call<?> createReplicatedTopic(
      SessionLoop loop, CreateReplicatedTopic message, ClientAccess access) {
    ControllerCommand.CreateTopic create =
        new ControllerCommand.CreateTopic(
            new TopicName(message.getTopic()),
            message.getPartitions(),
            message.getReplicationFactor(),
            message.getSettings(),
            message.getValidateOnly());
    return new Call<>(
        () -> access.controller().execute(create),
        created -> DescribedTopics.topicChanged(message.getRequestId(), created.topic()));
  }

  /** Describes the sizes and rates of topics. */
  static Call<?> describeTopicLoads(
      SessionLoop loop, DescribeTopicLoads message, ClientAccess access) {
    List<String> names =
        message.getTopics().isEmpty()
            ? access.topics(DESCRIBE).stream().map(topic -> topic.name().value()).toList()
            : message.getTopics();
    message.getTopics().forEach(name -> access.requireTopic(DESCRIBE, name));
    return new Call<>(
        () -> TopicReport.ask(loop.clients().reports(), names.size() == 1 ? names.get(0) : ""),
        reports ->
            new TopicLoadsDescribed(
                message.getRequestId(),
                names.stream().map(name -> entry(name, TopicReport.total(name, reports))).toList(),
                reports.missing().stream().map(NodeId::value).toList()));
  }

  /** Reports the size and progress of a topic's key history index. */
  static Call<?> describeKeyHistory(
      SessionLoop loop, DescribeKeyHistory message, ClientAccess access) {
    String name = access.requireTopic(DESCRIBE, message.getTopic()).name().value();
    return new Call<>(
        () ->
            TopicReport.ask(loop.clients().reports(), name)
                .map(reports -> TopicReport.total(name, reports)),
        all ->
            new KeyHistoryDescribed(
                message.getRequestId(),
                all.keyHistoryBytes(),
                all.indexedBytes(),
                Math.max(0, all.sizeBytes() - all.indexedBytes())));
  }

  private static TopicLoadEntry entry(String topic, Traffic load) {
    return new TopicLoadEntry(
        topic, load.sizeBytes(), load.recordsInPerSecond(), load.bytesInPerSecond());
  }

  /** Changes settings of a topic. */
  static Call<?> alterTopic(SessionLoop loop, AlterTopic message, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    return new Call<>(
        () -> access.controller().alterTopic(name, message.getSettings()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Changes the replication factor of a topic. */
  static Call<?> alterReplicationFactor(
      SessionLoop loop, AlterReplicationFactor message, ClientAccess access) {
    TopicName name = access.requireTopic(ALTER, message.getTopic()).name();
    return new Call<>(
        () -> access.controller().alterReplicationFactor(name, message.getReplicationFactor()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  /** Adds partitions to a topic that is not compacted. */
  static Call<?> createPartitions(SessionLoop loop, CreatePartitions message, ClientAccess access) {
    TopicImage topic = access.requireTopic(Operation.ALTER, message.getTopic());
    MovedKeys.refuse(topic, loop.settings().ofTopic(topic), message.getTotalPartitions());
    return forcePartitions(
        loop,
        new ForcePartitions(
            message.getRequestId(), message.getTopic(), message.getTotalPartitions()),
        access);
  }

  static Call<?> forcePartitions(SessionLoop loop, ForcePartitions message, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    return new Call<>(
        () -> access.controller().createPartitions(name, message.getTotalPartitions()),
        topic -> DescribedTopics.topicChanged(message.getRequestId(), topic));
  }

  static Call<?> splitTopic(SessionLoop loop, SplitTopic message, ClientAccess access) {
    return new Call<>(
        () ->
            new SplitAdmin(loop.admin(), loop.settings(), access)
                .split(
                    message.getTopic(),
                    message.getFromPartitions(),
                    message.getDryRun(),
                    message.getForce(),
                    message.getTimeoutMs()),
        report ->
            new SplitReported(
                message.getRequestId(),
                report.finished(),
                report.newLeaders(),
                report.unorderedClients(),
                report.notChecked()));
  }

  /** Lists the partitions that splits have created. */
  static Call<?> describeSplits(SessionLoop loop, DescribeSplits message, ClientAccess access) {
    TopicImage topic = access.requireTopic(DESCRIBE, message.getTopic());
    return new Call<>(
        () -> Future.succeededFuture(topic.splits().children()),
        children ->
            new SplitsDescribed(
                message.getRequestId(),
                children.stream()
                    .map(each -> new SplitChild(each.partition(), each.parent(), each.boundary()))
                    .toList()));
  }

  /** Lets partitions continue without the records that they have lost. */
  static Call<?> acceptLoss(SessionLoop loop, AcceptLoss message, ClientAccess access) {
    TopicName name = new TopicName(message.getTopic());
    return new Call<>(
        () -> access.controller().acceptLoss(name, message.getPartitions(), message.getDryRun()),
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
  static Call<?> deleteTopic(SessionLoop loop, DeleteTopic message, ClientAccess access) {
    TopicImage topic = access.requireTopic(DELETE, message.getTopic());
    return new Call<>(
        () -> access.controller().deleteTopic(topic.name()),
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
    if (!session.status.wantsAutomaticSettings()) {
      topics.replaceAll(DescribedTopics::withoutMark);
    }
    session.send(
        new MetadataReply(message.getRequestId(), session.loop().image().clusterId(), topics));
  }

  /** Finds the transactions behind which readers of committed records wait. */
  static Call<?> listBlockingTransactions(
      SessionLoop loop, ListBlockingTransactions message, ClientAccess access) {
    TopicImage topic = access.requireTopic(DESCRIBE, message.getTopic());
    return new Call<>(
        () -> loop.services().blockingTransactions().find(topic, loop.requestDeadline()),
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
