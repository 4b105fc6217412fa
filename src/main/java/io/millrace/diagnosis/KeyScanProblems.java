package io.millrace.diagnosis;

import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The rule that suggests a key history index for a topic that is scanned by key again and again.
 */
public final class KeyScanProblems implements ProblemSource {
  private static final long MIN_BYTES = 256 << 20;

  private final Supplier<Map<TopicName, Long>> scannedBytes;

  /**
   * @param scannedBytes on this node, by topic
   */
  public KeyScanProblems(Supplier<Map<TopicName, Long>> scannedBytes) {
    this.scannedBytes = scannedBytes;
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    scannedBytes
        .get()
        .forEach(
            (name, bytes) -> {
              if (bytes >= MIN_BYTES
                  && image
                      .topic(name)
                      .filter(topic -> !topic.settings().get(TopicSettings.KEY_HISTORY_ENABLE))
                      .isPresent()) {
                problems.add(problem(name, bytes));
              }
            });
    return problems;
  }

  private static Problem problem(TopicName topic, long bytes) {
    return new Problem(
        Problem.Kind.KEY_SCANS,
        List.of("topic " + topic),
        Problem.SINCE_SEEN,
        "Reads by key scan topic %s repeatedly.".formatted(topic),
        "The topic has no key history index.",
        List.of(new Problem.Evidence("scanned recently", Quantities.bytes(bytes))),
        "Set key.history.enable=true. The index is built in the background.",
        "millrace topic alter %s --config key.history.enable=true".formatted(topic),
        List.of(Resource.topic(topic.value())));
  }
}
