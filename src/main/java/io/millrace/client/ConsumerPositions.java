package io.millrace.client;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Position;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The positions of a consumer: the next offset of each partition that it reads.
 *
 * <p>Threading: one thread.
 */
final class ConsumerPositions {
  private final Map<TopicPartition, Place> places = new LinkedHashMap<>();

  /**
   * A position in a partition. The topic's id tells it from one in a deleted topic of the same
   * name.
   *
   * @param recordsEnd the offset after the last record; the offsets from there to the position have
   *     no record that this consumer sees
   */
  record Place(String topicId, long nextOffset, int leaderEpoch, long recordsEnd) {
    /** This position, or an offset before it, whose epoch is unknown. */
    CommittedOffset upTo(long offset) {
      return offset < nextOffset
          ? new CommittedOffset(offset, -1, "")
          : new CommittedOffset(nextOffset, leaderEpoch, "");
    }

    private Place passedTo(long offset, int epoch) {
      return new Place(topicId, offset, epoch, recordsEnd);
    }
  }

  void set(Position position) {
    places.put(
        TopicPartition.of(position.getTopic(), position.getPartition()),
        new Place(
            position.getTopicId(),
            position.getNextOffset(),
            position.getLeaderEpoch(),
            position.getNextOffset()));
  }

  /** Moves the position to after a record of a chunk. */
  void set(RecordChunk chunk, long nextOffset) {
    places.put(
        chunk.topicPartition(),
        new Place(chunk.topicId(), nextOffset, chunk.leaderEpoch(), nextOffset));
  }

  /** Moves the position to the end of a chunk, whose last offsets may have no record. */
  void pass(RecordChunk chunk) {
    Place place = places.get(chunk.topicPartition());
    if (place == null) {
      set(chunk, chunk.nextOffset());
    } else {
      places.put(chunk.topicPartition(), place.passedTo(chunk.nextOffset(), chunk.leaderEpoch()));
    }
  }

  /** Moves the position past a gap; a partition that is gone is removed. */
  void skip(ConsumerGap gap) {
    TopicPartition partition = gap.topicPartition();
    Place place = places.get(partition);
    if (gap.toOffset() < 0) {
      places.remove(partition);
    } else if (place != null) {
      places.put(partition, place.passedTo(gap.toOffset(), place.leaderEpoch()));
    }
  }

  /** Moves a position back to an offset, if it is past that. */
  void rewind(TopicPartition partition, long offset) {
    Place place = places.get(partition);
    if (place != null && offset < place.nextOffset()) {
      places.put(partition, new Place(place.topicId(), offset, -1, offset));
    }
  }

  /** The position in a partition; null if it is not known. */
  @Nullable Place place(TopicPartition partition) {
    return places.get(partition);
  }

  /** Whether the position here is in an earlier topic of the same name. */
  boolean isOfAnotherTopic(Position position) {
    Place place = place(TopicPartition.of(position.getTopic(), position.getPartition()));
    return place != null && !place.topicId().equals(position.getTopicId());
  }

  void removeAll(Set<TopicPartition> partitions) {
    places.keySet().removeAll(partitions);
  }

  void clear() {
    places.clear();
  }

  void setAll(ConsumerPositions others) {
    places.clear();
    places.putAll(others.places);
  }

  /** A copy with the positions up to which these are processed. */
  ConsumerPositions asProcessed(FinishedOffsets processed) {
    ConsumerPositions copy = new ConsumerPositions();
    places.forEach(
        (partition, place) -> {
          long offset = processed.finishedOffset(partition, place).offset();
          copy.places.put(
              partition, offset == place.nextOffset() ? place : place.passedTo(offset, -1));
        });
    return copy;
  }

  Map<TopicPartition, Long> offsets() {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    places.forEach((partition, place) -> offsets.put(partition, place.nextOffset()));
    return offsets;
  }

  /** The token that continues from here. */
  String resumeToken(String clusterId) {
    return resumeToken(clusterId, List.of());
  }

  /** The same with the entries of a {@link TableContinuation}. */
  String resumeToken(String clusterId, List<ResumeToken.Position> entries) {
    List<ResumeToken.Position> positions = new ArrayList<>(entries);
    places.forEach(
        (partition, place) ->
            positions.add(
                new ResumeToken.Position(
                    new PartitionId(TopicId.parse(place.topicId()), partition.partition()),
                    place.nextOffset(),
                    place.leaderEpoch())));
    return new ResumeToken(clusterId, positions).toText();
  }
}
