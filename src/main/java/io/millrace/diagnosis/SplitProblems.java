package io.millrace.diagnosis;

import io.millrace.model.ErrorCode;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.system.ShellCommand;
import java.util.List;

/** The problems of topics that need a split, and of splits that do not finish. */
public final class SplitProblems {
  private SplitProblems() {}

  /** True if some running node cannot lead a partition of a user's topic, for lack of them. */
  public static boolean hasFewPartitions(TopicImage topic, ClusterImage image) {
    return !topic.isInternal()
        && !topic.splits().isInProgress()
        && topic.partitions().size() < nodes(image);
  }

  private static long nodes(ClusterImage image) {
    return image.brokers().stream().filter(each -> each.isStaying() && !each.fenced()).count();
  }

  /** The note on a busy topic that can be split. */
  public static Problem splittable(TopicImage topic, ClusterImage image, boolean needsForce) {
    return fewPartitions(
        topic,
        image,
        needsForce
            ? "Split it to double its partitions. Some clients cannot take part, and a dry run names them."
            : "Split it to double its partitions while it is in use.",
        ShellCommand.of(
            "millrace topic split" + (needsForce ? " --dry-run" : ""), topic.name().value()));
  }

  /** The note on a busy topic whose split would be refused. */
  public static Problem unsplittable(TopicImage topic, ClusterImage image, String reason) {
    return fewPartitions(
        topic,
        image,
        "A split would be refused: " + reason + ". A dry run prints the other way.",
        ShellCommand.of("millrace topic split --dry-run", topic.name().value()));
  }

  private static Problem fewPartitions(
      TopicImage topic, ClusterImage image, String todo, String command) {
    return new Problem(
        Problem.Kind.FEW_PARTITIONS,
        List.of("topic " + topic.name()),
        Problem.SINCE_SEEN,
        "Topic %s is busy, and has %s for %s nodes."
            .formatted(
                topic.name(),
                Quantities.count(topic.partitions().size(), "partition"),
                nodes(image)),
        "For %s minutes, one node has written at least %s or %s a second to it, while another leads none of it."
            .formatted(
                TrafficHistory.BUSY_MINUTES,
                Quantities.count(TrafficHistory.BUSY_RECORDS_PER_SECOND, "record"),
                Quantities.bytes(TrafficHistory.BUSY_BYTES_PER_SECOND)),
        List.of(),
        todo,
        command,
        List.of(Resource.topic(topic.name().value())));
  }

  /**
   * The problem of a split, one of whose parents has answered with an error instead of its
   * boundary.
   */
  public static Problem waiting(TopicImage topic, int parent, ErrorCode error) {
    String name = topic.name().value();
    String cause =
        topic
            .partitions()
            .get(parent)
            .leader()
            .map(
                leader ->
                    error == ErrorCode.OFFSET_NOT_AVAILABLE
                        ? "Its last records are not on enough in-sync replicas yet."
                        : "Its leader, node %s, does not report its end (%s)."
                            .formatted(leader.value(), error))
            .orElse("It has no leader.");
    return new Problem(
        Problem.Kind.SPLIT_WAITS,
        List.of("topic " + name),
        Problem.SINCE_SEEN,
        "The split of topic %s waits for partition %s, so writers with keys are paused."
            .formatted(name, parent),
        cause,
        List.of(),
        "Bring that partition's replicas back. The split then finishes automatically, and cannot be cancelled.",
        ShellCommand.of("millrace why partition", name, String.valueOf(parent)),
        List.of(Resource.topic(name)));
  }
}
