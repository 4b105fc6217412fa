package io.millrace.endpoint.session.write;

import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ProducerTokens;
import io.millrace.endpoint.access.Topics;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.OldRecords;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TicketProducerIds;
import io.millrace.model.access.Identity;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.message.BatchesProduced;
import io.millrace.protocol.stream.message.PlaceRecords;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceBatches;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.RecordsPlaced;
import io.millrace.protocol.stream.message.SequencedBatch;
import io.millrace.record.BatchHeader;
import io.millrace.record.KeyHash;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The handlers of the idempotent writes of plain records, with or without a ticket. The client
 * learns or predicts the partitions first, and then sends each batch with its producer and
 * sequence. A retry is therefore the same batch on every node, and the log recognizes it. The
 * endpoint keeps no state.
 *
 * <p>Threading: its loop's event loop.
 */
public final class TicketWrites {
  /** The lengths, timestamp and offset of a record in a batch. */
  private static final int RECORD_OVERHEAD_BYTES = 32;

  private static final int PARTITION_FIELD =
      PlainRecord.getClassSchema().getField("partition").pos();

  private final EndpointProducers producers;

  public TicketWrites(EndpointProducers producers) {
    this.producers = producers;
  }

  /** Checks records, chooses their partitions, and issues a producer if the client needs one. */
  public void place(
      StreamSession session, PlaceRecords message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    List<PlainRecord> records = message.getRecords();
    TopicImage topic = WrittenKeys.requireTopic(access, message.getTopic(), records);
    requireValid(session, records);
    Identity owner = access.identity();
    Runnable release = reserve(frame, records);
    Request request = Request.begin(session, message, frame.readableBytes());
    KeyPartitions keys = new KeyPartitions(loop, topic, records, false);
    Future<List<Integer>> placed =
        keys.find(loop.requestDeadline())
            .map(
                found -> {
                  keys.assign(found);
                  return partitionsOf(topic, records);
                });
    request.answer(
        placed.compose(
            partitions ->
                new HashSet<>(message.getKnownPartitions()).containsAll(partitions)
                    ? Future.succeededFuture("")
                    : newId(loop, access).map(access.producers(topic)::sign)),
        producer ->
            new RecordsPlaced(
                message.getRequestId(),
                placed.result(),
                producer,
                PlainBatch.maxBytes(loop, topic.partitionId(0)) - BatchHeader.SIZE_BYTES,
                RECORD_OVERHEAD_BYTES + SubjectStamp.sizeBytes(topic, owner.holder())),
        release);
  }

  private static Future<Long> newId(SessionLoop loop, ClientAccess access) {
    return access
        .controller()
        .allocateProducerId()
        .map(id -> TicketProducerIds.of(loop.time().wallClockMs(), id));
  }

  private List<Integer> partitionsOf(TopicImage topic, List<PlainRecord> records) {
    List<Integer> partitions = new ArrayList<>(Collections.nCopies(records.size(), 0));
    split(topic, records)
        .forEach(part -> part.indexes().forEach(at -> partitions.set(at, part.partition)));
    return partitions;
  }

  /** Parts that only hold records: they are never queued, so they need no deadline. */
  private Collection<PlainPart> split(TopicImage topic, List<PlainRecord> records) {
    return PlainRequest.split(
            producers,
            topic,
            records,
            partition -> new PlainPart(partition, Acks.ALL, 0, done -> {}))
        .values();
  }

