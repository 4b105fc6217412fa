package io.millrace.cli.topic;

import io.millrace.cli.common.AdminSession;
import io.millrace.model.TopicName;
import io.millrace.model.image.SplitObstacle;
import java.util.List;
import java.util.Map;

/** The warnings for settings that do not suit a topic that was split. */
final class SplitWarnings {
  private SplitWarnings() {}

  /** A failure is left to the change itself, which may need other rights than this check. */
  static List<String> of(AdminSession session, TopicName topic, Map<String, String> changes)
      throws InterruptedException {
    return changes.isEmpty()
        ? List.of()
        : AdminSession.await(
            session
                .admin()
                .childPartitions(topic)
                .map(children -> SplitObstacle.warningsAfterSplit(topic, children, changes))
                .otherwise(List.of()));
  }
}
