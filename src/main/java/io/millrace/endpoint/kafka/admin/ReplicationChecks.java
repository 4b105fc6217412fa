package io.millrace.endpoint.kafka.admin;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/** The checks of replication factors in requests. */
final class ReplicationChecks {
  private static final int DEFAULT = -1;

  private ReplicationChecks() {}

  /**
   * @throws StreamException INVALID_REPLICATION_FACTOR if there are not enough brokers
   */
  static void checkFactor(int factor, int brokers) {
    if (factor != DEFAULT && (factor < 1 || factor > brokers)) {
      throw new StreamException(
          ErrorCode.INVALID_REPLICATION_FACTOR,
          "the replication factor is "
              + factor
              + ", expected 1 to "
              + brokers
              + ", the number of brokers, or -1 for the default");
    }
  }
}
