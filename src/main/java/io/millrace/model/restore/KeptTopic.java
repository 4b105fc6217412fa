package io.millrace.model.restore;

import io.millrace.model.TopicId;
import io.millrace.model.image.TopicSplits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The records of a topic that one node has. Topics that had the same name differ in their ids.
 *
 * @param removedMs the time of the last removal; -1 if nothing is in the trash
 * @param layout the topic at that time, if the node knew it
 */
public record KeptTopic(TopicId id, long removedMs, Optional<Layout> layout, List<KeptLog> logs) {
  /**
   * The properties with which a topic is created again.
   *
   * @param replicationFactor -1 for the default
   * @param settings the topic's own
   * @param splits empty if they are not known
   */
  public record Layout(
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      Optional<TopicSplits> splits) {
    public Layout(int partitions, int replicationFactor, Map<String, String> settings) {
      this(partitions, replicationFactor, settings, Optional.empty());
    }

    public Layout {
      settings = Map.copyOf(settings);
    }
  }

  public KeptTopic {
    logs = List.copyOf(logs);
  }
}
