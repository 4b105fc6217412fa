package io.millrace.model.control;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;

/**
 * The result of a controller command for one partition.
 *
 * @param error NONE on success
 * @param reason empty on success, except for an accepted loss, which it describes
 */
public record PartitionResult(PartitionId partition, ErrorCode error, String reason) {
  /** A success. */
  public static PartitionResult done(PartitionId partition) {
    return new PartitionResult(partition, ErrorCode.NONE, "");
  }
}
