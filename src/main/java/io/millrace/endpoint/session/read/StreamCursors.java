package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.tail.FoldableCursors;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of one stream, one for each partition of its topics that it reads.
 *
 * <p>Threading: its session's.
 */
public final class StreamCursors extends FoldableCursors {
  private final int streamId;
  private final SubscribedTopics topics;
  private final int maxPartitions;
  private @Nullable PartitionId table;

  public StreamCursors(int streamId, SubscribedTopics topics, int maxPartitions) {
    this.streamId = streamId;
    this.topics = topics;
    this.maxPartitions = maxPartitions;
  }

  /** The cursors of topics that the client cannot read any more. */
  public List<StreamCursor> unreadable() {
    return matching(partition -> !topics.isReadable(partition.topicId()));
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
          .filter(partition -> !contains(partition))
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
    int wanted = size() + cursors.size();
    if (wanted > maxPartitions) {
      throw new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the stream would read " + wanted + " partitions, the limit is " + maxPartitions);
    }
    cursors.forEach(this::put);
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
                    "stream %s does not read partition %s of that topic"
                        .formatted(streamId, name.getPartition())));
  }

  /** The cursors that a seek moves: those for which it has an offset. */
  public List<StreamCursor> movedBy(StartSpec start) {
    if (start instanceof StartSpec.Offsets) {
      return all().stream().filter(c -> start.hasPosition(c.topic(), c.partition())).toList();
    }
    return List.copyOf(all());
  }

  public List<Position> positions() {
    return views().stream().map(StreamCursor::toMessage).toList();
  }

  public Map<PartitionId, Position> positionsByPartition() {
    return views().stream()
        .collect(Collectors.toMap(StreamCursor::partition, StreamCursor::toMessage));
  }

  /** Makes its tokens those of a table; see {@link ResumeToken#ofTable}. */
  void identifyTable(PartitionId name) {
    table = name;
  }

  /** The entries that the token of a table has besides its positions; empty for other streams. */
  List<Position> tableEntries() {
    if (table == null) {
      return new ArrayList<>();
    }
    List<Position> entries = new ArrayList<>();
    entries.add(new Position("", table.topicId().toString(), table.partition(), 0L, -1));
    for (StreamCursor cursor : views()) {
      if (cursor.table() != null && cursor.isInFirstPass()) {
        PartitionId name = ResumeToken.snapshotOf(cursor.partition());
        long end = cursor.table().endOffset();
        entries.add(
            new Position(
                cursor.topic().value(), name.topicId().toString(), name.partition(), end, -1));
      }
    }
    return entries;
  }

  ResumeToken resumeToken(String clusterId) {
    List<ResumeToken.Position> positions = new ArrayList<>(size());
    for (StreamCursor cursor : views()) {
      positions.add(
          new ResumeToken.Position(cursor.partition(), cursor.position(), cursor.leaderEpoch()));
      if (cursor.table() != null && cursor.isInFirstPass()) {
        positions.add(
            new ResumeToken.Position(
                ResumeToken.snapshotOf(cursor.partition()), cursor.table().endOffset(), -1));
      }
    }
    if (table != null) {
      positions.add(new ResumeToken.Position(table, 0, -1));
    }
    return new ResumeToken(clusterId, positions);
  }
}
