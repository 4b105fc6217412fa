package io.millrace.testing;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Cluster images of given brokers and topics. */
public final class TestImage {
  private TestImage() {}

  public static ClusterImage of(
      long version,
      String clusterId,
      Collection<BrokerImage> brokers,
      Collection<TopicImage> topics) {
    ClusterImage image =
        ClusterImage.empty()
            .withVersion(version)
            .withClusterId(clusterId)
            .withMetadataVersion(Feature.latestVersion());
    for (BrokerImage broker : brokers) {
      image = image.withBroker(broker);
    }
    for (TopicImage topic : topics) {
      image = image.withTopic(topic);
    }
    return image;
  }

  /** A topic whose partitions node 1 leads alone. */
  public static TopicImage topic(
      TopicId id, String name, int partitions, Map<String, String> settings) {
    List<NodeId> nodes = List.of(new NodeId(1));
    return new TopicImage(
        id,
        new TopicName(name),
        IntStream.range(0, partitions)
            .mapToObj(
                each -> new PartitionImage(each, Optional.of(nodes.get(0)), 0, 0, nodes, nodes))
            .toList(),
        TopicSettings.of(settings),
        false);
  }

  /** A broker with only these fields known. */
  public static BrokerImage broker(NodeId id, long incarnation, boolean fenced) {
    return new BrokerImage(
        id,
        "",
        incarnation,
        fenced,
        false,
        Optional.empty(),
        List.of(),
        1,
        ProcessIncarnation.UNKNOWN);
  }

  /** The image with a running node of a cluster that has declared these retention settings. */
  public static ClusterImage withDeclared(
      ClusterImage image, NodeId node, Map<String, String> settings, boolean clockAhead) {
    return image
        .withBroker(
            new BrokerImage(
                node,
                "",
                1,
                false,
                false,
                Optional.empty(),
                List.of(new BrokerEndpoint(BrokerListener.BUS, "host", 1)),
                7,
                ProcessIncarnation.UNKNOWN))
        .withRetention(node, new NodeRetention(RetentionSettings.of(settings), clockAhead));
  }
}
