package io.millrace.endpoint.kafka.group;

import io.millrace.endpoint.kafka.ConfigChanges;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;

/** The conversion of topologies in requests of Kafka Streams clients. */
final class StreamsTopologyReader {
  private static final SettingValues DEFAULTS = TopicSettings.of(Map.of());

  private StreamsTopologyReader() {}

  /**
   * @throws StreamsInvalidTopologyException if it names topics that an application cannot use, or
   *     patterns, or if the partitions of an internal topic cannot be derived
   */
  static StreamsTopology read(Topology topology) {
    List<StreamsTopology.Subtopology> subtopologies =
        topology.subtopologies().stream().map(StreamsTopologyReader::subtopology).toList();
    requireDerivablePartitions(subtopologies);
    return new StreamsTopology(topology.epoch(), subtopologies);
  }

  /** A repartition topic without a number of partitions must get records from a topic with one. */
  private static void requireDerivablePartitions(List<StreamsTopology.Subtopology> subtopologies) {
    Map<TopicName, List<StreamsTopology.Subtopology>> readersOfUnknown = new TreeMap<>();
    Set<StreamsTopology.Subtopology> reached = Collections.newSetFromMap(new IdentityHashMap<>());
    for (StreamsTopology.Subtopology each : subtopologies) {
      if (!each.sourceTopics().isEmpty()) {
        reached.add(each);
      }
      for (InternalTopic topic : each.repartitionSourceTopics()) {
        if (topic.partitions() > 0) {
          reached.add(each);
        } else {
          readersOfUnknown.computeIfAbsent(topic.name(), name -> new ArrayList<>()).add(each);
        }
      }
    }
    ArrayDeque<StreamsTopology.Subtopology> writers = new ArrayDeque<>(reached);
    while (!writers.isEmpty()) {
      for (TopicName sink : writers.remove().repartitionSinkTopics()) {
        readersOfUnknown.getOrDefault(sink, List.of()).stream()
            .filter(reached::add)
            .forEach(writers::add);
        readersOfUnknown.remove(sink);
      }
    }
    if (!readersOfUnknown.isEmpty()) {
      throw new StreamsInvalidTopologyException(
          "The partitions of repartition topic %s do not follow from other topics; set their number in the application."
              .formatted(readersOfUnknown.keySet().iterator().next()));
    }
  }

  private static StreamsTopology.Subtopology subtopology(Subtopology read) {
    if (!read.sourceTopicRegex().isEmpty()) {
      throw new StreamsInvalidTopologyException(
          "Patterns of source topics are not supported; name the topics, or use"
              + " group.protocol=classic.");
    }
    for (TopicInfo changelog : read.stateChangelogTopics()) {
      if (changelog.partitions() != 0) {
        throw new StreamsInvalidTopologyException(
            "Changelog topic %s must have an undefined partition count, but it is set to %s."
                .formatted(changelog.name(), changelog.partitions()));
      }
    }
    return new StreamsTopology.Subtopology(
        read.subtopologyId(),
        names(read.sourceTopics()),
        names(read.repartitionSinkTopics()),
        topics(read.repartitionSourceTopics()),
        topics(read.stateChangelogTopics()),
        read.copartitionGroups().stream()
            .map(group -> copartitioned(read, group))
            .collect(Collectors.toSet()));
  }

  /** Groups name topics by their place in the subtopology's lists. */
  private static Set<TopicName> copartitioned(Subtopology read, CopartitionGroup group) {
    try {
      Set<TopicName> names = new HashSet<>();
      group.sourceTopics().forEach(at -> names.add(name(read.sourceTopics().get(at))));
      group
          .repartitionSourceTopics()
          .forEach(at -> names.add(name(read.repartitionSourceTopics().get(at).name())));
      return names;
    } catch (IndexOutOfBoundsException e) {
      throw new StreamsInvalidTopologyException(
          "Subtopology " + read.subtopologyId() + " has a copartition group of unknown topics.");
    }
  }

  private static List<InternalTopic> topics(List<TopicInfo> topics) {
    return topics.stream()
        .map(
            each -> {
              Map<String, String> settings = new TreeMap<>();
              each.topicConfigs()
                  .forEach(
                      pair ->
                          settings.put(
                              pair.key(),
                              ConfigChanges.spelledHere(DEFAULTS, pair.key(), pair.value())));
              return new InternalTopic(
                  name(each.name()), each.partitions(), each.replicationFactor(), settings);
            })
        .toList();
  }

  private static List<TopicName> names(List<String> texts) {
    return texts.stream().map(StreamsTopologyReader::name).toList();
  }

  private static TopicName name(String text) {
    if (!TopicName.isValid(text) || InternalTopics.isInternal(new TopicName(text))) {
      throw new StreamsInvalidTopologyException(
          "The topology names topic '%s', which is invalid or internal to the server."
              .formatted(text));
    }
    return new TopicName(text);
  }
}
