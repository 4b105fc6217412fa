package io.millrace.link.kafka;

import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.collection.Lists;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.protocol.kafka.AclBindings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The questions about a source's topics and ACLs.
 *
 * <p>Threading: the link's thread.
 */
final class SourceCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(SourceCatalog.class);
  private static final int TOPICS_PER_REQUEST = 200;

  /** Copied even as defaults, since other defaults here would delete what the source keeps. */
  private static final Set<String> KEEPING =
      Set.of(
          TopicSettings.CLEANUP_POLICY.name(),
          TopicSettings.RETENTION_MS.name(),
          TopicSettings.RETENTION_BYTES.name(),
          TopicSettings.DELETE_RETENTION_MS.name());

  private static final List<String> NAMES =
      Stream.concat(
              LinkImage.FOLLOWED_SETTINGS.stream(),
              Stream.of(
                  MirrorImage.LINK_SETTING,
                  MirrorImage.SOURCE_ID_SETTING,
                  MirrorImage.END_TIME_SETTING))
          .toList();

  private final SourceNetwork network;
  private final SourceMetadata metadata;

  SourceCatalog(SourceNetwork network, SourceMetadata metadata) {
    this.network = network;
    this.metadata = metadata;
  }

  CompletableFuture<Source.Catalog> topics(Predicate<String> wanted) {
    return metadata
        .ofAll()
        .thenCompose(
            snapshot -> {
              List<String> names =
                  snapshot.topics().keySet().stream()
                      .filter(TopicName::isValid)
                      .filter(wanted)
                      .toList();
              Source.Catalog catalog =
                  new Source.Catalog(snapshot.clusterId(), new ArrayList<>(), new TreeMap<>());
              List<CompletableFuture<?>> parts = new ArrayList<>();
              for (List<String> some : Lists.inParts(names, TOPICS_PER_REQUEST)) {
                parts.add(describe(snapshot, some, catalog));
              }
              return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                  .thenApply(done -> catalog);
            });
  }

  private CompletableFuture<Void> describe(
      SourceMetadata.Snapshot snapshot, List<String> names, Source.Catalog into) {
    DescribeConfigsRequestData request = new DescribeConfigsRequestData();
    for (String name : names) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(name)
                  .setConfigurationKeys(NAMES));
    }
    return network
        .ask(
            snapshot.from(),
            new DescribeConfigsRequest.Builder(request),
            DescribeConfigsResponse.class)
        .thenAccept(
            reply -> {
              Map<String, DescribeConfigsResult> results = new HashMap<>();
              reply.data().results().forEach(result -> results.put(result.resourceName(), result));
              for (String name : names) {
                try {
                  into.topics().add(topic(name, snapshot.require(name), results.get(name)));
                } catch (SourceException e) {
                  into.problems().put(name, String.valueOf(e.getMessage()));
                }
              }
            });
  }

  private static Source.Topic topic(
      String name, SourceMetadata.Topic topic, @Nullable DescribeConfigsResult result) {
    if (result == null || result.errorCode() != Errors.NONE.code()) {
      throw SourceMetadata.refusal(
          result == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(result.errorCode()),
          "its settings (DescribeConfigs)");
    }
    Map<String, String> settings = new HashMap<>();
    for (DescribeConfigsResourceResult setting : result.configs()) {
      boolean isSet =
          setting.configSource() != DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id();
      if (setting.value() != null
          && NAMES.contains(setting.name())
          && (isSet || KEEPING.contains(setting.name()))) {
        settings.put(setting.name(), setting.value());
      }
      if (!isSet && setting.name().equals(TopicSettings.RETENTION_MS.name())) {
        settings.put(Source.Topic.HAS_DEFAULT_RETENTION, "true");
      }
    }
    return new Source.Topic(
        new TopicName(name),
        topic.id(),
        topic.partitions().stream().map(MetadataResponsePartition::leaderEpoch).toList(),
        settings);
  }

  CompletableFuture<List<Acl>> acls() {
    return metadata
        .of(List.of())
        .thenCompose(
            snapshot ->
                network.ask(
                    snapshot.from(),
                    new DescribeAclsRequest.Builder(AclBindingFilter.ANY),
                    DescribeAclsResponse.class))
        .thenApply(
            reply -> {
              if (reply.error().isFailure()) {
                throw SourceMetadata.refusal(reply.error().error(), "its ACLs");
              }
              return DescribeAclsResponse.aclBindings(reply.acls()).stream()
                  .flatMap(SourceCatalog::acl)
                  .toList();
            });
  }

  CompletableFuture<List<String>> configuredGroups() {
    ListConfigResourcesRequestData asked =
        new ListConfigResourcesRequestData()
            .setResourceTypes(List.of(ConfigResource.Type.GROUP.id()));
    return metadata
        .of(List.of())
        .thenCompose(
            snapshot ->
                network.ask(
                    snapshot.from(),
                    new ListConfigResourcesRequest.Builder(asked),
                    ListConfigResourcesResponse.class))
        .thenApply(
            reply -> {
              GroupWalk.require(reply.data().errorCode(), "the groups that have settings");
              return reply.configResources().stream().map(ConfigResource::name).toList();
            });
  }

  private static Stream<Acl> acl(AclBinding binding) {
    try {
      return Stream.of(AclBindings.toAcl(binding));
    } catch (StreamException e) {
      LOG.info("leaving out an ACL of a link's source: acl={} cause={}", binding, e.getMessage());
      return Stream.empty();
    }
  }
}
