package io.millrace.model;

import java.util.OptionalLong;

/**
 * A request to bring back a deleted topic, or the deleted records of an existing one.
 *
 * @param topic the name under which the records were written
 * @param name the name of the topic that the restore creates
 * @param beforeMs a time at which the records were still there, ms since 1970
 */
public record RestoreRequest(
    TopicName topic, TopicName name, OptionalLong beforeMs, RestoreSource source) {
  /**
   * @throws StreamException INVALID_REQUEST if the time is negative
   */
  public RestoreRequest {
    if (beforeMs.orElse(0) < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the time is " + beforeMs.getAsLong() + ", expected milliseconds since 1970");
    }
  }

  /** A request that leaves time and source to the server. */
  public RestoreRequest(TopicName topic, TopicName name) {
    this(topic, name, OptionalLong.empty(), RestoreSource.AUTO);
  }
}
