package io.millrace.client;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Welcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The start that a member names when it joins again. It applies where the group has no committed
 * offset, so it must neither skip to a later end, nor use an offset in a replaced topic.
 *
 * <p>Threading: the loop.
 */
final class MemberStart {
  /** The finished offsets of the partitions that it has, or has lost with a stream. */
  private final Map<TopicPartition, Long> reached = new LinkedHashMap<>();

  /** The ids of the topics that those offsets are in. */
  private final Map<TopicPartition, TopicId> reachedIds = new HashMap<>();

  /** The id that each topic had at first. The subscription's own offsets are in that topic. */
  private final Map<TopicName, TopicId> firstIds = new HashMap<>();

  void clear() {
    reached.clear();
    reachedIds.clear();
    firstIds.clear();
  }

  void onAssigned(TopicPartition partition, Position position) {
    TopicId id = TopicId.parse(position.getTopicId());
    reached.put(partition, position.getNextOffset());
    reachedIds.put(partition, id);
    firstIds.putIfAbsent(partition.topic(), id);
  }

  void onReached(TopicPartition partition, long offset) {
    reached.put(partition, offset);
  }

  void onRevoked(Set<TopicPartition> partitions) {
    reached.keySet().removeAll(partitions);
    reachedIds.keySet().removeAll(partitions);
  }

  /** Adapts the start of a subscription to what the member has read so far. */
  void applyTo(Subscribe message, Welcome broker) {
    boolean hasMoved = !reached.isEmpty() && Set.of("latest", "last").contains(message.getStart());
    if (hasMoved) {
      StartFields from = StartFields.of(StartPosition.offsets(reached));
      message.put("start", from.start());
      message.put("offsets", from.offsets());
      message.put("lastRecords", null);
    }
    if (message.getStart().equals("offsets")) {
      List<ResumeToken.Position> known = new ArrayList<>();
      for (StartOffset each : message.getOffsets()) {
        TopicPartition partition = TopicPartition.of(each.getTopic(), each.getPartition());
        TopicId id = hasMoved ? reachedIds.get(partition) : firstIds.get(partition.topic());
        if (id != null) {
          PartitionId readIn = new PartitionId(id, each.getPartition());
          known.add(new ResumeToken.Position(readIn, each.getOffset(), -1));
        }
      }
      message.put("resumeToken", new ResumeToken(broker.getClusterId(), known).toText());
    }
  }
}
