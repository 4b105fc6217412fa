package io.millrace.endpoint.kafka;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The errors that come from a limit of the server. Limits on connections, batches and transactional
 * ids are reported where they are checked.
 */
final class LimitErrors {
  /** The limits that share their error code with other causes, and are named in the message. */
  private static final List<String> SETTINGS =
      List.of(
          "acls.max",
          "group.consumer.pattern.max.size",
          "group.settings.max.groups",
          "kafka.request.max.fields",
          "max.partitions",
          "quotas.max",
          "request.memory.bytes",
          "socket.request.max.bytes",
          "socket.request.receive.timeout.ms",
          "state.memory.bytes",
          "transaction.max.partitions",
          "users.max");

  private LimitErrors() {}

  static boolean namesLimit(String message) {
    return !message.isEmpty() && SETTINGS.stream().anyMatch(message::contains);
  }

  /** The limit behind the first error of a response, with its setting; empty for other errors. */
  static Optional<String> reason(Errors error, ApiMessage response) {
    return switch (error) {
      case INVALID_SESSION_TIMEOUT ->
          Optional.of(
              "its session timeout is out of range (group.min.session.timeout.ms, group.max.session.timeout.ms)");
      case INVALID_TRANSACTION_TIMEOUT ->
          Optional.of("its transaction timeout is out of range (transaction.max.timeout.ms)");
      case OFFSET_METADATA_TOO_LARGE ->
          Optional.of("the metadata of an offset is too long (offset.metadata.max.bytes)");
      case SHARE_SESSION_LIMIT_REACHED ->
          Optional.of("the node has too many share sessions (group.share.max.share.sessions)");
      case GROUP_MAX_SIZE_REACHED ->
          Optional.of("its group is full (%s)".formatted(groupSizeSetting(response)));
      case POLICY_VIOLATION,
          INVALID_PARTITIONS,
          INVALID_REGULAR_EXPRESSION,
          INVALID_TXN_STATE,
          TRANSACTION_ABORTABLE ->
          ErrorFields.firstMessage(response).filter(LimitErrors::namesLimit);
      default -> Optional.empty();
    };
  }

  private static String groupSizeSetting(ApiMessage response) {
    return switch (ApiMessageType.fromApiKey(response.apiKey())) {
      case CONSUMER_GROUP_HEARTBEAT -> "group.consumer.max.size";
      case SHARE_GROUP_HEARTBEAT -> "group.share.max.size";
      case STREAMS_GROUP_HEARTBEAT -> "group.streams.max.size";
      default -> "group.max.size";
    };
  }
}
