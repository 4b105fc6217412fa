package io.millrace.metadata;

import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.function.Function;

/**
 * The rules for eligible leader replicas that depend on {@code min.insync.replicas}. Replicas are
 * eligible by the value that all nodes agree on: the topic's, else the cluster's default, else the
 * built-in one. Leaders commit by the default that they were started with in the last case.
 */
final class EligibilityRules {
  private final NodeSettings settings;

  EligibilityRules(NodeSettings settings) {
    this.settings = settings;
  }

  /** Drops the eligible replicas where leaders have a lower default, and committed without them. */
  void dropDoubtful(ClusterImage image, TopicImage topic, PartitionDraft draft) {
    int replicas = draft.before().settledReplicas();
    if (TopicSettings.minInSyncReplicas(settings.ofTopic(topic), replicas)
        < TopicSettings.minInSyncReplicas(image.storedSettings().agreedOn(topic), replicas)) {
      draft.before().eligibleLeaderReplicas().forEach(draft::markLacking);
    }
  }

  /** The changes of partitions that go with a new value of one topic. */
  PartitionChanges onTopicChanged(ClusterImage image, TopicImage topic, SettingValues next) {
    TopicImage altered =
        new TopicImage(
            topic.id(), topic.name(), topic.partitions(), next, topic.replicationGrows());
    PartitionChanges changes = new PartitionChanges();
    judgeAgain(image, topic, partition -> new PartitionDraft(image, altered, partition), changes);
    return changes;
  }

  /** The changes of partitions that go with a new default of the cluster. */
  PartitionChanges onDefaultChanged(ClusterImage image, ClusterImage next) {
    PartitionChanges changes = new PartitionChanges();
    for (TopicImage topic : image.topics()) {
      if (changes.exceedPart()) {
        break;
      }
      judgeAgain(image, topic, partition -> new PartitionDraft(next, topic, partition), changes);
    }
    return changes;
  }

  /**
   * With a lower value, records may be committed that eligible replicas lack. And the new value
   * would hide that they were doubtful under the old one.
   *
   * @param drafts makes a draft with the new value
   */
  private void judgeAgain(
      ClusterImage image,
      TopicImage topic,
      Function<PartitionImage, PartitionDraft> drafts,
      PartitionChanges changes) {
    for (PartitionImage partition : topic.partitions()) {
      if (!partition.eligibleLeaderReplicas().isEmpty()) {
        PartitionDraft draft = drafts.apply(partition);
        dropDoubtful(image, topic, draft);
        changes.add(topic, partition, draft.finished());
      }
    }
  }
}
