package io.millrace.endpoint.access;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.model.ClusterOutline;
import io.millrace.model.InternalTopics;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.StateTopics;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The facts about all topics that a client may learn, without the names of those that it may not
 * describe.
 */
public final class ClusterOutlines {
  public static final Needs NEEDS =
      Needs.to(DESCRIBE, ResourceType.CLUSTER)
          .and(DESCRIBE, TOPIC)
          .and(DESCRIBE_CONFIGS, TOPIC)
          .and(DESCRIBE, GROUP)
          .and(DESCRIBE_CONFIGS, GROUP);

  private ClusterOutlines() {}

  /** The outline, for a client that may describe the cluster or some topic. */
  public static ClusterOutline outline(ClusterImage image, ClientAccess access) {
    if (access.topics(DESCRIBE).isEmpty()) {
      access.require(DESCRIBE);
    }
    Set<String> visible = names(access.topics(DESCRIBE).stream());
    Set<String> hiddenSettings = new TreeSet<>(visible);
    hiddenSettings.removeAll(names(access.topics(DESCRIBE_CONFIGS).stream()));
    return new ClusterOutline(
        (int) image.brokers().stream().filter(BrokerImage::isStaying).count(),
        image.topic(InternalTopics.SCHEMAS).filter(ClusterOutlines::holdsState).isPresent(),
        !visible.containsAll(names(image.topics().stream()))
            || Stream.of(DESCRIBE, DESCRIBE_CONFIGS)
                .anyMatch(right -> access.groups(right).size() < image.groups().size()),
        names(access.topics(DESCRIBE).stream().filter(TopicImage::replicationGrows)),
        hiddenSettings);
  }

  /** The number of users' topics of some kind, for a client that may alter the cluster. */
  public static int count(ClusterImage image, ClientAccess access, Predicate<TopicImage> isWanted) {
    access.require(Operation.ALTER);
    return names(image.topics().stream().filter(isWanted)).size();
  }

  private static boolean holdsState(TopicImage topic) {
    return topic.name().isInternal() || StateTopics.holdsState(topic.name(), topic.settings());
  }

  /** The names of these topics, without the server's own. */
  public static Set<String> names(Stream<TopicImage> topics) {
    return topics
        .filter(topic -> !holdsState(topic))
        .map(topic -> topic.name().value())
        .collect(Collectors.toSet());
  }
}
