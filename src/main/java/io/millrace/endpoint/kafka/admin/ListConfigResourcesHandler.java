package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.image.BrokerImage;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Lists the resources that have settings (KIP-1142): topics, brokers, their loggers, and groups
 * with settings of their own. Client metrics have none.
 */
final class ListConfigResourcesHandler extends ApiHandler<ListConfigResourcesRequestData> {
  private static final Set<ConfigResource.Type> KNOWN =
      Set.of(
          ConfigResource.Type.TOPIC,
          ConfigResource.Type.BROKER,
          ConfigResource.Type.BROKER_LOGGER,
          ConfigResource.Type.GROUP,
          ConfigResource.Type.CLIENT_METRICS);

  ListConfigResourcesHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.LIST_CONFIG_RESOURCES,
        ListConfigResourcesRequestData::new,
        0,
        1,
        Needs.to(DESCRIBE_CONFIGS, CLUSTER));
  }

  @Override
  protected void handle(ListConfigResourcesRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(DESCRIBE_CONFIGS);
    List<ConfigResource.Type> wanted =
        request.resourceTypes().stream().map(ConfigResource.Type::forId).toList();
    ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
    if (!KNOWN.containsAll(wanted)) {
      call.answer(response.setErrorCode(Errors.UNSUPPORTED_VERSION.code()));
      return;
    }
    // Version 0 has no resource types and always asks for client metrics.
    if (call.version() > 0) {
      response.setConfigResources(
          Stream.of(
                  topics(access),
                  brokers(ConfigResource.Type.BROKER),
                  brokers(ConfigResource.Type.BROKER_LOGGER),
                  groups(access))
              .flatMap(resources -> resources)
              .filter(
                  resource ->
                      wanted.isEmpty()
                          || wanted.contains(ConfigResource.Type.forId(resource.resourceType())))
              .toList());
    }
    call.answer(response);
  }

  private static Stream<ListConfigResourcesResponseData.ConfigResource> topics(
      ClientAccess access) {
    return access.topics(DESCRIBE_CONFIGS).stream()
        .map(topic -> resource(ConfigResource.Type.TOPIC, topic.name().value()));
  }

  private Stream<ListConfigResourcesResponseData.ConfigResource> brokers(ConfigResource.Type type) {
    return loop.image().brokers().stream()
        .map(BrokerImage::id)
        .map(node -> resource(type, Integer.toString(node.value())));
  }

  private static Stream<ListConfigResourcesResponseData.ConfigResource> groups(
      ClientAccess access) {
    return access.groups(DESCRIBE_CONFIGS).stream()
        .map(group -> resource(ConfigResource.Type.GROUP, group.groupId()));
  }

  private static ListConfigResourcesResponseData.ConfigResource resource(
      ConfigResource.Type type, String name) {
    return new ListConfigResourcesResponseData.ConfigResource()
        .setResourceType(type.id())
        .setResourceName(name);
  }
}
