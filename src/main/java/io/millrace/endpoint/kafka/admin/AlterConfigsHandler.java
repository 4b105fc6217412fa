package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;

/** Replaces all settings of topics, groups or brokers by those in the request. */
final class AlterConfigsHandler
    extends ConfigChangeHandler<AlterConfigsRequestData, AlterConfigsResourceResponse> {
  AlterConfigsHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.ALTER_CONFIGS, AlterConfigsRequestData::new, 2);
  }

  @Override
  protected void handle(AlterConfigsRequestData request, KafkaCall call) {
    alter(
        call,
        request.resources().stream().map(AlterConfigsHandler::change).toList(),
        request.validateOnly());
  }

  private static Change change(AlterConfigsResource resource) {
    return new Change(
        resource.resourceType(),
        resource.resourceName(),
        changes -> {
          changes.clear();
          resource.configs().forEach(config -> changes.set(config.name(), config.value()));
        });
  }

  @Override
  AlterConfigsResourceResponse result(Change change, ApiError error) {
    return new AlterConfigsResourceResponse()
        .setResourceType(change.type())
        .setResourceName(change.name())
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }

  @Override
  ApiMessage response(List<AlterConfigsResourceResponse> results) {
    return new AlterConfigsResponseData().setResponses(results);
  }
}
