package io.millrace.model.image;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a {@link ClusterImage}, by id and by name. Changed copies share their unchanged
 * parts, so a copy costs time logarithmic in the number of topics.
 */
final class TopicsImage {
  static final Comparator<TopicId> ID_ORDER =
      Comparator.comparingLong(TopicId::mostSignificantBits)
          .thenComparingLong(TopicId::leastSignificantBits);

  static final TopicsImage EMPTY =
      new TopicsImage(
          PersistentMap.empty(ID_ORDER),
          PersistentMap.empty(Comparator.<TopicName>naturalOrder()),
          0);

  private final PersistentMap<TopicId, TopicImage> byId;
  private final PersistentMap<TopicName, TopicImage> byName;
  private final int partitionCount;

  private TopicsImage(
      PersistentMap<TopicId, TopicImage> byId,
      PersistentMap<TopicName, TopicImage> byName,
      int partitionCount) {
    this.byId = byId;
    this.byName = byName;
    this.partitionCount = partitionCount;
  }

  @Nullable TopicImage find(TopicId id) {
    return byId.get(id);
  }

  @Nullable TopicImage find(TopicName name) {
    return byName.get(name);
  }

  /** All topics, ordered by name. */
  Collection<TopicImage> all() {
    return byName.values();
  }

  /** The number of partitions of all topics. */
  int partitionCount() {
    return partitionCount;
  }

  ImageChanges changesSince(TopicsImage older) {
    List<TopicImage> created = new ArrayList<>();
    List<ImageChanges.Change> changed = new ArrayList<>();
    List<TopicImage> deleted = new ArrayList<>();
    byId.differencesTo(
        older.byId,
        (before, now) -> {
          if (before == null && now != null) {
            created.add(now);
          } else if (before != null && now == null) {
            deleted.add(before);
          } else if (before != null && now != null) {
            changed.add(new ImageChanges.Change(before, now));
          }
        });
    return new ImageChanges(created, changed, deleted);
  }

  /**
   * A copy with this topic, in place of an earlier one of its id.
   *
   * @throws IllegalArgumentException if another topic has the name
   */
  TopicsImage with(TopicImage topic) {
    TopicImage sameName = byName.get(topic.name());
    if (sameName != null && !sameName.id().equals(topic.id())) {
      throw new IllegalArgumentException("two topics with name " + topic.name());
    }
    TopicImage sameId = byId.get(topic.id());
    if (sameId != null && sameName == null) {
      throw new IllegalArgumentException("topic " + sameId.name() + " cannot be renamed");
    }
    long priority = priority(topic.id());
    int before = sameId == null ? 0 : sameId.partitions().size();
    return new TopicsImage(
        byId.with(topic.id(), topic, priority),
        byName.with(topic.name(), topic, priority),
        Math.addExact(partitionCount, topic.partitions().size() - before));
  }

  /** A copy without the topic; these topics if there is none of this id. */
  TopicsImage without(TopicId id) {
    TopicImage topic = byId.get(id);
    return topic == null
        ? this
        : new TopicsImage(
            byId.without(id),
            byName.without(topic.name()),
            partitionCount - topic.partitions().size());
  }

  /** A hash of the id, so that consecutive ids do not degrade the tree to a list. */
  static long priority(TopicId id) {
    long mixed = (id.mostSignificantBits() * 31 + id.leastSignificantBits()) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
    return mixed ^ (mixed >>> 32);
  }
}
