package io.millrace.model.link;

import java.util.Locale;

/** The reason for which a partition of a mirror does not keep up with its source. */
public enum LagCause {
  NONE,
  UNREACHABLE,
  /** The source refuses the log-in or the request, or lacks the partition. */
  REFUSED,
  INVALID_REPLY,
  /** A quota of the source. */
  THROTTLED,
  /** The link's own limit. */
  RATE_LIMIT,
  /** The replicas here are behind or too few, or cannot store the records. */
  REPLICAS,
  STOPPED;

  /** The cause as metrics and JSON have it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