  /** Makes one attempt to append a batch. */
  public void produce(
      StreamSession session, ProduceOnce message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    List<PlainRecord> records = message.getRecords();
    TopicImage topic = WrittenKeys.admit(access, message.getTopic(), records);
    requireValid(session, records);
    session.routing.onPlainWrite(topic, records);
    long producerId = access.producers(topic).verify(message.getProducer());
    PlainBatch batch = toBatch(loop, topic, message.getPartition(), records);
    boolean hasMovedKeys = topic.splits().isStale(batch.partitionCount());
    batch.stamp(producerId, message.getSequence());
    Runnable release = reserve(frame, records);
    Request request = Request.begin(session, message, frame.readableBytes());
    loop.partitions()
        .produce(
            new ProduceRequest(
                List.of(
                    batch
                        .entry(topic.partitionId(message.getPartition()))
                        .placedBy(batch.partitionCount())),
                Acks.ALL,
                loop.image().version(),
                loop.requestDeadline()),
            reply -> {
              release.run();
              BatchResult result = reply.results().get(0);
              if (result.error() == ErrorCode.NONE) {
                OldRecords.check(session, topic, records);
              }
              // A node that knows the split may accept the same batch, so this refusal is not
              // final.
              boolean isBehind = result.error() == ErrorCode.STALE_PARTITION_COUNT && !hasMovedKeys;
              answer(
                  request,
                  message,
                  isBehind ? BatchResult.failed(ErrorCode.SPLIT_IN_PROGRESS, "") : result);
            });
  }

  /** Makes one attempt to append each batch. After an error, none is written. */
  public void produceBatches(
      StreamSession session, ProduceBatches message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    List<PlainRecord> records = new ArrayList<>();
    message.getBatches().forEach(batch -> records.addAll(batch.getRecords()));
    TopicImage topic = WrittenKeys.admit(access, message.getTopic(), records);
    requireValid(session, records);
    session.routing.onPlainWrite(topic, records);
    ProducerTokens tokens = access.producers(topic);
    long deadlineNanos = loop.requestDeadline();
    Runnable release = reserve(frame, records);
    Request request = Request.begin(session, message, frame.readableBytes());
    Future<?> located = Future.succeededFuture();
    if (KeyPartitions.areLookedUp(topic)) {
      KeyPartitions keys = new KeyPartitions(loop, topic, records, false);
      located = keys.find(deadlineNanos).map(keys::assign);
    }
    request.answer(
        located.compose(
            found -> append(loop, toBatches(loop, topic, message, tokens), deadlineNanos)),
        results -> {
          session.routing.onPredicting(topic, access);
          for (int at = 0; at < results.size(); at++) {
            if (results.get(at).error() == ErrorCode.NONE) {
              OldRecords.check(session, topic, message.getBatches().get(at).getRecords());
            }
          }
          return toReply(topic, message, results);
        },
        release);
  }

  private Map<PartitionId, PlainBatch> toBatches(
      SessionLoop loop, TopicImage topic, ProduceBatches message, ProducerTokens tokens) {
    Map<PartitionId, PlainBatch> batches = new LinkedHashMap<>();
    for (SequencedBatch given : message.getBatches()) {
      PartitionId partition =
          topic.partitionId(Topics.requirePartition(topic, given.getPartition()).partition());
      require(!given.getRecords().isEmpty(), given, "has no records");
      for (PlainRecord record : given.getRecords()) {
        require(
            belongsTo(topic, given.getPartition(), record),
            given,
            "has a record of another partition; ask placeRecords");
      }
      PlainBatch batch = toBatch(loop, topic, given.getPartition(), given.getRecords());
      require(
          batch.recordCount() == 1
              || batch.bytes().remaining() <= PlainBatch.maxBytes(loop, partition),
          given,
          "is too large; ask placeRecords for the limit");
      batch.stamp(tokens.verify(given.getProducer()), given.getSequence());
      require(batches.put(partition, batch) == null, given, "is given twice");
    }
    return batches;
  }

  private static boolean belongsTo(TopicImage topic, int partition, PlainRecord record) {
    if (record.getPartition() != null) {
      return record.getPartition() == partition;
    }
    return record.getKey() == null
        || KeyHash.partitionFor(record.getKey(), topic.partitions().size()) == partition;
  }

