package io.millrace.endpoint.kafka.records;

import org.apache.kafka.common.protocol.Errors;

/** The check of the leader epoch that a client sends with a request (KIP-320). */
final class LeaderEpochs {
  private LeaderEpochs() {}

  /**
   * @param asked the epoch that the client knows, negative if unknown
   */
  static Errors check(int asked, int leaderEpoch) {
    if (asked < 0 || asked == leaderEpoch) {
      return Errors.NONE;
    }
    return asked < leaderEpoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
  }
}
