package io.millrace.group;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.group.GroupRecord.ClassicPart;
import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.StreamsClient;
import io.millrace.model.group.StreamsTopology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates of the heap that the parts of groups take. */
final class GroupSizes {
  /** A group without members, with its timers and what it keeps of its last change. */
  private static final long GROUP_BYTES = 2_500;

  /** A member, with its timers and its entries in maps. */
  private static final long MEMBER_BYTES = 900;

  /** An entry in a set or map, with a small key: a topic, a partition or a task. */
  static final long ENTRY_BYTES = 120;

  private static final long OFFSET_BYTES = 150;
  private static final long OFFSETS_OF_GROUP_BYTES = 200;
  private static final long SUBSCRIBED_BYTES = 190;
  private static final long END_OFFSET_BYTES = 24;

  private GroupSizes() {}

  /** Of a committed offset as it is loaded, when it shares nothing with others; 0 for none. */
  static long of(@Nullable OffsetCommitValue offset) {
    if (offset == null) {
      return 0;
    }
    return OFFSET_BYTES + bytesOf(offset.topic().value()) + bytesOf(offset.metadata());
  }

  /** Of a group without members, whose id is also in what it keeps of its last change. */
  static long ofGroup(String groupId) {
    return GROUP_BYTES + 2 * bytesOf(groupId);
  }

  /** Of the table that holds a group's offsets. */
  static long ofOffsets(String groupId) {
    return OFFSETS_OF_GROUP_BYTES + bytesOf(groupId);
  }

  /** Of a group's entry in {@link GroupAges}; 0 for none. */
  static long of(String groupId, GroupRecord.@Nullable GroupAge age) {
    return age == null
        ? 0
        : ENTRY_BYTES + bytesOf(groupId) + ENTRY_BYTES / 3 * age.droppedTopics().size();
  }

  /** Of one entry in {@link FirstSubscriptions}; 0 for none. */
  static long of(GroupRecord.Subscribed to, GroupRecord.@Nullable FirstSubscription first) {
    return first == null
        ? 0
        : SUBSCRIBED_BYTES + bytesOf(to.name()) + END_OFFSET_BYTES * first.endOffsets().size();
  }

  /** Of a member, whose id is also in records and in the cause of a rebalance. */
  static long ofMember(String memberId, Optional<String> instanceId, ClientOrigin origin) {
    return MEMBER_BYTES
        + 3 * (bytesOf(memberId) + bytesOf(instanceId.orElse("")) + bytesOf(origin.clientId()));
  }

  static long ofProtocols(List<Protocol> protocols) {
    long bytes = 0;
    for (Protocol protocol : protocols) {
      bytes += ENTRY_BYTES + bytesOf(protocol.name()) + protocol.metadata().size();
    }
    return bytes;
  }

  /**
   * Of a subscription, with the topics that it is resolved to.
   *
   * @param regex empty for none; compiled, it takes far more than its text
   */
  static long ofSubscription(List<String> topics, String regex) {
    return ofNames(topics) + (regex.isEmpty() ? 0 : GROUP_BYTES + ENTRY_BYTES * regex.length());
  }

  static long ofNames(List<String> names) {
    return names.stream().mapToLong(name -> ENTRY_BYTES / 2 + bytesOf(name)).sum();
  }

  static long of(String memberId, @Nullable ConsumerMemberValue member) {
    if (member == null) {
      return 0;
    }
    return ofMember(memberId, member.instanceId(), member.origin())
        + bytesOf(member.rackId().orElse(""))
        + ofSubscription(member.subscribedTopicNames(), member.subscribedTopicRegex())
        + member.reader().map(reader -> ofNames(reader.groups())).orElse(0L)
        + ofProtocols(member.classic().map(ClassicPart::protocols).orElse(List.of()));
  }

  /** Of a set of partitions, which has a bit for each; 0 for none. */
  static long of(@Nullable AssignedPartitions partitions) {
    return partitions == null ? 0 : ENTRY_BYTES * (1L + partitions.topics().size());
  }

  static long of(String memberId, @Nullable StreamsMember member) {
    if (member == null) {
      return 0;
    }
    long tasks =
        Stream.of(member.target(), member.assigned(), member.pendingRevocation())
            .mapToLong(each -> each.active().size() + each.standby().size())
            .sum();
    return of(memberId, member.client()) + 3 * ENTRY_BYTES * tasks / 2;
  }

  static long of(String memberId, @Nullable ShareMember member) {
    if (member == null) {
      return 0;
    }
    return ofMember(memberId, member.rackId(), member.origin())
        + ofNames(member.topics())
        + member.assigned().stream()
            .mapToLong(topic -> ENTRY_BYTES + 20L * topic.partitions().size())
            .sum();
  }

  static long of(String memberId, StreamsClient client) {
    return ofMember(memberId, client.rackId(), client.origin())
        + MEMBER_BYTES
        + bytesOf(client.processId())
        + bytesOf(client.endpoint().map(StreamsClient.Endpoint::host).orElse(""))
        + ofTexts(client.tags());
  }

  /** Of a topology and its configured form; 0 for none. */
  static long of(@Nullable StreamsTopology topology) {
    if (topology == null) {
      return 0;
    }
    long bytes = 0;
    for (StreamsTopology.Subtopology part : topology.subtopologies()) {
      bytes += MEMBER_BYTES + bytesOf(part.id());
      bytes +=
          Stream.concat(
                  Stream.of(part.sourceTopics(), part.repartitionSinkTopics()),
                  part.copartitionGroups().stream())
              .flatMap(Collection::stream)
              .mapToLong(topic -> ENTRY_BYTES + bytesOf(topic.value()))
              .sum();
      bytes +=
          Stream.concat(part.repartitionSourceTopics().stream(), part.changelogTopics().stream())
              .mapToLong(
                  one -> 2 * ENTRY_BYTES + bytesOf(one.name().value()) + ofTexts(one.settings()))
              .sum();
    }
    return bytes;
  }

  private static long ofTexts(Map<String, String> texts) {
    return texts.entrySet().stream()
        .mapToLong(entry -> bytesOf(entry.getKey()) + bytesOf(entry.getValue()))
        .sum();
  }
}
