package io.millrace.client;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.TableOpened;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries that the token of a table has besides its positions: the table's identity, and the
 * ends of its snapshots. With them the broker continues a snapshot that was interrupted.
 *
 * <p>Threading: the loop.
 */
final class TableEntries {
  private final Map<TopicPartition, Position> snapshotEnds = new HashMap<>();
  private @Nullable Position identity;

  /** Earlier ends stay: the application may still be in a snapshot that was received whole. */
  void add(TableOpened message) {
    for (Position entry : message.getTokenEntries()) {
      if (entry.getTopic().isEmpty()) {
        identity = entry;
      } else {
        snapshotEnds.put(TopicPartition.of(entry.getTopic(), entry.getPartition()), entry);
      }
    }
  }

  /** A seek ends the snapshot of a partition. */
  void onSought(TopicPartition partition) {
    snapshotEnds.remove(partition);
  }

  void clear() {
    snapshotEnds.clear();
    identity = null;
  }

  /** The entries for a token with these positions. */
  List<ResumeToken.Position> at(ConsumerPositions positions) {
    List<ResumeToken.Position> entries = new ArrayList<>();
    snapshotEnds.forEach(
        (partition, end) -> {
          ConsumerPositions.Place place = positions.place(partition);
          if (place != null && place.nextOffset() < end.getNextOffset()) {
            entries.add(toToken(end));
          }
        });
    if (identity != null) {
      entries.add(toToken(identity));
    }
    return entries;
  }

  private static ResumeToken.Position toToken(Position entry) {
    PartitionId name = new PartitionId(TopicId.parse(entry.getTopicId()), entry.getPartition());
    return new ResumeToken.Position(name, entry.getNextOffset(), entry.getLeaderEpoch());
  }
}
