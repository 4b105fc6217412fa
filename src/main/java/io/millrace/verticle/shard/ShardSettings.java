package io.millrace.verticle.shard;

import io.millrace.model.NodeId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ClusterRetention;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The settings of the broker and of its topics, as a shard last took them from an image.
 *
 * <p>Threading: the shard's thread.
 */
final class ShardSettings {
  private final NodeId self;
  private final NodeSettings node;
  private SettingValues broker;
  private SettingValues defaults = TopicSettings.of(Map.of());
  private SettingValues imposed = defaults;

  ShardSettings(ShardEnvironment environment, Supplier<ClusterImage> latestImage) {
    this.self = environment.self();
    this.node = NodeSettings.of(environment.settings(), environment::self, latestImage);
    this.broker = environment.settings();
  }

  /** Takes the broker's settings from the latest image; returns them if they have changed. */
  Optional<SettingValues> followBroker() {
    SettingValues before = broker;
    broker = node.ofBroker();
    return Optional.of(broker).filter(now -> !now.given().equals(before.given()));
  }

  /** Takes the topics' defaults; returns the topics that change, which are all if they do. */
  Collection<TopicImage> followTopics(ClusterImage next, ImageChanges changes) {
    List<Object> before = List.of(defaults, imposed);
    defaults = node.topicDefaults();
    imposed = new ClusterRetention(next).imposedOn(self);
    return before.equals(List.of(defaults, imposed))
        ? Stream.concat(
                changes.created().stream(),
                changes.changed().stream().map(ImageChanges.Change::now))
            .toList()
        : next.topics();
  }

  SettingValues of(TopicImage topic) {
    SettingValues settings = imposed.orElse(node.ofTopic(topic));
    return topic.mirror().map(mirror -> mirror.retaining(settings)).orElse(settings);
  }
}
