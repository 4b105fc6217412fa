package io.millrace.model.image;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about the object store in a {@link ClusterImage}. They are apart from the topics, so
 * that an upload is no change of a topic, and costs time logarithmic in the number of pointers.
 */
public final class TierImage {
  /** Part of the metadata format, and so no setting: all nodes must forget the same folders. */
  public static final int RELEASED_LIMIT = 100_000;

  static final TierImage EMPTY =
      new TierImage(
          TierOwner.UNCLAIMED,
          PersistentMap.empty(
              Comparator.comparing(PartitionId::topicId, TopicsImage.ID_ORDER)
                  .thenComparingInt(PartitionId::partition)),
          Set.of());

  private final TierOwner owner;
  private final PersistentMap<PartitionId, Entry> entries;
  private final Set<String> released;

  private record Entry(PartitionId partition, TierPointer pointer) {}

  private TierImage(
      TierOwner owner, PersistentMap<PartitionId, Entry> entries, Set<String> released) {
    this.owner = owner;
    this.entries = entries;
    this.released = released;
  }

  public TierOwner owner() {
    return owner;
  }

  Optional<TierPointer> pointer(PartitionId partition) {
    Entry entry = entries.get(partition);
    return entry == null ? Optional.empty() : Optional.of(entry.pointer());
  }

  /** A copy of all pointers, ordered by topic id and partition. */
  public Map<PartitionId, TierPointer> pointers() {
    Map<PartitionId, TierPointer> all = new LinkedHashMap<>();
    entries.values().forEach(entry -> all.put(entry.partition(), entry.pointer()));
    return all;
  }

  public int pointerCount() {
    return entries.size();
  }

  public boolean hasPointers(TopicImage topic) {
    return !entriesOf(topic).isEmpty();
  }

  private List<Entry> entriesOf(TopicImage topic) {
    return topic.partitions().stream()
        .map(partition -> entries.get(topic.partitionId(partition.partition())))
        .filter(Objects::nonNull)
        .toList();
  }

  /**
   * The folders whose topics were deleted or are no longer tiered, oldest first, until they are
   * swept. A folder that is here may be deleted unless a pointer names it, as one does while its
   * topic is restored; one that is not here proves nothing.
   */
  public Set<String> releasedFolders() {
    return released;
  }

  /** The partitions whose pointers are new, changed or gone, at the cost of the difference. */
  public List<PartitionId> changedSince(TierImage older) {
    List<PartitionId> changed = new ArrayList<>();
    entries.differencesTo(
        older.entries,
        (before, now) ->
            changed.add(Objects.requireNonNull(now == null ? before : now).partition()));
    return changed;
  }

  public TierImage withOwner(TierOwner next) {
    return new TierImage(next, entries, released);
  }

  public TierImage with(PartitionId partition, TierPointer pointer) {
    TopicId topic = partition.topicId();
    long priority =
        TopicsImage.priority(
            new TopicId(
                topic.mostSignificantBits(), topic.leastSignificantBits() + partition.partition()));
    return new TierImage(
        owner, entries.with(partition, new Entry(partition, pointer), priority), released);
  }

  /** A copy without the pointers of a topic, in which their folders are released. */
  public TierImage without(TopicImage topic) {
    PersistentMap<PartitionId, Entry> left = entries;
    List<String> folders = new ArrayList<>();
    for (Entry entry : entriesOf(topic)) {
      left = left.without(entry.partition());
      folders.add(entry.pointer().folder());
    }
    return folders.isEmpty()
        ? this
        : new TierImage(owner, left, released).withReleased(folders, List.of());
  }

  /** A copy with more and fewer released folders, and without the oldest if there are too many. */
  public TierImage withReleased(List<String> added, List<String> removed) {
    Set<String> next = new LinkedHashSet<>(released);
    next.addAll(added);
    removed.forEach(next::remove);
    for (Iterator<String> oldest = next.iterator(); next.size() > RELEASED_LIMIT; oldest.remove()) {
      oldest.next();
    }
    return new TierImage(owner, entries, Collections.unmodifiableSet(next));
  }
}
