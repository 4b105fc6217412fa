package io.millrace.endpoint.session.search;

import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import org.jspecify.annotations.Nullable;

/**
 * The timestamps of the records that a read returns: {@code fromMs <= timestamp < toMs}.
 *
 * @param fromMs null for no lower bound
 * @param toMs null for no upper bound
 */
public record TimeBounds(@Nullable Long fromMs, @Nullable Long toMs) {
  public static final TimeBounds NONE = new TimeBounds(null, null);

  /**
   * @throws StreamException INVALID_REQUEST if a bound is negative, or the two are swapped
   */
  public TimeBounds {
    if ((fromMs != null && fromMs < 0) || (toMs != null && toMs < 0)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a time bound is negative, expected milliseconds since 1970");
    } else if (fromMs != null && toMs != null && fromMs > toMs) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "fromMs is %s and toMs is %s; fromMs is the earlier time in both directions"
              .formatted(fromMs, toMs));
    }
  }

  /** The query, narrowed to these timestamps. */
  Query narrow(Query query) {
    Query from = fromMs == null ? query : query.and("timestamp >= " + fromMs);
    return toMs == null ? from : from.and("timestamp < " + toMs);
  }
}
