package io.millrace.link.kafka;

import io.millrace.link.Source;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/**
 * One reading of the start offsets and settings of a source's share groups (KIP-932).
 *
 * <p>Threading: the link's thread.
 */
final class SourceQueues {
  private static final List<String> SETTINGS =
      Setting.constantsOf(OwnShareSettings.class).stream()
          .filter(each -> each != OwnShareSettings.AUTOMATIC)
          .map(Setting::name)
          .toList();

  private final SourceNetwork network;
  private final Predicate<String> wanted;
  private final SourceMetadata.Snapshot known;
  private final GroupWalk walk;
  private final Map<String, Source.Queue> queues = new TreeMap<>();

  /**
   * @param known has the topics whose offsets are wanted
   */
  SourceQueues(SourceNetwork network, Predicate<String> wanted, SourceMetadata.Snapshot known) {
    this.network = network;
    this.wanted = wanted;
    this.known = known;
    this.walk = new GroupWalk(network, "some queues are not copied");
  }

  CompletableFuture<Source.Queues> read() {
    return walk.visit(
            known.brokers().values(),
            group -> group.protocolType().equals("share") && wanted.test(group.groupId()),
            this::read)
        .thenApply(problem -> new Source.Queues(queues, problem));
  }

  private CompletableFuture<Void> read(SourceAddress broker, ListedGroup queue) {
    DescribeShareGroupOffsetsRequestGroup asked =
        new DescribeShareGroupOffsetsRequestGroup().setGroupId(queue.groupId()).setTopics(null);
    return network
        .ask(
            broker,
            new DescribeShareGroupOffsetsRequest.Builder(
                new DescribeShareGroupOffsetsRequestData().setGroups(List.of(asked))),
            DescribeShareGroupOffsetsResponse.class)
        .thenCompose(reply -> add(broker, queue, reply.data().groups().get(0)));
  }

  private CompletableFuture<Void> add(
      SourceAddress broker, ListedGroup queue, DescribeShareGroupOffsetsResponseGroup reply) {
    String what = "queue '" + queue.groupId() + "'";
    GroupWalk.require(reply.errorCode(), what);
    List<DescribeShareGroupOffsetsResponseTopic> topics =
        reply.topics().stream()
            .filter(topic -> known.topics().containsKey(topic.topicName()))
            .toList();
    if (topics.isEmpty()) {
      return CompletableFuture.allOf();
    }
    Map<TopicPartition, Long> starts = new HashMap<>();
    Map<TopicPartition, Long> lags = new HashMap<>();
    topics.forEach(topic -> addStarts(what, topic, starts, lags));
    walk.count(starts.size());
    // The offsets count also if the link's user may not read the settings.
    Map<String, String> settings = new TreeMap<>();
    queues.put(
        queue.groupId(), new Source.Queue(starts, lags, settings, GroupWalk.hasMembers(queue)));
    return SourceSettings.find(
            network,
            broker,
            new ConfigResource(ConfigResource.Type.GROUP, queue.groupId()),
            SETTINGS)
        .thenAccept(
            found ->
                found.stream()
                    .filter(each -> each.configSource() != ConfigSource.DEFAULT_CONFIG.id())
                    .forEach(each -> settings.put(each.name(), each.value())));
  }

  private void addStarts(
      String what,
      DescribeShareGroupOffsetsResponseTopic topic,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> lags) {
    TopicName name = new TopicName(topic.topicName());
    int count = Objects.requireNonNull(known.topics().get(name.value())).partitions().size();
    int told = 0;
    for (DescribeShareGroupOffsetsResponsePartition each : topic.partitions()) {
      GroupWalk.require(each.errorCode(), what);
      told = Math.max(told, each.partitionIndex() + 1);
      if (each.startOffset() >= 0 && each.partitionIndex() >= 0) {
        TopicPartition partition = new TopicPartition(name, each.partitionIndex());
        starts.put(partition, each.startOffset());
        if (each.lag() >= 0) {
          lags.put(partition, each.lag());
        }
      }
    }
    // All records of a partition that was added since the last worker left are waiting.
    for (int i = told; told > 0 && i < count; i++) {
      starts.put(new TopicPartition(name, i), 0L);
    }
  }
}
