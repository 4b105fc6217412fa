package io.millrace.model;

import java.util.List;

/**
 * The consequences of draining or forgetting a node.
 *
 * @param replicas the partitions that the node has a replica of
 * @param voters the number of voters that remain
 * @param reducedTopics the topics that lose a replica for lack of nodes: those that the reader may
 *     know, at most {@link #MAX_TOPICS}
 * @param warnings sentences on the safety that is lost and on what the removal waits for; none if
 *     it only moves replicas
 */
public record RemovalReport(
    int replicas, int voters, List<String> reducedTopics, List<String> warnings) {
  public static final int MAX_TOPICS = 1_000;

  public RemovalReport {
    reducedTopics = List.copyOf(reducedTopics);
    warnings = List.copyOf(warnings);
  }
}
