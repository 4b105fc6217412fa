package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.TopicPartition;
import io.millrace.model.link.LagCause;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The requests for a source's metadata, each to the first broker that answers: the one that did
 * last, the link's own addresses, then the other brokers that the source has named.
 *
 * <p>Threading: the link's thread.
 */
final class SourceMetadata {
  private static final int MAX_TRIES = 30;

  private final SourceNetwork network;
  private final Supplier<List<SourceAddress>> bootstrap;
  private List<SourceAddress> allowed = List.of();
  private List<SourceAddress> candidates = List.of();

  /**
   * One answer.
   *
   * @param from the broker that gave it
   */
  record Snapshot(
      SourceAddress from,
      String clusterId,
      Map<Integer, SourceAddress> brokers,
      Map<String, Topic> topics) {
    /**
     * @throws SourceException if the source does not tell about the topic
     */
    Topic require(String name) {
      Topic topic = topics.get(name);
      if (topic == null || topic.error() != Errors.NONE) {
        throw refusal(
            topic == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : topic.error(),
            "topic '" + name + "'");
      }
      return topic;
    }

    /**
     * @throws SourceException if the partition has no leader
     */
    SourceAddress leader(TopicPartition partition) {
      List<MetadataResponsePartition> all = require(partition.topic().value()).partitions();
      SourceAddress leader =
          partition.partition() < all.size()
              ? brokers.get(all.get(partition.partition()).leaderId())
              : null;
      if (leader == null) {
        throw new SourceException(
            LagCause.UNREACHABLE, "the source has no leader for " + partition);
      }
      return leader;
    }
  }

  /**
   * A topic.
   *
   * @param id empty for none
   * @param partitions by their numbers
   */
  record Topic(Errors error, String id, List<MetadataResponsePartition> partitions) {}

  /**
   * @param bootstrap throws a SourceException if the link may use none of its addresses
   */
  SourceMetadata(SourceNetwork network, Supplier<List<SourceAddress>> bootstrap) {
    this.network = network;
    this.bootstrap = bootstrap;
  }

  /** The failure for an error code of the source about something. */
  static SourceException refusal(Errors error, String what) {
    return new SourceException(
        LagCause.REFUSED,
        "the source answers %s for %s: %s".formatted(error, what, error.message()));
  }

  CompletableFuture<Snapshot> ofAll() {
    return ask(MetadataRequest.Builder.allTopics());
  }

  CompletableFuture<Snapshot> of(Collection<String> topics) {
    return ask(new MetadataRequest.Builder(List.copyOf(topics), false));
  }

  private CompletableFuture<Snapshot> ask(MetadataRequest.Builder request) {
    try {
      List<SourceAddress> now = bootstrap.get();
      if (!now.equals(allowed)) {
        allowed = now;
        candidates = now;
      }
    } catch (SourceException e) {
      return CompletableFuture.failedFuture(e);
    }
    return ask(request, candidates);
  }

  private CompletableFuture<Snapshot> ask(
      MetadataRequest.Builder request, List<SourceAddress> addresses) {
    SourceAddress first = addresses.get(0);
    CompletableFuture<Snapshot> answer =
        network
            .ask(first, request, MetadataResponse.class)
            .thenApply(reply -> read(first, reply.data()));
    return addresses.size() == 1
        ? answer
        : answer.exceptionallyCompose(
            failure -> ask(request, addresses.subList(1, addresses.size())));
  }

  private Snapshot read(SourceAddress from, MetadataResponseData data) {
    Map<Integer, SourceAddress> brokers = new TreeMap<>();
    data.brokers()
        .forEach(
            broker ->
                brokers.put(broker.nodeId(), new SourceAddress(broker.host(), broker.port())));
    if (brokers.isEmpty()) {
      throw new SourceException(LagCause.UNREACHABLE, from + " knows no broker yet");
    }
    Map<String, Topic> topics = new TreeMap<>();
    for (MetadataResponseTopic topic : data.topics()) {
      List<MetadataResponsePartition> partitions =
          topic.partitions().stream()
              .sorted(Comparator.comparingInt(MetadataResponsePartition::partitionIndex))
              .toList();
      if (IntStream.range(0, partitions.size())
          .anyMatch(i -> partitions.get(i).partitionIndex() != i)) {
        throw new SourceException(
            LagCause.INVALID_REPLY,
            "the source's partitions of '" + topic.name() + "' are not numbered from 0 on");
      }
      String id = topic.topicId().equals(Uuid.ZERO_UUID) ? "" : topic.topicId().toString();
      topics.put(topic.name(), new Topic(Errors.forCode(topic.errorCode()), id, partitions));
    }
    candidates =
        Stream.of(List.of(from), allowed, brokers.values())
            .flatMap(Collection::stream)
            .distinct()
            .limit(MAX_TRIES)
            .toList();
    return new Snapshot(from, Objects.requireNonNullElse(data.clusterId(), ""), brokers, topics);
  }
}
