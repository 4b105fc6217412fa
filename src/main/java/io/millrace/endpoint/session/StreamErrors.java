package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The errors of open streams, which answer no request. */
public final class StreamErrors {
  private static final Logger LOG = LoggerFactory.getLogger(StreamErrors.class);

  private StreamErrors() {}

  /** Tells the client of a failure, and logs the cause of an unexpected one. */
  public static void send(StreamSession session, int streamId, StreamException failure) {
    if (failure.code() == ErrorCode.UNKNOWN_SERVER_ERROR && failure.getCause() != null) {
      LOG.error("failed to serve stream {} of {}", streamId, session.peer(), failure.getCause());
    }
    session.sendError(null, streamId, failure.code(), String.valueOf(failure.getMessage()));
  }
}
