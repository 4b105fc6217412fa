package io.millrace.link.kafka;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/** The lookup of some settings of one topic or group at a source's broker. */
final class SourceSettings {
  private SourceSettings() {}

  /** The settings of these names that have a value there; fails with the source's error. */
  static CompletableFuture<List<DescribeConfigsResourceResult>> find(
      SourceNetwork network, SourceAddress broker, ConfigResource resource, List<String> names) {
    DescribeConfigsResource asked =
        new DescribeConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name())
            .setConfigurationKeys(names);
    return network
        .ask(
            broker,
            new DescribeConfigsRequest.Builder(
                new DescribeConfigsRequestData().setResources(List.of(asked))),
            DescribeConfigsResponse.class)
        .thenApply(
            reply -> {
              DescribeConfigsResult result = reply.data().results().get(0);
              GroupWalk.require(
                  result.errorCode(),
                  "the settings (DescribeConfigs) of '" + resource.name() + "'");
              return result.configs().stream()
                  .filter(
                      each ->
                          names.contains(each.name())
                              && each.value() != null
                              && !each.value().isEmpty())
                  .toList();
            });
  }
}
