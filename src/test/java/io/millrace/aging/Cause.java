package io.millrace.aging;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The causes that a run gives for warnings: in which of its periods, and for which messages. */
enum Cause {
  NODE_AWAY(
      Cause.DISTURBANCE,
      "PeerOutage - cannot reach node .* nodeId=[12] ",
      "OutboundConnection - No pong from server route/[12d]"),
  CONTROLLER_AWAY(
      Cause.DISTURBANCE,
      "HeartbeatTask - .*(Current leader [12]@.* timed-out|there is no current leader)",
      "PartitionUploads - cannot upload, retrying: .* the controller has not taken"),
  LEADER_CHANGED(
      Cause.DISTURBANCE,
      "CoordinatorShard - .*(NOT_LEADER_OR_FOLLOWER|leader changed|an append was refused)"),
  NEW_DISK("REPLACE .", "RouteTable - two nodes call themselves");

  static final String DISTURBANCE = "(STOP|KILL|REPLACE) .";

  private final String periods;
  private final Pattern messages;

  /**
   * @param periods a pattern for their names, in which SELF stands for the node that warns
   */
  Cause(String periods, String... messages) {
    this.periods = periods;
    this.messages = Pattern.compile(String.join("|", messages));
  }

  static Optional<Cause> of(Course course, int node, Instant time, String message) {
    return Stream.of(values())
        .filter(cause -> cause.messages.matcher(message).lookingAt())
        .filter(cause -> course.explains(cause.periods.replace("SELF", "" + node), time))
        .findFirst();
  }
}
