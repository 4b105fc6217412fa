package io.millrace.model;

/**
 * The traffic of the partitions that a node leads, before and after the moves of a {@link
 * MovePlan}. It is writes and reads together, averaged over the last minutes.
 */
public record PlannedTraffic(int nodeId, long bytesPerSecond, long bytesPerSecondAfter) {}
