package io.millrace.model.control;

import io.millrace.model.PartitionId;
import java.util.List;

/**
 * The controller's reply to a broker's heartbeat.
 *
 * @param sessionTimeoutMs how long this reply is valid, counted from when the broker sent the
 *     heartbeat
 * @param isFenced whether the broker is fenced: it must not lead, and has no lease
 * @param leaseVersion the broker has no lease before it has applied an image of this version: by an
 *     older one it may lead partitions that others lead now
 * @param mayStop whether a broker that wants to stop has handed over its leaderships
 * @param positionsWanted the partitions whose log positions the broker must report
 * @param otherStateBytes the estimated state of the coordinators of all other brokers; 0 if unknown
 * @param smallestStateLimitBytes the smallest limit for that state of all brokers; 0 if unknown
 */
public record HeartbeatReply(
    int sessionTimeoutMs,
    boolean isFenced,
    long leaseVersion,
    boolean mayStop,
    List<PartitionId> positionsWanted,
    long otherStateBytes,
    long smallestStateLimitBytes) {
  public HeartbeatReply {
    positionsWanted = List.copyOf(positionsWanted);
  }

  /** A reply as the brokers of earlier releases can read it. */
  public HeartbeatReply(
      int sessionTimeoutMs,
      boolean isFenced,
      long leaseVersion,
      boolean mayStop,
      List<PartitionId> positionsWanted) {
    this(sessionTimeoutMs, isFenced, leaseVersion, mayStop, positionsWanted, 0, 0);
  }
}
