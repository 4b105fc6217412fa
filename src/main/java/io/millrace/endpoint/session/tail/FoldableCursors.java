package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of one stream. Those of a key reader that has caught up are folded into slots, which
 * streams share and scans still read for. Asking for a cursor unfolds it. So the stream's heap does
 * not grow with its quiet partitions.
 *
 * <p>Threading: its session's.
 */
public class FoldableCursors {
  /** A cursor in this map takes the place of its slot. */
  private Map<PartitionId, StreamCursor> byPartition = new LinkedHashMap<>(2);

  private @Nullable Folded folded;

  /** The slots of all partitions, by topic and partition; null for one that is not read. */
  private record Folded(TailClient client, List<List<@Nullable Slot>> topics, int size) {}

  /** A cursor as it was when it was folded. Its client knew that position. */
  record Slot(SharedScan scan, long position, int leaderEpoch, boolean proven) {
    PartitionId partition() {
      return scan.key().partition();
    }

    boolean hasMoved() {
      return scan.position() > position;
    }

    private StreamCursor toCursor(long offset, int epoch) {
      StreamCursor cursor = new StreamCursor(partition(), scan.key().topic(), position);
      cursor.restore(epoch, proven);
      cursor.moveTo(offset);
      return cursor;
    }

    /** A copy of the cursor at its present position, which follows nothing. */
    StreamCursor view() {
      return hasMoved()
          ? toCursor(scan.position(), scan.leaderEpoch())
          : toCursor(position, leaderEpoch);
    }
  }

  /** All slots, by topic and partition. */
  private List<Slot> slots() {
    return folded == null
        ? List.of()
        : folded.topics().stream().<Slot>flatMap(List::stream).filter(Objects::nonNull).toList();
  }

  private @Nullable Slot slotOf(PartitionId partition) {
    if (folded == null) {
      return null;
    }
    for (List<@Nullable Slot> slots : folded.topics()) {
      Slot slot = partition.partition() < slots.size() ? slots.get(partition.partition()) : null;
      if (slot != null && slot.partition().equals(partition)) {
        return slot;
      }
    }
    return null;
  }

  public Collection<StreamCursor> all() {
    unfoldAll();
    return byPartition.values();
  }

  /** The cursors that are not folded. The others have caught up, and are not paused. */
  public Collection<StreamCursor> unfolded() {
    return byPartition.values();
  }

  public int size() {
    return folded == null ? byPartition.size() : folded.size();
  }

  public @Nullable StreamCursor find(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    Slot slot = cursor == null ? slotOf(partition) : null;
    if (slot != null && folded != null) {
      cursor = slot.toCursor(slot.position(), slot.leaderEpoch());
      slot.scan().unfold(folded.client(), cursor);
      byPartition.put(partition, cursor);
    }
    return cursor;
  }

  /** A cursor, or a copy of a folded one; null if the stream does not read the partition. */
  public @Nullable StreamCursor peek(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    Slot slot = cursor == null ? slotOf(partition) : null;
    return slot == null ? cursor : slot.view();
  }

  /** The scan that reads a partition for the stream; null if none does. */
  StreamCursor.@Nullable SharedReader scanOf(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    Slot slot = cursor == null ? slotOf(partition) : null;
    return cursor != null ? cursor.reader() : slot == null ? null : slot.scan();
  }

  /**
   * Folds the quiet cursors; false if there is nothing to gain, or one has not caught up. A busy
   * one stays, since a new cursor for each round would fill the old generation.
   */
  public boolean fold(TailClient client) {
    if (size() == 1
        || byPartition.values().stream().allMatch(StreamCursor::isBusy)
        || !byPartition.values().stream()
            .allMatch(c -> c.reader() instanceof SharedScan scan && scan.canFold(c))) {
      return false;
    }
    Collection<StreamCursor> all = all();
    byPartition = new LinkedHashMap<>(2);
    Map<KeyReaders.Topic, List<@Nullable Slot>> byTopic = new LinkedHashMap<>(2);
    for (StreamCursor cursor : all) {
      SharedScan scan = (SharedScan) Objects.requireNonNull(cursor.reader());
      List<@Nullable Slot> slots =
          byTopic.computeIfAbsent(scan.keyReaders, first -> new ArrayList<>());
      while (slots.size() <= cursor.partition().partition()) {
        slots.add(null);
      }
      slots.set(cursor.partition().partition(), scan.slotOf(cursor));
      if (cursor.isBusy()) {
        byPartition.put(cursor.partition(), cursor);
      } else {
        scan.fold(cursor);
      }
    }
    List<List<@Nullable Slot>> shared = new ArrayList<>();
    byTopic.forEach((topic, slots) -> shared.add(topic.share(slots)));
    folded = new Folded(client, List.copyOf(shared), all.size());
    return true;
  }

  /** Unfolds the cursors whose scans have skipped records since. */
  void unfoldMoved() {
    for (Slot slot : slots()) {
      if (slot.hasMoved()) {
        var _ = find(slot.partition());
      }
    }
  }

  private void unfoldAll() {
    if (folded != null) {
      Map<PartitionId, StreamCursor> ordered = new LinkedHashMap<>();
      slots()
          .forEach(
              slot ->
                  ordered.put(slot.partition(), Objects.requireNonNull(find(slot.partition()))));
      byPartition = ordered;
      folded = null;
    }
  }

  /** Brings the positions of the cursors that are not folded up to date. */
  void settle() {
    for (StreamCursor cursor : byPartition.values()) {
      if (cursor.reader() instanceof SharedScan scan) {
        scan.settle(cursor);
      }
    }
  }

  /** All cursors, or copies of the folded ones at their present positions. */
  protected Collection<StreamCursor> views() {
    settle();
    return folded == null
        ? byPartition.values()
        : slots().stream()
            .map(
                slot ->
                    Objects.requireNonNullElseGet(byPartition.get(slot.partition()), slot::view))
            .toList();
  }

  public void remove(StreamCursor cursor) {
    unfoldAll();
    byPartition.remove(cursor.partition(), cursor);
  }

  protected void put(StreamCursor cursor) {
    unfoldAll();
    byPartition.put(cursor.partition(), cursor);
  }

  protected boolean contains(PartitionId partition) {
    return byPartition.containsKey(partition) || slotOf(partition) != null;
  }

  /** The cursors of some partitions. Nothing is unfolded if there are none. */
  protected List<StreamCursor> matching(Predicate<PartitionId> which) {
    if (slots().stream().map(Slot::partition).anyMatch(which)) {
      unfoldAll();
    }
    return byPartition.values().stream().filter(cursor -> which.test(cursor.partition())).toList();
  }
}
