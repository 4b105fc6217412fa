package io.millrace.endpoint.session.read;

import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of a key reader that has caught up, in a form that streams share. Folded cursors
 * still follow their scans, and a partition gets a cursor back when the stream needs one. So the
 * stream's heap does not grow with its quiet partitions.
 *
 * <p>Threading: its session's.
 */
final class FoldedCursors {
  private final StreamFilter filter;

  /** The slots of each topic, by partition; null for one that the stream does not read. */
  private final List<List<@Nullable Slot>> topics;

  private final int size;

  /** A cursor as it was when it was folded. Its client knew that position. */
  record Slot(SharedScan scan, long position, int leaderEpoch, boolean proven) {
    PartitionId partition() {
      return scan.key().partition();
    }

    boolean hasMoved() {
      return scan.position() > position;
    }

    private StreamCursor toCursor() {
      StreamCursor cursor = new StreamCursor(partition(), scan.key().topic(), position);
      cursor.leaderEpoch = leaderEpoch;
      cursor.proven = proven;
      cursor.endOffset = position;
      cursor.state = StreamCursor.State.TAILING;
      return cursor;
    }

    /** A copy of the cursor at its present position, which follows nothing. */
    StreamCursor view() {
      StreamCursor cursor = toCursor();
      if (hasMoved()) {
        cursor.position = scan.position();
        cursor.leaderEpoch = scan.leaderEpoch();
      }
      return cursor;
    }
  }

  /**
   * Makes slots for cursors, each of which {@link SharedScan#canFold}. Only the busy ones may be
   * used afterwards.
   */
  FoldedCursors(StreamFilter filter, Collection<StreamCursor> cursors) {
    this.filter = filter;
    this.size = cursors.size();
    Map<KeyReaders.Topic, List<@Nullable Slot>> byTopic = new LinkedHashMap<>(2);
    for (StreamCursor cursor : cursors) {
      SharedScan scan = Objects.requireNonNull(cursor.scan);
      List<@Nullable Slot> slots =
          byTopic.computeIfAbsent(scan.keyReaders, first -> new ArrayList<>());
      while (slots.size() <= cursor.partition.partition()) {
        slots.add(null);
      }
      slots.set(cursor.partition.partition(), scan.slotOf(cursor));
      if (!cursor.isBusy) {
        scan.fold(cursor);
        cursor.state = StreamCursor.State.ENDED;
      }
    }
    List<List<@Nullable Slot>> shared = new ArrayList<>();
    byTopic.forEach((topic, slots) -> shared.add(topic.share(slots)));
    this.topics = List.copyOf(shared);
  }

  int size() {
    return size;
  }

  /** All slots, by topic and partition. */
  List<Slot> slots() {
    List<Slot> all = new ArrayList<>(size);
    for (List<@Nullable Slot> slots : topics) {
      for (Slot slot : slots) {
        if (slot != null) {
          all.add(slot);
        }
      }
    }
    return all;
  }

  @Nullable Slot find(PartitionId partition) {
    for (List<@Nullable Slot> slots : topics) {
      Slot slot = partition.partition() < slots.size() ? slots.get(partition.partition()) : null;
      if (slot != null && slot.partition().equals(partition)) {
        return slot;
      }
    }
    return null;
  }

  /** Makes the cursor of a slot, at most once. */
  StreamCursor unfold(Slot slot) {
    StreamCursor cursor = slot.toCursor();
    slot.scan().unfold(filter, cursor);
    return cursor;
  }
}
