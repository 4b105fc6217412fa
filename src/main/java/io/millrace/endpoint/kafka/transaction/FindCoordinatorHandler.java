package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.DESCRIBE;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.NodeId;
import io.millrace.model.access.ResourceType;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Returns the broker that coordinates a group or a transactional id. Those of the state of share
 * groups are not for clients.
 */
final class FindCoordinatorHandler extends ApiHandler<FindCoordinatorRequestData> {
  private static final int MANY_KEYS_VERSION = 4;
  private static final byte GROUP = 0;
  private static final byte TRANSACTION = 1;
  private static final int NO_NODE = -1;

  FindCoordinatorHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.FIND_COORDINATOR,
        FindCoordinatorRequestData::new,
        0,
        6,
        Needs.to(DESCRIBE, ResourceType.GROUP).and(DESCRIBE, ResourceType.TRANSACTIONAL_ID));
  }

  @Override
  protected void handle(FindCoordinatorRequestData request, KafkaCall call) {
    boolean many = call.version() >= MANY_KEYS_VERSION;
    List<String> keys = many ? request.coordinatorKeys() : List.of(request.key());
    List<Future<Coordinator>> found =
        keys.stream().map(key -> find(request.keyType(), key, call)).toList();
    call.answerAll(found, coordinators -> response(many, coordinators));
  }

  private Future<Coordinator> find(byte type, String key, KafkaCall call) {
    if (type != GROUP && type != TRANSACTION) {
      return Future.succeededFuture(
          failed(key, Errors.INVALID_REQUEST, "this broker has no coordinators of type " + type));
    }
    return (type == GROUP
            ? call.groups().findCoordinator(DESCRIBE, key)
            : call.transactions().findCoordinator(key))
        .map(coordinator -> found(key, coordinator.node(), call))
        .otherwise(
            failure ->
                failed(
                    key, KafkaErrors.ofCoordinator(failure), String.valueOf(failure.getMessage())));
  }

  private Coordinator found(String key, NodeId node, KafkaCall call) {
    if (node.value() == loop.nodeId()) {
      call.connection().addressUse().onTold();
    }
    return Brokers.of(call)
        .address(node)
        .map(
            address ->
                new Coordinator()
                    .setKey(key)
                    .setNodeId(node.value())
                    .setHost(address.host())
                    .setPort(address.port()))
        .orElseGet(
            () ->
                failed(
                    key,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "broker " + node + " lacks this client's listener at the moment"));
  }

  private static Coordinator failed(String key, Errors error, String reason) {
    return new Coordinator()
        .setKey(key)
        .setErrorCode(error.code())
        .setErrorMessage(reason)
        .setNodeId(NO_NODE)
        .setHost("")
        .setPort(NO_NODE);
  }

  private static FindCoordinatorResponseData response(boolean many, List<Coordinator> found) {
    FindCoordinatorResponseData response = new FindCoordinatorResponseData();
    if (many) {
      return response.setCoordinators(found);
    }
    Coordinator only = found.get(0);
    return response
        .setErrorCode(only.errorCode())
        .setErrorMessage(only.errorMessage())
        .setNodeId(only.nodeId())
        .setHost(only.host())
        .setPort(only.port());
  }
}
