package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;

/**
 * Describes the settings of topics, groups, this broker and its loggers, including defaults. Client
 * metrics have no settings.
 */
final class DescribeConfigsHandler extends ApiHandler<DescribeConfigsRequestData> {
  private final ConfigResources resources;
  private final TopicConfigs topics;
  private final GroupConfigs groups;
  private final BrokerConfigs broker;

  DescribeConfigsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_CONFIGS,
        DescribeConfigsRequestData::new,
        1,
        4,
        Needs.to(DESCRIBE_CONFIGS, TOPIC)
            .and(DESCRIBE_CONFIGS, GROUP)
            .and(DESCRIBE_CONFIGS, CLUSTER));
    this.resources = new ConfigResources(loop);
    this.topics = new TopicConfigs(loop.settings());
    this.groups = new GroupConfigs(loop.settings());
    this.broker = new BrokerConfigs(loop, topics);
  }

  @Override
  protected void handle(DescribeConfigsRequestData request, KafkaCall call) {
    List<DescribeConfigsResult> results = new ArrayList<>();
    for (DescribeConfigsResource resource : request.resources()) {
      DescribeConfigsResult result =
          new DescribeConfigsResult()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName());
      try {
        result.setConfigs(describe(call.access(), request, resource)).setErrorMessage("");
      } catch (StreamException e) {
        result.setErrorCode(KafkaErrors.of(e).code()).setErrorMessage(e.getMessage());
      }
      results.add(result);
    }
    call.answer(new DescribeConfigsResponseData().setResults(results));
  }

  private List<DescribeConfigsResourceResult> describe(
      ClientAccess access, DescribeConfigsRequestData request, DescribeConfigsResource resource) {
    List<String> keys = resource.configurationKeys();
    return settings(access, resource).stream()
        // Older clients send an empty list to ask for all settings.
        .filter(setting -> keys == null || keys.isEmpty() || keys.contains(setting.name()))
        .map(setting -> setting.result(request.includeSynonyms(), request.includeDocumentation()))
        .toList();
  }

  private Collection<DescribedSetting> settings(
      ClientAccess access, DescribeConfigsResource resource) {
    String name = resource.resourceName();
    return switch (ConfigResource.Type.forId(resource.resourceType())) {
      case TOPIC ->
          topics.of(access.requireTopic(DESCRIBE_CONFIGS, name), resource.configurationKeys());
      case BROKER -> ofBroker(access, name);
      case GROUP -> groups.of(access.group(DESCRIBE_CONFIGS, name));
      case BROKER_LOGGER -> {
        access.require(DESCRIBE_CONFIGS);
        resources.checkBroker(name);
        yield broker.loggers();
      }
      case CLIENT_METRICS -> {
        access.require(DESCRIBE_CONFIGS);
        yield List.of();
      }
      default ->
          throw new StreamException(
              ErrorCode.INVALID_REQUEST,
              "resource type " + resource.resourceType() + ", expected 2 (topic) or 4 (broker)");
    };
  }

  private Collection<DescribedSetting> ofBroker(ClientAccess access, String name) {
    access.require(DESCRIBE_CONFIGS);
    // An empty name means the dynamic defaults of all brokers.
    if (name.isEmpty()) {
      return broker.ofCluster();
    }
    resources.checkBroker(name);
    return broker.all();
  }
}
