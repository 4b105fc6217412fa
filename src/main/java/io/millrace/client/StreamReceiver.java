package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.Records;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.avro.specific.SpecificRecord;

/**
 * Receives the records and gaps of a consumer's streams: hands them to the delivery, and keeps the
 * positions from which the next stream continues.
 *
 * <p>Invariant: the positions are those after the last event that the delivery was given.
 *
 * <p>Threading: the loop.
 */
final class StreamReceiver {
  private final Connection connection;
  private final ConsumerDelivery delivery;
  private final ConsumerSeeks seeks;
  private final ChunkJoiner joiner;
  private final ConsumerPositions positions;
  private final boolean isMember;
  private long undecodableOfStream;
  private final AtomicLong undecodable = new AtomicLong();

  StreamReceiver(
      SettingValues settings,
      Connection connection,
      ConsumerDelivery delivery,
      ConsumerSeeks seeks,
      ConsumerPositions positions) {
    this.connection = connection;
    this.delivery = delivery;
    this.seeks = seeks;
    this.positions = positions;
    this.isMember = !settings.get(ConsumerSettings.GROUP_ID).isEmpty();
    this.joiner =
        new ChunkJoiner(
            settings.get(ConsumerSettings.DECOMPRESSION_MAX_BYTES),
            Integer.MAX_VALUE - Long.BYTES,
            delivery.credit());
  }

  ConsumerPositions positions() {
    return positions;
  }

  /** Sets where the next events of a partition begin. */
  void begin(Position position) {
    positions.set(position);
    delivery.onPosition(position);
  }

  /** Takes a position of a new stream. One that continues another keeps those that are known. */
  void onSubscribed(Position position, boolean continues) {
    TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
    if (positions.isOfAnotherTopic(position)) {
      delivery.ancestry().forget(child -> child.topic().equals(partition.topic()));
    }
    if (!continues || positions.place(partition) == null) {
      begin(position);
    }
  }

  /** Drops these partitions, and what has come of them and was not delivered. */
  void drop(Set<TopicPartition> partitions) {
    delivery.drop(partitions::contains);
    partitions.forEach(joiner::drop);
    positions.removeAll(partitions);
  }

  /** Goes back to what was delivered: the rest is dropped, and has to be read again. */
  void rewind() {
    delivery.drop(partition -> true);
    positions.setAll(delivery.delivered());
    joiner.clear();
  }

  /** The stream is gone: the rest of a batch that came in part will not come. */
  void onLost() {
    joiner.clear();
  }

  /** A stream begins, for which the broker counts anew. */
  void onNewStream() {
    undecodableOfStream = 0;
  }

  /** Of all streams; for any thread. */
  long undecodableRecords() {
    return undecodable.get();
  }

  void onMessage(SpecificRecord message) {
    if (message instanceof Records records) {
      onRecords(records);
    } else if (message instanceof Progress progress) {
      onProgress(progress);
    } else if (message instanceof Gap gap) {
      onGap(gap);
    } else if (message instanceof PartitionAncestors ancestors) {
      delivery.ancestry().add(ancestors);
    } else if (message instanceof CaughtUp caughtUp && !seeks.isUnderWay()) {
      delivery.onEvent(
          new ConsumerCaughtUp(
              caughtUp.getResumeToken(), caughtUp.getLagRecords(), caughtUp.getLagMs()));
    }
  }

  private void onRecords(Records message) {
    RecordChunk chunk;
    try {
      chunk = joiner.add(message);
    } catch (StreamException e) {
      delivery.onFailure(e);
      connection.reset("the received data is corrupt: " + e.getMessage());
      return;
    }
    if (chunk != null && seeks.moves(chunk.topicPartition())) {
      delivery.credit().onGone(chunk);
    } else if (chunk != null) {
      positions.set(chunk, chunk.nextOffset());
      delivery.onEvent(chunk);
    }
  }

  private void onProgress(Progress message) {
    undecodable.addAndGet(message.getUndecodableRecords() - undecodableOfStream);
    undecodableOfStream = message.getUndecodableRecords();
    Map<TopicPartition, RecordChunk> moves = new LinkedHashMap<>();
    for (Position position : message.getPositions()) {
      RecordChunk move = RecordChunk.movingTo(position);
      TopicPartition partition = move.topicPartition();
      ConsumerPositions.Place reached = positions.place(partition);
      // A member has lost a partition that it does not know; for others it is new.
      boolean isAhead = reached == null ? !isMember : move.nextOffset() > reached.nextOffset();
      if (isAhead && !seeks.moves(partition)) {
        positions.set(position);
        moves.put(partition, move);
      }
    }
    delivery.onProgress(moves);
  }

  private void onGap(Gap message) {
    ConsumerGap gap =
        new ConsumerGap(
            message.getTopic(),
            message.getPartition(),
            message.getFromOffset(),
            message.getToOffset(),
            message.getCause());
    if (gap.toOffset() < 0) {
      delivery.ancestry().forget(gap.topicPartition()::equals);
    }
    if (!seeks.moves(gap.topicPartition())) {
      positions.skip(gap);
      delivery.onEvent(gap);
    }
  }
}
