package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PartitionDescription;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The conversion of topics to the descriptions in messages. */
final class DescribedTopics {
  private DescribedTopics() {}

  /** A topic, with its settings for a client that may describe them. */
  static TopicDescription topic(TopicImage topic, ClientAccess access) {
    List<PartitionDescription> partitions =
        topic.partitions().stream().map(DescribedTopics::partition).toList();
    return new TopicDescription(
        topic.name().value(),
        topic.id().toString(),
        ErrorCode.NONE.id(),
        partitions,
        access.allows(DESCRIBE_CONFIGS, TOPIC, topic.name().value())
            ? topic.settings().given()
            : forWriters(topic));
  }

  /**
   * The settings by which a writer knows that it has to locate or place its keys, or to look for
   * erasures.
   */
  private static Map<String, String> forWriters(TopicImage topic) {
    Map<String, String> shown = new HashMap<>(topic.settings().given());
    shown
        .keySet()
        .retainAll(
            List.of(TopicSettings.ERASURE_ENABLE.name(), TopicSettings.CLEANUP_POLICY.name()));
    if (KeyPartitions.areLookedUp(topic)) {
      shown.put(TopicSettings.KEY_INDEX_ENABLE.name(), "true");
    }
    return shown;
  }

  static TopicDescription withoutMark(TopicDescription topic) {
    Map<String, String> shown = new HashMap<>(topic.getSettings());
    return shown.remove(TopicSettings.AUTOMATIC.name()) == null
        ? topic
        : new TopicDescription(
            topic.getName(),
            topic.getTopicId(),
            topic.getErrorCode(),
            topic.getPartitions(),
            shown);
  }

  /** The topic of this name, or a description with the error. */
  static TopicDescription named(String name, ClientAccess access) {
    try {
      return topic(access.requireTopic(DESCRIBE, name), access);
    } catch (StreamException e) {
      return missing(name, e.code());
    }
  }

  private static TopicDescription missing(String name, ErrorCode error) {
    return new TopicDescription(name, "", error.id(), List.of(), Map.of());
  }

  private static PartitionDescription partition(PartitionImage partition) {
    return new PartitionDescription(
        partition.partition(),
        partition.leader().map(NodeId::value).orElse(-1),
        partition.leaderEpoch(),
        partition.replicas().stream().map(NodeId::value).toList(),
        partition.inSyncReplicas().stream().map(NodeId::value).toList());
  }

  static TopicChanged topicChanged(long requestId, TopicImage topic) {
    return new TopicChanged(
        requestId, topic.name().value(), topic.id().toString(), topic.partitions().size());
  }
}
