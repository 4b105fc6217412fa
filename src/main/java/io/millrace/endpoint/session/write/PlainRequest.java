package io.millrace.endpoint.session.write;

import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.KeyedWrites;
import io.millrace.endpoint.session.OldRecords;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.ProducedWithId;
import io.millrace.record.KeyHash;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * One produceRecords request: its records are distributed to partitions, and it is answered when
 * every partition has a result.
 *
 * <p>Threading: its session's.
 */
public final class PlainRequest {
  /** The approximate memory overhead of a record. */
  private static final long RECORD_BYTES = 200;

  private final EndpointProducers producers;
  private final StreamSession session;
  private final ProduceRecords message;
  private final TopicImage topic;
  private final Acks acks;
  private Map<Integer, PlainPart> parts = Map.of();
  private int open;
  private @Nullable MessageId messageId;
  private final Promise<Void> settled = Promise.promise();

  public PlainRequest(
      StreamSession session,
      EndpointProducers producers,
      ProduceRecords message,
      TopicImage topic,
      Acks acks) {
    this.producers = producers;
    this.session = session;
    this.message = message;
    this.topic = topic;
    this.acks = acks;
  }

  /**
   * Passes the records on; the frame that they are views of is kept until all have a result.
   *
   * @throws StreamException if one of them is invalid; then none is passed on
   */
  public void begin(ByteBuf frame) {
    SessionLoop loop = session.loop();
    long deadline = Request.deadline(loop, message.getTimeoutMs());
    int size = frame.readableBytes();
    session.requireNotDraining();
    long costBytes = costBytes(size, message.getRecords().size());
    boolean isCrowded = acks == Acks.NONE && !producers.hasRoomWithoutAcks(costBytes);
    EndpointProducers shared = producers; // A wait must not hold on to the decoded records.
    if (isCrowded && session.transport().isLasting()) {
      session.postpone(frame, () -> shared.hasRoomWithoutAcks(costBytes));
      return;
    }
    Request[] request = new Request[1];
    IntFunction<PlainPart> newPart =
        partition ->
            new PlainPart(
                partition, acks, deadline, part -> partDone(part, request[0], frame, size));
    parts = split(producers, topic, message.getRecords(), newPart);
    if (messageId != null || !session.transport().isLasting()) {
      producers.reserve(costBytes);
    } else if (!producers.tryReserve(costBytes)) {
      // After a refusal, the connection's next request could overtake this one.
      session.postpone(frame, () -> shared.hasRoom(costBytes));
      return;
    }
    request[0] = Request.begin(session, message, size);
    session.routing.onPlainWrite(topic, message.getRecords());
    frame.retain();
    if (isCrowded || (acks == Acks.NONE && hasBacklog())) {
      session.pauseUntil(settled.future());
    }
    KeyedWrites keyed = session.streams().writes;
    if (!keyed.concerns(topic)) {
      passOn();
      return;
    }
    Promise<Boolean> turn = Promise.promise();
    turn.future()
        .onComplete(
            areMoved -> {
              parts = areMoved ? split(producers, topic, message.getRecords(), newPart) : parts;
              passOn();
            },
            cause -> {
              release(frame, size);
              request[0].refuseRecords(topic.name().value(), StreamException.of(cause));
              settled.tryComplete();
            });
    keyed.add(
        List.of(new KeyPartitions(loop, topic, message.getRecords(), false)),
        deadline,
        settled.future(),
        turn);
  }

  /** Begins as above, as a produceWithId. */
  void begin(ByteBuf frame, MessageId id) {
    messageId = id;
    begin(frame);
  }

  private boolean hasBacklog() {
    return parts.keySet().stream().map(topic::partitionId).anyMatch(producers::hasBacklog);
  }

  private void passOn() {
    open = parts.size();
    for (PlainPart part : List.copyOf(parts.values())) {
      producers.add(topic, part, messageId);
    }
  }

