package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.ConfigChanges;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;

/**
 * The handler of an API that changes settings, with a result for each resource.
 *
 * @param <R> the result of one resource in the response
 */
abstract class ConfigChangeHandler<T extends ApiMessage, R> extends ApiHandler<T> {
  private final ConfigResources resources;

  /** A resource of the request, with the changes of its settings. */
  record Change(byte type, String name, Consumer<ConfigChanges> changing) {}

  ConfigChangeHandler(KafkaLoop loop, ApiMessageType api, Supplier<T> empty, int maxVersion) {
    super(
        loop,
        api,
        empty,
        0,
        maxVersion,
        Needs.to(ALTER_CONFIGS, TOPIC).and(ALTER_CONFIGS, GROUP).and(ALTER_CONFIGS, CLUSTER));
    this.resources = new ConfigResources(loop);
  }

  abstract R result(Change change, ApiError error);

  abstract ApiMessage response(List<R> results);

  final void alter(KafkaCall call, List<Change> changes, boolean validateOnly) {
    call.answerAll(
        changes.stream().map(change -> alter(call, change, validateOnly)).toList(), this::response);
  }

  private Future<R> alter(KafkaCall call, Change change, boolean validateOnly) {
    return resources
        .alter(call.access(), change.type(), change.name(), validateOnly, change.changing())
        .map(ApiError.NONE)
        .otherwise(failure -> new ApiError(KafkaErrors.of(failure), failure.getMessage()))
        .map(error -> result(change, error));
  }
}
