package io.millrace.group;

import static io.millrace.model.group.StreamsStatus.Kind.INCORRECTLY_PARTITIONED_TOPICS;
import static io.millrace.model.group.StreamsStatus.Kind.MISSING_INTERNAL_TOPICS;
import static io.millrace.model.group.StreamsStatus.Kind.MISSING_SOURCE_TOPICS;

import io.millrace.model.TopicName;
import io.millrace.model.group.StreamsStatus;
import io.millrace.model.group.StreamsTask;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.StreamsTopology.InternalTopic;
import io.millrace.model.group.StreamsTopology.Subtopology;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The topology of a Streams group with the topics of one cluster image: its tasks, and the internal
 * topics that it needs. Their numbers of partitions are derived as Kafka derives them, since
 * applications come with topics that Kafka's classic protocol has created.
 */
final class ConfiguredTopology {
  private final StreamsTopology topology;
  private final ClusterImage image;

  /** The partitions of the repartition topics; 0 while they are not known. */
  private final Map<TopicName, Integer> repartitioned = new HashMap<>();

  private final Map<TopicName, InternalTopic> internal = new TreeMap<>();
  private final List<InternalTopic> missing = new ArrayList<>();
  private final Optional<StreamsStatus> problem;
  private final Set<StreamsTask> tasks = new TreeSet<>();

  ConfiguredTopology(StreamsTopology topology, ClusterImage image) {
    this.topology = topology;
    this.image = image;
    this.problem =
        findSourceTopics()
            .or(this::countRepartitionTopics)
            .or(this::alignCopartitionedTopics)
            .or(this::findInternalTopics);
    if (problem.isEmpty()) {
      for (Subtopology each : topology.subtopologies()) {
        for (int partition = 0; partition < taskCount(each); partition++) {
          tasks.add(new StreamsTask(each.id(), partition));
        }
      }
    }
  }

  boolean isOf(StreamsTopology otherTopology, ClusterImage otherImage) {
    return topology.equals(otherTopology) && image == otherImage;
  }

  /** Why there are no tasks, if so. */
  Optional<StreamsStatus> problem() {
    return problem;
  }

  /** The internal topics that must be created. */
  List<InternalTopic> missing() {
    return missing;
  }

  /** All tasks; none while there is a {@link #problem}. */
  Set<StreamsTask> tasks() {
    return tasks;
  }

  /** The tasks that have state. */
  Set<StreamsTask> statefulTasks() {
    Set<String> stateful =
        topology.subtopologies().stream()
            .filter(each -> !each.changelogTopics().isEmpty())
            .map(Subtopology::id)
            .collect(Collectors.toSet());
    return tasks.stream()
        .filter(task -> stateful.contains(task.subtopologyId()))
        .collect(Collectors.toSet());
  }

  /** The partitions that these tasks process. */
  List<TopicPartitions> inputsOf(Collection<StreamsTask> some) {
    AssignedPartitions.Builder inputs = new AssignedPartitions.Builder();
    for (Subtopology each : topology.subtopologies()) {
      List<TopicImage> topics =
          each.inputTopics().flatMap(name -> image.topic(name).stream()).toList();
      some.stream()
          .filter(task -> task.subtopologyId().equals(each.id()))
          .forEach(
              task ->
                  topics.stream()
                      .filter(topic -> topic.hasPartition(task.partition()))
                      .forEach(topic -> inputs.add(topic.id(), task.partition())));
    }
    return inputs.build().toTopicPartitions();
  }

  /** The topology with the partitions of its internal topics, as far as they are known. */
  StreamsTopology topology() {
    return new StreamsTopology(
        topology.epoch(),
        topology.subtopologies().stream()
            .map(
                each ->
                    new Subtopology(
                        each.id(),
                        each.sourceTopics(),
                        each.repartitionSinkTopics(),
                        counted(each.repartitionSourceTopics()),
                        counted(each.changelogTopics()),
                        each.copartitionGroups()))
            .toList());
  }

  private List<InternalTopic> counted(List<InternalTopic> topics) {
    return topics.stream().map(topic -> internal.getOrDefault(topic.name(), topic)).toList();
  }

  private Optional<StreamsStatus> findSourceTopics() {
    Set<TopicName> absent = new TreeSet<>();
    for (Subtopology each : topology.subtopologies()) {
      each.sourceTopics().stream().filter(name -> image.topic(name).isEmpty()).forEach(absent::add);
    }
    return absent.isEmpty()
        ? Optional.empty()
        : problem(MISSING_SOURCE_TOPICS, "Source topics " + names(absent) + " are missing.");
  }

