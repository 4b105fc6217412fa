package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiError;

/**
 * Changes individual settings of topics, groups, brokers or loggers and keeps the others (KIP-339).
 */
final class IncrementalAlterConfigsHandler
    extends ConfigChangeHandler<IncrementalAlterConfigsRequestData, AlterConfigsResourceResponse> {
  IncrementalAlterConfigsHandler(KafkaLoop loop) {
    super(
        loop, ApiMessageType.INCREMENTAL_ALTER_CONFIGS, IncrementalAlterConfigsRequestData::new, 1);
  }

  @Override
  protected void handle(IncrementalAlterConfigsRequestData request, KafkaCall call) {
    alter(
        call,
        request.resources().stream().map(IncrementalAlterConfigsHandler::change).toList(),
        request.validateOnly());
  }

  private static Change change(AlterConfigsResource resource) {
    return new Change(
        resource.resourceType(),
        resource.resourceName(),
        changes ->
            resource
                .configs()
                .forEach(
                    config ->
                        changes.apply(config.configOperation(), config.name(), config.value())));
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
    return new IncrementalAlterConfigsResponseData().setResponses(results);
  }
}
