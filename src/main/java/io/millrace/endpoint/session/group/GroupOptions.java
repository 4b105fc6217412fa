package io.millrace.endpoint.session.group;

import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.MemberCondition;
import io.millrace.protocol.stream.message.Subscribe;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a stream that is a member of a consumer group.
 *
 * @param memberId chosen by the client; empty if the server chooses one and the member leaves when
 *     its connection closes
 * @param memberEpoch the last one that the client received, 0 to join
 * @param assignor empty for the server's choice
 * @param autoCommitIntervalMs 0 if only the client commits
 * @param condition see {@link MemberCondition}; null if the member reads all records
 */
record GroupOptions(
    String group,
    Optional<String> memberId,
    int memberEpoch,
    Optional<String> instanceId,
    String assignor,
    int autoCommitIntervalMs,
    int maxPollIntervalMs,
    int rebalanceTimeoutMs,
    @Nullable String condition) {
  private static final int MAX_ID_LENGTH = 249;

  /**
   * Reads them from a subscription; null if the stream is in no group.
   *
   * @throws StreamException INVALID_REQUEST or INVALID_GROUP_ID if they make no sense
   */
  static @Nullable GroupOptions of(Subscribe message, Query query) {
    String group = message.getGroup();
    if (group == null) {
      require(
          message.getMemberId() == null && message.getInstanceId() == null,
          "memberId and instanceId need a group");
      return null;
    }
    if (group.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_GROUP_ID, "the group id is empty; leave it out or give it a value");
    }
    require(
        message.getPartitions().isEmpty(),
        "a stream with a group gets its partitions from the group; leave partitions out");
    requireId("memberId", message.getMemberId());
    requireId("instanceId", message.getInstanceId());
    require(
        message.getMemberEpoch() == 0
            || (message.getMemberEpoch() > 0 && message.getMemberId() != null),
        "memberEpoch needs a memberId and must be 0 or larger");
    require(message.getAutoCommitIntervalMs() >= 0, "autoCommitIntervalMs is negative");
    require(message.getMaxPollIntervalMs() > 0, "maxPollIntervalMs is not above 0");
    require(message.getRebalanceTimeoutMs() > 0, "rebalanceTimeoutMs is not above 0");
    return new GroupOptions(
        group,
        Optional.ofNullable(message.getMemberId()),
        message.getMemberEpoch(),
        Optional.ofNullable(message.getInstanceId()),
        Objects.requireNonNullElse(message.getAssignor(), ""),
        message.getAutoCommitIntervalMs(),
        message.getMaxPollIntervalMs(),
        message.getRebalanceTimeoutMs(),
        query.hasCondition() ? MemberCondition.of(query.canonicalCondition()) : null);
  }

  boolean commitsByItself() {
    return autoCommitIntervalMs > 0;
  }

  private static void requireId(String field, @Nullable String id) {
    require(
        id == null || (!id.isEmpty() && id.length() <= MAX_ID_LENGTH),
        field + " is empty or has more than " + MAX_ID_LENGTH + " characters");
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, otherwise);
    }
  }
}
