package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Refuses an API that every Kafka 4 broker lists, whether its feature is on or off. Clients such as
 * franz-go derive the broker's version from that list, and take one with a gap for Kafka 1.0.
 */
final class DisabledApiHandler extends ApiHandler<ApiMessage> {

  private final Errors error;
  private final String reason;

  private DisabledApiHandler(KafkaLoop loop, ApiMessageType api, Errors error, String reason) {
    super(
        loop,
        api,
        api::newRequest,
        api.lowestSupportedVersion(),
        api.highestSupportedVersion(false),
        Needs.PRINCIPAL);
    this.error = error;
    this.reason = reason;
  }

  /** Creates the handlers of all such APIs for one event loop. */
  static Stream<ApiHandler<?>> all(KafkaLoop loop) {
    return Stream.of(
            of(
                loop,
                Errors.DELEGATION_TOKEN_AUTH_DISABLED,
                "Millrace has no delegation tokens",
                ApiMessageType.CREATE_DELEGATION_TOKEN,
                ApiMessageType.RENEW_DELEGATION_TOKEN,
                ApiMessageType.EXPIRE_DELEGATION_TOKEN,
                ApiMessageType.DESCRIBE_DELEGATION_TOKEN),
            of(
                loop,
                Errors.UNSUPPORTED_VERSION,
                "Millrace chooses its voters automatically",
                ApiMessageType.ADD_RAFT_VOTER,
                ApiMessageType.REMOVE_RAFT_VOTER),
            of(
                loop,
                Errors.UNSUPPORTED_VERSION,
                "remove a node with 'millrace cluster forget'",
                ApiMessageType.UNREGISTER_BROKER),
            of(
                loop,
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                "only the cluster's nodes access the state of share groups",
                ApiMessageType.INITIALIZE_SHARE_GROUP_STATE,
                ApiMessageType.READ_SHARE_GROUP_STATE,
                ApiMessageType.WRITE_SHARE_GROUP_STATE,
                ApiMessageType.DELETE_SHARE_GROUP_STATE,
                ApiMessageType.READ_SHARE_GROUP_STATE_SUMMARY))
        .flatMap(Function.identity());
  }

  private static Stream<ApiHandler<?>> of(
      KafkaLoop loop, Errors error, String reason, ApiMessageType... apis) {
    return Stream.of(apis).map(api -> new DisabledApiHandler(loop, api, error, reason));
  }

  @Override
  protected void handle(ApiMessage request, KafkaCall call) {
    call.fail(error.exception(reason));
  }
}
