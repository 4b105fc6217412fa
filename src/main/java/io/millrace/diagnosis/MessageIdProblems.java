package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The rule that finds message ids that are not checked, or that nearly fill this node's memory.
 *
 * @param limitBytes the node's {@code message.id.memory.bytes}
 */
public record MessageIdProblems(
    NodeId self, UncheckedIds unchecked, LongSupplier usedBytes, long limitBytes)
    implements ProblemSource {
  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    for (String name : unchecked.topics()) {
      image
          .topic(new TopicName(name))
          .filter(topic -> topic.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS) == 0)
          .ifPresent(topic -> problems.add(unchecked.problem(name)));
    }
    long used = usedBytes.getAsLong();
    if (used >= limitBytes - limitBytes / 5) {
      problems.add(nearLimit(used));
    }
    return problems;
  }

  private Problem nearLimit(long used) {
    return new Problem(
        Problem.Kind.MESSAGE_IDS_NEAR_LIMIT,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        "Message ids use %s of %s on node %s. At the limit, writes with new ids are throttled."
            .formatted(bytes(used), bytes(limitBytes), self),
        "A leader keeps each id in memory for the topic's message.id.window.ms.",
        List.of(new Evidence("message.id.memory.bytes", bytes(limitBytes))),
        "Shorten the window, send more records with each id, or increase the heap, of which ids"
            + " get an eighth by default.",
        "millrace config list --all",
        List.of(Resource.CLUSTER));
  }
}