  /**
   * Distributes records to the partitions of a topic.
   *
   * @param newPart creates the part for a partition
   * @throws StreamException if one of them is invalid
   */
  static Map<Integer, PlainPart> split(
      EndpointProducers producers,
      TopicImage topic,
      List<PlainRecord> records,
      IntFunction<PlainPart> newPart) {
    Map<Integer, PlainPart> parts = new LinkedHashMap<>();
    int turn = -1;
    for (int index = 0; index < records.size(); index++) {
      PlainRecord record = records.get(index);
      Long timestampMs = record.getTimestampMs();
      if (timestampMs != null && timestampMs < 0) {
        throw StreamException.ofPublic(
            ErrorCode.INVALID_TIMESTAMP,
            "record " + index + " has timestampMs " + timestampMs + ", expected 0 or later");
      }
      Integer named = record.getPartition();
      ByteBuffer key = record.getKey();
      int partition;
      if (named != null) {
        partition = Topics.requirePartition(topic, named).partition();
      } else if (key != null) {
        partition = KeyHash.partitionFor(key, topic.partitions().size());
      } else {
        turn = turn < 0 ? producers.nextTurn(topic.id(), topic.partitions().size()) : turn;
        partition = turn;
      }
      PlainPart part = parts.computeIfAbsent(partition, newPart::apply);
      part.add(record, index);
      if (named == null && key != null) {
        part.partitionCount = topic.partitions().size();
      }
    }
    return parts;
  }

  /** Many small records use much more memory than the frame that they arrived in. */
  public static long costBytes(int frameBytes, int records) {
    return frameBytes + RECORD_BYTES * records;
  }

  private void partDone(PlainPart done, Request request, ByteBuf frame, int size) {
    producers.settled(done);
    if (--open > 0) {
      return;
    }
    release(frame, size);
    Optional<PlainPart> failed =
        parts.values().stream().filter(part -> part.error() != ErrorCode.NONE).findFirst();
    OldRecords.check(session, topic, failed.isEmpty() ? message.getRecords() : storedRecords());
    if (failed.isPresent()) {
      request.refuseRecords(topic.name().value(), failure(failed.get()));
    } else if (acks == Acks.NONE) {
      request.endSilently();
    } else {
      request.succeed(reply(message.getRequestId(), parts.values()));
    }
    settled.complete();
  }

  private List<PlainRecord> storedRecords() {
    return parts.values().stream()
        .flatMap(part -> part.ranges().stream())
        .flatMap(range -> range.getIndexes().stream())
        .map(message.getRecords()::get)
        .toList();
  }

  private void release(ByteBuf frame, int size) {
    producers.release(costBytes(size, message.getRecords().size()));
    frame.release();
  }

  private StreamException failure(PlainPart failed) {
    int appended = parts.values().stream().mapToInt(PlainPart::appendedCount).sum();
    boolean mayHaveWritten =
        appended > 0
            || parts.values().stream().anyMatch(part -> part.error() == ErrorCode.UNKNOWN_OUTCOME);
    // A partition's reason speaks of one batch, and the reply of the whole request.
    String reason =
        mayHaveWritten ? failed.reason().replace("; nothing was written", "") : failed.reason();
    String text =
        "partition "
            + failed.partition
            + " of '"
            + topic.name()
            + "': "
            + reason
            + (appended == 0
                ? ""
                : " (" + appended + " of " + message.getRecords().size() + " records are written)");
    // The id makes a retry safe, and its sender must not conclude that nothing is written.
    boolean isOpen = messageId != null && failed.error().retriable() && mayHaveWritten;
    return new StreamException(
        isOpen ? ErrorCode.UNKNOWN_OUTCOME : failed.error(),
        text,
        PublicReason.ofBatch(failed.error(), text),
        null);
  }

  /** The reply to a request whose parts are all written. */
  static SpecificRecord reply(long requestId, Collection<PlainPart> parts) {
    return parts.iterator().next().messageId() == null
        ? new Produced(requestId, ranges(parts))
        : new ProducedWithId(
            requestId, ranges(parts), parts.stream().allMatch(PlainPart::isDuplicate));
  }

  /** Where the records of these parts are. */
  static List<ProducedRange> ranges(Collection<PlainPart> parts) {
    List<ProducedRange> ranges = new ArrayList<>();
    parts.forEach(part -> ranges.addAll(part.ranges()));
    if (ranges.size() != 1) {
      return Collections.unmodifiableList(ranges);
    }
    // All records are in one range in their order, so it need not list them.
    ProducedRange all = ranges.get(0);
    return List.of(
        new ProducedRange(
            all.getPartition(),
            all.getBaseOffset(),
            all.getCount(),
            all.getLogAppendTimeMs(),
            List.of()));
  }
}
