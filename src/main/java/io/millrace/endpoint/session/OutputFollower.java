package io.millrace.endpoint.session;

import io.millrace.model.OutputState;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.record.OutputRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One reader's view of an output: the pieces of one attempt, each once and in order, and then one
 * end. It turns the key's records into events. An attempt that it cannot show whole has expired.
 *
 * <p>Threading: one thread.
 */
final class OutputFollower {
  private static final long NONE = -1;

  private final int streamId;
  private final boolean isEndOnly;
  private final Consumer<OutputEvents> receiver;
  private List<OutputPiece> unsent = new ArrayList<>();

  /** The attempt that the client knows, and the number of its pieces that it has. */
  private long epoch;

  private long sent;

  /** The last record that was read; null before the first. */
  private @Nullable OutputRecord last;

  /** The offset of a record that the key is known to have had; NONE while it waits for one. */
  private long knownOffset = NONE;

  private boolean isEnded;

  OutputFollower(SubscribeOutput asked, Consumer<OutputEvents> receiver) {
    this.streamId = asked.getStreamId();
    this.isEndOnly = asked.getEndOnly();
    this.epoch = asked.getEpoch();
    this.sent = asked.getSequence();
    this.receiver = receiver;
  }

  /**
   * Begins with the key's latest record, and returns the offset from which it needs the key's
   * records, unless that has ended it.
   *
   * @param latest null if the key is absent
   * @param absentBelow the key has no record below this offset, if it is absent
   */
  long begin(@Nullable OutputRecord latest, long absentBelow) {
    if (latest == null) {
      if (epoch != NONE) {
        expire();
      }
      return absentBelow;
    }
    knownOffset = latest.epoch();
    if (isEndOnly) {
      onRecord(latest);
      return latest.offset() + 1;
    } else if (latest.epoch() == epoch && latest.sequence() < sent) {
      expire(); // The client has pieces that the log has lost.
    }
    return latest.epoch();
  }

  void onRecord(OutputRecord record) {
    if (isEnded) {
      return;
    }
    knownOffset = record.offset();
    if (!isEndOnly && !record.isFirst() && !followsLast(record)) {
      expire();
      return;
    }
    last = record.writtenAt(record.offset());
    if (record.epoch() != epoch) {
      unsent.clear();
      epoch = record.epoch();
      sent = 0;
      send(OutputState.OPEN, OutputRecord.NO_VALUE);
    }
    if (!record.isOpen()) {
      send(record.state(), record.value());
    } else if (!isEndOnly && record.sequence() > sent) {
      sent++;
      unsent.add(new OutputPiece(record.value()));
    }
  }

  private boolean followsLast(OutputRecord record) {
    return last != null
        && last.epoch() == record.epoch()
        && last.sequence() + (record.isOpen() ? 1 : 0) == record.sequence();
  }

  /** The key's records below this offset were erased, or deleted before they were read. */
  void onRemoved(long endOffset) {
    if (hasBegun() && knownOffset < endOffset) {
      expire();
    }
  }

  void expire() {
    if (!isEnded) {
      unsent.clear();
      send(OutputState.EXPIRED, OutputRecord.NO_VALUE);
    }
  }

  /** Sends the pieces of the records so far. */
  void flush() {
    if (!unsent.isEmpty()) {
      send(OutputState.OPEN, OutputRecord.NO_VALUE);
    }
  }

  private void send(OutputState state, ByteBuffer value) {
    List<OutputPiece> pieces = unsent;
    unsent = new ArrayList<>();
    isEnded = state != OutputState.OPEN;
    receiver.accept(new OutputEvents(streamId, epoch, pieces, state.text(), value));
  }

  /** Whether the output is known to have existed. */
  boolean hasBegun() {
    return knownOffset != NONE;
  }

  boolean isEnded() {
    return isEnded;
  }
}
