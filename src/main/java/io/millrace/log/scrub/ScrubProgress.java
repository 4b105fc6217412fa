package io.millrace.log.scrub;

/**
 * The state of a node's scrubbing that outlasts a restart.
 *
 * @param cycleStartNanos the monotonic time at which the position's cycle began
 */
public record ScrubProgress(ScrubPosition position, long cycleStartNanos) {}
