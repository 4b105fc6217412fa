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
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.ApiMessageType;

/** Replaces all settings of topics, groups or brokers by those in the request. */
final class AlterConfigsHandler extends ApiHandler<AlterConfigsRequestData> {
  private final ConfigResources resources;

  AlterConfigsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_CONFIGS,
        AlterConfigsRequestData::new,
        0,
        2,
        Needs.to(ALTER_CONFIGS, TOPIC).and(ALTER_CONFIGS, GROUP).and(ALTER_CONFIGS, CLUSTER));
    this.resources = new ConfigResources(loop);
  }

  @Override
  protected void handle(AlterConfigsRequestData request, KafkaCall call) {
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
                  changes -> {
                    changes.clear();
                    resource
                        .configs()
                        .forEach(config -> changes.set(config.name(), config.value()));
                  })
              .map(result)
              .otherwise(
                  failure ->
                      result
                          .setErrorCode(KafkaErrors.of(failure).code())
                          .setErrorMessage(failure.getMessage())));
    }
    call.answerAll(results, answers -> new AlterConfigsResponseData().setResponses(answers));
  }
}
