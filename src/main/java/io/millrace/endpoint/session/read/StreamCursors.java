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
import org.jspecify.annotations.Nullable;

/**
 * The cursors of one stream, one for each partition that it reads.
 *
 * <p>Threading: its session's.
 */
public final class StreamCursors {
  private final int streamId;
  private final SubscribedTopics topics;
  private final int maxPartitions;
  private final Map<PartitionId, StreamCursor> byPartition = new LinkedHashMap<>(2);

  public StreamCursors(int streamId, SubscribedTopics topics, int maxPartitions) {
    this.streamId = streamId;
    this.topics = topics;
    this.maxPartitions = maxPartitions;
  }

  public Collection<StreamCursor> all() {
    return byPartition.values();
  }

  @Nullable StreamCursor find(PartitionId partition) {
    return byPartition.get(partition);
  }

  void remove(StreamCursor cursor) {
    byPartition.remove(cursor.partition, cursor);
  }

  /** The cursors of topics that the client cannot read any more. */
  public List<StreamCursor> unreadable() {
    return byPartition.values().stream()
        .filter(cursor -> !topics.isReadable(cursor.partition.topicId()))
        .toList();
  }

  /** Whether no cursor is left and none can be added. */
  public boolean isOver() {
    return byPartition.isEmpty() && topics.endsWithItsTopics();
  }

  /**
   * Adds cursors for new partitions, which start at their beginning so that no record is missed.
   *
   * @throws StreamException LIMIT_EXCEEDED if they are too many; none is added then
   */
  public List<StreamCursor> addMissing() {
    List<StreamCursor> added = new ArrayList<>();
    for (TopicImage topic : topics.topics()) {
      topics
          .partitions(topic)
          .mapToObj(topic::partitionId)
          .filter(partition -> !byPartition.containsKey(partition))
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
    requireRoom(byPartition.size() + cursors.size());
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
    return byPartition.values().stream()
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
    if (start instanceof StartSpec.Offsets offsets) {
      return byPartition.values().stream()
          .filter(c -> offsets.find(c.topic.value(), c.partition.partition()) != null)
          .toList();
    }
    return List.copyOf(byPartition.values());
  }

  List<Position> positions() {
    return byPartition.values().stream().map(StreamCursor::toMessage).toList();
  }

  /**
   * @param withSnapshots whether it also has the ends of a table's unfinished first passes
   */
  ResumeToken resumeToken(String clusterId, boolean withSnapshots) {
    List<ResumeToken.Position> positions = new ArrayList<>(byPartition.size());
    for (StreamCursor cursor : byPartition.values()) {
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
