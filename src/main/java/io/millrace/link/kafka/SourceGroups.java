package io.millrace.link.kafka;

import io.millrace.link.Source;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * One reading of the offsets of a source's groups.
 *
 * <p>Threading: the link's thread.
 */
final class SourceGroups {

  /** The kinds of groups that have no committed offsets. */
  private static final Set<String> WITHOUT_OFFSETS = Set.of("share", "connect", "sr");

  private final SourceNetwork network;
  private final Predicate<String> groups;
  private final Set<String> topics;
  private final Map<String, List<OffsetCommit>> offsets = new TreeMap<>();
  private final Set<String> active = new HashSet<>();
  private final GroupWalk walk;

  SourceGroups(SourceNetwork network, Predicate<String> groups, Set<String> topics) {
    this.network = network;
    this.groups = groups;
    this.topics = topics;
    this.walk = new GroupWalk(network, "some groups' offsets are not copied");
  }

  CompletableFuture<Source.Groups> read(Collection<SourceAddress> brokers) {
    return walk.visit(
            brokers,
            group ->
                !WITHOUT_OFFSETS.contains(group.protocolType()) && groups.test(group.groupId()),
            this::read)
        .thenApply(problem -> new Source.Groups(offsets, active, problem));
  }

  private CompletableFuture<Void> read(SourceAddress broker, ListedGroup listed) {
    String group = listed.groupId();
    if (GroupWalk.hasMembers(listed)) {
      active.add(group);
    }
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    return network
        .ask(
            broker,
            OffsetFetchRequest.Builder.forTopicNames(request, false),
            OffsetFetchResponse.class)
        .thenAccept(reply -> add(group, reply.group(group)));
  }

  private void add(String group, OffsetFetchResponseGroup reply) {
    GroupWalk.require(reply.errorCode(), "group '" + group + "'");
    List<OffsetCommit> commits = new ArrayList<>();
    for (OffsetFetchResponseTopics topic : reply.topics()) {
      for (OffsetFetchResponsePartitions each : topic.partitions()) {
        if (!topics.contains(topic.name())) {
          continue;
        }
        GroupWalk.require(each.errorCode(), "group '" + group + "'");
        if (each.committedOffset() >= 0 && each.partitionIndex() >= 0) {
          commits.add(
              new OffsetCommit(
                  new TopicPartition(new TopicName(topic.name()), each.partitionIndex()),
                  each.committedOffset(),
                  Math.max(-1, each.committedLeaderEpoch()),
                  Objects.requireNonNullElse(each.metadata(), "")));
        }
      }
    }
    walk.count(commits.size());
    if (!commits.isEmpty()) {
      offsets.put(group, commits);
    }
  }
}
