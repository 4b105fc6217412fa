package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A broker's periodic heartbeat to the controller.
 *
 * @param isReady whether all shards have applied an image that contains this registration
 * @param wantsToStop whether the broker asks to hand over its leaderships before it stops
 * @param positions the log positions of the partitions that the controller asked for
 * @param imageVersion the newest image that all shards have applied; 0 while some broker of the
 *     cluster cannot read it in a heartbeat
 * @param requiresLogin whether clients must log in at this broker; not told without an image
 * @param wallClockMs the broker's clock. This and the following are told only in a {@link
 *     ControllerCommand.BrokerStatus}
 * @param retention see {@link io.millrace.model.config.RetentionSettings}
 * @param stateBytes the estimated state of the broker's coordinators; 0 if unknown
 * @param stateLimitBytes the broker's limit for that state; 0 if unknown
 */
public record HeartbeatRequest(
    NodeId nodeId,
    long incarnation,
    boolean isReady,
    boolean wantsToStop,
    Map<PartitionId, ReplicaPosition> positions,
    long imageVersion,
    boolean requiresLogin,
    long wallClockMs,
    Map<String, String> retention,
    long stateBytes,
    long stateLimitBytes) {
  public HeartbeatRequest {
    // Elections follow this order, and that of Map.copyOf differs from one JVM to the next.
    positions = Collections.unmodifiableMap(new LinkedHashMap<>(positions));
    retention = Map.copyOf(retention);
  }

  /** A heartbeat as all controllers with access control can read it. */
  public HeartbeatRequest(
      NodeId nodeId,
      long incarnation,
      boolean isReady,
      boolean wantsToStop,
      Map<PartitionId, ReplicaPosition> positions,
      long imageVersion,
      boolean requiresLogin) {
    this(
        nodeId,
        incarnation,
        isReady,
        wantsToStop,
        positions,
        imageVersion,
        requiresLogin,
        0,
        Map.of(),
        0,
        0);
  }

  /** A heartbeat that does not say which image the broker has applied. */
  public HeartbeatRequest(
      NodeId nodeId,
      long incarnation,
      boolean isReady,
      boolean wantsToStop,
      Map<PartitionId, ReplicaPosition> positions) {
    this(nodeId, incarnation, isReady, wantsToStop, positions, 0, false);
  }
}
