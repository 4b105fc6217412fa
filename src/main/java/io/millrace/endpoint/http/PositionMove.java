package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * A move of a group's positions in a topic.
 *
 * @param timestampMs where to: to the first record that is not older, or one of the values of
 *     {@link OffsetsRequest}
 */
record PositionMove(String group, String topic, long timestampMs) {
  /**
   * @throws StreamException INVALID_REQUEST that says what was expected
   */
  static PositionMove of(String group, String topic, String to, String timestampMs) {
    if (!timestampMs.isEmpty() && (to.equals("earliest") || to.equals("latest"))) {
      throw IgnoredInputs.refusal(
          "timestampMs", "with \"to\":\"" + to + "\"", "it needs \"to\":\"timestamp\"");
    }
    return new PositionMove(
        group,
        topic,
        switch (to) {
          case "earliest" -> OffsetsRequest.EARLIEST;
          case "latest" -> OffsetsRequest.LATEST;
          case "timestamp" ->
              ReadQuery.natural(timestampMs).orElseThrow(() -> notATime(timestampMs));
          default ->
              throw new StreamException(
                  ErrorCode.INVALID_REQUEST,
                  "\"to\" is '" + to + "', expected earliest, latest or timestamp");
        });
  }

  private static StreamException notATime(String text) {
    return new StreamException(
        ErrorCode.INVALID_REQUEST,
        "\"timestampMs\" is '" + text + "', expected milliseconds since 1970");
  }
}