  /**
   * A repartition topic has as many partitions as the largest input of what writes to it. In a
   * circle, which every foreign-key join has, that is the largest input that is known so far.
   */
  private Optional<StreamsStatus> countRepartitionTopics() {
    for (Subtopology each : topology.subtopologies()) {
      each.repartitionSourceTopics()
          .forEach(topic -> repartitioned.put(topic.name(), topic.partitions()));
    }
    boolean isProgressing = true;
    while (isProgressing) {
      isProgressing = false;
      for (Subtopology each : topology.subtopologies()) {
        isProgressing |= hasCountedInputs(each) && countSinks(each);
      }
      Iterator<Subtopology> blocked = topology.subtopologies().iterator();
      while (!isProgressing && blocked.hasNext()) {
        isProgressing = countSinks(blocked.next());
      }
    }
    Set<TopicName> unknown = new TreeSet<>(repartitioned.keySet());
    unknown.removeIf(name -> partitions(name) > 0);
    return unknown.isEmpty()
        ? Optional.empty()
        : problem(
            INCORRECTLY_PARTITIONED_TOPICS,
            "The partitions of the repartition topics "
                + names(unknown)
                + " do not follow from other topics; set their number in the application.");
  }

  /** Counts the sinks of a subtopology by its known inputs; false if that changes nothing. */
  private boolean countSinks(Subtopology subtopology) {
    int count = taskCount(subtopology);
    boolean isChanged = false;
    for (TopicName sink : subtopology.repartitionSinkTopics()) {
      isChanged |= count > 0 && repartitioned.replace(sink, 0, count);
    }
    return isChanged;
  }

  private boolean hasCountedInputs(Subtopology subtopology) {
    return subtopology.inputTopics().allMatch(name -> partitions(name) > 0);
  }

  private int partitions(TopicName name) {
    Integer count = repartitioned.get(name);
    return count == null ? image.topic(name).orElseThrow().partitions().size() : count;
  }

  private int taskCount(Subtopology subtopology) {
    return subtopology.inputTopics().mapToInt(this::partitions).max().orElse(0);
  }

  /** Where the number of a repartition topic is not given, it follows the others in its group. */
  private Optional<StreamsStatus> alignCopartitionedTopics() {
    Set<TopicName> flexible = new HashSet<>();
    for (Subtopology each : topology.subtopologies()) {
      each.repartitionSourceTopics().stream()
          .filter(topic -> topic.partitions() <= 0)
          .forEach(topic -> flexible.add(topic.name()));
    }
    for (Subtopology each : topology.subtopologies()) {
      for (Set<TopicName> group : each.copartitionGroups()) {
        // Topics of the user come first: the others have to follow them.
        List<TopicName> fixed =
            group.stream()
                .filter(name -> !flexible.contains(name))
                .sorted(
                    Comparator.<TopicName, Boolean>comparing(repartitioned::containsKey)
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        int count =
            (fixed.isEmpty() ? group : fixed.subList(0, 1))
                .stream().mapToInt(this::partitions).max().orElse(0);
        for (TopicName name : fixed) {
          if (partitions(name) != count) {
            return problem(INCORRECTLY_PARTITIONED_TOPICS, mismatch(name, fixed.get(0)));
          }
        }
        group.stream().filter(flexible::contains).forEach(name -> repartitioned.put(name, count));
      }
    }
    return Optional.empty();
  }

  /** As Kafka says it: its tests compare the text. */
  private String mismatch(TopicName topic, TopicName reference) {
    return repartitioned.containsKey(topic)
        ? ("Number of partitions [%s] of repartition topic [%s] doesn't match number of partitions"
                + " [%s] of the source topic.")
            .formatted(partitions(topic), topic, partitions(reference))
        : "Following topics do not have the same number of partitions: [{%s=%s, %s=%s}]"
            .formatted(reference, partitions(reference), topic, partitions(topic));
  }

  private Optional<StreamsStatus> findInternalTopics() {
    Set<TopicName> sources = new HashSet<>();
    topology.subtopologies().forEach(each -> sources.addAll(each.sourceTopics()));
    for (Subtopology each : topology.subtopologies()) {
      each.repartitionSourceTopics()
          .forEach(
              topic -> internal.put(topic.name(), topic.withPartitions(partitions(topic.name()))));
      // State that is restored from a source topic has no changelog of its own.
      each.changelogTopics().stream()
          .filter(topic -> !sources.contains(topic.name()))
          .forEach(topic -> internal.put(topic.name(), topic.withPartitions(taskCount(each))));
    }
    for (InternalTopic topic : internal.values()) {
      Optional<TopicImage> known = image.topic(topic.name());
      if (known.isEmpty()) {
        missing.add(topic);
      } else if (known.get().partitions().size() != topic.partitions()) {
        missing.clear();
        return problem(
            INCORRECTLY_PARTITIONED_TOPICS,
            "Existing topic %s has different number of partitions: expected %s, found %s"
                .formatted(topic.name(), topic.partitions(), known.get().partitions().size()));
      }
    }
    return missing.isEmpty()
        ? Optional.empty()
        : problem(
            MISSING_INTERNAL_TOPICS,
            "Internal topics are missing: "
                + names(missing.stream().map(InternalTopic::name).toList()));
  }

  private static Optional<StreamsStatus> problem(StreamsStatus.Kind kind, String detail) {
    return Optional.of(new StreamsStatus(kind, detail));
  }

  private static String names(Collection<TopicName> topics) {
    return topics.stream().map(TopicName::value).collect(Collectors.joining(", "));
  }
}
