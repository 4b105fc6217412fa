package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

/**
 * Changes individual settings of topics, groups, brokers or loggers and keeps the others (KIP-339).
 */
final class IncrementalAlterConfigsHandler extends ApiHandler<IncrementalAlterConfigsRequestData> {
  private final ConfigResources resources;

  IncrementalAlterConfigsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.INCREMENTAL_ALTER_CONFIGS,
        IncrementalAlterConfigsRequestData::new,
        0,
        1,
        Needs.to(ALTER_CONFIGS, TOPIC).and(ALTER_CONFIGS, GROUP).and(ALTER_CONFIGS, CLUSTER));
    this.resources = new ConfigResources(loop);
  }

  @Override
  protected void handle(IncrementalAlterConfigsRequestData request, KafkaCall call) {
    List<Future<AlterConfigsResourceResponse>> results = new ArrayList<>();
    for (AlterConfigsResource resource : request.resources()) {
      AlterConfigsResourceResponse result =
          new AlterConfigsResourceResponse()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName());
      results.add(
          resources
              .alter(
                  call.access(),
                  resource.resourceType(),
                  resource.resourceName(),
                  request.validateOnly(),
                  changes ->
                      resource
                          .configs()
                          .forEach(
                              config ->
                                  changes.apply(
                                      config.configOperation(), config.name(), config.value())))
              .map(result)
              .otherwise(
                  failure ->
                      result
                          .setErrorCode(KafkaErrors.of(failure).code())
                          .setErrorMessage(failure.getMessage())));
    }
    call.answerAll(
        results, answers -> new IncrementalAlterConfigsResponseData().setResponses(answers));
  }
}
