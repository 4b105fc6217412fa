package io.millrace.endpoint.admin;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.util.List;

/** The result of a deletion of records in several partitions. */
public final class PartitionDeletions {
  private PartitionDeletions() {}

  /** The new log start offsets; or, once all have answered, a failure that counts the failed. */
  public static Future<List<Long>> ofAll(List<Future<Long>> starts) {
    return Future.join(starts)
        .recover(cause -> Future.failedFuture(notAll(starts, StreamException.of(cause))))
        .map(done -> starts.stream().map(Future::result).toList());
  }

  private static StreamException notAll(List<Future<Long>> starts, StreamException cause) {
    return new StreamException(
        cause.code(),
        "%s of %s partitions still have their records%s: %s"
            .formatted(
                starts.stream().filter(Future::failed).count(),
                starts.size(),
                cause.code().retriable() || cause.code() == ErrorCode.UNKNOWN_OUTCOME
                    ? "; send the request again"
                    : "",
                cause.getMessage()));
  }
}
