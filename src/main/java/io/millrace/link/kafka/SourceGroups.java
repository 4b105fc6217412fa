package io.millrace.link.kafka;

import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.link.LagCause;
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
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * One reading of the offsets of a source's groups. Each broker lists the groups that it coordinates
 * and is asked for their offsets; one that fails does not keep the others' from being read.
 *
 * <p>Threading: the link's thread.
 */
final class SourceGroups {
  private static final int MAX_OFFSETS = 200_000;

  /** The kinds of groups that have no committed offsets. */
  private static final Set<String> WITHOUT_OFFSETS = Set.of("share", "connect", "sr");

  /** The states of groups without members; Kafka before 2.6 tells none. */
  private static final Set<String> WITHOUT_MEMBERS = Set.of("", "Empty", "Dead");

  private final SourceNetwork network;
  private final Predicate<String> groups;
  private final Set<String> topics;
  private final Map<String, List<OffsetCommit>> offsets = new TreeMap<>();
  private final Set<String> active = new HashSet<>();
  private int count;
  private String problem = "";

  SourceGroups(SourceNetwork network, Predicate<String> groups, Set<String> topics) {
    this.network = network;
    this.groups = groups;
    this.topics = topics;
  }

  CompletableFuture<Source.Groups> read(Collection<SourceAddress> brokers) {
    return all(brokers.stream().map(this::readFrom))
        .thenApply(done -> new Source.Groups(offsets, active, problem));
  }

  /** Waits for all parts; the failure of one becomes the problem. */
  private CompletableFuture<Void> all(Stream<CompletableFuture<Void>> parts) {
    return CompletableFuture.allOf(
        parts
            .map(part -> part.handle((done, failure) -> failure == null || note(failure)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private boolean note(Throwable failure) {
    problem = "some groups' offsets are not copied: " + SourceException.of(failure).getMessage();
    return false;
  }

  private CompletableFuture<Void> readFrom(SourceAddress broker) {
    return network
        .ask(
            broker,
            new ListGroupsRequest.Builder(new ListGroupsRequestData()),
            ListGroupsResponse.class)
        .thenCompose(
            reply -> {
              require(reply.data().errorCode(), "the groups of " + broker);
              return all(
                  reply.data().groups().stream()
                      .filter(group -> !WITHOUT_OFFSETS.contains(group.protocolType()))
                      .filter(group -> groups.test(group.groupId()))
                      .limit(MAX_OFFSETS + 1)
                      .map(group -> read(broker, group)));
            });
  }

  private CompletableFuture<Void> read(SourceAddress broker, ListedGroup listed) {
    String group = listed.groupId();
    if (!WITHOUT_MEMBERS.contains(listed.groupState())) {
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
    require(reply.errorCode(), "group '" + group + "'");
    List<OffsetCommit> commits = new ArrayList<>();
    for (OffsetFetchResponseTopics topic : reply.topics()) {
      for (OffsetFetchResponsePartitions each : topic.partitions()) {
        if (topics.contains(topic.name())
            && each.committedOffset() >= 0
            && each.partitionIndex() >= 0) {
          commits.add(
              new OffsetCommit(
                  new TopicPartition(new TopicName(topic.name()), each.partitionIndex()),
                  each.committedOffset(),
                  Math.max(-1, each.committedLeaderEpoch()),
                  Objects.requireNonNullElse(each.metadata(), "")));
        }
      }
    }
    count += commits.size();
    if (count > MAX_OFFSETS) {
      throw new SourceException(
          LagCause.REFUSED, "there are more than " + MAX_OFFSETS + "; choose groups with --groups");
    } else if (!commits.isEmpty()) {
      offsets.put(group, commits);
    }
  }

  private static void require(short errorCode, String what) {
    if (errorCode != Errors.NONE.code()) {
      throw SourceMetadata.refusal(Errors.forCode(errorCode), what);
    }
  }
}
