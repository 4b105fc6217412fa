package io.millrace.endpoint.session.read;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of one stream, one for each partition that it reads. Those of a key reader may be
 * {@link FoldedCursors folded}; asking for a cursor unfolds it.
 *
 * <p>Threading: its session's.
 */
public final class StreamCursors {
  private final int streamId;
  private final SubscribedTopics topics;
  private final int maxPartitions;
  private Map<PartitionId, StreamCursor> byPartition = new LinkedHashMap<>(2);

  /** If present, it has all partitions. A cursor in the map takes the place of its slot. */
  private @Nullable FoldedCursors folded;

  public StreamCursors(int streamId, SubscribedTopics topics, int maxPartitions) {
    this.streamId = streamId;
    this.topics = topics;
    this.maxPartitions = maxPartitions;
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

  @Nullable StreamCursor find(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    FoldedCursors.Slot slot = cursor == null ? slotOf(partition) : null;
    if (slot != null && folded != null) {
      cursor = folded.unfold(slot);
      byPartition.put(partition, cursor);
    }
    return cursor;
  }

  /** A cursor, or a copy of a folded one; null if the stream does not read the partition. */
  @Nullable StreamCursor peek(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    FoldedCursors.Slot slot = cursor == null ? slotOf(partition) : null;
    return slot == null ? cursor : slot.view();
  }

  private FoldedCursors.@Nullable Slot slotOf(PartitionId partition) {
    return folded == null ? null : folded.find(partition);
  }

  private List<FoldedCursors.Slot> slots() {
    return folded == null ? List.of() : folded.slots();
  }

  /** The scan that reads a partition for the stream; null if none does. */
  @Nullable SharedScan scanOf(PartitionId partition) {
    StreamCursor cursor = byPartition.get(partition);
    FoldedCursors.Slot slot = cursor == null ? slotOf(partition) : null;
    return cursor != null ? cursor.scan : slot == null ? null : slot.scan();
  }

  /**
   * Folds the quiet cursors; false if there is nothing to gain, or one has not caught up. A busy
   * one stays, since a new cursor for each round would fill the old generation.
   */
  boolean fold(StreamFilter filter) {
    if (size() == 1
        || byPartition.values().stream().allMatch(c -> c.isBusy)
        || !byPartition.values().stream().allMatch(c -> c.scan != null && c.scan.canFold(c))) {
      return false;
    }
    Collection<StreamCursor> all = all();
    folded = new FoldedCursors(filter, all);
    byPartition = new LinkedHashMap<>(2);
    all.stream().filter(c -> c.isBusy).forEach(c -> byPartition.put(c.partition, c));
    return true;
  }

  /** Unfolds the cursors whose scans have skipped records since. */
  void unfoldMoved() {
    for (FoldedCursors.Slot slot : slots()) {
      if (slot.hasMoved()) {
        var unused = find(slot.partition());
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

  /** All cursors, or copies of the folded ones at their present positions. */
  private Collection<StreamCursor> views() {
    return folded == null
        ? byPartition.values()
        : slots().stream()
            .map(
                slot ->
                    Objects.requireNonNullElseGet(byPartition.get(slot.partition()), slot::view))
            .toList();
  }

  void remove(StreamCursor cursor) {
    unfoldAll();
    byPartition.remove(cursor.partition, cursor);
  }

  /** The cursors of topics that the client cannot read any more. */
  public List<StreamCursor> unreadable() {
    if (slots().stream().anyMatch(slot -> !topics.isReadable(slot.partition().topicId()))) {
      unfoldAll();
    }
    return byPartition.values().stream()
        .filter(cursor -> !topics.isReadable(cursor.partition.topicId()))
        .toList();
  }

  boolean followsPattern() {
    return !topics.endsWithItsTopics();
  }

  /** Whether no cursor is left and none can be added. */
  public boolean isOver() {
    return size() == 0 && topics.endsWithItsTopics();
  }

  /**
   * Adds cursors for new partitions. They are newer than the stream, and start at offset 0.
   *
   * @throws StreamException LIMIT_EXCEEDED if they are too many; none is added then
   */
  public List<StreamCursor> addMissing() {
    List<StreamCursor> added = new ArrayList<>();
    for (TopicImage topic : topics.topics()) {
      topics
          .partitions(topic)
          .mapToObj(topic::partitionId)
          .filter(partition -> !byPartition.containsKey(partition) && slotOf(partition) == null)
          .map(partition -> new StreamCursor(partition, topic.name(), 0))
          .forEach(added::add);
    }
    add(added);
    return added;
  }

  /**
   * Adds partitions that the group assigned.
   *
   * @throws StreamException LIMIT_EXCEEDED if they are too many; none is added then
   */
  void add(List<StreamCursor> cursors) {
    requireRoom(size() + cursors.size());
    if (!cursors.isEmpty()) {
      unfoldAll();
    }
    cursors.forEach(cursor -> byPartition.put(cursor.partition, cursor));
  }

  private void requireRoom(int wanted) {
    if (wanted > maxPartitions) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the stream would read " + wanted + " partitions, the limit is " + maxPartitions);
    }
  }

  /**
   * @throws StreamException UNKNOWN_TOPIC_OR_PARTITION if one of them is not read
   */
  List<StreamCursor> named(List<StreamPartition> names) {
    return names.stream().map(this::named).toList();
  }

  private StreamCursor named(StreamPartition name) {
    return all().stream()
        .filter(cursor -> cursor.is(name))
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "stream "
                        + streamId
                        + " does not read partition "
                        + name.getPartition()
                        + " of that topic"));
  }

  /** The cursors that a seek moves: those for which it has an offset. */
  public List<StreamCursor> movedBy(StartSpec start) {
    if (start instanceof StartSpec.Offsets) {
      return all().stream().filter(c -> start.hasPosition(c.topic, c.partition)).toList();
    }
    return List.copyOf(all());
  }

  List<Position> positions() {
    return views().stream().map(StreamCursor::toMessage).toList();
  }

  Map<PartitionId, Position> positionsByPartition() {
    return views().stream()
        .collect(Collectors.toMap(cursor -> cursor.partition, StreamCursor::toMessage));
  }

  /**
   * @param withSnapshots whether it also has the ends of a table's unfinished first passes
   */
  ResumeToken resumeToken(String clusterId, boolean withSnapshots) {
    List<ResumeToken.Position> positions = new ArrayList<>(size());
    for (StreamCursor cursor : views()) {
      positions.add(
          new ResumeToken.Position(cursor.partition, cursor.position, cursor.leaderEpoch));
      if (withSnapshots && cursor.table != null && cursor.isInFirstPass()) {
        positions.add(
            new ResumeToken.Position(
                ResumeToken.snapshotOf(cursor.partition), cursor.table.endOffset(), -1));
      }
    }
    return new ResumeToken(clusterId, positions);
  }
}
