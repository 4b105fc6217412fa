package io.millrace.endpoint.kafka.group;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.endpoint.kafka.TopicLookup;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The part of an OffsetFetch request for one group: creates the request to the group's coordinator
 * and converts the reply to Kafka's response. Topics that do not exist are handled here.
 */
final class OffsetQuery {
  private static final long NO_OFFSET = -1;

  private final TopicLookup lookup;
  private final OffsetFetchRequestGroup group;
  private final Map<TopicName, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
  private final List<OffsetFetchResponseTopics> unknown = new ArrayList<>();
  private final @Nullable List<TopicPartition> partitions;

  /**
   * @param lookup finds topics that the client may describe
   */
  OffsetQuery(TopicLookup lookup, OffsetFetchRequestGroup group) {
    this.lookup = lookup;
    this.group = group;
    this.partitions = group.topics() == null ? null : partitions(group.topics());
  }

  private List<TopicPartition> partitions(List<OffsetFetchRequestTopics> asked) {
    List<TopicPartition> found = new ArrayList<>();
    for (OffsetFetchRequestTopics topic : asked) {
      TopicName name = nameOf(topic);
      if (name == null) {
        unknown.add(failed(topic, lookup.error(topic.name(), topic.topicId())));
        continue;
      }
      topics.put(name, answer(topic));
      for (int partition : topic.partitionIndexes()) {
        found.add(new TopicPartition(name, partition));
      }
    }
    return found;
  }

  /** Committed offsets may outlive their topic, so the name is sufficient. */
  private @Nullable TopicName nameOf(OffsetFetchRequestTopics topic) {
    if (lookup.byId()) {
      TopicImage found = lookup.find(topic.name(), topic.topicId());
      return found == null ? null : found.name();
    } else if (!lookup.access().allows(DESCRIBE, TOPIC, topic.name())) {
      return null;
    }
    try {
      return new TopicName(topic.name());
    } catch (StreamException e) {
      // Not a valid topic name, so there is no such topic.
      return null;
    }
  }

  private static OffsetFetchResponseTopics answer(OffsetFetchRequestTopics topic) {
    return new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
  }

  private static OffsetFetchResponseTopics failed(OffsetFetchRequestTopics topic, Errors error) {
    return answer(topic)
        .setPartitions(
            topic.partitionIndexes().stream()
                .map(partition -> none(partition).setErrorCode(error.code()))
                .toList());
  }

  private static OffsetFetchResponsePartitions none(int partition) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(partition)
        .setCommittedOffset(NO_OFFSET)
        .setMetadata("");
  }

  /** The request to the group's coordinator. */
  GroupRequest.FetchOffsets request(boolean requireStable) {
    return new GroupRequest.FetchOffsets(
        group.groupId(),
        group.memberId() == null ? null : CoordinatorCalls.member(group.memberId(), null),
        group.memberEpoch(),
        partitions,
        requireStable);
  }

  /** Converts the coordinator's reply. */
  OffsetFetchResponseGroup answered(GroupReply.OffsetsFetched fetched) {
    if (fetched.error().isError()) {
      return refused(fetched.error());
    }
    for (CommittedOffset offset : fetched.offsets()) {
      OffsetFetchResponseTopics topic = topicOf(offset.partition().topic());
      if (topic != null) {
        topic.partitions().add(position(offset));
      }
    }
    List<OffsetFetchResponseTopics> all = new ArrayList<>(topics.values());
    all.addAll(unknown);
    return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(all);
  }

  /**
   * Null if the client may not describe the topic, or uses topic ids and the topic has none any
   * more.
   */
  private @Nullable OffsetFetchResponseTopics topicOf(TopicName name) {
    OffsetFetchResponseTopics known = topics.get(name);
    if (known != null) {
      return known;
    } else if (!lookup.access().allows(DESCRIBE, TOPIC, name.value())) {
      return null;
    }
    OffsetFetchResponseTopics topic = new OffsetFetchResponseTopics().setName(name.value());
    if (lookup.byId()) {
      TopicImage found = lookup.access().topic(DESCRIBE, name.value());
      if (found == null) {
        return null;
      }
      topic.setTopicId(TopicIds.uuid(found.id()));
    }
    topics.put(name, topic);
    return topic;
  }

  private static OffsetFetchResponsePartitions position(CommittedOffset offset) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(offset.partition().partition())
        .setCommittedOffset(offset.offset())
        .setCommittedLeaderEpoch(offset.leaderEpoch())
        .setMetadata(offset.metadata())
        .setErrorCode(CoordinatorCalls.code(offset.error()));
  }

  /**
   * The response for a group with an error; the oldest clients look for the error in the
   * partitions.
   */
  OffsetFetchResponseGroup refused(GroupError error) {
    Errors known = CoordinatorCalls.errors(error);
    // Java consumers before 3.9 do not expect COORDINATOR_NOT_AVAILABLE here and fail.
    Errors told = known == Errors.COORDINATOR_NOT_AVAILABLE ? Errors.NOT_COORDINATOR : known;
    List<OffsetFetchRequestTopics> asked = group.topics();
    return new OffsetFetchResponseGroup()
        .setGroupId(group.groupId())
        .setErrorCode(told.code())
        .setTopics(
            asked == null ? List.of() : asked.stream().map(topic -> failed(topic, told)).toList());
  }
}
