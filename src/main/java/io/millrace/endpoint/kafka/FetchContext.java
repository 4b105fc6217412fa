package io.millrace.endpoint.kafka;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** The partitions that a fetch request reads, with or without a fetch session. */
public sealed interface FetchContext {
  /** The request is not valid for the session. */
  record Refused(Errors error) implements FetchContext {}

  /** All partitions in the request, without a session. */
  record Sessionless(List<FetchedPartition> partitions) implements FetchContext {
    public Sessionless {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * The partitions of a session that are not quiet.
   *
   * @param isIncremental whether the response has only partitions with changes; otherwise all, as
   *     for the first request
   * @param partitions in reading order
   */
  record InSession(FetchSession session, boolean isIncremental, List<FetchedPartition> partitions)
      implements FetchContext {
    public InSession {
      partitions = List.copyOf(partitions);
    }
  }
}