  private static void require(boolean holds, SequencedBatch batch, String fault) {
    if (!holds) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "nothing was written: the batch for partition " + batch.getPartition() + " " + fault);
    }
  }

  private PlainBatch toBatch(
      SessionLoop loop, TopicImage topic, Integer partition, List<PlainRecord> records) {
    int count = placingCount(topic, partition, records);
    records.forEach(record -> record.put(PARTITION_FIELD, partition));
    ArrayDeque<PlainPart> parts = new ArrayDeque<>(split(topic, records));
    parts.forEach(part -> part.partitionCount = count);
    return PlainBatch.of(parts, Integer.MAX_VALUE, loop.time().wallClockMs(), true);
  }

  /**
   * The highest partition count that the topic has had, by which all keys belong to this partition.
   */
  private static int placingCount(TopicImage topic, int partition, List<PlainRecord> records) {
    if (KeyPartitions.areLookedUp(topic) || records.stream().noneMatch(KeyPartitions::goesByKey)) {
      return TopicSplits.NO_COUNT;
    }
    int present = topic.partitions().size();
    return topic.splits().isEmpty()
        ? present
        : Stream.concat(
                Stream.of(present), topic.splits().all().stream().map(TopicSplits.Split::parents))
            .sorted(Comparator.reverseOrder())
            .filter(
                count ->
                    records.stream()
                        .filter(KeyPartitions::goesByKey)
                        .allMatch(
                            record -> KeyHash.partitionFor(record.getKey(), count) == partition))
            .findFirst()
            .orElse(present);
  }

  private static Future<List<BatchResult>> append(
      SessionLoop loop, Map<PartitionId, PlainBatch> batches, long deadlineNanos) {
    List<ProduceRequest.Entry> entries = new ArrayList<>(batches.size());
    batches.forEach(
        (partition, batch) -> entries.add(batch.entry(partition).placedBy(batch.partitionCount())));
    Promise<List<BatchResult>> results = Promise.promise();
    loop.partitions()
        .produce(
            new ProduceRequest(entries, Acks.ALL, loop.image().version(), deadlineNanos),
            reply -> results.complete(reply.results()));
    return results.future();
  }

  private static BatchesProduced toReply(
      TopicImage topic, ProduceBatches message, List<BatchResult> results) {
    List<Long> baseOffsets = new ArrayList<>(results.size());
    List<Integer> unknown = new ArrayList<>();
    for (int at = 0; at < results.size(); at++) {
      BatchResult result = results.get(at);
      baseOffsets.add(result.error() == ErrorCode.NONE ? result.baseOffset() : -1);
      if (result.error() == ErrorCode.UNKNOWN_OUTCOME) {
        unknown.add(message.getBatches().get(at).getPartition());
      }
    }
    return new BatchesProduced(
        message.getRequestId(),
        baseOffsets,
        unknown,
        topic.partitions().size(),
        KeyPartitions.areLookedUp(topic));
  }

  private static void answer(Request request, ProduceOnce message, BatchResult result) {
    ErrorCode error = result.error();
    if (error == ErrorCode.NONE) {
      ProducedRange range =
          new ProducedRange(
              message.getPartition(),
              result.baseOffset(),
              message.getRecords().size(),
              result.logAppendTimeMs(),
              List.of());
      request.succeed(new Produced(message.getRequestId(), List.of(range)));
    } else {
      request.refuseRecords(
          message.getTopic(),
          StreamException.ofBatch(
              EndpointProducer.ID_LOST.contains(error) ? ErrorCode.PRODUCER_FENCED : error,
              "partition %s of '%s': %s"
                  .formatted(
                      message.getPartition(),
                      message.getTopic(),
                      result.reason().isEmpty() ? error.sentence() : result.reason())));
    }
  }

  private static void requireValid(StreamSession session, List<PlainRecord> records) {
    session.requireNotDraining();
    if (records.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the request has no records");
    }
  }

  /** Keeps a frame and counts its memory, until the result is run. */
  private Runnable reserve(ByteBuf frame, List<PlainRecord> records) {
    long costBytes = PlainRequest.costBytes(frame.readableBytes(), records.size());
    producers.reserve(costBytes);
    frame.retain();
    return () -> {
      producers.release(costBytes);
      frame.release();
    };
  }
}
