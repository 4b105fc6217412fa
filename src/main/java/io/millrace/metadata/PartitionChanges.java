package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.PartitionsChanged;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The changed partitions of a decision, collected into one record per topic. */
final class PartitionChanges {
  private final Map<TopicId, List<PartitionImage>> byTopic = new LinkedHashMap<>();
  private int count;

  /** Collects the changes that a decision makes to some partitions. */
  static PartitionChanges of(
      ClusterImage image,
      Predicate<PartitionImage> some,
      BiConsumer<TopicImage, PartitionDraft> decision) {
    return collect(image, some, decision, changes -> false);
  }

  /** Like {@link #of}, but stops once the changes {@link #exceedPart exceed a part}. */
  static PartitionChanges nextPart(
      ClusterImage image,
      Predicate<PartitionImage> some,
      BiConsumer<TopicImage, PartitionDraft> decision) {
    return collect(image, some, decision, PartitionChanges::exceedPart);
  }

  private static PartitionChanges collect(
      ClusterImage image,
      Predicate<PartitionImage> some,
      BiConsumer<TopicImage, PartitionDraft> decision,
      Predicate<PartitionChanges> isEnough) {
    PartitionChanges changes = new PartitionChanges();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (isEnough.test(changes)) {
          return changes;
        } else if (some.test(partition)) {
          PartitionDraft draft = new PartitionDraft(image, topic, partition);
          decision.accept(topic, draft);
          changes.add(topic, partition, draft.finished());
        }
      }
    }
    return changes;
  }

  /** Adds the partition, if it has changed. */
  void add(TopicImage topic, PartitionImage before, PartitionImage now) {
    if (!now.equals(before)) {
      byTopic.computeIfAbsent(topic.id(), id -> new ArrayList<>()).add(now);
      count++;
    }
  }

  /** True once {@link DecisionParts} is certain to ask for the rest, so that a rule may stop. */
  boolean exceedPart() {
    return count > EntryLimit.MAX_PARTITIONS;
  }

  int count() {
    return count;
  }

  List<MetadataRecord> records() {
    List<MetadataRecord> records = new ArrayList<>();
    byTopic.forEach((topic, partitions) -> records.add(new PartitionsChanged(topic, partitions)));
    return records;
  }
}
