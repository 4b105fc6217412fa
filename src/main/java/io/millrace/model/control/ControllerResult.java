package io.millrace.model.control;

import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.image.TopicImage;
import java.util.List;

/**
 * The controller's reply to a {@link ControllerCommand}. Its decision is committed, and visible in
 * an image of {@code imageVersion} or later.
 */
public sealed interface ControllerResult {
  /** The version of the first image with the change; 0 if no image shows it. */
  default long imageVersion() {
    return 0;
  }

  record NodeIdAllocated(NodeId nodeId) implements ControllerResult {}

  record Registered(long incarnation, long imageVersion) implements ControllerResult {}

  record BrokerHeartbeat(HeartbeatReply reply) implements ControllerResult {}

  record BrokerStatus(HeartbeatReply reply) implements ControllerResult {}

  /** One result for each partition in the command. */
  record PartitionsDone(List<PartitionResult> results, long imageVersion)
      implements ControllerResult {
    public PartitionsDone {
      results = List.copyOf(results);
    }
  }

  /** The allocated ids: from the first one up to, and without, the end. */
  record ProducerIdsAllocated(long firstProducerId, long endProducerId)
      implements ControllerResult {}

  /** The topic after the change, or as it would be after a change that was only validated. */
  record TopicChanged(TopicImage topic, long imageVersion) implements ControllerResult {}

  /**
   * The command succeeded; there is nothing more to return.
   *
   * @param count the number of changes that were started
   */
  record Done(int count, long imageVersion) implements ControllerResult {}

  record MovesPlanned(MovePlan plan) implements ControllerResult {}

  record TrafficPlanned(List<PlannedTraffic> nodes) implements ControllerResult {
    public TrafficPlanned {
      nodes = List.copyOf(nodes);
    }
  }
}
