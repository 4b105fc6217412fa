package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.TableOpened;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The state with which a table continues on another stream: the entries that its token has besides
 * the positions. They are the table's identity, and the ends of its snapshots.
 *
 * <p>Threading: the loop.
 */
final class TableContinuation {
  private final Map<TopicPartition, Position> snapshotEnds = new HashMap<>();
  private @Nullable Position identity;
  private @Nullable String givenToken;

  /** The reason why a table may have missed deletions in a topic. */
  record Doubt(String topic, String cause) {
    /** The error for an application without a {@link TableListener}. */
    StreamException error() {
      return new StreamException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the table of '%s' may have missed deletions (%s): forget its rows and subscribe again, or set a TableListener"
              .formatted(topic, cause));
    }
  }

  /**
   * The reason to read a table again, if the message shows one. A damaged batch is none, because a
   * new table would meet it again.
   */
  static @Nullable Doubt doubt(SpecificRecord message, ConsumerPositions received) {
    if (message instanceof Gap gap && !gap.getCause().equals("damaged")) {
      return new Doubt(gap.getTopic(), gap.getCause());
    }
    if (message instanceof Subscribed subscribed) {
      for (Position position : subscribed.getPositions()) {
        if (received.isOfAnotherTopic(position)) {
          return new Doubt(position.getTopic(), "deleted");
        }
      }
    }
    return null;
  }

  /**
   * Begins a subscription, and returns its start. A table's token continues that table if the
   * application can be told of a reset.
   */
  StartPosition begin(StartPosition start, boolean canReset) {
    givenToken =
        canReset && start instanceof StartPosition.Resume resume && isOfTable(resume.token())
            ? resume.token()
            : null;
    return givenToken == null ? start : StartPosition.table();
  }

  private static boolean isOfTable(String token) {
    try {
      return ResumeToken.parse(token).positions().stream()
          .anyMatch(entry -> ResumeToken.isOfTable(entry.partition()));
    } catch (StreamException e) {
      return false; // The broker refuses it, with this reason.
    }
  }

  /** The start of a stream that continues no earlier one of this consumer. */
  StartFields firstStart(Subscription wanted) {
    snapshotEnds.clear();
    identity = null;
    return givenToken == null
        ? StartFields.of(Objects.requireNonNullElse(wanted.start(), StartPosition.latest()))
        : StartFields.resuming(wanted, givenToken);
  }

  void onReset() {
    givenToken = null;
  }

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
